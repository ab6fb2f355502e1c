// The rules that fill the tables before anything is assigned: stickiness, failure bans, discovery,
// shutdown locks, kinds of nodes.

#include <algorithm>

#include "policy/placement/placer.h"
#include "policy/status/fail_counts.h"
#include "policy/status/group_members.h"
#include "policy/status/queries.h"
#include "policy/status/stateless.h"

namespace systole::policy {

namespace {

RscId nth(std::size_t i) {
  return RscId(static_cast<std::uint32_t>(i));
}

bool may_be_locked(const Status& status, const Resource& rsc) {
  if (!rsc.is_primitive() || rsc.is_fence_device() || rsc.is_remote_connection) return false;
  if (!rsc.parent) return true;
  const Resource& parent = status.resource(*rsc.parent);
  return parent.is_group() && !parent.parent;
}

}  // namespace

void Placer::apply_stickiness() {
  for (std::size_t i = 0; i < status_.resources.size(); ++i) {
    const Resource& rsc = status_.resources[i];
    if (!rsc.is_primitive() || !out_.resources[i].managed) continue;
    if (rsc.stickiness.value() < 1) continue;
    for (const NodeId node : rsc.active_on) {
      // After a split, the node with the most complete working copy keeps a stateless service.
      const bool sticks = rsc.active_on.size() == 1 ||
                          (keeps_copy_on(rsc, node) && !has_failed_on(status_, nth(i), node));
      if (!sticks || (!status_.options.symmetric && !cell(nth(i), node).present)) continue;
      adjust(nth(i), node, rsc.stickiness, {ScoreCause::kStickiness});
    }
  }
}

void Placer::apply_failure_bans() {
  for (const auto& [id, node] : failure_bans_->list()) {
    const Resource& rsc = status_.resource(id);
    const FailCount failed = fail_count(status_, id, node, Expiry::kApplied);
    const RscId banned = rsc.unique ? id : clone_of(status_, id).value_or(id);
    out_.remarks.add(remark::ThresholdReached{banned, node, failed.count, rsc.migration_threshold});
    adjust_tree(banned, node, base::Score::minus_infinity(),
                {ScoreCause::kMigrationThreshold, {}, id});
  }
}

void Placer::apply_pins(const Pins& pins) {
  for (const auto& [id, only] : pins) {
    for (const NodeId node : status_.node_order) {
      if (node != only && cell(id, node).present) ban(id, node, {ScoreCause::kStays});
    }
  }
}

void Placer::apply_exclusive_discovery() {
  for (std::size_t i = 0; i < status_.resources.size(); ++i) {
    const RscId top = top_of(status_, nth(i));
    if (!out_.resources[i].exclusive_discovery && !out_.resource(top).exclusive_discovery) {
      continue;
    }
    for (std::size_t n = 0; n < out_.nodes.size(); ++n) {
      const NodeId node(static_cast<std::uint32_t>(n));
      const TableCell& at = cell(nth(i), node);
      if (!at.present || at.discovery == Discovery::kExclusive) continue;
      ban(nth(i), node, {ScoreCause::kDiscovery});
    }
  }
}

void Placer::apply_shutdown_locks() {
  if (!status_.options.shutdown_lock) return;
  for (std::size_t i = 0; i < status_.resources.size(); ++i) {
    const Resource& rsc = status_.resources[i];
    PlacedResource& placed = out_.resources[i];
    if (!may_be_locked(status_, rsc)) continue;
    if (placed.lock_node) {
      if (!rsc.active_on.empty()) {
        out_.released_locks.emplace_back(nth(i), *placed.lock_node);
        placed.lock_node.reset();
      }
    } else if (rsc.active_on.size() == 1) {
      const Node& node = status_.node(rsc.active_on.front());
      if (node.shutdown && !node.unclean) {
        placed.lock_node = rsc.active_on.front();
        const auto since = model::leading_time(node.attributes.value_or("shutdown", "0"));
        placed.lock_time = since && *since > 0 ? *since : status_.snapshot->now;
      }
    }
    if (!placed.lock_node) continue;
    for (std::size_t n = 0; n < out_.nodes.size(); ++n) {
      const NodeId node(static_cast<std::uint32_t>(n));
      if (node == *placed.lock_node) continue;
      ban(nth(i), node, {ScoreCause::kShutdownLock});
    }
  }
}

void Placer::imply_for_launched(RscId id) {
  const Resource& rsc = status_.resource(id);
  const RscId launcher = *rsc.launcher;
  const auto keep_to = [&](NodeId only) {
    for (std::size_t n = 0; n < out_.nodes.size(); ++n) {
      const NodeId node(static_cast<std::uint32_t>(n));
      if (node != only && cell(id, node).present) {
        ban(id, node, {ScoreCause::kNodeKind, {}, launcher});
      }
    }
  };
  if (status_.resource(launcher).is_remote_connection) {
    if (status_.resource(launcher).remote_node) keep_to(*status_.resource(launcher).remote_node);
    return;
  }
  if (is_guest_container(status_, launcher) && !rsc.is_remote_connection) {
    for (const RscId launched : status_.resource(launcher).launched) {
      const Resource& connection = status_.resource(launched);
      if (connection.is_remote_connection && connection.remote_node) {
        keep_to(*connection.remote_node);
        return;
      }
    }
  }
  const bool in_bundle = rsc.is_remote_connection && bundle_of(status_, id).has_value();
  Colocation colocation;
  colocation.id = "#resource-with-container";
  colocation.dependent = id;
  colocation.primary = launcher;
  colocation.score = in_bundle ? base::Score(10000) : base::Score::infinity();
  colocation.configured = false;
  colocation.influence = true;
  add_colocation(colocation);
  if (!rsc.is_remote_connection || in_bundle) return;
  for (std::size_t n = 0; n < out_.nodes.size(); ++n) {
    const NodeId node(static_cast<std::uint32_t>(n));
    if (status_.node(node).is_remote_kind() && cell(launcher, node).present) {
      ban(launcher, node, {ScoreCause::kNodeKind});
    }
  }
}

/// A container runs neither inside itself nor inside another bundle's, whatever a constraint says.
void Placer::keep_off_bundle_nodes(RscId id) {
  for (std::size_t n = 0; n < out_.nodes.size(); ++n) {
    const NodeId node(static_cast<std::uint32_t>(n));
    const bool candidate = cell(id, node).present && cell(id, node).score.value() >= 0;
    if (candidate && status_.node(node).kind == NodeKind::kBundle) {
      ban(id, node, {ScoreCause::kNodeKind});
    }
  }
}

namespace {

/// A stop or demotion does not count, because it also follows a failed probe.
bool was_started_on(const Resource& rsc, NodeId node) {
  const auto starts = [](const model::HistoryOperation& op) {
    return op.operation == "start" || op.operation == "promote" || op.operation == "migrate_from";
  };
  return std::ranges::any_of(rsc.history, [&](const HistoryLink& link) {
    return link.node == node && std::ranges::any_of(link.entry->operations, starts);
  });
}

/// Whether the node runs a service that needs quorum, and that the cluster has started there. A
/// boot would have erased that record.
bool runs_started_service(const Status& status, NodeId node) {
  return std::ranges::any_of(status.node(node).active, [&](RscId id) {
    const Resource& rsc = status.resource(id);
    return rsc.need != Requires::kNothing && !rsc.is_remote_connection && !rsc.is_fence_device() &&
           was_started_on(rsc, node);
  });
}

/// The partition with quorum can take a remote node over without fencing it. It does not fence a
/// cluster node again either, if that node has since booted into a frozen partition. It would not
/// know what was moved to these nodes.
std::vector<NodeId> nodes_closed_without_quorum(const Status& status) {
  std::vector<NodeId> nodes;
  const NoQuorumPolicy policy = status.options.no_quorum_policy;
  const bool keeps_services =
      policy == NoQuorumPolicy::kFreeze || policy == NoQuorumPolicy::kDemote;
  if (status.quorate || !keeps_services) return nodes;
  for (const NodeId id : status.node_order) {
    const Node& node = status.node(id);
    const bool may_be_new = node.kind == NodeKind::kCluster && node.online &&
                            status.options.fencing_enabled && !runs_started_service(status, id);
    if (node.kind == NodeKind::kRemote || may_be_new) nodes.push_back(id);
  }
  return nodes;
}

}  // namespace

void Placer::keep_off(RscId id, const std::vector<NodeId>& closed) {
  const Resource& rsc = status_.resource(id);
  if (closed.empty() || rsc.active_on.empty()) return;
  // What runs only outside of the partition is not recovered anyway.
  const bool may_move =
      std::ranges::any_of(rsc.active_on, [&](NodeId node) { return status_.node(node).online; });
  for (const NodeId node : closed) {
    // A failed probe makes a resource count as active on a second node.
    const bool stays =
        is_active_on(rsc, node) && (rsc.active_on.size() == 1 || was_started_on(rsc, node));
    if (!cell(id, node).present || stays) continue;
    const bool is_remote = status_.node(node).kind == NodeKind::kRemote;
    if (!is_remote && (!may_move || rsc.need == Requires::kNothing)) continue;
    ban(id, node, {ScoreCause::kNodeKind, is_remote ? "quorum" : "fenced"});
  }
}

void Placer::add_implied_constraints() {
  const std::vector<NodeId> closed = nodes_closed_without_quorum(status_);
  for (std::size_t i = 0; i < status_.resources.size(); ++i) {
    const Resource& rsc = status_.resources[i];
    if (rsc.is_primitive()) {
      if (!out_.resources[i].managed) continue;
      if (rsc.launcher) imply_for_launched(nth(i));
      if (!rsc.is_remote_connection && !rsc.is_fence_device()) {
        keep_off(nth(i), closed);
        continue;
      }
      for (std::size_t n = 0; n < out_.nodes.size(); ++n) {
        const NodeId node(static_cast<std::uint32_t>(n));
        if (!status_.node(node).is_remote_kind() || !cell(nth(i), node).present) continue;
        ban(nth(i), node, {ScoreCause::kNodeKind});
      }
    } else if (rsc.is_group() && rsc.collocated) {
      for (std::size_t m = 1; m < rsc.children.size(); ++m) {
        Colocation colocation;
        colocation.id = "#group-members";
        colocation.dependent = rsc.children[m];
        colocation.primary = rsc.children[needed_member(status_, rsc, m)];
        colocation.score = base::Score::infinity();
        colocation.influence = status_.resource(rsc.children[m]).critical;
        colocation.configured = false;
        add_colocation(colocation);
      }
    } else if (rsc.is_bundle()) {
      for (const Replica& replica : rsc.bundle.replicas) {
        keep_off_bundle_nodes(replica.container);
        if (!replica.address) continue;
        keep_off_bundle_nodes(*replica.address);
        Colocation colocation;
        colocation.id = "#ip-with-container";
        colocation.dependent = *replica.address;
        colocation.primary = replica.container;
        colocation.score = base::Score::infinity();
        colocation.configured = false;
        add_colocation(colocation);
      }
    }
  }
}

}  // namespace systole::policy
