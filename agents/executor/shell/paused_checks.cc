#include "agents/executor/shell/paused_checks.h"

#include <algorithm>
#include <filesystem>

#include "lib/model/agent_traits.h"
#include "lib/process/fresh_marker.h"

namespace systole::executor {
namespace {

/// A check tolerates some failed requests, so it fails only a while after the pause.
constexpr std::chrono::seconds kFirstFailureAfterPause{30};
/// As long as the start of a check waits for the first answer.
constexpr std::chrono::seconds kWarmUp{90};
/// Most pauses are shorter.
constexpr std::chrono::seconds kSilence{60};

bool is_routine_check(const Agent& agent, const Operation& operation) {
  const auto expects_stopped = [](const Parameter& each) {
    return each.name == "CRM_meta_op_target_rc" && each.value == "7";
  };
  return operation.recurring() && model::traits_of(agent).is(model::AgentRole::kCheck) &&
         std::ranges::none_of(operation.parameters, expects_stopped);
}

}  // namespace

bool PausedChecks::is_paused(Milliseconds now) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder_, error), end; !error && entry != end;
       entry.increment(error)) {
    if (!process::is_marker_fresh(entry->path(), model::kPauseLifetime)) continue;
    last_pause_ = now;
    return true;
  }
  return false;
}

void PausedChecks::before_run(const Agent& agent, const Operation& operation, Milliseconds now) {
  if (is_routine_check(agent, operation)) is_paused(now);
}

AgentResult PausedChecks::after_run(const Agent& agent, const Operation& operation,
                                    AgentResult result, Milliseconds now) {
  if (!is_routine_check(agent, operation)) return result;
  const auto earlier = excused_.extract(operation.resource);
  const bool was_excused = !earlier.empty();
  if (result.code == model::ExitCode::kOk || result.inconclusive) return result;
  const bool is_excused =
      is_paused(now) ||
      (last_pause_ && now - *last_pause_ < (was_excused ? kWarmUp : kFirstFailureAfterPause));
  if (!is_excused) return result;
  const Milliseconds since = was_excused ? earlier.mapped() : now;
  excused_.emplace(operation.resource, since);
  if (now - since >= kSilence) {
    result.code = model::ExitCode::kDegraded;
    result.status = model::ExecutionStatus::kDone;
    return result;
  }
  return {.code = model::ExitCode::kOk,
          .status = model::ExecutionStatus::kDone,
          .run_time = result.run_time};
}

}  // namespace systole::executor
