#include "fencing/core/rejoin.h"

#include <algorithm>

#include "fencing/core/attempts.h"
#include "fencing/core/runs.h"
#include "lib/base/strings.h"

namespace systole::fencing {
namespace {

/// Whether an earlier device of the current level has acted, such as one of two power switches.
bool has_begun_to_cut(const State& state, const Operation& operation) {
  if (!operation.plan) return false;
  const std::vector<Step>& steps = operation.plan->routes[operation.cursor.route].steps;
  for (std::size_t i = 0; i < operation.cursor.step; ++i) {
    const auto found = state.devices.find(steps[i].device);
    if (found == state.devices.end() || cuts_off(found->second.device)) return true;
  }
  return false;
}

bool has_waiting_run(const State& state, const Operation& operation) {
  return std::ranges::any_of(state.runs, [&](const auto& item) {
    const auto* attempt = std::get_if<RunForAttempt>(&item.second.purpose);
    return attempt != nullptr && attempt->operation == operation.entry.id &&
           !item.second.first_start;
  });
}

}  // namespace

bool cancel_if_rejoined(Context& context, const Operation& operation) {
  const State& state = context.state;
  if (!operation.order.lost_contact || operation.owner() != state.self.number ||
      !state.sync.members.contains(target_number(state, operation)) ||
      has_begun_to_cut(state, operation)) {
    return false;
  }
  // At once, because the message is applied only after the exchange with the target.
  drop_runs_of(context, operation.entry.id);
  context.emit(Multicast{GiveUpMessage{
      .operation = operation.entry.id,
      .attempt = 0,
      .result = failure(
          ExecutionStatus::kCancelled,
          base::cat("cancelled, because ", operation.entry.target, " has rejoined the cluster")),
      .date = context.input.wall}});
  return true;
}

void cancel_waiting_for_rejoined(Context& context) {
  for (const Operation& operation : context.state.operations) {
    if (has_waiting_run(context.state, operation)) cancel_if_rejoined(context, operation);
  }
}

}  // namespace systole::fencing
