#include <algorithm>

#include "policy/view/parts.h"

namespace systole::policy::view {
namespace {

void add_cluster_problems(const Cluster& cluster, std::vector<Problem>& problems) {
  if (!cluster.quorate) problems.push_back({.kind = ProblemKind::kNoQuorum});
  if (!cluster.dc) problems.push_back({.kind = ProblemKind::kNoDc});
  if (cluster.lacks_fence_device) problems.push_back({.kind = ProblemKind::kNoFenceDevice});
  if (cluster.maintenance) problems.push_back({.kind = ProblemKind::kClusterMaintenance});
  if (cluster.stop_all_resources) problems.push_back({.kind = ProblemKind::kAllResourcesStopped});
}

void add_node_problems(const View& view, std::size_t index, std::vector<Problem>& problems) {
  const Node& node = view.nodes[index];
  // A bundle node is a part of its bundle, which reports its problems.
  if (node.kind == NodeKind::kBundle) return;
  const auto add = [&](ProblemKind kind, std::optional<Time> since = {}) {
    problems.push_back({.kind = kind, .node = node.name, .since = since, .subject = index});
  };
  if (node.state == NodeState::kUnclean) add(ProblemKind::kNodeUnclean);
  if (node.state == NodeState::kPending && !node.only_votes) add(ProblemKind::kNodePending);
  if (node.state == NodeState::kOffline && node.should_be_online) add(ProblemKind::kNodeOffline);
  if (node.state == NodeState::kOnline) {
    if (node.shutting_down) add(ProblemKind::kNodeShuttingDown, node.shutdown_requested);
    if (node.fence_obstacle) add(ProblemKind::kNodeNotFenceable);
    if (node.standby) add(ProblemKind::kNodeStandby);
    if (node.maintenance) add(ProblemKind::kNodeMaintenance);
  }
  if (!node.conflict_files.empty()) add(ProblemKind::kConfigurationConflict);
  if (node.disk_error) add(ProblemKind::kDiskError);
  if (node.low_disk) add(ProblemKind::kDiskLow);
  if (!node.impairments.empty()) add(ProblemKind::kNodeImpaired);
  if (!node.stray_units.empty()) add(ProblemKind::kStrayUnit);
  if (node.clock_offset) add(ProblemKind::kClockOffset);
}

void add_fencing_problems(const View& view, std::vector<Problem>& problems) {
  for (std::size_t i = 0; i < view.failed_fencings.size(); ++i) {
    const FailedFencing& failure = view.failed_fencings[i];
    problems.push_back({.kind = ProblemKind::kFencingFailed,
                        .node = failure.node,
                        .since = failure.time,
                        .subject = i});
  }
}

void add_refusal_problems(const View& view, std::vector<Problem>& problems) {
  for (std::size_t i = 0; i < view.refusals.size(); ++i) {
    const Refusal& refusal = view.refusals[i];
    problems.push_back({.kind = ProblemKind::kInterlockRefusal,
                        .resource = refusal.resource,
                        .node = unless_empty(refusal.cause.node),
                        .subject = i});
  }
  for (const model::Wait& claim : view.leftover_claims) {
    problems.push_back(
        {.kind = ProblemKind::kLeftoverClaim, .resource = claim.resource, .node = claim.node});
  }
}

void add_link_problems(const View& view, std::vector<Problem>& problems) {
  for (std::size_t i = 0; i < view.lost_links.size(); ++i) {
    const LostLink& lost = view.lost_links[i];
    problems.push_back(
        {.kind = ProblemKind::kLinkDown, .node = lost.node, .since = lost.since, .subject = i});
  }
}

void add_director_problems(const View& view, std::vector<Problem>& problems) {
  for (std::size_t i = 0; i < view.unserved_directors.size(); ++i) {
    const UnservedDirector& director = view.unserved_directors[i];
    problems.push_back({.kind = ProblemKind::kNoRealServer,
                        .severity = director.has_clients ? Health::kDown : Health::kDegraded,
                        .resource = director.resource,
                        .node = director.node,
                        .subject = i});
  }
}

/// Reports a group through its members, and an anonymous clone or a bundle as a whole.
std::optional<ProblemKind> availability_problem(const Resource& resource) {
  if (resource.health == Health::kHealthy) return std::nullopt;
  if (resource.obstacle) {
    return resource.parent ? std::nullopt : std::optional(ProblemKind::kResourceDown);
  }
  if (resource.lacks_standby) return ProblemKind::kNoStandby;
  if (!resource.instances) {
    if (!resource.agent) return std::nullopt;
    const bool is_lone_device = resource.agent->starts_with("stonith:") && !resource.anonymous;
    if (resource.health != Health::kDown && !is_lone_device) return std::nullopt;
    return ProblemKind::kResourceDown;
  }
  const InstanceCounts& counts = *resource.instances;
  const bool reported_by_instances =
      resource.kind == model::ResourceKind::kClone && !resource.anonymous;
  if (counts.running == 0) {
    return reported_by_instances ? std::nullopt : std::optional(ProblemKind::kResourceDown);
  }
  if (counts.promoted < counts.promoted_expected) return ProblemKind::kNotPromoted;
  return reported_by_instances ? std::nullopt : std::optional(ProblemKind::kInstancesMissing);
}

void add_resource_problems(const View& view, ResourceIndex index, std::vector<Problem>& problems) {
  const Resource& resource = view.resources[index];
  const auto add = [&](ProblemKind kind) -> Problem& {
    return problems.emplace_back(Problem{.kind = kind, .resource = resource.id, .subject = index});
  };
  if (const auto kind = availability_problem(resource)) {
    Problem& problem = add(*kind);
    problem.severity = resource.health;
    problem.since = resource.since;
  }
  if (resource.multiple_active) add(ProblemKind::kMultipleActive);
  // A cause in the cluster or in a node has its own problem, and members follow their parent.
  const bool explained = view.cluster.maintenance || view.cluster.lacks_fence_device ||
                         (resource.parent && !view.resources[*resource.parent].managed) ||
                         std::ranges::any_of(view.nodes, [&resource](const Node& node) {
                           return node.maintenance && std::ranges::count(resource.nodes, node.name);
                         });
  if (resource.blocked) {
    add(ProblemKind::kResourceBlocked);
  } else if (!resource.managed && !explained) {
    add(ProblemKind::kResourceUnmanaged);
  } else if (resource.agent && !resource.should_run() && !resource.nodes.empty()) {
    add(ProblemKind::kResourceNotStopped);
  }
}

void add_failure_problems(const View& view, std::vector<Problem>& problems) {
  for (std::size_t i = 0; i < view.failures.size(); ++i) {
    const Failure& failure = view.failures[i];
    problems.push_back({.kind = ProblemKind::kOperationFailed,
                        .resource = failure.resource,
                        .node = failure.node,
                        .since = failure.time,
                        .subject = i});
  }
  for (std::size_t i = 0; i < view.fail_counts.size(); ++i) {
    const FailCount& count = view.fail_counts[i];
    if (!count.threshold_reached() && !count.awaits_repair) continue;
    problems.push_back(
        {.kind = count.awaits_repair ? ProblemKind::kAwaitsRepair : ProblemKind::kThresholdReached,
         .resource = count.resource,
         .node = count.node,
         .since = count.last_failure,
         .subject = i});
  }
}

void add_finding_problems(const View& view, std::vector<Problem>& problems) {
  for (std::size_t i = 0; i < view.findings.size(); ++i) {
    const Finding& finding = view.findings[i];
    problems.push_back({.kind = finding.kind,
                        .resource = unless_empty(finding.service),
                        .node = unless_empty(finding.node),
                        .subject = i});
  }
}

/// These problems of the witness already say why a node could not be fenced, and what to do.
void drop_consequences_of_witness(const View& view, std::vector<Problem>& problems) {
  using enum ProblemKind;
  const auto explains = [](const Problem& each) {
    return each.kind == kWitnessTrouble || each.kind == kWitnessNoReport ||
           each.kind == kWitnessOneSided || each.kind == kWitnessUncovered;
  };
  if (std::ranges::none_of(problems, explains)) return;
  std::erase_if(problems, [&](const Problem& each) {
    return each.kind == kNodeNotFenceable && view.nodes[each.subject].kind == NodeKind::kCluster;
  });
}

}  // namespace

std::vector<Problem> find_problems(const View& view) {
  std::vector<Problem> problems;
  add_cluster_problems(view.cluster, problems);
  add_witness_problems(view, problems);
  add_fencing_problems(view, problems);
  add_refusal_problems(view, problems);
  for (std::size_t i = 0; i < view.nodes.size(); ++i) add_node_problems(view, i, problems);
  add_link_problems(view, problems);
  add_mirror_problems(view, problems);
  add_director_problems(view, problems);
  for (std::size_t i = 0; i < view.resources.size(); ++i) add_resource_problems(view, i, problems);
  add_failure_problems(view, problems);
  add_finding_problems(view, problems);
  drop_consequences_of_witness(view, problems);
  std::ranges::stable_sort(problems, std::greater(), &Problem::severity);
  return problems;
}

}  // namespace systole::policy::view
