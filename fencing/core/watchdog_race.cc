#include "fencing/core/watchdog_race.h"

#include <algorithm>

#include "fencing/core/attempts.h"
#include "fencing/core/rejoin.h"
#include "fencing/core/runs.h"
#include "fencing/core/watchdog.h"

namespace systole::fencing {

void start_watchdog_race(Context& context, const Operation& operation) {
  const State& state = context.state;
  const auto local = state.devices.find(std::string(kWatchdogDevice));
  if (!operation.plan || local == state.devices.end() || !is_watchdog(local->second.device) ||
      operation.owner() != state.self.number || !speaks(state, base::kAdoptionLevel) ||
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

void end_races_of_members(Context& context) {
  const State& state = context.state;
  drop_runs_if(context, [&](const Run& run) {
    return std::holds_alternative<RunForRace>(run.purpose) &&
           state.sync.members.contains(node_number(state, run.target));
  });
}

bool is_watchdog_route(const Route& route) {
  return route.steps.size() == 1 && route.steps.front().device == kWatchdogDevice;
}

}  // namespace systole::fencing
