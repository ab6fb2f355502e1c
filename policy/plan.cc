#include "policy/plan.h"

#include <algorithm>
#include <utility>

#include "policy/graph/graph_builder.h"
#include "policy/ordering/blocked_instances.h"
#include "policy/ordering/inputs.h"
#include "policy/ordering/orderer.h"
#include "policy/placement/kept_failures.h"
#include "policy/placement/tickets.h"
#include "policy/watched_plan.h"

namespace systole::policy {

namespace {

/// Whether the resource is ordered after a group that stops. The propagation misses that if the
/// group's stop becomes required only through the restart of a member.
bool follows_stopping_group(const ActionPlan& actions, RscId id) {
  const auto implies_stop = [&](std::uint32_t place) {
    const Relation& relation = actions.relations[place];
    const Action& then = actions.action(relation.then);
    return (relation.effects & effect::kThenImpliesFirst) != 0 && then.resource &&
           actions.status().resource(*then.resource).is_group() && !then.migratable &&
           is_executed(actions, then);
  };
  return std::ranges::any_of(actions.actions_of(id), [&](ActionId stop) {
    const Action& action = actions.action(stop);
    return action.task == Task::kStop && action.migratable &&
           std::ranges::any_of(action.after, implies_stop);
  });
}

/// Whether the second half of the resource's migration cannot follow a first half that is over, or
/// would run although the first half cannot.
bool is_half_blocked(const ActionPlan& actions, RscId id, const Resource& resource) {
  const auto arrival = actions.find_key(id, {.task = Task::kMigrateFrom}, std::nullopt);
  if (!arrival) return false;
  const bool arrives = actions.action(*arrival).runnable;
  if (resource.partial_target && !arrives) return true;
  const auto departure = actions.find_key(id, {.task = Task::kMigrateTo}, std::nullopt);
  return arrives && departure && !actions.action(*departure).runnable;
}

/// Whether a start on a remote node has replaced the resource's migration. A migration precedes a
/// move of the node's connection, whereas a start must follow it.
bool starts_on_remote_instead(const ActionPlan& actions, RscId id) {
  const auto arrival = actions.find_key(id, {.task = Task::kMigrateFrom}, std::nullopt);
  if (!arrival) return false;
  const Action& action = actions.action(*arrival);
  return !action.runnable && action.node &&
         actions.status().node(*action.node).kind == NodeKind::kRemote;
}

/// Orders can rule a migration out: it is part of a loop, only one of its halves can run, or what
/// the resource needs stops. The resource then has to stop and start, which takes another plan.
/// Returns whether there was such a case.
bool give_up_blocked_migrations(const ActionPlan& actions, Status& status) {
  bool found = false;
  for (const ActionId id : actions.looped) {
    const Action& action = actions.action(id);
    if (action.task != Task::kMigrateTo && action.task != Task::kMigrateFrom) continue;
    found = std::exchange(status.resource(*action.resource).allow_migrate, false) || found;
  }
  for (std::uint32_t i = 0; i < status.resources.size(); ++i) {
    Resource& resource = status.resources[i];
    const RscId id(i);
    if (!resource.allow_migrate) continue;
    if (!is_half_blocked(actions, id, resource) && !follows_stopping_group(actions, id) &&
        !starts_on_remote_instead(actions, id)) {
      continue;
    }
    resource.allow_migrate = false;
    found = true;
  }
  return found;
}

/// Returns whether the resource, or a part of it, was allowed on the node before.
bool ban_for_order(Status& status, RscId id, NodeId node, RscId clone) {
  TableCell& cell = status.tables.at(id, node);
  bool changed = !cell.present || cell.score != base::Score::minus_infinity();
  cell.present = true;
  cell.score = base::Score::minus_infinity();
  status.ledger.add(id, node, cell.score, {ScoreCause::kOrder, {}, clone});
  for (const RscId child : status.resource(id).children) {
    changed = ban_for_order(status, child, node, clone) || changed;
  }
  return changed;
}

/// Bans clones from the nodes where their instances cannot start, which takes another plan. What is
/// colocated with them then goes elsewhere too. Returns whether there was such a case.
bool give_up_blocked_instances(const ActionPlan& actions, Status& status) {
  bool found = false;
  for (const auto& [clone, node] : find_blocked_instances(actions)) {
    found = ban_for_order(status, clone, node, clone) || found;
  }
  return found;
}

Plan make_plan(const model::Snapshot& snapshot, std::uint32_t transition_id, Reasons reasons,
               LoadWatch* watch) {
  Plan out;
  out.status = std::make_unique<Status>(read_status(snapshot, reasons));
  if (FailCountIds kept = failures_to_keep(*out.status); !kept.empty()) {
    const std::int64_t review = out.status->next_change.when().value_or(0);
    *out.status = read_status(snapshot, reasons, std::move(kept));
    out.status->next_change.consider(review, snapshot.now);
  }
  reset_guests_without_ticket(*out.status);
  do {
    out.actions.reset();
    out.placement = std::make_unique<Placement>(place(*out.status, watch));
    out.actions = std::make_unique<ActionPlan>(decide_actions(*out.status, *out.placement));
    order_actions(*out.actions);
  } while (give_up_blocked_instances(*out.actions, *out.status) ||
           give_up_blocked_migrations(*out.actions, *out.status));
  out.summary = summarize(*out.actions);
  out.graph = build_graph(*out.actions, transition_id);
  return out;
}

}  // namespace

Plan plan(const model::Snapshot& snapshot, std::uint32_t transition_id, Reasons reasons) {
  return make_plan(snapshot, transition_id, reasons, nullptr);
}

Plan watched_plan(const model::Snapshot& snapshot, LoadWatch& watch) {
  return make_plan(snapshot, 1, Reasons::kNone, &watch);
}

}  // namespace systole::policy
