#include "agents/native/common/parameter.h"

#include <algorithm>
#include <string>
#include <vector>

#include "agents/native/common/outcome.h"
#include "lib/base/strings.h"
#include "lib/base/written_time.h"

namespace systole::native {
namespace {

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
      const auto duration = base::intended_duration(value);
      if (!duration) return "a duration, such as 500ms or 2s";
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

}  // namespace systole::native
