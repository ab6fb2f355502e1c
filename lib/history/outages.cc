#include "lib/history/outages.h"

#include <algorithm>

#include "lib/model/execution.h"

namespace systole::history {
namespace {

bool exits_with(const Action& action, model::ExitCode code) {
  return action.status == static_cast<int>(model::ExecutionStatus::kDone) &&
         action.exit_code == static_cast<int>(code);
}

bool shows_promoted(const Action& action) {
  if (action.operation == "promote") return !action.failed;
  return action.operation == "monitor" && (exits_with(action, model::ExitCode::kRunningPromoted) ||
                                           exits_with(action, model::ExitCode::kDegradedPromoted));
}

bool shows_running(const Action& action) {
  if (action.operation == "start" || action.operation == "migrate_from") return !action.failed;
  if (shows_promoted(action)) return true;
  return action.operation == "monitor" && (exits_with(action, model::ExitCode::kOk) ||
                                           exits_with(action, model::ExitCode::kDegraded));
}

}  // namespace

void OutageTracker::add(const Event& event) {
  if (const auto* change = event.as<NodeChange>()) add_node_change(event, *change);
  if (const auto* action = event.as<Action>()) add_action(event, *action);
  const auto* decision = event.as<Decision>();
  if (decision != nullptr && decision->recovery) recoveries_.insert(event.id);
}

void OutageTracker::add_node_change(const Event& event, const NodeChange& change) {
  using Kind = NodeChange::Kind;
  // A partition without quorum loses the nodes on which the services go on running. Services also
  // go on without their node's controller, until the node is fenced.
  const bool down = change.kind == Kind::kFenced || (change.kind == Kind::kLost && change.quorate);
  for (const HostedResource& hosted : change.resources) {
    if (change.kind == Kind::kJoined) {
      end({hosted.id, false}, change.node, event.time);
      if (hosted.presence.promoted) end({hosted.id, true}, change.node, event.time);
    } else if (down) {
      lose_instance({.resource = hosted.id,
                     .node = change.node,
                     .event = event.id,
                     .begin = event.time - change.detection},
                    hosted.presence);
      lost_with_[{hosted.id, false}] = change.node;
      if (hosted.presence.promoted) lost_with_[{hosted.id, true}] = change.node;
    }
  }
  if (change.kind != Kind::kJoined || !change.quorate) return;
  std::erase_if(lost_with_, [&](const auto& entry) {
    if (entry.second != change.node) return false;
    replaced_.erase(entry.first);
    return true;
  });
}

void OutageTracker::add_action(const Event& event, const Action& action) {
  if (action.fence_device) return;
  const Outage outage{.resource = action.resource,
                      .planned = !action.failed && !recoveries_.contains(event.cause),
                      .node = action.node,
                      .event = event.id,
                      .begin = event.time - action.duration};
  const bool runs = shows_running(action);
  if (runs) end({action.resource, false}, action.node, event.time);
  if (shows_promoted(action)) {
    end({action.resource, true}, action.node, event.time);
  } else if ((action.operation == "demote" && !action.failed) || (runs && action.failed)) {
    // In the second case a monitor has found a promoted instance running unpromoted.
    Presence role_only = action.presence;
    role_only.active_elsewhere = true;
    lose_instance(outage, role_only);
  } else if (action.operation == "stop" || action.failed) {
    lose_instance(outage, action.presence);
  }
}

void OutageTracker::lose_instance(Outage outage, const Presence& presence) {
  if (presence.active && !presence.active_elsewhere) begin(outage);
  outage.promoted_role = true;
  if (presence.promoted && !presence.promoted_elsewhere) begin(std::move(outage));
}

void OutageTracker::begin(Outage outage) {
  const Subject subject{outage.resource, outage.promoted_role};
  // Without fencing, a partition may stop its copy after the other one has started a new one.
  const auto lost = lost_with_.find(subject);
  if (lost != lost_with_.end() && lost->second == outage.node && replaced_.contains(subject)) {
    return;
  }
  if (!open_.try_emplace(subject, outages_.size()).second) return;
  replaced_.erase(subject);
  lost_with_.erase(subject);
  outages_.push_back(std::move(outage));
}

void OutageTracker::end(const Subject& subject, const std::string& node, Time time) {
  const auto lost = lost_with_.find(subject);
  if (lost != lost_with_.end() && lost->second == node) {
    lost_with_.erase(lost);
    replaced_.erase(subject);
  }
  const auto found = open_.find(subject);
  if (found == open_.end()) return;
  Outage& outage = outages_[found->second];
  outage.end = std::max(time, outage.begin);
  if (lost_with_.contains(subject)) replaced_.insert(subject);
  open_.erase(found);
}

}  // namespace systole::history
