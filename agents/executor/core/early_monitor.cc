#include "agents/executor/core/early_monitor.h"

#include <algorithm>

#include "agents/executor/core/watch_target.h"
#include "lib/base/check.h"

namespace systole::executor {
namespace {

constexpr int kPauseGrowth = 4;

/// A monitor that waits and has never run is in its start delay, which the service needs.
bool is_in_start_delay(const Action& monitor) {
  return monitor.phase == Action::Phase::kWaiting &&
         monitor.last_status == model::ExecutionStatus::kUnknown;
}

Action* most_frequent_monitor(State& state, const std::string& resource) {
  Action* found = nullptr;
  for (auto& [call, action] : state.actions) {
    if (action.operation.resource != resource || action.cancelled ||
        !is_event_driven(action.operation) || is_in_start_delay(action)) {
      continue;
    }
    if (found == nullptr || action.operation.interval < found->operation.interval) found = &action;
  }
  return found;
}

}  // namespace

void on_resource_changed(Step& step, const std::string& resource) {
  Action* monitor = most_frequent_monitor(step.state, resource);
  if (monitor == nullptr) return;
  monitor->attempts.alarmed = true;
  if (monitor->phase == Action::Phase::kRunning) monitor->again = true;
  if (monitor->phase == Action::Phase::kWaiting) run_early(step, *monitor);
}

void run_early(Step& step, Action& monitor) {
  CHECK(monitor.phase == Action::Phase::kWaiting && monitor.timer.has_value());
  const Settings& settings = step.state.settings;
  const Milliseconds now = step.now.steady;
  const Milliseconds at = std::max(now, monitor.next_early);
  if (monitor.timer <= at) return;
  if (now - monitor.next_early >= settings.early_reset) monitor.early_pause = Milliseconds(0);
  monitor.early_pause = std::min(std::max(monitor.early_pause * kPauseGrowth, settings.early_pause),
                                 monitor.operation.interval);
  monitor.next_early = at + monitor.early_pause;
  wait_until(step.state, monitor, at);
}

}  // namespace systole::executor
