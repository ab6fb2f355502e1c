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
  if (!operation.order.lost_contact ||
      !state.sync.members.contains(target_number(state, operation)) ||
      has_begun_to_cut(state, operation)) {
    return false;
  }
  abandon(context, operation, rejoined(operation));
  return true;
}

ActionResult rejoined(const Operation& operation) {
  return failure(
      ExecutionStatus::kCancelled,
      base::cat("cancelled, because ", operation.entry.target, " has rejoined the cluster"));
}

void cancel_waiting_for_rejoined(Context& context) {
  for (const Operation& operation : context.state.operations) {
    if (has_waiting_run(context.state, operation)) cancel_if_rejoined(context, operation);
  }
}

void abandon(Context& context, const Operation& operation, const ActionResult& result) {
  const std::string& id = operation.entry.id;
  const WallTime date = context.input.wall;
  // At once, because the message may be applied only after an exchange.
  drop_runs_of(context, id);
  if (operation.owner() == context.state.self.number) {
    context.emit(
        Multicast{GiveUpMessage{.operation = id, .attempt = 0, .result = result, .date = date}});
  } else {
    context.emit(Multicast{ResultMessage{
        .operation = id, .attempt = operation.attempt, .result = result, .date = date}});
  }
}

void note_quorum(Context& context, bool quorate) {
  constexpr milliseconds kLateNodeTime{20000};
  // Quorum can also flicker while the votes are counted after the loss of a node.
  constexpr milliseconds kFlicker{500};
  MemberWatch& watch = context.state.member_watch;
  const SteadyTime now = context.input.steady;
  if (quorate == context.state.watchdogs.quorum.quorate) return;
  if (!quorate) {
    watch.quorum_lost_at = now;
  } else if (now - watch.quorum_lost_at.value_or(now) > kFlicker) {
    watch.late_nodes_due = now + kLateNodeTime;
  }
}

milliseconds time_for_late_nodes(const Context& context) {
  return std::max(context.state.member_watch.late_nodes_due - context.input.steady,
                  milliseconds(0));
}

void note_members(Context& context, const std::set<NodeNumber>& joined) {
  State& state = context.state;
  MemberWatch& watch = state.member_watch;
  for (const NodeNumber node : joined) watch.joined_at.erase(node);
  for (const NodeNumber node : state.sync.members)
    watch.joined_at.emplace(node, context.input.steady);
  if (state.sync.members.size() < state.configuration.node_ids.size()) return;
  // Nobody is late, so the next loss of a node is a new fault.
  watch.late_nodes_due = {};
  if (!joined.empty()) watch.quorum_lost_at.reset();
}

}  // namespace systole::fencing
