#include "fencing/core/scouts.h"

#include <algorithm>
#include <set>
#include <utility>

#include "fencing/core/logins.h"
#include "fencing/core/monitors.h"
#include "fencing/core/runs.h"
#include "fencing/core/trust.h"
#include "fencing/core/watchdog.h"

namespace systole::fencing {
namespace {

const LocalDevice* first_cutting_device(const State& state, const Route& route) {
  for (const Step& step : route.steps) {
    const auto local = state.devices.find(step.device);
    if (local != state.devices.end() && cuts_off(local->second.device)) return &local->second;
  }
  return nullptr;
}

}  // namespace

void send_scouts(Context& context, const Operation& operation) {
  Split& split = context.state.split;
  const std::string& id = operation.entry.id;
  if (!operation.plan || std::exchange(split.scouted_operation, id) == id) return;
  split.scout_reports.clear();
  std::set<std::string> asked = {operation.step().device};
  const std::vector<Route>& routes = operation.plan->routes;
  for (std::size_t i = operation.cursor.route + 1; i < routes.size(); ++i) {
    const LocalDevice* local = first_cutting_device(context.state, routes[i]);
    if (local == nullptr || distrust_of(*local, operation.entry.target) != nullptr) continue;
    const Device& device = local->device;
    if (is_watchdog(device) || !device.capabilities.status || !asked.insert(device.id).second) {
      continue;
    }
    interrupt_monitors(context, device.id);
    if (fencing_login_wait(context, device) > milliseconds(0)) continue;
    start_run(context, {.purpose = RunForScout{id},
                        .device = device.id,
                        .action = Action::kStatus,
                        .target = operation.entry.target,
                        .timeout = profile_of(device).silence_limit()});
  }
}

void scout_finished(Context& context, const Run& run, const ActionResult& result) {
  context.state.split.scout_reports[run.device] = {.at = context.input.steady, .result = result};
}

std::optional<SteadyTime> adopt_scout(Context& context, const Run& held) {
  State& state = context.state;
  const auto scout = std::ranges::find_if(state.runs, [&](const auto& item) {
    const Run& run = item.second;
    return run.device == held.device && run.target == held.target &&
           std::holds_alternative<RunForScout>(run.purpose);
  });
  if (scout == state.runs.end()) return std::nullopt;
  scout->second.purpose = RunForDelay{held.id};
  return scout->second.first_start.value_or(context.input.steady);
}

std::optional<ScoutReport> take_scout_report(State& state, const std::string& device) {
  const auto report = state.split.scout_reports.extract(device);
  return report ? std::optional(report.mapped()) : std::nullopt;
}

}  // namespace systole::fencing
