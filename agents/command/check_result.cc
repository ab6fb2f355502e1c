#include "agents/command/check_result.h"

#include <vector>

#include "agents/native/common/small_file.h"
#include "lib/base/strings.h"

namespace systole::command {

CheckResult CheckResult::after(bool latest_passed, std::int64_t needed) const {
  if (latest_passed == passed || contrary >= needed - 1) return {latest_passed, 0};
  return {passed, contrary + 1};
}

std::string check_result_file(const native::Call& call, std::string_view attribute) {
  return base::cat(call.state_directory(), "/systole-attribute-", attribute);
}

std::optional<CheckResult> read_check_result(const std::string& path) {
  const std::string text = native::read_file(path).value_or("");
  const std::vector<std::string_view> words = base::split(text, " \n");
  if (!text.starts_with("version 1\n") || words.size() != 4) return std::nullopt;
  const std::optional<std::uint32_t> contrary = base::parse_integer<std::uint32_t>(words[3]);
  if (!contrary || (words[2] != "passed" && words[2] != "failed")) return std::nullopt;
  return CheckResult{words[2] == "passed", *contrary};
}

base::Result<void> write_check_result(const std::string& path, const CheckResult& result) {
  return native::replace_file(
      path, base::cat("version 1\n", result.passed ? "passed " : "failed ", result.contrary, "\n"));
}

}  // namespace systole::command
