#include <algorithm>
#include <cstddef>
#include <set>
#include <variant>
#include <vector>

#include "lib/base/strings.h"
#include "policy/actions/planner.h"
#include "policy/placement/references.h"
#include "policy/status/health_checks.h"
#include "policy/status/node_kinds.h"
#include "policy/status/queries.h"
#include "policy/status/stateless.h"

namespace systole::policy {
namespace {

bool is_guest_in_active_machine(const Status& status, NodeId node) {
  if (status.node(node).kind != NodeKind::kGuest) return false;
  const std::optional<RscId> machine = container_of_node(status, node);
  return machine && !status.resource(*machine).active_on.empty();
}

/// Whether the node is a guest whose machine runs and is in maintenance. Nothing ends what may run
/// in there, so only a probe can tell that a resource is stopped.
bool is_guest_in_kept_machine(const Status& status, NodeId node) {
  return is_guest_in_active_machine(status, node) &&
         status.resource(*container_of_node(status, node)).maintenance;
}

/// Whether resources may run unseen on this guest even while it is not connected. The guest of a
/// machine that is not managed is never connected, so nothing could ever start beside it.
bool may_hide_resources(const Status& status, NodeId node) {
  if (status.node(node).kind != NodeKind::kGuest) return false;
  const std::optional<RscId> machine = container_of_node(status, node);
  return machine && (status.resource(*machine).managed || status.resource(*machine).maintenance);
}

/// Whether the resource may be a new name for a deleted one that a node has kept when it was
/// stopped in maintenance. Only a probe there could tell.
bool may_be_renamed_on(const Status& status, RscId id, NodeId node) {
  const Node& at = status.node(node);
  if (at.kind != NodeKind::kCluster || !at.maintenance || at.unclean) return false;
  bool found = false;
  for (const RscId kept : at.active) {
    const Resource& old = status.resource(kept);
    if (!old.removed || old.is_fence_device() || old.is_remote_connection) continue;
    for_each_primitive(
        status, id, [&](RscId part) { found = found || status.resource(part).agent == old.agent; });
  }
  return found;
}

/// Whether every attempt to connect a remote node has failed since the status began, and it was not
/// fenced. The stop after the last attempt hides that failure from the rest of the plan.
bool was_never_reached(const Status& status, const ActionPlan& plan, NodeId node) {
  const Node& at = status.node(node);
  if (at.kind != NodeKind::kRemote || !at.connection || at.fenced_since_start) return false;
  if (!status.options.fencing_enabled || !status.options.startup_fencing) return false;
  // The controller writes this entry when the connection stops.
  if (at.state == nullptr || at.state->in_ccm != "false") return false;
  // A probe that could not be sent leaves an empty record.
  const auto says_something = [](const model::HistoryResource& record) {
    return record.was_active || !record.operations.empty();
  };
  if (std::ranges::any_of(at.state->history, says_something)) return false;
  const PlacedResource& connection = plan.resource(*at.connection);
  const bool is_disabled = status.resource(*at.connection).next_role == Role::kStopped;
  if (!connection.managed || connection.node || is_disabled) return false;
  return at.discovery && std::ranges::any_of(status.failures, [&](const FailedOperation& failure) {
           return failure.resource == *at.connection && failure.operation->operation == "start";
         });
}

/// How many instances of the clone of `id` are known to be promoted.
std::ptrdiff_t count_promoted(const Status& status, RscId id) {
  const Resource& clone = status.resource(*clone_of(status, id));
  return std::ranges::count_if(clone.children, [&](RscId instance) {
    bool promoted = false;
    for_each_primitive(status, instance, [&](RscId part) {
      promoted = promoted || status.resource(part).role == Role::kPromoted;
    });
    return promoted;
  });
}

/// Whether the promoted instance of the clone of `id` may be on `node`, where nobody can look.
bool may_hide_promoted(const Status& status, RscId id, NodeId node) {
  return (status.node(node).pending || is_guest_in_kept_machine(status, node)) &&
         count_promoted(status, id) == 0;
}

/// Whether `id` is part of a promotable clone of which fewer instances are known to be promoted
/// than it allows. A probe may then find another one.
bool may_find_promoted(const Status& status, RscId id) {
  return in_promotable(status, id) &&
         count_promoted(status, id) < status.resource(*clone_of(status, id)).clone.promoted_max;
}

/// A guest or bundle node may go away before `id` is probed there. A promotion then waits for the
/// stop of the machine. The orderer adds the probes of the machine, as it does for every stop.
void order_promotion_after_machine(ActionPlan& plan, RscId id, RscId machine) {
  if (!may_find_promoted(plan.status(), id)) return;
  plan.store({ResourceTask{machine, Task::kStop},
              ResourceTask{*clone_of(plan.status(), id), Task::kPromote}, effect::kOrder});
}

/// The resource inside the bundle of this node, if it has not been probed there.
std::optional<RscId> unprobed_in_bundle(const Status& status, NodeId node) {
  const std::optional<RscId> container = container_of_node(status, node);
  const std::optional<RscId> bundle = container ? bundle_of(status, *container) : std::nullopt;
  if (!bundle) return std::nullopt;
  for (const Replica& replica : status.resource(*bundle).bundle.replicas) {
    if (replica.node != node || !replica.instance) continue;
    if (!is_known_on(status.resource(*replica.instance), node)) return replica.instance;
  }
  return std::nullopt;
}

/// A resource whose probe failed counts as active on that node, but may really run anywhere.
bool has_failed_probe(const Status& status, RscId id) {
  return std::ranges::any_of(status.failures, [&](const FailedOperation& failure) {
    return failure.operation->operation == "monitor" && failure.operation->interval_ms == 0 &&
           (failure.resource == id || top_of(status, failure.resource) == id);
  });
}

/// Whether the primitive is in a group of which some member is active on the node.
bool has_sibling_on(const Status& status, RscId id, NodeId node) {
  const std::optional<RscId> parent = status.resource(id).parent;
  if (!parent || !status.resource(*parent).is_group()) return false;
  return std::ranges::any_of(status.resource(*parent).children, [&](RscId member) {
    return is_active_on(status.resource(member), node);
  });
}

/// Marks the top-level resources that the order names after an active part of another one.
void mark_dependents(const Status& status, const model::OrderConstraint& order,
                     std::vector<bool>& marks) {
  std::vector<model::Text> names;
  if (order.sets.empty()) names = {order.first, order.then};
  for (const model::ResourceSet& set : order.sets) {
    names.insert(names.end(), set.resources.begin(), set.resources.end());
  }
  std::set<RscId> active;
  for (const model::Text name : names) {
    const std::optional<Reference> named = resolve_reference(status, name);
    if (!named) continue;
    for (const RscId id : named->resources) {
      const RscId top = top_of(status, id);
      if (active.size() > active.count(top)) marks[top.value()] = true;
      if (!status.resource(id).active_on.empty()) active.insert(top);
    }
  }
}

std::vector<bool> find_dependents_of_active(const Status& status) {
  std::vector<bool> marks(status.resources.size());
  for (const model::Constraint& constraint : status.snapshot->constraints) {
    const auto* const order = std::get_if<model::OrderConstraint>(&constraint);
    if (order != nullptr) mark_dependents(status, *order, marks);
  }
  return marks;
}

bool is_connected(const Status& status, NodeId guest) {
  const Node& at = status.node(guest);
  if (!at.online || !at.connection) return false;
  const Resource& connection = status.resource(*at.connection);
  return connection.active_on.size() == 1 && !connection.failed && !connection.reconnects();
}

}  // namespace

bool Planner::follows_active(RscId id) {
  if (follows_active_.empty()) follows_active_ = find_dependents_of_active(status_);
  return follows_active_[top_of(status_, id).value()];
}

/// Whether the stop of an active resource may have to wait for the primitive, if a probe finds that
/// on the guest. The two are in one group or in one order.
bool Planner::may_have_to_stop_first(RscId id, NodeId guest) {
  if (has_sibling_on(status_, id, guest)) return true;
  // As in Pacemaker, what runs only once is not looked for here if it is known to run elsewhere.
  const bool located = !clone_of(status_, id) && !rsc(id).active_on.empty();
  return !located && is_connected(status_, guest) && follows_active(id);
}

/// The unfencing of a node whose access is unknown waits for the stops there, and those must know
/// of their dependents. A node that runs what needs access has had it, so these probes can come
/// first. A device may not answer before the unfencing.
bool Planner::is_probed_before_unfencing(RscId id, NodeId node) {
  if (!status_.unfencing_in_use || rsc(id).is_fence_device() || has_access(node)) return false;
  if (!follows_active(id) && !has_sibling_on(status_, id, node)) return false;
  return std::ranges::any_of(status_.node(node).active, [&](RscId active) {
    return rsc(active).need == Requires::kUnfencing && !rsc(active).is_fence_device();
  });
}

void Planner::create_probes() {
  // The guests of stopped machines get no probes, but need those of their machines.
  std::vector<NodeId> nodes = status_.node_order;
  std::ranges::stable_partition(nodes, [&](NodeId node) {
    const std::optional<RscId> machine = container_of_node(status_, node);
    return !machine || rsc(*machine).role != Role::kStopped;
  });
  for (const NodeId node : nodes) {
    const Node& at = status_.node(node);
    if (!status_.options.enable_startup_probes && !at.pending && at.doubted.empty()) continue;
    if (!is_online(node) && !may_hide_resources(status_, node)) {
      // Another fencing would hold the stop of the connection, and so the next plan would ask
      // again.
      const bool is_lost = is_connection_lost(node) && !at.fenced_since_start;
      if (is_lost || was_never_reached(status_, plan_, node)) {
        demand_fence(node, "the connection is unrecoverable");
      }
      if (const std::optional<RscId> instance = unprobed_in_bundle(status_, node)) {
        order_promotion_after_machine(plan_, *instance, *container_of_node(status_, node));
      }
      for (const RscId id : placement_.order) {
        if (may_be_renamed_on(status_, id, node)) probe_tree(id, node);
      }
      continue;
    }
    const bool ends = plan_.node(node).unclean && !is_guest_in_kept_machine(status_, node);
    if (ends || (!at.discovery && at.doubted.empty())) continue;
    for (const RscId id : placement_.order) probe_tree(id, node);
  }
}

void Planner::probe_tree(RscId id, NodeId node) {
  switch (rsc(id).kind) {
    case model::ResourceKind::kPrimitive:
      // A probe on a pending node would hold the start until that node has joined.
      if (!status_.node(node).pending || !is_stateless(rsc(id))) probe(id, node);
      break;
    case model::ResourceKind::kGroup:
      for (const RscId member : rsc(id).children) probe_tree(member, node);
      break;
    case model::ResourceKind::kClone:
      probe_clone(id, node);
      break;
    case model::ResourceKind::kBundle:
      probe_bundle(id, node);
      break;
  }
}

void Planner::probe_clone(RscId id, NodeId node) {
  const Resource& clone = rsc(id);
  if (clone.unique) {
    for (const RscId instance : clone.children) probe_tree(instance, node);
    return;
  }
  if (plan_.resource(id).exclusive_discovery && !is_doubted_on(status_, id, node)) {
    const TableCell& cell = placement_.tables.at(id, node);
    if (!cell.present || cell.discovery != Discovery::kExclusive) return;
  }
  const auto pick = [&](auto matches) -> std::optional<RscId> {
    for (const RscId instance : clone.children) {
      if (matches(instance)) return instance;
    }
    return std::nullopt;
  };
  auto chosen = pick([&](RscId instance) { return is_known_on(rsc(instance), node); });
  if (!chosen) {
    chosen = pick([&](RscId instance) { return plan_.resource(instance).node == node; });
  }
  if (!chosen && !clone.children.empty()) chosen = clone.children.front();
  if (chosen) probe_tree(*chosen, node);
}

/// Where replicas may not share a host, none starts on one before it is known which run there, and
/// none that runs stops for a restart.
void Planner::order_after_probe(RscId probed, const std::vector<RscId>& waiting) {
  for (const RscId container : waiting) {
    if (container == probed) continue;
    store(probed, Task::kMonitor, container, Task::kStart, effect::kOrder | effect::kSameNode);
  }
}

void Planner::probe_bundle(RscId id, NodeId node) {
  const auto& replicas = rsc(id).bundle.replicas;
  std::vector<RscId> waiting;
  if (rsc(id).bundle.replicas_per_host == 1) {
    for (const Replica& replica : replicas) {
      const bool arrives = placed(replica.container).node == node;
      const bool runs = !rsc(replica.container).active_on.empty();
      if (arrives || runs) waiting.push_back(replica.container);
    }
  }
  for (const Replica& replica : replicas) {
    if (replica.address) probe(*replica.address, node);
    if (replica.instance && replica.node == node) probe_tree(*replica.instance, node);
    const auto before = plan_.size();
    probe(replica.container, node);
    if (plan_.size() > before) order_after_probe(replica.container, waiting);
    if (!replica.connection) continue;
    const auto size = plan_.size();
    probe(*replica.connection, node);
    if (plan_.size() > size) {
      store(replica.container, Task::kStart, *replica.connection, Task::kMonitor, effect::kNested);
    }
  }
}

/// Guests that are about to come or go are not asked.
bool Planner::may_probe_guest(RscId id, NodeId node) {
  const auto container = container_of_node(status_, node);
  if (!container || is_guest_in_kept_machine(status_, node)) return true;
  const Resource& launcher = rsc(*container);
  const PlacedResource& placed_launcher = plan_.resource(*container);
  const RscId top = top_of(status_, id);
  order_promotion_after_machine(plan_, id, *container);
  if (launcher.role == Role::kStopped) {
    if (placed_launcher.node && !is_known_on(launcher, *placed_launcher.node)) {
      store(*container, Task::kMonitor, top, Task::kStart, effect::kOrder);
    } else if (status_.node(node).kind == NodeKind::kGuest) {
      // A probe may find the machine running on any node, and the resource inside it. A probe on a
      // remote node is left out, because its connection may wait for this resource.
      for (const ActionId other : plan_.actions_of(*container)) {
        const Action& action = plan_.action(other);
        if (action.key != OpKey{.task = Task::kMonitor} || !action.node) continue;
        if (status_.node(*action.node).is_remote_kind()) continue;
        plan_.store({other, ResourceTask{top, Task::kStart}, effect::kOrder});
      }
    }
    return false;
  }
  // A live migration ends nothing that runs in the machine.
  const bool restarts_elsewhere = placed_launcher.node && !launcher.allow_migrate &&
                                  !is_active_on(launcher, *placed_launcher.node);
  const bool broken = status_.node(node).needs_reset || plan_.node(node).unclean || launcher.failed;
  const bool leaves = broken || placed_launcher.next_role == Role::kStopped || restarts_elsewhere;
  if (!leaves) return true;
  // If the machine cannot be stopped, the resource may go on running in it.
  const bool may_be_inside =
      status_.node(node).kind == NodeKind::kGuest && rsc(top).active_on.empty();
  store(*container, Task::kStop, top, Task::kStart,
        effect::kOrder | (may_be_inside ? effect::kUnrunnableBlocks : effect::kNone));
  // Resources must stop in order, so the dependents must be known.
  return !broken && status_.node(node).kind == NodeKind::kGuest && may_have_to_stop_first(id, node);
}

/// What the configuration says of looking for the resource there.
bool Planner::wants_discovery(RscId id, NodeId node) {
  const Node& at = status_.node(node);
  // The probe of a pending node cannot run; it holds back what may be active there.
  if ((!status_.options.enable_startup_probes && !at.pending) || !at.discovery) return false;
  const RscId top = top_of(status_, id);
  const TableCell& cell = placement_.tables.at(id, node);
  if (plan_.resource(id).exclusive_discovery || plan_.resource(top).exclusive_discovery) {
    return cell.present && cell.discovery == Discovery::kExclusive;
  }
  // A ban or a rule can enter a bundle's node into any table. That is no reason to probe there.
  return !at.probe_nothing && (!cell.present || cell.discovery != Discovery::kNever);
}

bool Planner::may_probe(RscId id, NodeId node) {
  const Resource& resource = rsc(id);
  const Node& at = status_.node(node);
  if (!can_run_on_kind(status_, id, node)) return false;
  if (resource.launcher && !resource.is_remote_connection && !is_health_check(resource))
    return false;
  if (resource.removed || is_known_on(resource, node)) return false;
  if (is_doubted_on(status_, id, node)) return true;
  return wants_discovery(id, node) && (!at.is_guest() || may_probe_guest(id, node));
}

void Planner::probe(RscId id, NodeId node) {
  if (!may_probe(id, node)) return;
  const Resource& resource = rsc(id);
  // Each node is visited once, so the probe is new. A search would take the square of the nodes.
  const ActionId action = create({id, OpKey{.task = Task::kMonitor}, node, false});
  plan_.action(action).optional = false;
  if (!is_online(node)) plan_.action(action).runnable = false;
  if (!is_probed_before_unfencing(id, node)) unfence_before(action, effect::kOrder);
  if (!is_active_on(resource, node)) {
    plan_.action(action).expected_rc = rc::kNotRunning;
  } else if (resource.role == Role::kPromoted) {
    plan_.action(action).expected_rc = rc::kRunningPromoted;
  }
  const RscId top = top_of(status_, id);
  const RscId followed = rsc(top).is_clone() ? top : id;
  effect::Bits effects = effect::kOrder;
  const bool doubted = is_doubted_on(status_, id, node);
  const bool unlocated = rsc(followed).active_on.empty() ||
                         ((status_.node(node).pending || may_be_renamed_on(status_, id, node)) &&
                          has_failed_probe(status_, followed));
  // The probe of a guest can still become blocked, for example with the migration of its machine.
  const bool hidden = !plan_.action(action).runnable || is_guest_in_active_machine(status_, node);
  if (doubted || (hidden && unlocated)) {
    effects |= effect::kUnrunnableBlocks;
  }
  for (const Task task : {Task::kStart, Task::kReload}) {
    plan_.store({action, ResourceTask{followed, task}, effects});
  }
  if (in_promotable(status_, id) && (doubted || may_hide_promoted(status_, id, node))) {
    plan_.store({action, ResourceTask{*clone_of(status_, id), Task::kPromote},
                 effects | effect::kUnrunnableBlocks});
  } else if ((status_.node(node).is_remote_kind() || in_anonymous_clone(status_, id)) &&
             may_find_promoted(status_, id) && !is_booting(status_, node)) {
    // The order before the start reaches the promotion only if an instance starts. For a globally
    // unique clone on a cluster node, Pacemaker's plan is kept, which has no such order.
    plan_.store({action, ResourceTask{*clone_of(status_, id), Task::kPromote}, effect::kOrder});
  }
  if (probed_[id.value()]) return;
  probed_[id.value()] = true;
  // What is asked about anew need not be forgotten first.
  for (const Task task : {Task::kEraseHistory, Task::kDelete}) {
    store(id, task, id, Task::kMonitor, effect::kSameNode | effect::kCancelsFirst);
  }
}

}  // namespace systole::policy
