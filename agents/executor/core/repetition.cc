#include "agents/executor/core/repetition.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::executor {
namespace {

constexpr Milliseconds kFirstRepetitionPause{100};
constexpr Milliseconds kLongestRepetitionPause{1000};
constexpr Milliseconds kPauseInHold{500};
/// A stop that is launched at the last moment needs some time, or the node is fenced after all.
constexpr Milliseconds kOvertime{10000};
/// There is a limit, because the service itself may be what overloads the node.
constexpr int kTimeoutsWhileStarved = 5;
constexpr int kStarvedShareOfTimeout = 20;

bool has_retry_policy(const Operation& operation) {
  return std::ranges::any_of(operation.parameters, [](const Parameter& each) {
    return each.name == "CRM_meta_failure_policy" && base::equal_ignoring_case(each.value, "retry");
  });
}

/// Whether nobody waits for the result, and nothing suggests that the resource has failed.
bool is_routine(const Action& action) {
  return action.operation.recurring() && action.reported && !action.attempts.alarmed;
}

bool repeat_after_timeout(Step& step, Action& action) {
  if (!is_routine(action) || !has_retry_policy(action.operation)) return false;
  const bool was_starved =
      step.now.starved - action.starved_before > action.operation.timeout / kStarvedShareOfTimeout;
  if (++action.attempts.timeouts > (was_starved ? kTimeoutsWhileStarved : 1)) return false;
  enqueue(step.state, action, step.now.steady);
  return true;
}

void repeat_at(Step& step, Action& action, Milliseconds next) {
  wait_until(step.state, action, next);
  // A start that was requested after this stop must not overtake it.
  if (!action.operation.recurring()) enqueue_first(step.state, action, next);
}

bool repeat_after_obstacle(Step& step, Action& action) {
  Attempts& attempts = action.attempts;
  const Milliseconds first_at =
      attempts.first_at.value_or(action.began_at.value_or(step.now.steady));
  attempts.pause = std::clamp(attempts.pause * 2, kFirstRepetitionPause, kLongestRepetitionPause);
  const Milliseconds next = step.now.steady + attempts.pause;
  if (!is_routine(action)) {
    if (next >= first_at + action.operation.timeout) return false;
    attempts.first_at = first_at;
  } else if (!attempts.blocked_since) {
    attempts.blocked_since = step.now.steady;
  }
  repeat_at(step, action, next);
  return true;
}

}  // namespace

bool repeat_instead_of_report(Step& step, Action& action, const AgentResult& result) {
  if (result.was_held) {
    action.attempts = {.pause = kPauseInHold};
    repeat_at(step, action, step.now.steady + kPauseInHold);
    return true;
  }
  if (result.inconclusive) return repeat_after_obstacle(step, action);
  return result.status == model::ExecutionStatus::kTimedOut && repeat_after_timeout(step, action);
}

bool is_overdue(const Action& action, Milliseconds now) {
  return now - action.attempts.blocked_since.value_or(now) > action.operation.interval;
}

Operation operation_to_run(const Action& action, Milliseconds now) {
  Operation operation = action.operation;
  const Milliseconds used = now - action.attempts.first_at.value_or(now);
  if (used <= kOvertime || operation.timeout <= kOvertime) return operation;
  operation.timeout = std::max(operation.timeout - used + kOvertime, kOvertime);
  // Agents use this to decide when to kill a service that does not stop.
  for (Parameter& each : operation.parameters) {
    if (each.name == "CRM_meta_timeout") each.value = base::cat(operation.timeout.count());
  }
  return operation;
}

}  // namespace systole::executor
