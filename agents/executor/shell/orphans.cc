#include "agents/executor/shell/orphans.h"

#include <algorithm>
#include <vector>

#include "agents/executor/shell/agent_result.h"
#include "lib/base/strings.h"
#include "lib/process/process_group.h"

namespace systole::executor {
namespace {

constexpr Milliseconds kOrphanPatience{20000};

}  // namespace

void Orphans::note_exit(const std::string& resource, const std::string& layout, Milliseconds now) {
  std::erase_if(deaths_,
                [now](const auto& each) { return now - each.second.at > kOrphanPatience; });
  deaths_[resource] = {layout, now};
}

std::optional<AgentResult> Orphans::before_run(const StartAgent& start, Milliseconds now) {
  const Operation& operation = start.operation;
  const bool waits = operation.action == "notify" || operation.action == "demote";
  const bool tries = operation.action == "stop" || operation.action == "start";
  const auto death = deaths_.find(operation.resource);
  if (death == deaths_.end() || (!waits && !tries) ||
      now - death->second.at >= std::min(kOrphanPatience, operation.timeout / 2)) {
    return std::nullopt;
  }
  const std::vector<process::Survivor> workers =
      process::processes_with_layout(death->second.layout);
  if (workers.empty()) {
    deaths_.erase(death);
  } else if (tries) {
    beside_orphans_.insert(start.run);
  } else {
    return inconclusive(base::cat("process ", workers.front().pid, " (", workers.front().name,
                                  ") of the dead daemon still runs"));
  }
  return std::nullopt;
}

AgentResult Orphans::after_run(RunId run, AgentResult result) {
  if (beside_orphans_.erase(run) > 0 && result.status == model::ExecutionStatus::kDone &&
      result.code != model::ExitCode::kOk) {
    result.inconclusive = true;
    if (result.exit_reason.empty()) result.exit_reason = "processes of the dead daemon still run";
  }
  return result;
}

}  // namespace systole::executor
