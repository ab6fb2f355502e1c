#include "lib/ocf/unit_name.h"

#include <algorithm>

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

}  // namespace systole::ocf
