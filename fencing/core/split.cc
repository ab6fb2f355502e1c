#include "fencing/core/split.h"

#include <algorithm>
#include <utility>

#include "fencing/core/attempts.h"
#include "fencing/core/logins.h"
#include "fencing/core/monitors.h"
#include "fencing/core/preflight.h"
#include "fencing/core/requests.h"
#include "fencing/core/scouts.h"
#include "fencing/core/watchdog.h"
#include "fencing/core/witness.h"
#include "lib/base/check.h"
#include "lib/base/strings.h"

namespace systole::fencing {
namespace {

constexpr milliseconds kPollPause{1000};
/// A device that has answered before may take three times as long as then, plus this.
constexpr milliseconds kPollMargin{3000};
/// A first answer that takes longer than this may come from an agent that retried during an outage.
constexpr milliseconds kSlowFirstAnswer{5000};
/// The last device is polled for this long before the attempt fails and an administrator is told.
constexpr milliseconds kLastDevicePatience{30000};
/// The device counts as silent when both of its queries, status and monitor, have failed.
constexpr int kSilentAfter = 2;
/// With a witness, the turns begin when its winner has had the time to use the device.
constexpr milliseconds kTimeForWinner{45000};
constexpr milliseconds kTurnBesideWitness{15000};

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
  if (hold.schedule.turn == milliseconds(0)) return earliest;
  const milliseconds round = 2 * hold.schedule.turn;
  return time + (earliest - time + round - milliseconds(1)) / round * round;
}

/// When the run may start, if its delay begins to count at `earliest`.
SteadyTime end_of_delay(const State& state, const Run& run, const Hold& hold, SteadyTime earliest) {
  if (hold.schedule.turn == milliseconds(0)) return earliest + hold.delay;
  if (uses_witness(state)) earliest += kTimeForWinner;
  Standing standing = state.split.standing;
  if (state.split.lacks_service_network) standing = std::max(standing, Standing::kNoNetwork);
  SteadyTime first = state.split.since + hold.schedule.lead;
  // Whole rounds keep the order of nodes that are both late. Nobody goes before the serving node,
  // so that one takes its next turn.
  if (standing != Standing::kServing) first = same_turn_from(hold, first, earliest);
  const int turn = first_turn(standing, state.self.number < node_number(state, run.target));
  return same_turn_from(hold, first + turn * hold.schedule.turn, earliest + hold.delay);
}

void announce_hold(Context& context, const Run& run, milliseconds time) {
  announce_wait(context, run, time + kLastDevicePatience + kSilentAfter * run.timeout);
}

void schedule_hold(Context& context, const Run& run, Hold& hold, SteadyTime due) {
  if (std::exchange(hold.due, due) == due) return;
  const milliseconds time = due - context.input.steady;
  CHECK(time >= milliseconds(0));
  context.log(base::LogLevel::kNotice,
              base::cat("waiting ", time.count(), " ms before fencing ", run.target,
                        " with device '", run.device, "', because it may be alive"));
  context.emit(ArmTimer{.timer = run_timer(TimerKey::Kind::kTurn, run.id), .after = time});
  announce_hold(context, run, time);
}

/// `at` is the time of the answer, which is in the past for that of a scout.
void on_device_answered(Context& context, const Run& run, Hold& hold, SteadyTime at) {
  const SteadyTime now = context.input.steady;
  if (!hold.due || hold.failures > 0) {
    // The peer may have been cut off for as long as the device was.
    milliseconds silence = at - hold.answered_at.value_or(context.state.split.since);
    if (hold.failures == 0) {
      const milliseconds usual = std::max(kSlowFirstAnswer, hold.profile.answer_time);
      silence = std::max(silence - usual, std::min(silence, kPollPause));
    }
    const SteadyTime earliest = std::max(at + std::min(silence, kRejoinTime), now);
    schedule_hold(context, run, hold,
                  hold.due && hold.schedule.turn > milliseconds(0)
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
  const milliseconds expected = std::max(3 * (now - hold.polled_at), hold.profile.answer_time);
  hold.poll_timeout = std::min(run.timeout, expected + kPollMargin);
}

milliseconds patience_left(const Context& context, const Hold& hold) {
  return hold.patience - (context.input.steady - hold.answered_at.value_or(hold.since));
}

/// Returns whether the device is to be asked again.
bool on_device_silent(Context& context, const Run& run, Hold& hold) {
  // An agent whose status action is broken must not prevent the fencing.
  const bool has_status = context.state.devices.at(run.device).device.capabilities.status;
  hold.query = hold.query == Action::kMonitor && has_status ? Action::kStatus : Action::kMonitor;
  const milliseconds left = patience_left(context, hold) - hold.profile.poll_pause();
  hold.poll_timeout = std::min(run.timeout, hold.has_fallback ? left : hold.patience);
  const bool is_silent = ++hold.failures >= kSilentAfter;
  if (is_silent) hold.due.reset();
  if (hold.is_repetition && !is_silent) {
    hold.poll_timeout = run.timeout;
    return true;
  }
  return left > milliseconds(0) && !(is_silent && hold.has_fallback);
}

/// Asks the device after `pause`, or as soon after that as its login budget allows.
void poll_after(Context& context, const Run& run, const Hold& hold, milliseconds pause) {
  const Device& device = context.state.devices.at(run.device).device;
  const milliseconds login = fencing_login_wait(context, device);
  if (login > milliseconds(0) && (hold.has_fallback || login > patience_left(context, hold))) {
    return end_unstarted_run(context, run.id, postponed_login(context.state, device));
  }
  const milliseconds wait = std::max(pause, login);
  if (wait == milliseconds(0)) return on_poll_due(context, run.id);
  context.emit(ArmTimer{.timer = run_timer(TimerKey::Kind::kPoll, run.id), .after = wait});
}

/// After its first answer, a device with one session is left alone, because the peer may need it.
void keep_polling(Context& context, const Run& run, const Hold& hold) {
  if (!hold.profile.has_one_session()) poll_after(context, run, hold, hold.profile.poll_pause());
}

Schedule schedule_in_force(const State& state) {
  if (uses_witness(state)) {
    return make_schedule(std::max(state.configuration.turn, kTurnBesideWitness),
                         state.configuration.needs);
  }
  return state.configuration.schedule();
}

Hold make_hold(const Context& context, const Operation& operation, const RunOrder& order) {
  const State& state = context.state;
  const Device& device = state.devices.at(order.device).device;
  Hold hold{.schedule = schedule_in_force(state),
            .profile = profile_of(device),
            .delay = order.delay,
            .route = operation.cursor.route,
            .has_fallback = has_fallback(state, operation),
            .is_repetition = is_repetition(state, operation),
            .since = context.input.steady,
            .query = device.capabilities.status ? Action::kStatus : Action::kMonitor,
            .polled_at = context.input.steady};
  const milliseconds limit = hold.profile.silence_limit();
  hold.patience =
      std::min(order.timeout, hold.has_fallback ? limit : std::max(limit, kLastDevicePatience));
  hold.poll_timeout = hold.is_repetition ? order.timeout : hold.patience;
  return hold;
}

void delay_run(Context& context, const Operation& operation, RunOrder order) {
  State& state = context.state;
  const Hold made = make_hold(context, operation, order);
  Run& run = add_run(context, std::move(order));
  Hold& hold = state.split.holds[run.id] = made;
  announce_hold(context, run, milliseconds(0));
  interrupt_monitors(context, run.device);
  if (hold.schedule.turn > milliseconds(0)) send_scouts(context, operation);
  if (const std::optional<SteadyTime> began = adopt_scout(context, run)) {
    if (hold.has_fallback) hold.since = *began;
    return;
  }
  const std::optional<ScoutReport> report = take_scout_report(state, run.device);
  // An older answer does not show that the network still works.
  const SteadyTime oldest = context.input.steady - hold.schedule.lead;
  if (report && report->at >= oldest && report->result.ok()) {
    on_device_answered(context, run, hold, report->at);
    keep_polling(context, run, hold);
  } else if (report && report->at >= oldest && hold.has_fallback && !reports_off(report->result)) {
    end_unstarted_run(context, run.id, report->result);
  } else {
    poll_after(context, run, hold, milliseconds(0));
  }
}

}  // namespace

void start_attempt_run(Context& context, const Operation& operation, RunOrder order) {
  const State& state = context.state;
  const Device& device = state.devices.at(order.device).device;
  if (!operation.order.delay || order.action == Action::kOn || is_watchdog(device) ||
      !may_be_duel(state, operation)) {
    return start_with_preflight(context, operation, std::move(order));
  }
  const std::pair route(operation.entry.id, operation.cursor.route);
  if (state.configuration.turn > milliseconds(0) || uses_witness(state)) {
    // Delays of devices, agents and priorities would move a fencing into the peer's turn.
    order.delay = milliseconds(0);
    order.definition = device;
    order.definition->parameters.erase("delay");
    if (!cuts_off(device) || state.split.started_route == route) {
      return start_run(context, std::move(order));
    }
    if (!is_by_controller(operation.entry)) order.delay = *operation.order.delay;
  } else if (order.delay == milliseconds(0)) {
    return start_with_preflight(context, operation, std::move(order));
  }
  delay_run(context, operation, std::move(order));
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
  Hold& hold = found->second;
  if (result.ok()) {
    on_device_answered(context, run, hold, context.input.steady);
    keep_polling(context, run, hold);
  } else if (on_device_silent(context, run, hold)) {
    poll_after(context, run, hold, hold.profile.poll_pause());
  } else {
    end_unstarted_run(context, held, result);
  }
}

void on_turn_due(Context& context, RunId held) {
  const auto found = context.state.split.holds.find(held);
  if (found == context.state.split.holds.end()) return;
  Hold& hold = found->second;
  // The device's next answer schedules the run again.
  if (hold.failures > 0 || !hold.due) return;
  Run& run = context.state.runs.at(held);
  CHECK(run.phase == Run::Phase::kDelayed);
  if (hold.schedule.turn > milliseconds(0)) {
    // A node that was paused must not use the rest of its turn: the power-off would not fit in.
    const SteadyTime now = context.input.steady;
    if (now - *hold.due > std::max(hold.schedule.turn / 8, kPollPause / 2)) {
      return schedule_hold(context, run, hold, same_turn_from(hold, *hold.due, now));
    }
    run.may_retry = false;
    context.state.split.started_route = {std::get<RunForAttempt>(run.purpose).operation,
                                         hold.route};
  }
  run_delay_over(context, held);
}

void release_held_run(Context& context, const Operation& operation) {
  State& state = context.state;
  // An agent that starts during an outage of the network can hit a peer that is about to rejoin.
  const bool needs_answer = state.configuration.witness != WitnessUse::kFences;
  const auto held = std::ranges::find_if(state.split.holds, [&](const auto& item) {
    return std::get<RunForAttempt>(state.runs.at(item.first).purpose).operation ==
               operation.entry.id &&
           item.second.failures == 0 && (item.second.due || !needs_answer);
  });
  if (held == state.split.holds.end()) return;
  state.split.started_route = {operation.entry.id, held->second.route};
  run_delay_over(context, held->first);
}

void note_split(Context& context) {
  Split& split = context.state.split;
  const bool alone = context.state.sync.members.size() == 1;
  if (std::exchange(split.alone, alone) || !alone) return;
  split.since = context.input.steady;
}

}  // namespace systole::fencing
