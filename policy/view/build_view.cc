#include "policy/view/build_view.h"

#include <algorithm>
#include <utility>

#include "lib/base/release.h"
#include "lib/model/scalars.h"
#include "policy/status/queries.h"
#include "policy/status/stateless.h"
#include "policy/view/last_drill.h"
#include "policy/view/parts.h"
#include "policy/view/witness.h"

namespace systole::policy::view {
namespace {

std::map<std::string, std::vector<std::string>> nodes_by_version(const Status& status) {
  std::map<std::string, std::vector<std::string>> versions;
  for (const policy::Node& node : status.nodes) {
    // Every release sets #feature-set. Until then, a node that has just joined is not known as old.
    if (!node.online || node.is_remote_kind() || !node.attributes.contains("#feature-set"))
      continue;
    const std::string version(node.attributes.value_or(base::kVersionAttribute, ""));
    versions[version].emplace_back(node.name);
  }
  if (versions.size() == 1) versions.erase("");
  return versions;
}

Cluster describe_cluster(const Status& status) {
  Cluster cluster;
  cluster.name = unless_empty(status.options.cluster_name);
  const auto dc = std::ranges::find_if(status.nodes, &policy::Node::is_dc);
  if (dc != status.nodes.end() && dc->online) cluster.dc = dc->name;
  cluster.quorate = status.quorate;
  cluster.no_quorum_policy = status.options.no_quorum_policy;
  cluster.fencing_enabled = status.options.fencing_enabled;
  cluster.lacks_fence_device = lacks_fence_device(status) && !has_only_stateless_services(status);
  cluster.maintenance = status.options.maintenance_mode;
  cluster.stop_all_resources = status.options.stop_all_resources;
  cluster.versions = nodes_by_version(status);
  cluster.last_drill = find_last_drill(*status.snapshot);
  return cluster;
}

NodeState node_state(const policy::Node& node) {
  if (node.unclean) return NodeState::kUnclean;
  if (node.pending) return NodeState::kPending;
  return node.online ? NodeState::kOnline : NodeState::kOffline;
}

std::optional<std::string> host_of(const Status& status, NodeId id) {
  const policy::Node& node = status.node(id);
  const auto carrier = node.is_guest() ? container_of_node(status, id) : node.connection;
  const auto host = carrier ? current_node(status, *carrier).node : std::nullopt;
  if (!host) return std::nullopt;
  return std::string(status.node(*host).name);
}

Node describe_node(const Status& status, NodeId id, const std::vector<Intent>& intents) {
  const policy::Node& source = status.node(id);
  Node node;
  node.name = source.name;
  node.id = source.id;
  node.kind = source.kind;
  node.state = node_state(source);
  if (source.is_remote_kind()) {
    node.should_be_online = source.connection && !intents[source.connection->value()].stop_reason;
    node.host = host_of(status, id);
  }
  // Node::standby of the engine is also set for a pending node, and unset for one never seen.
  node.standby =
      source.standby_on_fail || model::is_true(source.attributes.value_or("standby", "false"));
  node.maintenance = source.maintenance;
  node.only_votes = source.only_votes;
  node.shutting_down = source.shutdown && source.online;
  if (node.shutting_down) {
    node.shutdown_requested =
        recorded_time(model::leading_time(source.attributes.value_or("shutdown", "0")));
  }
  node.can_be_fenced = can_fence(status, id);
  if (source.unclean) node.unclean_reason = unless_empty(source.fence_reason);
  for (const auto& [name, value] : source.attributes) {
    const bool built_in = name.starts_with("#") && !name.starts_with("#health");
    if (built_in || name.starts_with("fail-count-") || name.starts_with("last-failure-")) continue;
    node.attributes.emplace(name, value);
  }
  return node;
}

void add_storage(const policy::Node& source, const std::vector<NodeStorage>& storage, Node& node) {
  if (source.state == nullptr) return;
  const auto found = std::ranges::find(storage, source.state->id, &NodeStorage::node_id);
  if (found == storage.end()) return;
  // A conflict file outlasts its node's membership; the state of the disk is unknown by then.
  node.conflict_files = found->conflict_files;
  if (source.online) node.disk_error = unless_empty(found->disk_error);
}

/// Only the DC knows the claims, so the plan of a tool may not have the refused action.
std::vector<Refusal> list_refusals(const model::Waits& waits) {
  std::vector<Refusal> refusals;
  for (const auto& [subject, wait] : waits) {
    const std::size_t at = subject.find('@');
    if (wait.reason != model::WaitReason::kInterlock || at == std::string::npos) continue;
    refusals.push_back({subject.substr(0, at), subject.substr(at + 1), wait});
  }
  return refusals;
}

std::vector<model::Wait> list_leftover_claims(const model::Waits& waits,
                                              const std::vector<Refusal>& refusals) {
  std::vector<model::Wait> claims;
  for (const auto& entry : waits) {
    const model::Wait& claim = entry.second;
    const auto names_it = [&](const Refusal& refusal) {
      return refusal.cause.resource == claim.resource && refusal.cause.node == claim.node;
    };
    if (claim.reason == model::WaitReason::kLeftoverClaim &&
        std::ranges::none_of(refusals, names_it))
      claims.push_back(claim);
  }
  return claims;
}

bool is_to_be_fenced(const View& view, const std::string& name, bool unfencing) {
  const auto is_unclean = [&](const Node& node) {
    return node.name == name && node.state == NodeState::kUnclean;
  };
  const auto fences = [&](const PlannedAction& action) {
    return action.kind == ActionKind::kFence && action.node == name &&
           (action.fence_action == "on") == unfencing;
  };
  return (!unfencing && std::ranges::any_of(view.nodes, is_unclean)) ||
         std::ranges::any_of(view.planned_actions, fences);
}

}  // namespace

View build_view(const Plan& plan, const std::vector<NodeStorage>& storage,
                const model::Waits& waits) {
  const Status& status = *plan.status;
  const std::vector<Intent> intents = read_intents(plan);
  View view;
  view.time =
      Time(std::chrono::seconds(std::clamp<std::int64_t>(status.snapshot->now, 0, kLatestTime)));
  view.cluster = describe_cluster(status);
  for (std::uint32_t i = 0; i < status.nodes.size(); ++i) {
    view.nodes.push_back(describe_node(status, NodeId(i), intents));
    add_storage(status.nodes[i], storage, view.nodes.back());
  }
  for (const NodeId id : plan.placement->ticket_fenced) {
    Node& node = view.nodes[id.value()];
    node.state = NodeState::kUnclean;
    if (!node.unclean_reason) node.unclean_reason = "it runs a resource whose ticket was lost";
  }
  view.resources = list_resources(plan, intents);
  add_services(status, view);
  view.failures = list_failures(status);
  view.fail_counts = list_fail_counts(status);
  view.pending_operations = list_pending_operations(status);
  view.planned_actions = list_planned_actions(plan, waits);
  view.tickets = list_tickets(status);
  view.refusals = list_refusals(waits);
  view.leftover_claims = list_leftover_claims(waits, view.refusals);
  view.mirror_copies = list_mirror_copies(view.nodes);
  mark_missing_standbys(plan, view);
  mark_obstacles(plan, view);
  add_node_warnings(status, view);
  return view;
}

bool awaits_fencing(const View& view) {
  return std::ranges::count(view.nodes, NodeState::kUnclean, &Node::state) > 0 ||
         std::ranges::count(view.planned_actions, ActionKind::kFence, &PlannedAction::kind) > 0;
}

void add_failed_fencings(const std::vector<FailedFencing>& failures, View& view) {
  for (const FailedFencing& failure : failures) {
    if (is_to_be_fenced(view, failure.node, failure.action == "on")) {
      view.failed_fencings.push_back(failure);
    }
  }
}

void add_fence_obstacles(const std::map<std::string, std::string>& obstacles, View& view) {
  for (Node& node : view.nodes) {
    const auto found = obstacles.find(node.name);
    if (found == obstacles.end()) continue;
    node.can_be_fenced = false;
    node.fence_obstacle = found->second;
  }
}

void add_witness(Witness witness, View& view) {
  view.cluster.witness = std::make_shared<const Witness>(std::move(witness));
}

void mark_as_partial(View& view) {
  view.partial = true;
  view.planned_actions.clear();
  const bool hides_devices = std::exchange(view.cluster.lacks_fence_device, false);
  for (Resource& resource : view.resources) {
    if (hides_devices) resource.managed = !resource.maintenance;
    if (resource.stop_reason != StopReason::kRemoved || resource.nodes.empty()) continue;
    resource.stop_reason.reset();
    resource.health = Health::kHealthy;
  }
  for (Service& service : view.services) {
    service.standby = Readiness::kUnknown;
    service.standby_reason = "access control hides a part of the CIB from you";
  }
  for (Node& node : view.nodes) {
    if (hides_devices) node.can_be_fenced = view.cluster.quorate;
  }
}

}  // namespace systole::policy::view
