#include "fencing/core/runs.h"

#include <algorithm>
#include <utility>

#include "fencing/core/checks.h"
#include "fencing/core/logins.h"
#include "fencing/core/monitors.h"
#include "fencing/core/other_hosts.h"
#include "fencing/core/power_on.h"
#include "fencing/core/preflight.h"
#include "fencing/core/requests.h"
#include "fencing/core/scouts.h"
#include "fencing/core/split.h"
#include "fencing/core/trust.h"
#include "fencing/core/unfencing.h"
#include "fencing/core/watchdog.h"
#include "fencing/core/watchdog_race.h"
#include "lib/base/strings.h"
#include "lib/model/fence_method.h"

namespace systole::fencing {
namespace {

using base::cat;

/// An agent that is killed at its timeout ends within this time.
constexpr milliseconds kKillMargin{2000};

TimerKey delay_timer(RunId run) {
  return run_timer(TimerKey::Kind::kDelay, run);
}

milliseconds elapsed(const Context& context, const Run& run) {
  return run.first_start ? context.input.steady - *run.first_start : milliseconds(0);
}

void launch(Context& context, Run& run, const Device& device) {
  Target target{.name = run.target, .nodeid = std::nullopt};
  const auto& ids = context.state.configuration.node_ids;
  if (const auto id = ids.find(run.target); id != ids.end()) target.nodeid = id->second;
  if (!run.first_start) run.first_start = context.input.steady;
  run.phase = Run::Phase::kRunning;
  ++run.tries;
  run.account = account_of(device);
  if (is_watchdog(device)) return start_watchdog_run(context, run);
  context.emit(RunAgent{.run = run.id,
                        .device = device.id,
                        .agent = device.agent,
                        .action = run.action,
                        .input = device.agent_input(run.action, target),
                        .timeout = run.timeout - elapsed(context, run)});
}

/// Puts a running monitor or list back to the queue, so that its place can be used.
bool preempt(Context& context, const std::string& device) {
  for (auto& [id, run] : context.state.runs) {
    if (run.device != device || run.phase != Run::Phase::kRunning || changes_power(run.action)) {
      continue;
    }
    context.emit(KillAgent{.run = id});
    // Requeued under a new id: the killed process may still report under the old one.
    Run again = std::move(run);
    context.state.runs.erase(id);
    again.id = RunId(++context.state.last_run);
    again.phase = Run::Phase::kQueued;
    again.tries = 0;
    again.first_start.reset();
    context.state.runs.emplace(again.id, std::move(again));
    return true;
  }
  return false;
}

Run* next_queued(State& state, const std::string& device, bool power) {
  for (auto& [id, run] : state.runs) {
    if (run.device == device && run.phase == Run::Phase::kQueued && !run.rests &&
        changes_power(run.action) == power) {
      return &run;
    }
  }
  return nullptr;
}

std::ptrdiff_t running(const State& state, const std::string& device) {
  return std::count_if(state.runs.begin(), state.runs.end(), [&device](const auto& item) {
    return item.second.device == device && item.second.phase == Run::Phase::kRunning;
  });
}

/// Starts what the device has places for.
void pump(Context& context, const std::string& id) {
  const auto found = context.state.devices.find(id);
  if (found == context.state.devices.end()) return;
  const Device device = found->second.device;
  // Nodes that reset themselves do not wait for each other.
  const auto limit = is_watchdog(device) ? std::nullopt : device.action_limit();
  for (;;) {
    Run* next = next_queued(context.state, id, true);
    if (next == nullptr) next = next_queued(context.state, id, false);
    if (next == nullptr) return;
    if (limit && running(context.state, id) >= *limit) {
      if (!changes_power(next->action) || !preempt(context, id)) return;
      continue;
    }
    launch(context, *next, next->definition ? *next->definition : device);
  }
}

/// The pause before a failed run is tried again. There is no further try after a timeout, once most
/// of the time is gone, or if it would use up the login budget.
std::optional<milliseconds> retry_pause(const Context& context, const Run& run,
                                        const ActionResult& result) {
  const auto found = context.state.devices.find(run.device);
  if (found == context.state.devices.end() || !run.may_retry) return std::nullopt;
  const Device& device = found->second.device;
  const bool asks_status = run.action == Action::kStatus;
  const bool is_monitor = std::holds_alternative<RunForMonitor>(run.purpose);
  const Action asked = run.then_on ? Action::kReboot : run.action;
  if (result.status != ExecutionStatus::kError || (asks_status && reports_off(result)) ||
      run.tries >= device.tries_of(is_monitor ? Action::kMonitor : asked)) {
    return std::nullopt;
  }
  const Profile profile = profile_of(device);
  const int refusals = failed_logins(context.state, device);
  // One hiccup must not fail a monitor. Until the status has worked, the agent's own monitor is
  // the second try.
  const bool may_spend_login =
      changes_power(run.action) ||
      (is_monitor && monitor_login_share(context.state, device) > 1 &&
       (!asks_status || found->second.health.status == DeviceHealth::Status::kWorks));
  // Another user may have had the session.
  const bool may_be_busy = profile.has_one_session() || (refusals > 0 && may_spend_login);
  const bool is_query =
      (asks_status && !is_monitor) || std::holds_alternative<RunForDelay>(run.purpose);
  if (refusals > (may_be_busy ? 1 : 0) || (is_query && !may_be_busy)) {
    return std::nullopt;
  }
  const milliseconds pause = may_be_busy ? profile.busy_pause() : milliseconds(0);
  if ((elapsed(context, run) + pause) * 10 >= run.timeout * 7) return std::nullopt;
  return pause;
}

void note_monitor(Context& context, const Run& run, const ActionResult& result) {
  if (run.action != Action::kMonitor) return;
  const auto found = context.state.devices.find(run.device);
  if (found != context.state.devices.end()) found->second.verified = result.ok();
}

/// A node that is off cannot fence us, so there is no race to decide. The device is still asked to
/// fence it, unless that would only repeat the query whose answer is `status`.
void skip_delay(Context& context, RunId id, const ActionResult& status) {
  const auto found = context.state.runs.find(id);
  if (found == context.state.runs.end() || found->second.phase != Run::Phase::kDelayed) return;
  context.log(base::LogLevel::kNotice,
              cat("skipping the fence delay, because device '", found->second.device,
                  "' reports that ", found->second.target, " is off"));
  // The recovery need not wait for the seconds that a device takes to switch the node on.
  Run& run = found->second;
  const Device& device = context.state.devices.at(run.device).device;
  const auto* attempt = std::get_if<RunForAttempt>(&run.purpose);
  if (attempt != nullptr && profile_of(device).runs_guests) {
    context.log(base::LogLevel::kWarning, cat(run.target,
                                              " stays off, because it may only be suspended; "
                                              "discard any saved state before you start it"));
    run.action = Action::kOff;
    context.state.device_watch.guest_found_off = {attempt->operation, run.device};
  } else if (run.action == Action::kReboot && reboots_by_off_and_on(device)) {
    run.action = Action::kOff;
    run.then_on = true;
    // The library's "off" begins with the same query, and succeeds at once after this answer.
    if (states_off(status) && reports_power(device) &&
        model::fence_method(device.agent) == model::FenceMethod::kOnBoard) {
      return end_unstarted_run(context, id, success());
    }
  }
  context.emit(CancelTimer{delay_timer(id)});
  run_delay_over(context, id);
}

void end_reboot(Context& context, const Run& run) {
  if (!run.then_on) return;
  start_power_on(context, {.purpose = {},
                           .device = run.device,
                           .target = run.target,
                           .timeout = run.timeout,
                           .definition = run.definition});
}

void deliver(Context& context, const Run& run, const ActionResult& result) {
  note_monitor(context, run, result);
  if (result.ok() && repeat_after_unfencing(context, run)) return;
  if (const auto* attempt = std::get_if<RunForAttempt>(&run.purpose)) {
    context.emit(Multicast{ResultMessage{.operation = attempt->operation,
                                         .attempt = attempt->attempt,
                                         .result = result,
                                         .date = context.input.wall}});
    if (result.ok()) end_reboot(context, run);
  } else if (std::holds_alternative<RunForLostRace>(run.purpose)) {
    // No further fencing follows, and the power may go off although the agent has failed.
    end_reboot(context, run);
  } else if (const auto* client = std::get_if<RunForClient>(&run.purpose)) {
    context.emit(ExecReply{.token = client->token, .device = run.device, .result = result});
  } else if (const auto* status = std::get_if<RunForStatus>(&run.purpose)) {
    status_known(context, status->check, run.device, result);
  } else if (const auto* delay = std::get_if<RunForDelay>(&run.purpose)) {
    if (consult_other_hosts(context, run, result)) return;
    if (run.action == Action::kStatus && reports_off(result)) {
      skip_delay(context, delay->delayed, result);
    } else {
      on_device_polled(context, delay->delayed, result);
      on_preflight_answer(context, delay->delayed, result);
    }
  } else if (std::holds_alternative<RunForList>(run.purpose)) {
    list_known(context, run.device, result);
  } else if (std::holds_alternative<RunForMonitor>(run.purpose)) {
    monitor_finished(context, run, result);
  } else if (std::holds_alternative<RunForScout>(run.purpose)) {
    scout_finished(context, run, result);
  } else if (const auto* race = std::get_if<RunForRace>(&run.purpose)) {
    watchdog_race_finished(context, race->operation, result);
  }
}

/// What the device may take at most for those that come before `run`.
milliseconds time_before(const Context& context, const Run& run) {
  milliseconds sum{0};
  for (const auto& [id, other] : context.state.runs) {
    if (id == run.id || other.device != run.device || !changes_power(other.action)) continue;
    const bool first = other.phase == Run::Phase::kRunning || id < run.id;
    if (first) sum += other.timeout - elapsed(context, other) + kKillMargin;
  }
  return sum;
}

/// A run that may start as soon as its device has a place for it.
void enqueue(Context& context, RunId id) {
  const std::string device = context.state.runs.at(id).device;
  pump(context, device);
  const auto found = context.state.runs.find(id);
  if (found == context.state.runs.end() || found->second.phase != Run::Phase::kQueued) return;
  announce_wait(context, found->second, time_before(context, found->second));
}

void drop_status_run(Context& context, RunId delayed) {
  context.state.split.holds.erase(delayed);
  context.state.device_watch.preflights.erase(delayed);
  std::erase_if(context.state.runs, [&](const auto& item) {
    const auto* purpose = std::get_if<RunForDelay>(&item.second.purpose);
    if (purpose == nullptr || purpose->delayed != delayed) return false;
    if (item.second.phase == Run::Phase::kRunning) context.emit(KillAgent{.run = item.first});
    return true;
  });
}

void erase_runs(Context& context, const std::vector<RunId>& ids) {
  for (const RunId id : ids) {
    drop_status_run(context, id);
    const auto found = context.state.runs.find(id);
    if (found == context.state.runs.end()) continue;
    if (found->second.phase == Run::Phase::kRunning) context.emit(KillAgent{.run = id});
    if (found->second.phase == Run::Phase::kDelayed) context.emit(CancelTimer{delay_timer(id)});
    context.state.runs.erase(found);
  }
}

}  // namespace

Run& add_run(Context& context, RunOrder order) {
  const RunId id(++context.state.last_run);
  return context.state.runs[id] = {.id = id,
                                   .purpose = std::move(order.purpose),
                                   .device = std::move(order.device),
                                   .action = order.action,
                                   .target = std::move(order.target),
                                   .timeout = order.timeout,
                                   .phase = Run::Phase::kDelayed,
                                   .tries = 0,
                                   .first_start = std::nullopt,
                                   .definition = std::move(order.definition)};
}

void start_run(Context& context, RunOrder order) {
  const milliseconds delay = order.delay;
  Run& run = add_run(context, std::move(order));
  if (delay <= milliseconds(0)) return run_delay_over(context, run.id);
  context.log(base::LogLevel::kNotice,
              cat("waiting ", delay.count(), " ms before fencing with device '", run.device, "'"));
  context.emit(ArmTimer{.timer = delay_timer(run.id), .after = delay});
  start_status_run(context, run, run.timeout);
}

void start_status_run(Context& context, const Run& delayed, milliseconds timeout) {
  const auto found = context.state.devices.find(delayed.device);
  if (found == context.state.devices.end() || delayed.action == Action::kOn) return;
  const Device& device = found->second.device;
  if (is_watchdog(device) || !device.capabilities.known || !device.capabilities.status) return;
  start_run(context, {.purpose = RunForDelay{delayed.id},
                      .device = delayed.device,
                      .action = Action::kStatus,
                      .target = delayed.target,
                      .timeout = timeout,
                      .definition = delayed.definition});
}

TimerKey run_timer(TimerKey::Kind kind, RunId run) {
  return {.kind = kind, .operation = {}, .number = run.value()};
}

void announce_wait(Context& context, const Run& run, milliseconds time) {
  const auto* attempt = std::get_if<RunForAttempt>(&run.purpose);
  if (attempt == nullptr) return;
  context.emit(Multicast{
      WaitMessage{.operation = attempt->operation, .attempt = attempt->attempt, .wait = time}});
}

void end_unstarted_run(Context& context, RunId id, const ActionResult& result) {
  const Run run = context.state.runs.at(id);
  erase_runs(context, {id});
  deliver(context, run, result);
}

bool reports_off(const ActionResult& result) {
  constexpr int kStatusOff = 2;  // Of the fence agents' API.
  return result.status == ExecutionStatus::kError && result.rc == kStatusOff;
}

bool states_off(const ActionResult& result) {
  return reports_off(result) && base::trim(result.output) == "Status: OFF";
}

void run_delay_over(Context& context, RunId run) {
  const auto found = context.state.runs.find(run);
  if (found == context.state.runs.end() || found->second.phase != Run::Phase::kDelayed) return;
  found->second.phase = Run::Phase::kQueued;
  split_reboot(context, found->second);
  drop_status_run(context, run);
  enqueue(context, run);
}

void run_rest_over(Context& context, RunId run) {
  const auto found = context.state.runs.find(run);
  if (found == context.state.runs.end()) return;
  found->second.rests = false;
  pump(context, std::string(found->second.device));
}

void agent_finished(Context& context, const AgentFinished& event) {
  const auto found = context.state.runs.find(event.run);
  if (found == context.state.runs.end()) return;
  Run& run = found->second;
  if (run.phase != Run::Phase::kRunning) return;
  const bool is_answer = run.action == Action::kStatus && reports_off(event.result);
  if (!event.result.ok() && !is_answer) {
    context.log(base::LogLevel::kWarning, event.result.reason);
  }
  // A run with an earlier password or address says nothing about the present ones.
  const auto local = context.state.devices.find(run.device);
  const bool is_current =
      local != context.state.devices.end() && run.account == account_of(local->second.device);
  if (is_current) note_login(context, local->second.device, run, event.result);
  if (const std::optional<milliseconds> pause = retry_pause(context, run, event.result)) {
    run.phase = Run::Phase::kQueued;
    run.rests = *pause > milliseconds(0);
    if (run.rests)
      context.emit(ArmTimer{.timer = run_timer(TimerKey::Kind::kRetry, run.id), .after = *pause});
    const std::string device = run.device;
    pump(context, device);
    return;
  }
  const Run ended = std::move(run);
  context.state.runs.erase(found);
  if (is_current && ended.action == Action::kStatus) note_status(context, ended, event.result);
  deliver(context, ended, event.result);
  pump(context, ended.device);
}

void drop_runs_of(Context& context, const std::string& operation) {
  drop_runs_if(context, [&](const Run& run) {
    return std::visit(
        [&](const auto& purpose) {
          if constexpr (requires { purpose.operation; }) return purpose.operation == operation;
          return false;
        },
        run.purpose);
  });
}

void drop_runs_if(Context& context, const std::function<bool(const Run&)>& is_chosen) {
  std::vector<RunId> ids;
  std::set<std::string> devices;
  for (const auto& [id, run] : context.state.runs) {
    if (!is_chosen(run)) continue;
    ids.push_back(id);
    devices.insert(run.device);
  }
  erase_runs(context, ids);
  for (const std::string& device : devices) pump(context, device);
}

void drop_runs_of_device(Context& context, const std::string& device) {
  std::vector<RunId> ids;
  std::vector<Run> dropped;
  for (const auto& [id, run] : context.state.runs) {
    if (run.device != device) continue;
    ids.push_back(id);
    dropped.push_back(run);
  }
  erase_runs(context, ids);
  for (const Run& run : dropped) {
    deliver(context, run,
            failure(ExecutionStatus::kNoFenceDevice,
                    cat("fence device '", device, "' is no longer configured on this node")));
  }
}

}  // namespace systole::fencing
