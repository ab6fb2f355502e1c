// Writes a fuzzer's seeds into the folder SYSTOLE_FUZZ_SEEDS, before libFuzzer reads its corpus.
// Without them, few inputs would get past a reader's first check.
#include <cstdlib>
#include <fstream>

#include "tests/fuzz/fuzz_target.h"

__attribute__((weak)) std::vector<std::string> systole::fuzz::seeds() {
  return {};
}

extern "C" int LLVMFuzzerInitialize(int* /*argc*/, char*** /*argv*/) {
  const char* folder = std::getenv("SYSTOLE_FUZZ_SEEDS");
  if (folder == nullptr) return 0;
  int number = 0;
  for (const std::string& input : systole::fuzz::seeds()) {
    std::ofstream file(folder + ("/seed-" + std::to_string(number++)), std::ios::binary);
    if (!(file << input)) std::abort();
  }
  return 0;
}
