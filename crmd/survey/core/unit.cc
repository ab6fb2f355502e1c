#include "crmd/survey/core/unit.h"

#include <algorithm>
#include <array>

#include "lib/base/strings.h"

namespace systole::observer {
namespace {

constexpr std::chrono::seconds kUnitMargin{10};
/// A timeout in milliseconds must fit 32 bits.
constexpr std::chrono::seconds kLongestUnitTimeout = std::chrono::days(7);

struct SpanUnit {
  std::string_view name;
  std::int64_t seconds;
};
constexpr std::array<SpanUnit, 9> kSpanUnits = {{{"us", 0},
                                                 {"ms", 0},
                                                 {"s", 1},
                                                 {"min", 60},
                                                 {"h", 3600},
                                                 {"d", 86400},
                                                 {"w", 604800},
                                                 {"month", 2629800},
                                                 {"y", 31557600}}};

/// Reads a time span as systemd prints it, such as "1min 30.500000s", without the fractions.
std::optional<std::chrono::seconds> parse_span(std::string_view text) {
  if (text.empty()) return std::nullopt;
  std::chrono::seconds sum{};
  for (const std::string_view word : base::split(text, " ")) {
    const auto count =
        base::parse_integer<std::int32_t>(word.substr(0, word.find_first_not_of("0123456789")));
    const std::string_view name = word.substr(word.find_last_of("0123456789") + 1);
    const auto* unit = std::ranges::find(kSpanUnits, name, &SpanUnit::name);
    if (!count || unit == kSpanUnits.end()) return std::nullopt;
    sum = std::min(sum + std::chrono::seconds(*count * unit->seconds), kLongestUnitTimeout);
  }
  return sum;
}

}  // namespace

Unit::Unit(std::string_view shown) {
  for (const std::string_view line : base::split(shown, "\n")) {
    const std::size_t equals = line.find('=');
    if (equals == std::string_view::npos || equals + 1 == line.size()) continue;
    properties_.emplace(line.substr(0, equals), line.substr(equals + 1));
  }
}

std::string Unit::value(std::string_view property) const {
  const auto found = properties_.find(property);
  return found == properties_.end() ? "" : found->second;
}

std::vector<std::string> Unit::values(std::string_view property) const {
  std::vector<std::string> found;
  const auto lines = properties_.equal_range(property);
  for (auto each = lines.first; each != lines.second; ++each) found.push_back(each->second);
  return found;
}

UnitNames Unit::related(std::string_view properties) const {
  UnitNames names;
  for (const std::string_view property : base::split(properties, " ")) {
    std::string list = value(property);
    // systemctl puts a name with a backslash in quotes, and doubles the backslash.
    const auto is_doubled = [](char a, char b) { return a == '\\' && b == '\\'; };
    list.erase(std::unique(list.begin(), list.end(), is_doubled), list.end());
    for (const std::string_view name : base::split(list, " \"")) names.emplace(name);
  }
  return names;
}

bool Unit::is_active() const {
  const std::string state = value("ActiveState");
  return !state.empty() && state != "inactive" && state != "failed";
}

bool Unit::runs_nothing() const {
  const auto commands = properties_.equal_range("ExecStart");
  return value("Type") == "oneshot" &&
         std::all_of(commands.first, commands.second, [](const auto& command) {
           const std::string program = command.second.substr(0, command.second.find(" ; "));
           return program.ends_with("/true") || program.ends_with("=true");
         });
}

std::string Unit::own_timeout(std::string_view operation) const {
  if (value("LoadState") != "loaded") return "";
  if (properties_.contains("TimeoutUSec")) return value("TimeoutUSec");  // a mount or a socket
  return value(operation == "stop" ? "TimeoutStopUSec" : "TimeoutStartUSec");
}

bool Unit::has_unlimited(std::string_view operation) const {
  return own_timeout(operation) == "infinity";
}

std::optional<base::Milliseconds> Unit::needed_timeout(std::string_view operation) const {
  if (has_unlimited(operation)) return kTimeoutOfUnlimitedUnit;
  const auto span = parse_span(own_timeout(operation));
  if (!span) return std::nullopt;
  // The limit applies to each stop command, and again between SIGTERM and SIGKILL
  // (systemd.service(5)). A service that hangs can use all of it, and must not get its node fenced.
  const std::size_t commands = properties_.count("ExecStop") + properties_.count("ExecStopPost");
  const int phases = operation == "stop" ? 1 + static_cast<int>(commands) : 1;
  return std::min(*span * phases + kUnitMargin, kLongestUnitTimeout);
}

}  // namespace systole::observer
