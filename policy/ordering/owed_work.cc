#include "policy/ordering/owed_work.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "policy/ordering/inputs.h"
#include "policy/ordering/obligations.h"
#include "policy/ordering/orderer.h"
#include "policy/status/queries.h"

namespace systole::policy {
namespace {

/// The last failure stays on record after the same operation has run again.
bool was_repeated(const Resource& resource, const FailedOperation& failure) {
  const auto repeats = [&](const model::HistoryOperation& later) {
    return later.operation == failure.operation->operation &&
           later.call_id > failure.operation->call_id;
  };
  return std::ranges::any_of(resource.history, [&](const HistoryLink& link) {
    return link.node == failure.node && std::ranges::any_of(link.entry->operations, repeats);
  });
}

}  // namespace

OwedWork::OwedWork(ActionPlan& plan, const std::deque<StoredRelation>& orders)
    : plan_(plan), status_(plan.status()) {
  if (status_.snapshot->owed_work.empty()) return;
  for (std::uint32_t i = 0; i < status_.resources.size(); ++i) {
    const Resource& resource = status_.resources[i];
    if (resource.is_primitive()) by_name_[resource.executor_name()].emplace_back(i);
  }
  for (const StoredRelation& relation : orders) {
    if (const auto order = as_forcing_order(status_, relation)) {
      firsts_.emplace(order->then.resource, order->first);
    }
  }
  for (const ForcingSets& order : plan.forcing_sets) {
    for (const RscId id : order.then.resources) first_sets_.emplace(id, &order.first);
  }
  for (const model::OwedAction& entry : status_.snapshot->owed_work) {
    if (const std::optional<Item> item = resolve(entry)) {
      items_.push_back(*item);
    } else {
      obsolete_.push_back(&entry);
    }
  }
}

std::optional<OwedWork::Item> OwedWork::resolve(const model::OwedAction& entry) {
  const auto named = by_name_.find(entry.resource);
  const auto node = status_.node_by_name.find(entry.node);
  if (named == by_name_.end() || node == status_.node_by_name.end()) return std::nullopt;
  Item item{.entry = &entry,
            .task = parse_task(entry.operation),
            .cause = parse_task(entry.cause_operation),
            .resource = named->second.front(),
            .node = node->second};
  const auto active = std::ranges::find_if(
      named->second, [&](RscId id) { return is_active_on(status_.resource(id), item.node); });
  if (active != named->second.end()) {
    item.resource = *active;
  } else if (item.task == Task::kNotify &&
             (item.cause == Task::kStop || item.cause == Task::kDemote)) {
    item.resource = spare_instance(named->second, item.node).value_or(item.resource);
  } else {
    // After a cleanup the resource only looks stopped. The probe decides.
    for (const RscId id : named->second) {
      const auto probe = plan_.find_key(id, OpKey{.task = Task::kMonitor}, item.node);
      if (probe) item.probe = probe;
    }
    return item.probe ? std::optional(item) : std::nullopt;
  }
  if (item.task == Task::kNotify) {
    const auto clone = clone_of(status_, item.resource);
    const bool notifies = clone && status_.resource(*clone).clone.notify;
    return notifies && has_run(item) ? std::optional(item) : std::nullopt;
  }
  const PlacedResource& placed = plan_.resource(item.resource);
  const bool stays_promoted = placed.role == Role::kPromoted && placed.next_role == placed.role;
  const bool possible =
      item.task == Task::kStart || (item.task == Task::kPromote && stays_promoted);
  if (!possible || !placed.managed || placed.blocked || !is_still_ordered(item))
    return std::nullopt;
  return item;
}

/// Instances of an anonymous clone have no number once they are stopped. Any inactive one that no
/// entry of another node uses can stand for one in a notification.
std::optional<RscId> OwedWork::spare_instance(const std::vector<RscId>& named, NodeId node) const {
  for (const RscId id : named) {
    const auto uses_it = [&](const Item& item) { return item.resource == id && item.node != node; };
    if (status_.resource(id).active_on.empty() && std::ranges::none_of(items_, uses_it)) return id;
  }
  return std::nullopt;
}

bool OwedWork::is_still_ordered(const Item& item) const {
  const auto cause = find_resource(status_, item.entry->cause_resource);
  const auto holds_cause = [&](const auto& order) {
    const SetTask& set = *order.second;
    return cause && set.task == item.cause && std::ranges::binary_search(set.resources, *cause);
  };
  for (std::optional<RscId> at = item.resource; at; at = status_.resource(*at).parent) {
    const auto [begin, end] = firsts_.equal_range(*at);
    const bool found = std::any_of(begin, end, [&](const auto& order) {
      const ResourceTask& first = order.second;
      return first.task == item.cause &&
             status_.resource(first.resource).base_id == item.entry->cause_resource;
    });
    const auto [first_set, last_set] = first_sets_.equal_range(*at);
    if (found || std::any_of(first_set, last_set, holds_cause)) return true;
  }
  return false;
}

/// An entry is recorded before its operation starts, so the operation may have failed or may never
/// have reached the node. No operation is in flight when a plan's notifications are sent.
bool OwedWork::has_run(const Item& item) const {
  const Resource& resource = status_.resource(item.resource);
  if (!is_active_on(resource, item.node)) {
    return item.cause == Task::kStop || item.cause == Task::kDemote;
  }
  if (!plan_.node(item.node).online || plan_.node(item.node).unclean) return false;
  const auto is_this_operation = [&](const FailedOperation& failure) {
    return failure.resource == item.resource && failure.node == item.node &&
           failure.operation->operation == item.entry->cause_operation &&
           !was_repeated(resource, failure);
  };
  if (resource.failed && std::ranges::any_of(status_.failures, is_this_operation)) return false;
  const bool promoted = resource.role == Role::kPromoted;
  return item.cause == Task::kStart || item.cause == (promoted ? Task::kPromote : Task::kDemote);
}

void OwedWork::require_actions() {
  for (const Item& item : items_) {
    if (item.probe || item.task == Task::kNotify) continue;
    // A resource that leaves the node has no such action there, and is stopped anyway.
    const auto id = plan_.find_key(item.resource, OpKey{.task = item.task}, item.node);
    if (!id || !plan_.action(*id).optional) continue;
    Action& action = plan_.action(*id);
    action.optional = false;
    if (!action.reason.empty()) continue;
    action.reason =
        base::cat("required ", item.entry->cause_resource, " ", item.entry->cause_operation);
  }
}

std::vector<OwedNotification> OwedWork::notifications() const {
  std::vector<OwedNotification> out;
  for (const Item& item : items_) {
    if (item.probe || item.task != Task::kNotify) continue;
    out.push_back({*clone_of(status_, item.resource), item.cause, item.resource, item.node});
  }
  return out;
}

std::optional<ActionId> OwedWork::completing_action(const Item& item) const {
  // A probe succeeds only if it finds the resource stopped.
  if (item.probe) return item.probe;
  if (item.task == Task::kNotify) {
    const OpKey key{.task = completion_of(item.cause), .phase = NotifyPhase::kConfirmedOwedPost};
    return plan_.find_key(*clone_of(status_, item.resource), key, std::nullopt);
  }
  // Once the resource is stopped, every plan starts it without being told.
  const Task task = item.task == Task::kStart ? Task::kStop : item.task;
  return plan_.find_key(item.resource, OpKey{.task = task}, item.node);
}

/// A live migration is no restart. The instances of a clone matter only to their own nodes, though.
void OwedWork::follow_migration(const Item& item, model::Obligations& out) const {
  const std::optional<ActionId> arrival = arrival_of(plan_, item.resource);
  if (item.task != Task::kStart || item.probe || !arrival) return;
  const std::optional<RscId> cause = find_resource(status_, item.entry->cause_resource);
  if (!cause || status_.resource(*cause).is_clone() || status_.resource(*cause).is_bundle()) return;
  const Node& target = status_.node(*plan_.action(*arrival).node);
  out.triggers.push_back({.actions = {arrival->value() + 1}, .entries = {out.entries.size()}});
  out.entries.push_back({.action = owed_on(target, *item.entry)});
  out.replan_after.push_back(arrival->value() + 1);
}

void OwedWork::describe(model::Obligations& out) const {
  for (const model::OwedAction* entry : obsolete_) out.obsolete.push_back(entry->id);
  for (const Item& item : items_) {
    follow_migration(item, out);
    const std::optional<ActionId> id = completing_action(item);
    if (id && is_executed(plan_, plan_.action(*id))) {
      out.entries.push_back({.action = *item.entry, .done_by = id->value() + 1, .recorded = true});
    } else if (!id || !plan_.action(*id).is_blocked()) {
      out.obsolete.push_back(item.entry->id);
    }
  }
}

}  // namespace systole::policy
