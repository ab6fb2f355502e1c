#include "agents/tester/report.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::tester {

std::size_t Report::count(Verdict verdict) const {
  return static_cast<std::size_t>(std::count_if(
      checks.begin(), checks.end(), [&](const Check& each) { return each.verdict == verdict; }));
}

std::string describe_code(model::ExitCode code) {
  return base::cat(static_cast<int>(code), " (", model::describe(code), ")");
}

std::string describe_end(const Call& call) {
  if (call.exited()) return base::cat("exited with ", describe_code(call.code));
  if (call.status == model::ExecutionStatus::kTimedOut) {
    return base::cat("timed out after ", call.timeout.count(), " ms");
  }
  if (call.status == model::ExecutionStatus::kCancelled) return "was killed by the tester";
  return base::cat("did not return an exit code: ", call.exit_reason);
}

}  // namespace systole::tester
