#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

#include "lib/base/result.h"

namespace systole::native {

enum class Type {
  kString,
  kInteger,
  kBoolean,   ///< true, yes, on, 1 and their opposites
  kDuration,  ///< a whole number with ms, s, min or h; seconds without a unit
  kSelect,    ///< one of `choices`
};

/// One row of an agent's table of parameters. The metadata and the validation both come from it.
struct Parameter {
  std::string_view name;
  Type type = Type::kString;
  std::string_view default_value = {};
  std::string_view choices = {};  ///< for kSelect, separated by spaces
  /// The range of a kInteger, or of a kDuration in milliseconds.
  int64_t minimum = 0;
  int64_t maximum = std::numeric_limits<int32_t>::max();
  bool required = false;
  bool reloadable = false;  ///< reload-agent applies a change, without a restart
  /// No two resources may have the same values for all parameters of one group.
  std::string_view unique_group = {};
  std::string_view summary = {};
  std::string_view description = {};
};

/// Checks a value against its row. An empty value means that the parameter is not set.
/// The message names the parameter.
base::Result<void> check_value(const Parameter& parameter, std::string_view value);

}  // namespace systole::native
