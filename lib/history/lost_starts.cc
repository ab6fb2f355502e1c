#include "lib/history/lost_starts.h"

#include "lib/history/layout.h"

namespace systole::history {
namespace {

/// An older order has been withdrawn, or its result would have been recorded.
constexpr Milliseconds kLongestWaitForStart = std::chrono::minutes(10);

bool orders_start(const DecisionStep& step) {
  return !step.blocked && (step.verb == "Start" || step.verb == "Move" || step.verb == "Restart" ||
                           step.verb == "Recover");
}

}  // namespace

std::vector<LostStarts::Loss> LostStarts::add(const Event& event) {
  if (const auto* change = event.as<NodeChange>()) return add_node_change(*change, event.time);
  if (const auto* action = event.as<Action>()) return add_action(*action, event.time);
  if (const auto* decision = event.as<Decision>()) add_decision(*decision, event.time);
  return {};
}

void LostStarts::add_decision(const Decision& decision, Time time) {
  for (const DecisionStep& step : decision.steps) {
    // The source of a migration starts the service on the target, and reports that.
    const bool migrates = !step.blocked && step.verb == "Migrate";
    if (!migrates && !orders_start(step)) continue;
    const std::string& node = migrates || step.to.empty() ? step.from : step.to;
    Order& order = orders_[{std::string(without_instance(step.subject)), node}];
    // A decision does not list a start that is known to have begun.
    if (!order.is_doubtful) order = {step.subject, time};
  }
}

void LostStarts::doubt_connection(const std::string& node, Time time) {
  if (!is_connected_[node]) return;
  for (auto& [key, order] : orders_) {
    if (key.second == node && time - order.since < kLongestWaitForStart) order.is_doubtful = true;
  }
}

std::vector<LostStarts::Loss> LostStarts::add_node_change(const NodeChange& change, Time time) {
  const bool joins = change.kind == NodeChange::Kind::kJoined;
  const bool is_remote =
      joins ? change.membership == EventId() : is_connected_.contains(change.node);
  if (!is_remote) return {};
  doubt_connection(change.node, time);
  is_connected_[change.node] = joins;
  std::vector<Loss> losses;
  std::erase_if(orders_, [&](const auto& entry) {
    const bool ends = change.kind == NodeChange::Kind::kFenced &&
                      entry.first.second == change.node && entry.second.is_doubtful;
    if (ends) losses.push_back({entry.second.subject, {entry.second.since, time}});
    return ends;
  });
  for (auto& [key, order] : orders_) {
    if (!joins || key.second != change.node) continue;
    order.is_lost = order.is_doubtful;
    if (!order.is_doubtful) order.since = time;
  }
  return losses;
}

std::vector<LostStarts::Loss> LostStarts::add_action(const Action& action, Time time) {
  if (action.operation == "notify") return {};
  if (is_connected_.contains(action.resource)) {
    // The connection is probed when a controller has restarted and lost it.
    const bool probes = action.operation == "monitor" && action.interval == Milliseconds();
    if (probes || action.failed) doubt_connection(action.resource, time);
    if (action.operation == "stop") is_connected_[action.resource] = false;
  }
  const bool starts = action.operation == "start";
  const std::string resource(without_instance(action.resource));
  // A decision lists a migration again between its halves, when its source has nothing left to do.
  if (action.operation == "migrate_from") {
    std::erase_if(orders_, [&](const auto& entry) {
      return !entry.second.is_doubtful && entry.second.subject == resource;
    });
  }
  std::vector<Loss> losses;
  auto entry = orders_.lower_bound({resource, starts ? "" : action.node});
  while (entry != orders_.end() && entry->first.first == resource) {
    Order& order = entry->second;
    const bool is_there = entry->first.second == action.node;
    if (!is_there && !starts) break;
    const bool is_result =
        is_there && (starts || action.operation == "migrate_to") && !order.is_lost;
    // The start of a clone on another node says nothing about this instance.
    const bool is_settled = order.is_doubtful && (is_there || order.subject == resource);
    if (is_settled && !is_result) losses.push_back({order.subject, {order.since, time}});
    if (is_there) order.since = time;
    entry = is_settled || is_result ? orders_.erase(entry) : std::next(entry);
  }
  return losses;
}

}  // namespace systole::history
