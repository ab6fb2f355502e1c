// The problems of the whole cluster, of its fencing and of its interlock.

#include <algorithm>

#include "crmd/health/parts.h"
#include "policy/view/without_fencing.h"

namespace systole::crmd::health {
namespace {

void add_awaited_nodes(const View& view, Problem& problem) {
  std::vector<std::string> absent;
  for (const Node& node : view.nodes) {
    const bool is_absent = node.state == NodeState::kOffline || node.state == NodeState::kUnclean;
    if (is_absent && node.kind == policy::NodeKind::kCluster) absent.push_back(node.name);
  }
  const std::string lost = absent.empty() ? "more nodes" : base::join(absent, ", ");
  if (!uses_witness(view) || absent.size() != 1) {
    problem.text += cat(". It waits for ", lost);
    problem.advice =
        "to fence the absent nodes and go on without them, run systole cluster unblock";
  } else if (const std::string reason = why_witness_waits(view, lost); reason.empty()) {
    problem.text += cat(". After a boot outside maintenance, it waits 60 s for ", lost,
                        ", and then asks the witness and goes on by itself");
    problem.advice = cat("otherwise start ", lost, ", or run systole cluster unblock");
  } else {
    problem.text += cat(". It waits for ", lost, ": ", reason);
    problem.advice = cat("start ", lost, ", or ", witness_override(view, lost));
  }
}

/// `text` ends with "because ".
Problem refused(const std::string& text, const std::string& resource, const model::Wait& cause) {
  Problem problem{.text = text, .resource = resource};
  if (cause.node.empty()) {
    problem.text += "this partition has no quorum";
    problem.advice = "start the absent nodes, or run systole cluster unblock";
    return problem;
  }
  problem.node = cause.node;
  if (cause.resource.empty()) {
    problem.text += cat("the state of ", cause.node, " is unknown");
    problem.advice = cat("start the cluster there, or run systole fence node ", cause.node);
    return problem;
  }
  problem.text += cat(cause.resource, " may still be ",
                      cause.operation == "promote" ? "promoted" : "running", " on ", cause.node);
  problem.advice = cat("if this lasts, stop it there and only then run systole claims release ",
                       cause.resource, " ", cause.node);
  return problem;
}

}  // namespace

bool serves_without_fencing(const View& view) {
  const auto is_down = [](const auto& each) { return each.health == Health::kDown; };
  return runs_without_fencing(view) && std::ranges::none_of(view.resources, is_down);
}

Found find_no_quorum(const View& view, const Cluster& cluster) {
  if (cluster.quorate) return {};
  Problem problem{
      .text = "This partition has no quorum; other nodes may have a different view of the cluster",
      .needs_person = cluster.no_quorum_policy != policy::NoQuorumPolicy::kIgnore &&
                      !serves_without_fencing(view)};
  if (problem.needs_person) add_awaited_nodes(view, problem);
  return problem;
}

Found find_no_dc(const View&, const Cluster& cluster) {
  if (cluster.dc) return {};
  return Problem{.text = "No DC is elected; the cluster takes no action until there is one"};
}

Found find_no_fence_device(const View& view, const Cluster& cluster) {
  if (!cluster.lacks_fence_device) return {};
  const bool manages_some = std::ranges::any_of(
      view.resources, [](const Resource& each) { return each.agent && each.managed; });
  return Problem{
      .text = cat("Fencing is enabled but no fence device is configured; the cluster ",
                  manages_some ? "starts and recovers only stateless resources"
                               : "does not start or recover resources"),
      .advice = cat("add ", manages_some ? "a device" : "one", " with systole fence add"),
      .detailed_by = {"node-without-fencing"}};
}

Found find_cluster_maintenance(const View&, const Cluster& cluster) {
  if (!cluster.maintenance) return {};
  Problem problem = repaired_by("The cluster is in maintenance mode and does not recover resources",
                                "to end that,", "systole maintenance off");
  problem.detailed_by = {"maintenance"};
  return problem;
}

Found find_all_stopped(const View&, const Cluster& cluster) {
  if (!cluster.stop_all_resources) return {};
  return repaired_by("The cluster property stop-all-resources is set", "to end that,",
                     "systole unset cluster stop-all-resources");
}

Found find_failed_fencing(const View& view, const FailedFencing& failure) {
  Problem problem{
      .text = cat(failure.action == "on" ? "Unfencing" : "Fencing", " of ", failure.node, " failed",
                  failure.reason.empty() ? "" : ": ", failure.reason),
      .node = failure.node,
      .since = failure.time};
  const auto node = std::ranges::find(view.nodes, failure.node, &Node::name);
  if (failure.action == "on") {
    problem.advice = "repair the fence device; systole fence-test tries it";
  } else if (uses_witness(view) && node != view.nodes.end() &&
             node->kind == policy::NodeKind::kCluster) {
    problem.advice = cat("remove the cause, or ", witness_override(view, failure.node));
  } else {
    problem.advice = cat("repair the fence device, or power the node off and only then run ",
                         "systole cluster unblock --confirm ", failure.node);
  }
  return problem;
}

Found find_refusal(const View&, const Refusal& refusal) {
  const std::string& task = refusal.cause.operation;
  return refused(cat("The interlock refuses to ", task.starts_with("migrate") ? "migrate" : task,
                     " ", refusal.resource, " on ", refusal.node, ", because "),
                 refusal.resource, refusal.cause);
}

Found find_leftover_claim(const View&, const Claim& claim) {
  return refused("The interlock would block a recovery, because ", claim.resource,
                 {.resource = claim.resource, .node = claim.node});
}

}  // namespace systole::crmd::health
