#include "fencing/core/trust.h"

#include <algorithm>

#include "fencing/core/monitors.h"
#include "fencing/core/profile.h"
#include "fencing/core/runs.h"
#include "fencing/core/watchdog.h"
#include "lib/base/strings.h"

namespace systole::fencing {
namespace {

void send_power(Context& context, PowerMessage::Kind kind, const Run& run) {
  const State& state = context.state;
  const auto known = state.watchdogs.incarnations.find(node_number(state, run.target));
  if (!state.negotiation.choice || known == state.watchdogs.incarnations.end()) return;
  context.emit(Multicast{PowerMessage{.kind = kind,
                                      .device = run.device,
                                      .target = known->first,
                                      .incarnation = known->second.id}});
}

/// A node that joined during the query may have been off at its start. A node that is being fenced
/// may run on its second power supply.
bool should_have_been_on(const State& state, const Run& run) {
  const NodeNumber target = node_number(state, run.target);
  const auto joined = state.member_watch.joined_at.find(target);
  return state.sync.members.contains(target) && joined != state.member_watch.joined_at.end() &&
         joined->second <= run.first_start &&
         std::ranges::none_of(state.operations, [&](const Operation& operation) {
           return operation.executing && operation.entry.target == run.target && operation.plan &&
                  operation.plan->routes[operation.cursor.route].steps.size() > 1;
         });
}

void forget_fault(Context& context, LocalDevice& local, const std::string& target) {
  if (local.health.faults.erase(target) == 0) return;
  context.log(base::LogLevel::kNotice,
              base::cat("fence device '", local.device.id, "' works for ", target, " again"));
}

std::string own_watchdog_fault(const State& state) {
  const QuorumChanged& quorum = state.watchdogs.quorum;
  if (quorum.two_node || quorum.split_possible) {
    return "a watchdog proves nothing while both sides can have quorum";
  }
  if (announced_incarnation(state).watchdog > milliseconds(0)) return {};
  return base::cat("no diskless sbd follows the cluster state on ", state.self.name);
}

}  // namespace

bool is_one_of_several_hosts(const State& state, const Device& device, const std::string& target) {
  const auto is_alike = [&](const std::string& id) {
    const auto other = state.devices.find(id);
    return other != state.devices.end() && other->second.device.agent == device.agent;
  };
  return profile_of(device).runs_guests &&
         std::ranges::any_of(state.topology.levels_of(target, state.configuration.node_attributes),
                             [&](const Level& level) {
                               return std::ranges::count(level.devices, device.id) > 0 &&
                                      std::ranges::count_if(level.devices, is_alike) > 1;
                             });
}

bool can_be_compared(const State& state, const Device& device, const std::string& target) {
  return device.capabilities.known && switches_power(device) && reports_power(device) &&
         may_cover(device, target) && node_number(state, target) != NodeNumber() &&
         !is_one_of_several_hosts(state, device, target);
}

void note_status(Context& context, const Run& run, const ActionResult& result) {
  LocalDevice& local = context.state.devices.at(run.device);
  if (!can_be_compared(context.state, local.device, run.target)) return;
  const std::string target = known_spelling(context.state, run.target);
  const bool is_distrusted = distrust_of(local, target) != nullptr;
  if (result.ok() || reports_off(result)) local.health.status = DeviceHealth::Status::kWorks;
  if (result.ok()) {
    if (is_distrusted) send_power(context, PowerMessage::Kind::kOn, run);
    return forget_fault(context, local, target);
  }
  if (reports_off(result)) {
    if (!is_distrusted) forget_fault(context, local, target);
    if (should_have_been_on(context.state, run)) send_power(context, PowerMessage::Kind::kOff, run);
    return;
  }
  // A fencing reports its own failures. A device without a host list need not know the target.
  const bool is_routine = std::holds_alternative<RunForMonitor>(run.purpose) ||
                          std::holds_alternative<RunForClient>(run.purpose);
  if (!is_routine || local.health.status == DeviceHealth::Status::kBroken ||
      local.device.host_check() != HostCheck::kStaticList)
    return;
  local.health.faults.emplace(
      target, DeviceFault{DeviceFault::Kind::kFailing, run.device, target, result.reason});
  plan_recheck(context);
}

void on_power_message(Context& context, NodeNumber sender, const PowerMessage& message) {
  State& state = context.state;
  if (message.kind == PowerMessage::Kind::kOff) {
    if (message.target != state.self.number || message.incarnation != state.self.incarnation.id)
      return;
    PowerMessage reply = message;
    reply.kind = PowerMessage::Kind::kAlive;
    return context.emit(Multicast{std::move(reply)});
  }
  const auto local = state.devices.find(message.device);
  const std::optional<std::string> target = node_name(state, message.target);
  if (local == state.devices.end() || !target) return;
  if (message.kind == PowerMessage::Kind::kOn) return forget_fault(context, local->second, *target);
  if (sender != message.target || distrust_of(local->second, *target) != nullptr) return;
  const std::string reason =
      base::cat("fence device '", message.device, "' has reported ", *target,
                " as off while it was running, and does not count until it reports it as on");
  context.log(base::LogLevel::kError, reason);
  local->second.health.faults[*target] = {DeviceFault::Kind::kWrong, message.device, *target,
                                          reason};
  plan_recheck(context);
}

const DeviceFault* distrust_of(const LocalDevice& local, const std::string& target) {
  const auto found = local.health.faults.find(target);
  const bool is_wrong =
      found != local.health.faults.end() && found->second.kind == DeviceFault::Kind::kWrong;
  return is_wrong ? &found->second : nullptr;
}

const DeviceFault* distrust_of_route(const State& state, const Operation& operation) {
  if (!operation.plan || operation.step().action == Action::kOn) return nullptr;
  for (const Step& step : operation.plan->routes[operation.cursor.route].steps) {
    const auto local = state.devices.find(step.device);
    if (local == state.devices.end()) continue;
    if (const DeviceFault* fault = distrust_of(local->second, operation.entry.target)) return fault;
  }
  return nullptr;
}

std::vector<DeviceFault> known_faults(const State& state) {
  std::vector<DeviceFault> faults;
  for (const auto& [id, local] : state.devices) {
    for (const auto& [target, fault] : local.health.faults) faults.push_back(fault);
  }
  if (state.configuration.watchdog_timeout == base::WatchdogTimeout()) return faults;
  if (std::string reason = own_watchdog_fault(state); !reason.empty()) {
    faults.push_back({DeviceFault::Kind::kUnusable, std::string(kWatchdogDevice), state.self.name,
                      std::move(reason)});
  }
  return faults;
}

}  // namespace systole::fencing
