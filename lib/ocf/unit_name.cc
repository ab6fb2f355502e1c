#include "lib/ocf/unit_name.h"

#include <algorithm>
#include <cctype>

#include "lib/base/strings.h"

namespace systole::ocf {
namespace {

constexpr std::string_view kSuffixes[] = {kServiceSuffix, ".socket", ".device", ".mount",
                                          ".automount",   ".swap",   ".target", ".path",
                                          ".timer",       ".slice",  ".scope"};

}  // namespace

std::string unit_name(std::string_view type) {
  const bool impossible = type.empty() || type.front() == '.' ||
                          type.find('/') != std::string_view::npos ||
                          type.find('\0') != std::string_view::npos;
  if (impossible) return {};
  const bool has_suffix =
      std::any_of(std::begin(kSuffixes), std::end(kSuffixes),
                  [type](std::string_view suffix) { return type.ends_with(suffix); });
  return has_suffix ? std::string(type) : base::cat(type, kServiceSuffix);
}

std::string mount_unit(std::string_view directory) {
  constexpr std::string_view kHex = "0123456789abcdef";
  std::string name;
  for (const std::string_view part : base::split(directory, "/")) {
    if (!name.empty()) name += '-';
    for (const char each : part) {
      const auto byte = static_cast<unsigned char>(each);
      if (std::isalnum(byte) != 0 || each == '_' || each == ':' || (each == '.' && !name.empty())) {
        name += each;
      } else {
        name += {'\\', 'x', kHex[byte / 16], kHex[byte % 16]};
      }
    }
  }
  return base::cat(name.empty() ? "-" : name, ".mount");
}

}  // namespace systole::ocf
