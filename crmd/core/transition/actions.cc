#include "crmd/core/transition/actions.h"

#include <algorithm>

#include "crmd/core/operations/deleted_resources.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/transition/action_limits.h"
#include "crmd/core/transition/coordination.h"
#include "crmd/core/transition/fence_targets.h"
#include "crmd/core/transition/fences.h"
#include "crmd/core/transition/owed_work.h"
#include "crmd/core/transition/transition.h"
#include "crmd/core/transition/unit_timeouts.h"
#include "crmd/core/wire/transition_key.h"
#include "lib/base/strings.h"
#include "lib/model/kept_ties.h"
#include "lib/model/plan_units.h"

namespace systole::crmd {
namespace {

using model::GraphAction;
using model::GraphActionKind;

constexpr Milliseconds kDefaultTimeout = std::chrono::seconds(20);

Milliseconds milliseconds_of(const GraphAction& action, std::string_view name,
                             Milliseconds fallback) {
  const auto number = base::parse_integer<std::int64_t>(attribute_of(action, name));
  return number ? Milliseconds(*number) : fallback;
}

std::string transition_key(const TransitionContext& state, const Transition& transition,
                           const GraphAction& action) {
  TransitionKey key;
  key.action = action.id;
  key.transition = transition.number();
  key.target_rc =
      base::parse_integer<int>(attribute_of(action, "CRM_meta_op_target_rc")).value_or(0);
  key.uuid = state.boot.transition_uuid;
  return to_string(key);
}

std::optional<NodeNumber> target_of(const Replica& replica, const GraphAction& action) {
  return node_number(replica, executing_node(action));
}

/// When the configuration names another agent, what runs is still the old one's: only that can stop
/// it.
void keep_recorded_agent(const Replica& replica, Operation& operation) {
  const std::string_view task = operation.task;
  if (task == "start" || task == "migrate_from" || task == "delete" || is_probe(operation)) return;
  const xml::Element record = recorded_resource(replica, operation.node_id, operation.resource);
  if (!record || !is_of_another_agent(record, operation)) return;
  operation.standard = record.attribute_or("class", "");
  operation.provider = record.attribute_or("provider", "");
  operation.type = record.attribute_or("type", "");
}

/// An instance of a clone that has become anonymous still runs under its numbered name, and only an
/// operation with that name reaches it.
std::string name_on_node(const Replica& replica, const GraphAction& action) {
  if (!action.resource) return {};
  std::string id(action.resource->id);
  const bool anonymous = !action.resource->long_id.empty() && id.find(':') == std::string::npos;
  if (!anonymous || action.operation == "delete") return id;
  const xml::Element records = recorded_resources(replica, std::string(action.node_uuid));
  if (!records) return id;
  std::string numbered;
  for (const xml::Element record : records.children("lrm_resource")) {
    const std::string_view name = record.id();
    if (name.substr(0, name.find(':')) != id || !may_be_running(record)) continue;
    if (name == id) return id;
    if (numbered.empty() || name == action.resource->long_id) numbered = name;
  }
  return numbered.empty() ? id : numbered;
}

/// A plan does not know the timeout of a deleted resource, and a stop that misses the default gets
/// its node fenced. On the target of an unfinished migration, only the claim has its parameters.
void complete_stop_if_deleted(const TransitionContext& state, Operation& stop) {
  const interlock::Claim* const claim = find_claim(state.ledger, {stop.node, stop.resource});
  if (claim == nullptr || !claim->deleted) return;
  if (claim->is_definite() && !claim->has_run)
    stop_as_it_runs({{stop.resource, claim->service.parameters}}, stop);
  stop.timeout = std::max(stop.timeout, stop_timeout_of_deleted(state.replica, stop.resource));
  for (auto& [name, value] : stop.parameters) {
    if (name == "CRM_meta_timeout") value = base::cat(stop.timeout.count());
  }
}

Operation operation_of(const TransitionContext& state, const Transition& transition,
                       const GraphAction& action) {
  Operation out;
  out.transition_key = transition_key(state, transition, action);
  out.resource = name_on_node(state.replica, action);
  if (action.resource) {
    out.standard = action.resource->standard;
    out.provider = action.resource->provider;
    out.type = action.resource->type;
  }
  out.task = action.operation;
  out.interval = milliseconds_of(action, "CRM_meta_interval", Milliseconds::zero());
  out.timeout = milliseconds_of(action, "CRM_meta_timeout", kDefaultTimeout);
  out.start_delay = milliseconds_of(action, "CRM_meta_start_delay", Milliseconds::zero());
  out.key = out.task == "notify" ? action.key : operation_key(out.resource, out.task, out.interval);
  out.node = action.node;
  out.node_id = action.node_uuid;
  out.shutdown_lock = action.shutdown_lock.value_or(0);
  const auto add = [&](model::Text name, model::Text value) {
    out.parameters.emplace_back(name, value);
  };
  for_each_attribute(action, add);
  if (action.attributes) {
    for (const auto& [name, value] : action.attributes->odd) add(name, value);
  }
  keep_recorded_agent(state.replica, out);
  extend_to_unit_limit(state.replica, out);
  const auto running = state.operations.running.find(out.node_id);
  if (out.task == "stop" && running != state.operations.running.end())
    stop_as_it_runs(running->second, out);
  if (out.task == "stop") complete_stop_if_deleted(state, out);
  return out;
}

/// The operation is replicated with its parameters, so every later coordinator finds its ties
/// there.
void add_kept_ties(RunningTransition& running, Operation& operation) {
  auto& parameters = operation.parameters;
  // A meta-attribute of the configuration could have the same name.
  std::erase_if(parameters,
                [](const auto& each) { return each.first == model::kKeptTiesParameter; });
  if (model::only_observes(operation.task)) return;
  if (!running.ties) running.ties.emplace(running.transition.graph().ties);
  std::pair<std::string, std::string> ties(model::kKeptTiesParameter,
                                           running.ties->text_for(operation.resource));
  if (ties.second.empty()) return;
  const auto place =
      std::ranges::find_if(parameters, [&](const auto& each) { return each > ties; });
  parameters.insert(place, std::move(ties));
}

/// The outcome of trying to start an action.
enum class Started : std::uint8_t {
  kOutstanding,
  kDone,        ///< nobody has to answer
  kImpossible,  ///< left out, with what waits for it
};

Started start_cancel(const TransitionContext& state, const Transition& transition,
                     const GraphAction& action, NodeNumber target) {
  message::Cancel cancel;
  cancel.round = state.agreement.round;
  cancel.now = state.now;
  cancel.target = target;
  cancel.transition_key = transition_key(state, transition, action);
  cancel.resource = name_on_node(state.replica, action);
  cancel.task = attribute_of(action, "CRM_meta_operation");
  cancel.interval = milliseconds_of(action, "CRM_meta_interval", Milliseconds::zero());
  cancel.key = operation_key(cancel.resource, cancel.task, cancel.interval);
  cancel.node = action.node;
  cancel_sent(state, cancel.transition_key, model::work_of(action));
  state.multicast(cancel);
  return Started::kOutstanding;
}

Started start_resource_action(const TransitionContext& state, RunningTransition& running,
                              const GraphAction& action) {
  const Transition& transition = running.transition;
  const std::optional<NodeNumber> target = target_of(state.replica, action);
  if (!target || !action.resource) return Started::kImpossible;
  if (action.operation == "cancel") return start_cancel(state, transition, action, *target);
  message::Execute execute{state.agreement.round, state.now, *target,
                           operation_of(state, transition, action)};
  add_kept_ties(running, execute.operation);
  state.coordination.sent.insert(execute.operation.transition_key);
  state.multicast(execute);
  return Started::kOutstanding;
}

void change_history(const TransitionContext& state, const GraphAction& action,
                    ResourceRequest::Task task) {
  message::Resource change;
  change.now = state.now;
  change.request.task = task;
  change.request.node = action.node;
  change.request.resource = action.resource->id;
  change.request.cib_only = true;
  state.multicast(change);
}

Started start_cluster_action(const TransitionContext& state, const GraphAction& action) {
  if (action.operation == "do_shutdown") {
    const std::optional<NodeNumber> target = target_of(state.replica, action);
    if (!target) return Started::kImpossible;
    state.multicast(message::Leave{state.agreement.round, *target});
    return Started::kDone;
  }
  if (!action.resource) return Started::kImpossible;
  if (action.operation == "clear_failcount") {
    AttributeRequest request;
    request.task = AttributeRequest::Task::kClearFailure;
    request.resource = action.resource->id.empty() ? action.resource->long_id : action.resource->id;
    request.node = action.node;
    change_history(state, action, ResourceRequest::Task::kForgetFailure);
    state.multicast(message::AttributeChanges{state.now, {std::move(request)}});
    return Started::kDone;
  }
  if (action.operation == "lrm_delete") {
    change_history(state, action, ResourceRequest::Task::kForget);
    return Started::kDone;
  }
  return Started::kImpossible;
}

/// Remote nodes that enter or leave maintenance are marked so.
void record_maintenance(const TransitionContext& state, const GraphAction& action) {
  const xml::Document status = xml::Document::create("status");
  for (const auto& [id, on] : action.maintenance) {
    xml::Element entry = status.root().append("node_state");
    entry.set_attribute("id", id);
    entry.set_attribute("node_in_maintenance", on ? "1" : "0");
  }
  request_status_change(state, status);
}

Started start_action(const TransitionContext& state, RunningTransition& running,
                     const GraphAction& action) {
  const Transition& transition = running.transition;
  switch (action.kind) {
    case GraphActionKind::kPseudo:
      if (!action.maintenance.empty()) record_maintenance(state, action);
      if (action.operation == "stonith") tell_guest_fenced(state, action);
      return Started::kDone;
    case GraphActionKind::kFence:
      request_fencing(state, transition, action);
      return Started::kOutstanding;
    case GraphActionKind::kCluster:
      return start_cluster_action(state, action);
    case GraphActionKind::kResource:
      return start_resource_action(state, running, action);
  }
  return Started::kImpossible;
}

/// The node's controller died a moment ago. Its return and the end of the waiting for it both lead
/// to a new plan.
bool awaits_controller(const Members& members, NodeNumber node) {
  const auto peer = members.peers.find(node);
  return peer != members.peers.end() && peer->second.state == Peer::State::kGrace;
}

/// While a remote node is to be fenced, its connection stays as it is. The record of one that
/// failed is all that tells the next plan, maybe another coordinator's, of the node's loss: without
/// it the node's services would be started elsewhere at once. And a new one could be made to what
/// is reset a moment later.
bool awaits_end_of_its_node(const Coordination& coordination, const Transition& transition,
                            const GraphAction& action) {
  const bool changes = action.operation == "start" || action.operation == "stop";
  if (!changes || !action.resource || !is_connection(*action.resource)) return false;
  const model::Text node = action.resource->id;
  return is_being_fenced(coordination, node) || transition.has_fencing_left(node);
}

}  // namespace

std::optional<model::Wait> obstacle_to(const TransitionContext& state, const Transition& transition,
                                       const GraphAction& action) {
  using enum model::WaitReason;
  if (action.kind == GraphActionKind::kFence) return std::nullopt;
  const std::optional<NodeNumber> target = target_of(state.replica, action);
  if (target && awaits_controller(state.members, *target)) {
    return model::Wait{.reason = kController, .node = std::string(executing_node(action))};
  }
  // What a probe may still find on the node has to be stopped before the node leaves.
  if (action.operation == "do_shutdown") {
    const auto runs_there = [&](const auto& entry) { return entry.second.target == target; };
    const bool busy = transition.has_operations_left(action.node) ||
                      std::ranges::any_of(state.operations.in_flight, runs_there);
    if (busy) return model::Wait{.reason = kOperation, .node = std::string(action.node)};
  }
  if (awaits_end_of_its_node(state.coordination, transition, action)) {
    return model::Wait{.reason = kFencing, .node = std::string(action.resource->id)};
  }
  // A plan holds these, but the fencing may have begun after the plan.
  for (const std::string& node : fence_targets(state)) {
    if (model::brings_service_to(action, node))
      return model::Wait{.reason = kFencing, .node = node};
  }
  return std::nullopt;
}

void start_ready_actions(const TransitionContext& state, RunningTransition& running) {
  Transition& transition = running.transition;
  if (!transition.has_ready()) return write_owed_work(state, running.owed_work);
  ActionLimits limits(state, transition.graph());
  const auto has_room = [&](std::string_view node) { return limits.has_room(node); };
  std::vector<std::uint32_t> postponed;
  std::vector<std::uint32_t> left_out;
  while (const GraphAction* action = transition.take_ready(has_room)) {
    if (obstacle_to(state, transition, *action) || limits.holds_back_migration(*action)) {
      postponed.push_back(action->id);
      continue;
    }
    running.owed_work.action_starts(action->id);
    write_owed_work(state, running.owed_work);
    switch (start_action(state, running, *action)) {
      case Started::kOutstanding:
        limits.add(*action);
        break;
      case Started::kDone:
        transition.confirm(action->id);
        running.owed_work.action_succeeded(action->id);
        break;
      case Started::kImpossible:
        state.log(base::LogLevel::kError,
                  base::cat("action ", action->key, " on '", action->node, "' cannot be started"));
        left_out.push_back(action->id);
        break;
    }
  }
  write_owed_work(state, running.owed_work);
  for (const std::uint32_t id : postponed) transition.put_back(id);
  for (const std::uint32_t id : left_out) transition.leave_out(id);
}

}  // namespace systole::crmd
