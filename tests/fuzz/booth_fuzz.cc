// The reader of booth.conf: any text gives only waits that are not negative.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "crmd/admin/cli/check/booth.h"
#include "lib/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const auto& [ticket, wait] : systole::crmd::check_command::read_ticket_waits(text))
    CHECK(wait.count() >= 0);
  return 0;
}
