#include "fencing/core/split.h"

#include <algorithm>
#include <utility>

#include "fencing/core/attempts.h"
#include "fencing/core/requests.h"
#include "fencing/core/watchdog.h"
#include "lib/base/check.h"
#include "lib/base/strings.h"

namespace systole::fencing {
namespace {

constexpr milliseconds kPollPause{1000};
/// A device that has answered before may take three times as long as then, plus this.
constexpr milliseconds kPollMargin{3000};
/// Corosync needs up to this long to merge two nodes after their network has returned.
constexpr milliseconds kRejoinTime{10000};
/// A first answer that takes longer than this may come from an agent that retried during an outage.
constexpr milliseconds kSlowFirstAnswer{5000};
/// The last device is polled for this long before the attempt fails and an administrator is told.
constexpr milliseconds kLastDevicePatience{30000};
/// The device counts as silent when both of its queries, status and monitor, have failed.
constexpr int kSilentAfter = 2;

TimerKey hold_timer(TimerKey::Kind kind, RunId run) {
  return {.kind = kind, .operation = {}, .number = run.value()};
}

bool may_be_duel(const State& state, const Operation& operation) {
  const NodeNumber target = target_number(state, operation);
  if (target == NodeNumber() || state.sync.members.contains(target)) return false;
  const QuorumChanged& quorum = state.watchdogs.quorum;
  // Without quorum, a node fences only with no-quorum-policy=ignore, and then its peer does too.
  return quorum.two_node || (!quorum.quorate && quorum.members.size() == 1 &&
                             state.configuration.node_ids.size() == 2);
}

/// The first of the times `time`, `time` + 2 turns, and so on, that is not before `earliest`.
SteadyTime same_turn_from(const Hold& hold, SteadyTime time, SteadyTime earliest) {
  if (time >= earliest) return time;
  if (hold.turn == milliseconds(0)) return earliest;
  const milliseconds round = 2 * hold.turn;
  return time + (earliest - time + round - milliseconds(1)) / round * round;
}

/// When the run may start, if its delay begins to count at `earliest`.
SteadyTime end_of_delay(const State& state, const Run& run, const Hold& hold, SteadyTime earliest) {
  if (hold.turn == milliseconds(0)) return earliest + hold.delay;
  SteadyTime first = state.split.since + turn_begins(0, hold.turn);
  // Whole rounds keep the order of the nodes. A fallback has already waited for another device.
  if (!hold.is_fallback) first = same_turn_from(hold, first, earliest);
  const bool has_lower_id = state.self.number < node_number(state, run.target);
  Standing standing = state.split.standing;
  if (state.split.lacks_service_network) standing = std::max(standing, Standing::kNoNetwork);
  const int turn = first_turn(standing, has_lower_id);
  return same_turn_from(hold, first + turn * hold.turn, earliest + hold.delay);
}

/// Keeps the owner and the clients from giving up while the run is held.
void announce_hold(Context& context, const Run& run, milliseconds time) {
  const auto& attempt = std::get<RunForAttempt>(run.purpose);
  const milliseconds silence = kLastDevicePatience + kSilentAfter * run.timeout;
  context.emit(Multicast{WaitMessage{
      .operation = attempt.operation, .attempt = attempt.attempt, .wait = time + silence}});
}

void schedule_hold(Context& context, const Run& run, Hold& hold, SteadyTime due) {
  if (std::exchange(hold.due, due) == due) return;
  const milliseconds time = due - context.input.steady;
  CHECK(time >= milliseconds(0));
  context.log(base::LogLevel::kNotice,
              base::cat("waiting ", time.count(), " ms before fencing ", run.target,
                        " with device '", run.device, "', because it may be alive"));
  context.emit(ArmTimer{.timer = hold_timer(TimerKey::Kind::kTurn, run.id), .after = time});
  announce_hold(context, run, time);
}

void on_device_answered(Context& context, const Run& run, Hold& hold) {
  const SteadyTime now = context.input.steady;
  if (!hold.due || hold.failures > 0) {
    // The peer may have been cut off for as long as the device was.
    milliseconds silence = now - hold.answered_at.value_or(context.state.split.since);
    if (hold.failures == 0) {
      silence = std::max(silence - kSlowFirstAnswer, std::min(silence, kPollPause));
    }
    const SteadyTime earliest = now + std::min(silence, kRejoinTime);
    schedule_hold(context, run, hold,
                  hold.due && hold.turn > milliseconds(0)
                      ? same_turn_from(hold, *hold.due, earliest)
                      : end_of_delay(context.state, run, hold, earliest));
  }
  // Only the status shows that the target is off, so it gets another chance after a silence.
  if ((!hold.answered_at || hold.failures >= kSilentAfter) &&
      context.state.devices.at(run.device).device.capabilities.status) {
    hold.query = Action::kStatus;
  }
  hold.failures = 0;
  hold.answered_at = now;
  hold.poll_timeout = std::min(run.timeout, 3 * (now - hold.polled_at) + kPollMargin);
}

/// Returns whether the device is to be asked again.
bool on_device_silent(Context& context, const Run& run, Hold& hold) {
  // An agent whose status action is broken must not prevent the fencing.
  const bool has_status = context.state.devices.at(run.device).device.capabilities.status;
  hold.query = hold.query == Action::kMonitor && has_status ? Action::kStatus : Action::kMonitor;
  hold.poll_timeout = run.timeout;
  if (++hold.failures < kSilentAfter) return true;
  hold.due.reset();
  const milliseconds silence = context.input.steady - hold.answered_at.value_or(hold.since);
  return !hold.has_fallback && silence < std::min(run.timeout, kLastDevicePatience);
}

}  // namespace

void start_attempt_run(Context& context, const Operation& operation, RunOrder order) {
  State& state = context.state;
  const Device& device = state.devices.at(order.device).device;
  if (!operation.order.delay || order.action == Action::kOn || is_watchdog(device) ||
      !may_be_duel(state, operation)) {
    return start_run(context, std::move(order));
  }
  const milliseconds turn = state.configuration.turn;
  const std::pair route(operation.entry.id, operation.cursor.route);
  if (turn > milliseconds(0)) {
    // Delays of devices, agents and priorities would move a fencing into the peer's turn.
    order.delay = milliseconds(0);
    order.definition = device;
    order.definition->parameters.erase("delay");
    if (!cuts_off(device) || state.split.started_route == route) {
      return start_run(context, std::move(order));
    }
    if (!is_by_controller(operation.entry)) order.delay = *operation.order.delay;
  } else if (order.delay == milliseconds(0)) {
    return start_run(context, std::move(order));
  }
  const Hold hold{.turn = turn,
                  .delay = order.delay,
                  .route = operation.cursor.route,
                  .is_fallback = operation.failed_before,
                  .has_fallback = operation.cursor.route + 1 < operation.plan->routes.size(),
                  .since = context.input.steady,
                  .query = device.capabilities.status ? Action::kStatus : Action::kMonitor,
                  .poll_timeout = order.timeout};
  Run& run = add_run(context, std::move(order));
  state.split.holds.emplace(run.id, hold);
  announce_hold(context, run, milliseconds(0));
  on_poll_due(context, run.id);
}

void on_poll_due(Context& context, RunId held) {
  const auto found = context.state.split.holds.find(held);
  if (found == context.state.split.holds.end()) return;
  const Run& run = context.state.runs.at(held);
  Hold& hold = found->second;
  hold.polled_at = context.input.steady;
  start_run(context, {.purpose = RunForDelay{held},
                      .device = run.device,
                      .action = hold.query,
                      .target = hold.query == Action::kStatus ? run.target : std::string(),
                      .timeout = hold.poll_timeout});
}

void on_device_polled(Context& context, RunId held, const ActionResult& result) {
  const auto found = context.state.split.holds.find(held);
  if (found == context.state.split.holds.end()) return;
  const Run& run = context.state.runs.at(held);
  if (result.ok()) {
    on_device_answered(context, run, found->second);
  } else if (!on_device_silent(context, run, found->second)) {
    return fail_run(context, held, result);
  }
  context.emit(ArmTimer{.timer = hold_timer(TimerKey::Kind::kPoll, held), .after = kPollPause});
}

void on_turn_due(Context& context, RunId held) {
  const auto found = context.state.split.holds.find(held);
  if (found == context.state.split.holds.end()) return;
  Hold& hold = found->second;
  // The device's next answer schedules the run again.
  if (hold.failures > 0 || !hold.due) return;
  Run& run = context.state.runs.at(held);
  CHECK(run.phase == Run::Phase::kDelayed);
  if (hold.turn > milliseconds(0)) {
    // A node that was paused must not use the rest of its turn: the power-off would not fit in.
    const SteadyTime now = context.input.steady;
    if (now - *hold.due > std::max(hold.turn / 8, kPollPause / 2)) {
      return schedule_hold(context, run, hold, same_turn_from(hold, *hold.due, now));
    }
    run.may_retry = false;
    context.state.split.started_route = {std::get<RunForAttempt>(run.purpose).operation,
                                         hold.route};
  }
  run_delay_over(context, held);
}

void note_split(Context& context) {
  Split& split = context.state.split;
  const bool alone = context.state.sync.members.size() == 1;
  if (!std::exchange(split.alone, alone) && alone) split.since = context.input.steady;
}

}  // namespace systole::fencing
