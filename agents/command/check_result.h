#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "agents/native/common/call.h"
#include "lib/base/result.h"

/// The file in which `check` keeps its result between monitors, and from which `hooks` reads it.
/// Version 1 is the line "version 1" and a line such as "passed 2" or "failed 0".
namespace systole::command {

struct CheckResult {
  bool passed = true;
  /// The number of checks in a row, up to the latest, that have contradicted `passed`.
  std::int64_t contrary = 0;

  /// The result after one more check. It changes after `needed` contrary checks.
  CheckResult after(bool latest_passed, std::int64_t needed) const;

  bool operator==(const CheckResult&) const = default;
};

/// The file of the check that sets the node attribute `attribute`.
std::string check_result_file(const native::Call& call, std::string_view attribute);

/// Nothing if the file is missing, damaged or of another version.
std::optional<CheckResult> read_check_result(const std::string& path);
base::Result<void> write_check_result(const std::string& path, const CheckResult& result);

}  // namespace systole::command
