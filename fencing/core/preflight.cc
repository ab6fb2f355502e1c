#include "fencing/core/preflight.h"

#include <algorithm>

#include "fencing/core/attempts.h"
#include "fencing/core/logins.h"
#include "fencing/core/monitors.h"
#include "fencing/core/other_hosts.h"
#include "fencing/core/profile.h"
#include "fencing/core/rejoin.h"
#include "fencing/core/requests.h"
#include "fencing/core/watchdog_race.h"
#include "lib/base/strings.h"

namespace systole::fencing {

void start_with_preflight(Context& context, const Operation& operation, RunOrder order) {
  State& state = context.state;
  const Device& device = state.devices.at(order.device).device;
  if (order.action == Action::kOn || !cuts_off(device)) return start_run(context, std::move(order));
  if (is_by_controller(operation.entry) && fencing_login_wait(context, device) > milliseconds(0)) {
    return end_unstarted_run(context, add_run(context, std::move(order)).id,
                             postponed_login(state, device));
  }
  const Profile profile = profile_of(device);
  const bool can_ask = device.capabilities.known && switches_power(device) && reports_power(device);
  const bool may_give_way =
      (has_address(device) || profile.runs_guests) && has_fallback(state, operation);
  const bool may_resume = profile.runs_guests && operation.entry.action == Action::kReboot;
  const bool may_have_moved = !other_hosts(state, device, order.target).empty();
  const Preflight preflight{
      .not_before = context.input.steady + order.delay,
      .needs_answer = can_ask && (may_give_way || may_resume || may_have_moved),
      .has_fallback = may_give_way,
      .awaits_late_nodes =
          operation.order.lost_contact && time_for_late_nodes(context) > milliseconds(0)};
  if (!preflight.needs_answer && !preflight.awaits_late_nodes)
    return start_run(context, std::move(order));
  Run& run = add_run(context, std::move(order));
  state.device_watch.preflights.emplace(run.id, preflight);
  if (can_ask) {
    const milliseconds limit =
        may_give_way ? std::min(profile.silence_limit(), run.timeout) : run.timeout;
    announce_wait(context, run, limit);
    interrupt_monitors(context, run.device);
    start_status_run(context, run, limit);
  }
  on_preflight_due(context, run.id);
}

void on_preflight_answer(Context& context, RunId id, const ActionResult& result) {
  State& state = context.state;
  const auto found = state.device_watch.preflights.find(id);
  if (found == state.device_watch.preflights.end()) return;
  const bool is_silent = found->second.has_fallback && result.status == ExecutionStatus::kTimeout;
  const Device& device = state.devices.at(state.runs.at(id).device).device;
  // The first error does not prevent the fencing, because only the action status may be broken.
  if (is_silent || (!result.ok() && failed_logins(state, device) > 1))
    return end_unstarted_run(context, id, result);
  if (std::exchange(found->second.needs_answer, false)) on_preflight_due(context, id);
}

void on_preflight_due(Context& context, RunId id) {
  const State& state = context.state;
  const auto found = state.device_watch.preflights.find(id);
  if (found == state.device_watch.preflights.end() || found->second.needs_answer) return;
  const Preflight& preflight = found->second;
  const Run& run = state.runs.at(id);
  const milliseconds late =
      preflight.awaits_late_nodes ? time_for_late_nodes(context) : milliseconds(0);
  const milliseconds wait = std::max(preflight.not_before - context.input.steady, late);
  if (wait > milliseconds(0)) {
    context.log(base::LogLevel::kNotice,
                base::cat("waiting ", wait.count(), " ms before fencing with device '", run.device,
                          "'", wait == late ? ", because quorum has only just returned" : ""));
    announce_wait(context, run, wait);
    return context.emit(
        ArmTimer{.timer = run_timer(TimerKey::Kind::kPreflight, id), .after = wait});
  }
  if (!preflight.awaits_late_nodes || state.watchdogs.quorum.quorate)
    return run_delay_over(context, id);
  // The other side may have quorum by now, so no other level may act either.
  const auto& attempt = std::get<RunForAttempt>(run.purpose);
  if (Operation* operation = find_operation(context.state, attempt.operation)) {
    abandon(context, *operation,
            failure(ExecutionStatus::kError, "this partition has lost quorum again"));
  }
}

bool is_repetition(const State& state, const Operation& operation) {
  const HistoryEntry* last = nullptr;
  for (const HistoryEntry& entry : state.history.entries()) {
    if (entry.target == operation.entry.target && entry.action != Action::kOn) last = &entry;
  }
  constexpr std::int64_t kSameIncidentSeconds = 300;
  return last != nullptr && !last->result.ok() &&
         last->result.status != ExecutionStatus::kCancelled &&
         operation.entry.date.seconds - last->date.seconds < kSameIncidentSeconds;
}

bool has_fallback(const State& state, const Operation& operation) {
  if (!operation.plan || is_repetition(state, operation)) return false;
  // The watchdog of an absent node does not wait for the device.
  const bool counts_watchdog = state.sync.members.contains(target_number(state, operation)) &&
                               !state.watchdogs.quorum.two_node;
  const std::vector<Route>& routes = operation.plan->routes;
  return std::any_of(
      routes.begin() + static_cast<std::ptrdiff_t>(operation.cursor.route) + 1, routes.end(),
      [&](const Route& route) { return counts_watchdog || !is_watchdog_route(route); });
}

}  // namespace systole::fencing
