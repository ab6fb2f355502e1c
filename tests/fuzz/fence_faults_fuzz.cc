// The reader of the faults that another node's fencer publishes.
#include "fencing/core/device_fault.h"
#include "tests/fuzz/fuzz_target.h"

std::vector<std::string> systole::fuzz::seeds() {
  using enum fencing::DeviceFault::Kind;
  return {fencing::faults_value(
      {{kFailing, "ipmi", "a", "no answer"}, {kWrong, "pdu", "b", "it runs"}})};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace fencing = systole::fencing;
  const auto faults = fencing::parse_faults_value({reinterpret_cast<const char*>(data), size});
  if (fencing::parse_faults_value(faults_value(faults)).size() != faults.size()) __builtin_trap();
  return 0;
}
