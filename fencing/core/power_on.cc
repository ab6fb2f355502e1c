#include "fencing/core/power_on.h"

#include <algorithm>
#include <utility>

#include "fencing/core/attempts.h"
#include "fencing/core/profile.h"
#include "fencing/core/requests.h"
#include "lib/base/strings.h"

namespace systole::fencing {
namespace {

/// A person who reboots a node waits for the whole reboot. A node that switches itself off cannot
/// send the "on".
bool may_end_when_off(const State& state, const Operation& operation) {
  return is_by_controller(operation.entry) && target_number(state, operation) != state.self.number;
}

/// With the method "cycle", the device does both halves. fence_virt can recreate a transient guest
/// only within its reboot, and the plugins of fence_legacy need not know "on".
bool has_reboot_of_its_own(const Device& device) {
  return base::equal_ignoring_case(device.parameter("method"), "cycle") ||
         !device.agent.starts_with("fence_") || device.agent == "fence_legacy" ||
         device.agent == "fence_virt" || device.agent == "fence_xvm";
}

bool is_power_on(const Run& run) {
  return std::holds_alternative<RunForPowerOn>(run.purpose);
}

}  // namespace

void split_reboot(Context& context, Run& run) {
  const auto* attempt = std::get_if<RunForAttempt>(&run.purpose);
  const auto local = context.state.devices.find(run.device);
  if (attempt == nullptr || run.action != Action::kReboot || local == context.state.devices.end())
    return;
  const Operation* operation = find_operation(context.state, attempt->operation);
  const Device& device = run.definition ? *run.definition : local->second.device;
  if (operation == nullptr || !may_end_when_off(context.state, *operation) ||
      !switches_power(device) || !reboots_by_off_and_on(device) || has_reboot_of_its_own(device)) {
    return;
  }
  run.action = Action::kOff;
  run.then_on = true;
}

bool is_background_step(const State& state, const Operation& operation) {
  const Step& step = operation.step();
  return step.may_fail && may_end_when_off(state, operation) &&
         switches_power(state.devices.at(step.device).device);
}

void start_power_on(Context& context, RunOrder order) {
  const auto keeps_off = [&](const Operation& operation) {
    return operation.entry.target == order.target && operation.entry.action == Action::kOff;
  };
  const auto local = context.state.devices.find(order.device);
  if (local == context.state.devices.end() ||
      std::ranges::any_of(context.state.operations, keeps_off)) {
    return;
  }
  order.purpose = RunForPowerOn{};
  order.action = Action::kOn;
  order.timeout = local->second.device.timeout_of(Action::kOn, order.timeout);
  start_run(context, std::move(order));
}

void cancel_power_on(Context& context, const std::string& target) {
  drop_runs_if(context, [&](const Run& run) { return is_power_on(run) && run.target == target; });
}

bool owes_power_on(const State& state) {
  return std::ranges::any_of(state.runs, [](const auto& item) { return is_power_on(item.second); });
}

}  // namespace systole::fencing
