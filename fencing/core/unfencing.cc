#include "fencing/core/unfencing.h"

#include <algorithm>
#include <map>
#include <utility>

#include "fencing/core/checks.h"
#include "fencing/core/profile.h"
#include "fencing/core/runs.h"
#include "lib/base/strings.h"

namespace systole::fencing {

void on_version_read(Context& context, const ConfigurationVersion& version,
                     const std::string& digest) {
  ReadVersion& read = context.state.read_version;
  std::map<std::string, VersionedDevice> devices;
  for (const Device& device : context.state.configuration.devices) {
    const auto known = read.devices.find(device.id);
    // The version falls when another partition's configuration wins.
    const bool unchanged = known != read.devices.end() && known->second.since <= version &&
                           known->second.device.agent == device.agent &&
                           known->second.device.parameters == device.parameters;
    devices[device.id] = {.device = device, .since = unchanged ? known->second.since : version};
  }
  read = {.version = version, .devices = std::move(devices), .digest = digest};
  devices_known(context);
}

bool lags_behind(const State& state, const FenceOrder& order) {
  const std::optional<ConfigurationVersion>& read = state.read_version.version;
  return order.configuration && read && *read < *order.configuration;
}

std::optional<Device> device_for(const State& state, const LocalDevice& local,
                                 const FenceOrder& order) {
  const auto known = state.read_version.devices.find(local.device.id);
  if (lags_behind(state, order)) return std::nullopt;
  const std::string& digest = state.read_version.digest;
  if (!order.devices.empty() && !digest.empty() && order.devices != digest) return std::nullopt;
  if (!order.configuration || known == state.read_version.devices.end()) return local.device;
  if (known->second.since > *order.configuration) return std::nullopt;
  // Not `local`: the start of the device's resource registers it with the parameters of its own
  // plan, which may be older.
  Device device = known->second.device;
  if (device.agent == local.device.agent) device.capabilities = local.device.capabilities;
  return device;
}

void note_unfencing(Context& context, const Operation& operation) {
  // The executor's fencer kills an agent within this time after its timeout.
  constexpr milliseconds kTimeToKill{5000};
  if (operation.entry.action != Action::kOn) return;
  auto& open = context.state.device_watch.open_unfencings;
  const SteadyTime now = context.input.steady;
  std::erase_if(open, [&](const auto& item) { return item.second + std::chrono::hours(1) < now; });
  const Step& step = operation.step();
  open[{operation.entry.target, step.device}] =
      now + operation.order.delay.value_or(milliseconds(0)) + step.timeout + kTimeToKill;
}

void forget_unfencing(State& state, const Operation& operation) {
  if (operation.entry.action != Action::kOn) return;
  state.device_watch.open_unfencings.erase({operation.entry.target, operation.step().device});
}

bool repeat_after_unfencing(Context& context, const Run& run) {
  const State& state = context.state;
  const auto open = state.device_watch.open_unfencings.find({run.target, run.device});
  const auto local = state.devices.find(run.device);
  if (!std::holds_alternative<RunForAttempt>(run.purpose) || run.action == Action::kOn ||
      open == state.device_watch.open_unfencings.end() || local == state.devices.end() ||
      !run.first_start || *run.first_start >= open->second ||
      switches_power(local->second.device)) {
    return false;
  }
  // A member's own fencer has killed the agent when the fencing was requested.
  if (state.sync.members.contains(node_number(state, run.target))) return false;
  const milliseconds wait = std::max(open->second - context.input.steady, milliseconds(0));
  context.log(base::LogLevel::kNotice,
              base::cat("fencing ", run.target, " again with device '", run.device, "' in ",
                        wait.count(), " ms, because its unfencing may still be running"));
  Run& again = add_run(context, {.purpose = run.purpose,
                                 .device = run.device,
                                 .action = run.action,
                                 .target = run.target,
                                 .timeout = run.timeout,
                                 .definition = run.definition});
  announce_wait(context, again, wait);
  context.emit(ArmTimer{.timer = run_timer(TimerKey::Kind::kDelay, again.id), .after = wait});
  return true;
}

}  // namespace systole::fencing
