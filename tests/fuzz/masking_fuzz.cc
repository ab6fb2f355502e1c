// The masking of secrets, which reads every parameter and every message of an agent.
#include "lib/text/known_secrets.h"
#include "lib/text/masking.h"
#include "tests/fuzz/fuzz_target.h"

std::vector<std::string> systole::fuzz::seeds() {
  return {"user=a,password=b --passwd 'c d' -pB1 ftp://a:b@host/?token=e",
          "PGPASSWORD=a /usr/bin/psql -w \"b c\"", R"(@name="token", @value="x")",
          R"(<nvpair name='passwd' value='x'/>)"};
}

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace text = systole::text;
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  text::mask_fragments(input);
  text::KnownSecrets secrets;
  for (const std::string_view name : {"password", "start_cmd", "url"}) {
    text::mask_value(name, input);
    text::mask_strictly(name, input);
    secrets.add(name, input);
  }
  secrets.mask(std::string(input));
  return 0;
}
