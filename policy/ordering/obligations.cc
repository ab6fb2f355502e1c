#include "policy/ordering/obligations.h"

#include <map>
#include <utility>

#include "lib/base/strings.h"
#include "policy/ordering/collectives.h"
#include "policy/ordering/inputs.h"
#include "policy/ordering/orderer.h"
#include "policy/status/queries.h"

namespace systole::policy {

namespace {

class ObligationFinder {
 public:
  explicit ObligationFinder(const ActionPlan& plan) : plan_(plan), status_(plan.status()) {}

  void add_order(const ForcingOrder& order) {
    const bool promotes = order.then.task == Task::kPromote;
    const bool per_host = is_per_host(order);
    std::map<std::optional<NodeId>, std::vector<ActionId>> forced;
    for (const ActionId action : forced_actions(order.then)) {
      if (!per_host && follow_migration(order.first, plan_.action(action))) continue;
      const NodeId node = *plan_.action(action).node;
      forced[per_host ? std::optional(host_of(node)) : std::nullopt].push_back(action);
    }
    for (const auto& [host, actions] : forced) {
      model::Obligations::Trigger trigger{.actions = causes(order.first, host), .entries = {}};
      if (trigger.actions.empty()) continue;
      for (const ActionId action : actions) {
        trigger.entries.push_back(
            add_entry(plan_.action(action), promotes ? Task::kPromote : Task::kStart,
                      {status_.resource(order.first.resource).base_id, order.first.task}, action));
      }
      out_.triggers.push_back(std::move(trigger));
    }
  }

  /// The entries name the first resource of the earlier set that acts.
  void add_sets(const ForcingSets& order) {
    const Task task = order.then.task;
    if (task != Task::kStart && task != Task::kStop && task != Task::kPromote) return;
    model::Obligations::Trigger trigger;
    Cause cause{.resource = {}, .task = order.first.task};
    for (const RscId id : order.first.resources) {
      for (const std::uint32_t action : causes({id, order.first.task}, std::nullopt)) {
        if (trigger.actions.empty()) cause.resource = status_.resource(id).base_id;
        trigger.actions.push_back(action);
      }
    }
    if (trigger.actions.empty()) return;
    const Task owed = task == Task::kPromote ? Task::kPromote : Task::kStart;
    for (const RscId id : order.then.resources) {
      for (const ActionId action : forced_actions({id, task})) {
        trigger.entries.push_back(add_entry(plan_.action(action), owed, cause, action));
      }
    }
    if (!trigger.entries.empty()) out_.triggers.push_back(std::move(trigger));
  }

  void add_notifications(RscId clone) {
    for (const Task task : {Task::kDemote, Task::kStop, Task::kStart, Task::kPromote}) {
      const auto notified = executed(
          clone, {.task = completion_of(task), .phase = NotifyPhase::kConfirmedPost}, std::nullopt);
      if (!notified) continue;
      for_each_primitive(status_, clone, [&](RscId id) {
        for (const ActionId action : executed_anywhere(id, task)) {
          const Action& operation = plan_.action(action);
          const std::size_t entry = add_entry(
              operation, Task::kNotify, {status_.resource(id).executor_name(), task}, *notified);
          out_.triggers.push_back({{graph_id(performed_by(operation))}, {entry}});
        }
      });
    }
  }

  /// When an order restarts a promoted instance, the graph ends with its start, as Pacemaker's
  /// does. Only the next plan promotes it again.
  void add_missing_promotion(RscId id) {
    const PlacedResource& placed = plan_.resource(id);
    if (placed.role != Role::kPromoted || placed.next_role != Role::kPromoted) return;
    if (!executed_anywhere(id, Task::kPromote).empty()) return;
    for (const ActionId demotion : executed_anywhere(id, Task::kDemote)) {
      out_.replan_after.push_back(graph_id(demotion));
    }
  }

  model::Obligations take() && { return std::move(out_); }

 private:
  struct Cause {
    model::Text resource;
    Task task = Task::kNone;
  };

  static std::uint32_t graph_id(ActionId id) { return id.value() + 1; }

  /// A live migration is no restart, so the restart stays owed on the target, for the next plan.
  /// Returns whether `stop` is part of a migration.
  bool follow_migration(const ResourceTask& first, const Action& stop) {
    const std::optional<ActionId> arrival = arrival_of(plan_, *stop.resource);
    if (!arrival) return false;
    model::Obligations::Trigger trigger;
    for_each_primitive(status_, first.resource, [&](RscId id) {
      if (arrival_of(plan_, id)) return;
      for (const ActionId action : executed_anywhere(id, first.task)) {
        trigger.actions.push_back(graph_id(performed_by(plan_.action(action))));
      }
    });
    if (trigger.actions.empty()) return true;
    const Cause cause{status_.resource(first.resource).base_id, first.task};
    trigger.entries = {add_entry(stop, Task::kStart, cause, stop.id),
                       add_entry(plan_.action(*arrival), Task::kStart, cause, std::nullopt)};
    out_.replan_after.insert(out_.replan_after.end(), trigger.actions.begin(),
                             trigger.actions.end());
    out_.triggers.push_back(std::move(trigger));
    return true;
  }

  std::optional<ActionId> executed(RscId id, const OpKey& key, std::optional<NodeId> node) const {
    const auto action = plan_.find_key(id, key, node);
    return action && is_executed(plan_, plan_.action(*action)) ? action : std::nullopt;
  }

  /// The stops, or promotions, by which active resources follow the first side of an order.
  std::vector<ActionId> forced_actions(const ResourceTask& then) const {
    const bool promotes = then.task == Task::kPromote;
    std::vector<ActionId> actions;
    for_each_primitive(status_, then.resource, [&](RscId id) {
      if (promotes && plan_.resource(id).role != Role::kPromoted) return;
      for (const NodeId node : status_.resource(id).active_on) {
        const auto action = executed(id, {.task = promotes ? Task::kPromote : Task::kStop}, node);
        if (action && !plan_.action(*action).pseudo) actions.push_back(*action);
      }
    });
    return actions;
  }

  std::vector<ActionId> executed_anywhere(RscId id, Task task) const {
    std::vector<ActionId> actions;
    plan_.find_all(id, OpKey{.task = task}, actions);
    std::erase_if(actions, [&](ActionId action) {
      const Action& at = plan_.action(action);
      return at.optional || !at.node || !is_executed(plan_, at);
    });
    return actions;
  }

  /// A stop or demotion on a lost node takes effect with the node's fencing, long before its own
  /// place in the graph is reached.
  ActionId performed_by(const Action& action) const {
    const auto fencing = plan_.fencing[action.node->value()];
    const bool implied = action.pseudo && fencing && is_executed(plan_, plan_.action(*fencing));
    return implied ? *fencing : action.id;
  }

  NodeId host_of(NodeId node) const {
    const auto container = container_of_node(status_, node);
    return container ? plan_.resource(*container).node.value_or(node) : node;
  }

  /// Whether only the instance on the same host forces the dependent resource, as in Propagation.
  bool is_per_host(const ForcingOrder& order) const {
    const auto has_instances = [&](RscId id) {
      return status_.resource(id).is_clone() || status_.resource(id).is_bundle();
    };
    if (!has_instances(order.first.resource)) return false;
    if (!has_instances(order.then.resource)) return true;
    Action first;
    first.resource = order.first.resource;
    Action then;
    then.resource = order.then.resource;
    then.key.task = order.then.task;
    return is_interleaved(status_, first, then);
  }

  /// The actions that make up the first side of an order. A live migration of that resource itself
  /// forces nothing.
  std::vector<std::uint32_t> causes(const ResourceTask& first, std::optional<NodeId> host) const {
    std::vector<std::uint32_t> ids;
    for_each_primitive(status_, first.resource, [&](RscId id) {
      for (const ActionId action : executed_anywhere(id, first.task)) {
        const Action& cause = plan_.action(action);
        if (cause.migratable && id == first.resource) continue;
        if (host && host_of(*cause.node) != *host) continue;
        const auto migration = executed(id, {.task = Task::kMigrateTo}, std::nullopt);
        ids.push_back(graph_id(migration ? *migration : performed_by(cause)));
      }
    });
    return ids;
  }

  /// `subject` gives the resource and the node of the entry.
  std::size_t add_entry(const Action& subject, Task owed, const Cause& cause,
                        std::optional<ActionId> done_by) {
    model::OwedAction entry;
    entry.operation = to_string(owed);
    entry.resource = status_.resource(*subject.resource).executor_name();
    entry.cause_resource = cause.resource;
    entry.cause_operation = to_string(cause.task);
    out_.entries.push_back({.action = owed_on(status_.node(*subject.node), std::move(entry)),
                            .done_by = done_by ? graph_id(*done_by) : 0});
    return out_.entries.size() - 1;
  }

  const ActionPlan& plan_;
  const Status& status_;
  model::Obligations out_;
};

}  // namespace

std::optional<ForcingOrder> as_forcing_order(const Status& status, const StoredRelation& relation) {
  if ((relation.effects & effect::kFirstImpliesThen) == 0) return std::nullopt;
  const auto* const first = std::get_if<ResourceTask>(&relation.first);
  const auto* const then = std::get_if<ResourceTask>(&relation.then);
  if (first == nullptr || then == nullptr || first->resource == then->resource) return std::nullopt;
  if (then->task != Task::kStart && then->task != Task::kStop && then->task != Task::kPromote) {
    return std::nullopt;
  }
  if (is_ancestor(status, first->resource, then->resource) ||
      is_ancestor(status, then->resource, first->resource)) {
    return std::nullopt;
  }
  return ForcingOrder{{first->resource, base_of(first->task)}, *then};
}

std::optional<ActionId> arrival_of(const ActionPlan& plan, RscId id) {
  const auto action = plan.find_key(id, {.task = Task::kMigrateFrom}, std::nullopt);
  return action && is_executed(plan, plan.action(*action)) ? action : std::nullopt;
}

model::OwedAction owed_on(const Node& node, model::OwedAction entry) {
  entry.node = node.name;
  entry.id = base::cat(entry.resource, "_", entry.operation, "@", node.id, "@",
                       entry.cause_resource, "_", entry.cause_operation);
  return entry;
}

model::Obligations find_obligations(const ActionPlan& plan,
                                    const std::deque<StoredRelation>& orders) {
  const Status& status = plan.status();
  ObligationFinder finder(plan);
  for (const StoredRelation& relation : orders) {
    if (const auto order = as_forcing_order(status, relation)) finder.add_order(*order);
  }
  for (const ForcingSets& order : plan.forcing_sets) finder.add_sets(order);
  for (std::uint32_t i = 0; i < status.resources.size(); ++i) {
    const Resource& resource = status.resources[i];
    if (resource.is_clone() && resource.clone.notify) finder.add_notifications(RscId(i));
    if (resource.is_primitive()) finder.add_missing_promotion(RscId(i));
  }
  return std::move(finder).take();
}

}  // namespace systole::policy
