#include "agents/executor/shell/held_writes.h"

#include "lib/process/fresh_marker.h"

namespace systole::executor {

AgentResult excuse_held_writes(const Operation& operation, AgentResult result,
                               const std::string& marker) {
  const bool has_succeeded =
      result.status == model::ExecutionStatus::kDone && result.code == model::ExitCode::kOk;
  if (has_succeeded || (operation.action != "stop" && operation.action != "demote")) return result;
  const auto run_time = std::chrono::ceil<std::chrono::seconds>(result.run_time);
  if (process::is_marker_fresh(marker, run_time + model::kHeldWritesLifetime))
    result.was_held = true;
  return result;
}

}  // namespace systole::executor
