#include "fencing/core/monitors.h"

#include <algorithm>
#include <utility>

#include "fencing/core/logins.h"
#include "fencing/core/profile.h"
#include "fencing/core/runs.h"
#include "fencing/core/trust.h"

namespace systole::fencing {
namespace {

constexpr milliseconds kRecheckInterval{30000};
/// Longer than the usual interval of a monitor.
constexpr milliseconds kMonitorGap{90000};

bool is_needed_for_fencing(const Context& context, const Device& device) {
  const State& state = context.state;
  // The peer may need the session in any of the first turns.
  const milliseconds turns =
      state.configuration.schedule().begins(first_turn(Standing::kDrained, true) + 1);
  if (profile_of(device).has_one_session() && state.split.alone &&
      context.input.steady < state.split.since + turns) {
    return true;
  }
  return std::ranges::any_of(state.split.holds, [&](const auto& item) {
    return state.runs.at(item.first).device == device.id;
  });
}

/// The running members whose state the device must know.
std::vector<std::string> monitored_targets(const State& state, const LocalDevice& local) {
  const Device& device = local.device;
  std::vector<std::string> targets;
  if (!device.parameter("pcmk_monitor_action").empty() ||
      local.health.status == DeviceHealth::Status::kBroken) {
    return targets;
  }
  for (const NodeNumber member : state.sync.members) {
    const std::string name = node_name(state, member).value_or("");
    const bool is_listed =
        device.lists_target(name) || std::ranges::count(local.listed, device.port_of(name)) > 0;
    if (is_listed && can_be_compared(state, device, name)) targets.push_back(name);
  }
  return targets;
}

void answer_monitor(Context& context, Token token, const std::string& device, ActionResult result) {
  if (token == Token()) return;
  context.emit(ExecReply{.token = token, .device = device, .result = std::move(result)});
}

/// A device that can still fence other nodes passes.
ActionResult judge_off(const State& state, const LocalDevice& local, const std::string& target) {
  const DeviceFault* fault = distrust_of(local, target);
  if (fault == nullptr || monitored_targets(state, local).size() > 1) return success();
  return failure(ExecutionStatus::kError, fault->reason);
}

/// After an error of the action status, the device may still work for its other targets, or the
/// agent may only lack that action. Returns whether the agent's own monitor now finds that out.
bool try_plain_monitor(Context& context, LocalDevice& local, const Run& run,
                       const ActionResult& result) {
  const SteadyTime now = context.input.steady;
  const milliseconds left = run.timeout - (now - run.first_start.value_or(now));
  const bool is_untried = local.health.status == DeviceHealth::Status::kUntried;
  if (result.status != ExecutionStatus::kError || 2 * left < run.timeout ||
      failed_logins(context.state, local.device) > (is_untried ? 1 : 0)) {
    return false;
  }
  if (is_untried && may_be_refused_login(result))
    local.health.status = DeviceHealth::Status::kSuspect;
  Run& plain = add_run(
      context,
      {.purpose = run.purpose, .device = run.device, .target = run.target, .timeout = left});
  plain.may_retry = false;
  run_delay_over(context, plain.id);
  return true;
}

void settle_suspicion(DeviceHealth& health, bool monitor_works) {
  if (health.status != DeviceHealth::Status::kSuspect) return;
  health.status = monitor_works ? DeviceHealth::Status::kBroken : DeviceHealth::Status::kUntried;
  std::erase_if(health.faults, [&](const auto& item) {
    return monitor_works && item.second.kind == DeviceFault::Kind::kFailing;
  });
}

/// A query that nobody has asked for, and that gives way to all others.
void ask_if_idle(Context& context, const Device& device, const std::string& target,
                 bool is_recheck) {
  const bool is_in_use = std::ranges::any_of(context.state.runs, [&](const auto& item) {
    return item.second.device == device.id || item.second.account == account_of(device);
  });
  if (is_in_use || is_needed_for_fencing(context, device) ||
      monitor_login_wait(context, device) > milliseconds(0)) {
    return;
  }
  const milliseconds limit = std::max(kRecheckInterval, profile_of(device).silence_limit());
  start_run(context, {.purpose = RunForMonitor{.token = {}, .is_recheck = is_recheck},
                      .device = device.id,
                      .action = Action::kStatus,
                      .target = target,
                      .timeout = device.timeout_of(Action::kStatus, limit)});
}

bool is_monitored_here(const Context& context, const LocalDevice& local) {
  return local.health.monitored_at > context.input.steady - kMonitorGap;
}

void recheck(Context& context, LocalDevice& local) {
  const State& state = context.state;
  auto& faults = local.health.faults;
  std::erase_if(faults, [&](const auto& item) {
    // A node often cannot reach its own device, and does not need to.
    const bool is_own_path =
        item.first == state.self.name && item.second.kind == DeviceFault::Kind::kFailing;
    return is_own_path || !can_be_compared(state, local.device, item.first);
  });
  if (faults.empty()) return;
  plan_recheck(context);
  // Rechecks between the monitors would leave the peer too little time with the only session.
  if (profile_of(local.device).has_one_session()) {
    if (is_monitored_here(context, local)) return;
    local.health.monitored_at = context.input.steady;
  }
  const auto chosen = static_cast<std::ptrdiff_t>(context.input.random % faults.size());
  ask_if_idle(context, local.device, std::next(faults.begin(), chosen)->first, true);
}

}  // namespace

void start_monitor(Context& context, LocalDevice& local, Token token, milliseconds timeout) {
  const Device& device = local.device;
  local.health.monitored_at = context.input.steady;
  if (is_needed_for_fencing(context, device)) {
    return answer_monitor(context, token, device.id, local.health.last_monitor);
  }
  if (monitor_login_wait(context, device) > milliseconds(0)) {
    return answer_monitor(context, token, device.id, postponed_login(context.state, device));
  }
  // The action status may only have had a bad moment.
  constexpr std::size_t kMonitorsBetweenTries = 10;
  if (local.health.status == DeviceHealth::Status::kBroken &&
      local.health.monitors_without_status++ % kMonitorsBetweenTries == 0) {
    local.health.status = DeviceHealth::Status::kUntried;
  }
  const std::vector<std::string> targets = monitored_targets(context.state, local);
  start_run(context,
            {.purpose = RunForMonitor{token},
             .device = device.id,
             .action = targets.empty() ? Action::kMonitor : Action::kStatus,
             .target = targets.empty() ? "" : targets[local.health.monitors++ % targets.size()],
             .timeout = timeout});
}

void monitor_finished(Context& context, const Run& run, const ActionResult& result) {
  const Token token = std::get<RunForMonitor>(run.purpose).token;
  const auto found = context.state.devices.find(run.device);
  if (found == context.state.devices.end() || std::get<RunForMonitor>(run.purpose).is_recheck) {
    return answer_monitor(context, token, run.device, result);
  }
  LocalDevice& local = found->second;
  const bool asked_status = run.action == Action::kStatus;
  const bool is_off = asked_status && reports_off(result);
  if (asked_status && !is_off && try_plain_monitor(context, local, run, result)) return;
  settle_suspicion(local.health, result.ok());
  const auto fault = local.health.faults.find(run.target);
  if (result.ok() && fault != local.health.faults.end() &&
      fault->second.kind == DeviceFault::Kind::kFailing) {
    fault->second.kind = DeviceFault::Kind::kUnusable;
  }
  local.health.last_monitor = is_off ? judge_off(context.state, local, run.target) : result;
  if (token != Token()) local.verified = local.health.last_monitor.ok();
  answer_monitor(context, token, run.device, local.health.last_monitor);
}

void interrupt_monitors(Context& context, const std::string& device) {
  const auto is_monitor = [&](const Run& run) {
    return run.device == device && std::holds_alternative<RunForMonitor>(run.purpose);
  };
  for (const auto& [id, run] : context.state.runs) {
    if (!is_monitor(run)) continue;
    forgive_busy_refusal(context.state, context.state.devices.at(device).device);
    answer_monitor(context, std::get<RunForMonitor>(run.purpose).token, device,
                   context.state.devices.at(device).health.last_monitor);
  }
  drop_runs_if(context, is_monitor);
}

void plan_recheck(Context& context) {
  if (std::exchange(context.state.device_watch.is_recheck_armed, true)) return;
  context.emit(ArmTimer{.timer = {.kind = TimerKey::Kind::kRecheck, .operation = {}},
                        .after = kRecheckInterval});
}

void on_recheck_due(Context& context) {
  context.state.device_watch.is_recheck_armed = false;
  for (auto& [id, local] : context.state.devices) recheck(context, local);
}

void survey_devices(Context& context) {
  const State& state = context.state;
  if (state.configuration.node_ids.size() != 2) return;
  for (const auto& [id, local] : state.devices) {
    if (is_monitored_here(context, local)) continue;
    for (const std::string& target : monitored_targets(state, local)) {
      if (target != state.self.name) ask_if_idle(context, local.device, target, false);
    }
  }
}

}  // namespace systole::fencing
