#include "agents/native/common/parameter.h"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "agents/native/common/outcome.h"
#include "lib/base/strings.h"

namespace systole::native {
namespace {

struct TimeUnit {
  std::string_view name;
  int64_t milliseconds;
};
constexpr std::array<TimeUnit, 9> kTimeUnits = {{{"", 1000},
                                                 {"ms", 1},
                                                 {"msec", 1},
                                                 {"s", 1000},
                                                 {"sec", 1000},
                                                 {"m", 60'000},
                                                 {"min", 60'000},
                                                 {"h", 3'600'000},
                                                 {"hr", 3'600'000}}};

/// What the value should have been, or an empty text if it is valid.
std::string unmet_expectation(const Parameter& parameter, std::string_view value) {
  const auto in_range = [&](int64_t number) {
    return number >= parameter.minimum && number <= parameter.maximum;
  };
  switch (parameter.type) {
    case Type::kString:
      return "";
    case Type::kBoolean:
      return base::parse_bool(value) ? "" : "true or false";
    case Type::kInteger: {
      const auto number = base::parse_integer<int64_t>(value);
      if (number && in_range(*number)) return "";
      return base::cat("an integer from ", parameter.minimum, " to ", parameter.maximum);
    }
    case Type::kDuration: {
      const auto duration = parse_duration_value(value);
      if (!duration) return "a whole number with a unit, such as 500ms or 2s";
      if (in_range(duration->count())) return "";
      return base::cat("from ", parameter.minimum, "ms to ", parameter.maximum, "ms");
    }
    case Type::kSelect: {
      const std::vector<std::string_view> choices = base::split(parameter.choices, " ");
      if (std::ranges::find(choices, value) != choices.end()) return "";
      return "one of " + base::join({choices.begin(), choices.end()}, ", ");
    }
  }
  return "";
}

}  // namespace

base::Result<void> check_value(const Parameter& parameter, std::string_view value) {
  if (value.empty()) {
    if (parameter.required) return bad_parameter(parameter.name, "is required");
    return {};
  }
  const std::string expected = unmet_expectation(parameter, value);
  if (expected.empty()) return {};
  return bad_parameter(parameter.name, base::cat("must be ", expected, ", not '", value, "'"));
}

std::optional<std::chrono::milliseconds> parse_duration_value(std::string_view text) {
  const size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
  const auto number = base::parse_integer<uint32_t>(text.substr(0, digits));
  if (!number) return std::nullopt;
  for (const TimeUnit& unit : kTimeUnits) {
    if (base::equal_ignoring_case(unit.name, text.substr(digits))) {
      return std::chrono::milliseconds(*number * unit.milliseconds);
    }
  }
  return std::nullopt;
}

}  // namespace systole::native
