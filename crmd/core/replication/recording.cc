#include "crmd/core/replication/recording.h"

#include <utility>

#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/presence.h"
#include "crmd/core/wire/sudo_user.h"
#include "crmd/core/wire/transition_key.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

using history::event_id;
using history::NodeChange;

history::Time time_of(const Now& now) {
  return history::Time(now.wall);
}

/// Every member can derive it from the transition key of an action.
history::EventId decision_id(const std::string& uuid, std::int64_t transition) {
  return event_id(base::cat("decision ", uuid, " ", transition));
}

}  // namespace

void record_decision(const Step& step, std::int64_t transition, std::size_t actions) {
  step.out.push_back(effect::Record{
      {decision_id(step.boot.transition_uuid, transition),
       time_of(step.now),
       {},
       history::Decision{
           .dc = {}, .transition = transition, .actions = static_cast<std::int64_t>(actions)}}});
}

void record_membership(const ReplicaContext& state, const Agreement& agreement,
                       history::Details change) {
  const message::RoundId& round = agreement.round;
  const std::string membership =
      base::cat("round ", round.leader.value(), " ", round.process, " ", round.count);
  std::string key =
      base::cat(membership, " ", to_string(state.replica.document.version()), " ", change.index());
  if (auto* node = std::get_if<NodeChange>(&change)) {
    node->membership = event_id(membership);
    key += base::cat(" ", node->node);
    for (const NodeNumber member : agreement.view) {
      node->members.push_back(node_name(state.replica, member));
      // The join of the same node follows, and the CIB may still have the same version then.
      if (node->kind == NodeChange::Kind::kLost && node->members.back() == node->node)
        key += " boot";
    }
  }
  state.out.push_back(effect::Record{{event_id(key), time_of(state.now), {}, std::move(change)}});
}

history::EventId record_action(const ReplicaContext& state, const message::Result& message,
                               bool ordered) {
  const OperationResult& result = message.result;
  const Operation& operation = result.operation;
  history::Action action{.node = operation.node,
                         .resource = operation.resource,
                         .operation = operation.task,
                         .interval = operation.interval,
                         .duration = result.exec_time,
                         .exit_code = result.rc,
                         .status = static_cast<int>(result.status),
                         .failed = is_failure(result) && !is_degradation(result),
                         .exit_reason = result.reason,
                         .fence_device = operation.standard == "stonith"};
  const bool ends_service = operation.task == "stop" || operation.task == "demote";
  if (ends_service || (action.failed && !is_notification(operation))) {
    action.presence = presence_of(state.replica, operation.node_id, operation.resource);
  }
  if (operation.task == "start" || operation.task == "promote") {
    const history::Presence others =
        presence_of(state.replica, operation.node_id, operation.resource);
    action.first_instance =
        !(operation.task == "start" ? others.active_elsewhere : others.promoted_elsewhere);
  }
  const std::optional<TransitionKey> key = parse_transition_key(operation.transition_key);
  const history::EventId cause = ordered && key && key->transition >= 0
                                     ? decision_id(key->uuid, key->transition)
                                     : history::EventId();
  const history::EventId id =
      event_id(base::cat("result ", operation.node, " ", operation.key, " ",
                         operation.transition_key, " ", result.rc, " ", message.now.wall.count()));
  state.out.push_back(effect::Record{{id, time_of(message.now), cause, std::move(action)}});
  return id;
}

void record_connection(const ReplicaContext& state, const message::Result& message,
                       history::EventId action) {
  const Operation& operation = message.result.operation;
  const bool failed = is_failure(message.result);
  const bool lost = failed && is_recurring(operation);
  if (!lost && (failed || operation.task != "start")) return;
  const NodeChange::Kind kind = lost ? NodeChange::Kind::kLost : NodeChange::Kind::kJoined;
  NodeChange change{.kind = kind,
                    .node = operation.resource,
                    .quorate = state.replica.quorate,
                    .detection = lost ? message.result.exec_time : Milliseconds::zero(),
                    .resources = hosted_resources(state.replica, operation.resource, kind)};
  state.out.push_back(effect::Record{{event_id(base::cat("connection ", action.value())),
                                      time_of(message.now), action, std::move(change)}});
}

effect::Record fenced_record(const Replica& replica, const message::Fenced& message) {
  return {
      {event_id(base::cat("fenced ", message.target, " ", message.now.wall.count())),
       time_of(message.now),
       {},
       NodeChange{.kind = NodeChange::Kind::kFenced,
                  .node = message.target,
                  .quorate = replica.quorate,
                  .resources = hosted_resources(replica, attribute_node_id(replica, message.target),
                                                NodeChange::Kind::kFenced)}}};
}

effect::Record change_record(const message::CibChange& message, const cib::Request& request,
                             const cib::Outcome& outcome) {
  const cib::Origin& origin = request.origin;
  const std::string version = to_string(outcome.after);
  const std::string key = base::cat("change ", origin.node, " ", message.token, " ",
                                    message.now.wall.count(), " ", version);
  return {
      {event_id(key),
       time_of(message.now),
       {},
       history::ConfigurationChange{
           origin.node, origin.user, origin.client, version, {}, sudo_user_of(message.request)}},
      outcome.patchset ? outcome.patchset->compact() : ""};
}

}  // namespace systole::crmd
