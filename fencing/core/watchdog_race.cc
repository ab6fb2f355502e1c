#include "fencing/core/watchdog_race.h"

#include <algorithm>

#include "fencing/core/attempts.h"
#include "fencing/core/power_on.h"
#include "fencing/core/rejoin.h"
#include "fencing/core/runs.h"
#include "fencing/core/watchdog.h"

namespace systole::fencing {

void start_watchdog_race(Context& context, const Operation& operation) {
  const State& state = context.state;
  const auto local = state.devices.find(std::string(kWatchdogDevice));
  if (!operation.plan || local == state.devices.end() || !is_watchdog(local->second.device) ||
      operation.owner() != state.self.number || !state.negotiation.choice ||
      state.watchdogs.quorum.two_node ||
      state.sync.members.contains(target_number(state, operation))) {
    return;
  }
  const std::vector<Route>& routes = operation.plan->routes;
  const auto route = std::ranges::find_if(routes, is_watchdog_route);
  const bool starts_now =
      route == routes.begin() && time_for_late_nodes(context) == milliseconds(0);
  if (route == routes.end() || starts_now) return;
  const Step& step = route->steps.front();
  if (std::ranges::count(step.executors, state.self.number) == 0) return;
  start_run(context, {.purpose = RunForRace{operation.entry.id},
                      .device = step.device,
                      .action = step.action,
                      .target = operation.entry.target,
                      .timeout = step.timeout});
}

void watchdog_race_finished(Context& context, const std::string& operation,
                            const ActionResult& result) {
  if (!result.ok()) return;
  context.emit(Multicast{GiveUpMessage{
      .operation = operation, .attempt = 0, .result = result, .date = context.input.wall}});
}

void complete_reboot(Context& context, const Operation& operation) {
  State& state = context.state;
  if (!operation.plan || operation.executor() != state.self.number ||
      operation.step().device == kWatchdogDevice ||
      state.sync.members.contains(target_number(state, operation))) {
    return;
  }
  bool has_begun = operation.cursor.step > 0;
  for (auto& [id, run] : state.runs) {
    const auto* attempt = std::get_if<RunForAttempt>(&run.purpose);
    if (attempt == nullptr || attempt->operation != operation.entry.id ||
        run.phase != Run::Phase::kRunning || !switches_power(state.devices.at(run.device).device)) {
      continue;
    }
    run.purpose = RunForLostRace{};
    run.may_retry = false;
    has_begun = true;
  }
  for (const Step& step : operation.plan->routes[operation.cursor.route].steps) {
    const auto local = state.devices.find(step.device);
    if (!has_begun || !step.may_fail || local == state.devices.end()) continue;
    if (!switches_power(local->second.device) || profile_of(local->second.device).runs_guests)
      continue;
    start_power_on(context, {.purpose = {},
                             .device = step.device,
                             .target = operation.entry.target,
                             .timeout = step.timeout});
  }
}

void end_races_of_members(Context& context) {
  const State& state = context.state;
  drop_runs_if(context, [&](const Run& run) {
    return (std::holds_alternative<RunForRace>(run.purpose) ||
            std::holds_alternative<RunForLostRace>(run.purpose)) &&
           state.sync.members.contains(node_number(state, run.target));
  });
}

bool is_watchdog_route(const Route& route) {
  return route.steps.size() == 1 && route.steps.front().device == kWatchdogDevice;
}

}  // namespace systole::fencing
