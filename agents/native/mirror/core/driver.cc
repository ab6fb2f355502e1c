#include "agents/native/mirror/core/driver.h"

#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

constexpr std::string_view kTestedVersion = "8.4.11";

std::string word_after(std::string_view text, std::string_view key) {
  const std::size_t at = text.find(key);
  if (at == std::string_view::npos) return "";
  const auto words = base::split(text.substr(at + key.size()), " \t\n()/,;");
  return std::string(words.empty() ? "unknown" : words.front());
}

}  // namespace

std::string Driver::untested_name() const {
  if (!core.empty()) return core;
  return version == kTestedVersion ? "" : version;
}

Driver parse_driver(std::string_view text) {
  return {word_after(text, "version:"), word_after(text, "core:")};
}

}  // namespace systole::mirror
