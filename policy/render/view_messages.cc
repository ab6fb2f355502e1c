#include "policy/render/view_messages.h"

#include <algorithm>
#include <cstdlib>

#include "lib/base/strings.h"
#include "policy/render/mirror_messages.h"
#include "policy/render/service_messages.h"
#include "policy/render/times.h"
#include "policy/render/view_names.h"
#include "policy/render/witness_messages.h"
#include "policy/view/readiness.h"
#include "policy/view/without_fencing.h"

namespace systole::policy::render {
namespace {

using view::ProblemKind;

std::string down_message(const view::Resource& resource) {
  const std::string nodes = base::join(resource.nodes, ", ");
  if (resource.obstacle) {
    return base::cat(resource.id, " runs on ", nodes,
                     " but cannot serve: ", obstacle_text(*resource.obstacle));
  }
  if (resource.instances) return base::cat(resource.id, " has no running instance");
  switch (resource.state) {
    case view::ResourceState::kFailed:
      return base::cat(resource.id, " has failed on ", nodes);
    case view::ResourceState::kUnknown:
      return base::cat(resource.id, " was active on ", nodes, " and its state is unknown");
    case view::ResourceState::kRunning:
      return base::cat(resource.id, " is unreachable, because its link on ", nodes,
                       " has no carrier");
    case view::ResourceState::kStarting:
      return base::cat(resource.id, " is still starting on ", nodes);
    default:
      return base::cat(resource.id, " should run but is stopped");
  }
}

std::string unblocking_advice(const view::Resource& resource) {
  if (resource.stop_reason == view::StopReason::kTicket)
    return " (grant its ticket; see crm_ticket --info)";
  if (resource.multiple_active) {
    return base::cat(" (stop all copies but one, then run crm_resource --refresh --resource ",
                     resource.configured_id, ")");
  }
  return base::cat(" (repair or stop it by hand, then run systole cleanup ", resource.configured_id,
                   ")");
}

std::string resource_message(const view::Resource& resource, ProblemKind kind) {
  const view::InstanceCounts counts = resource.instances.value_or(view::InstanceCounts{});
  const std::string nodes = base::join(resource.nodes, ", ");
  switch (kind) {
    case ProblemKind::kNotPromoted:
      if (counts.promoted == 0) return base::cat(resource.id, " has no promoted instance");
      return base::cat(resource.id, " has ", counts.promoted, " of ", counts.promoted_expected,
                       " promoted instances");
    case ProblemKind::kInstancesMissing:
      return base::cat(resource.id, " has ", counts.running, " of ", counts.expected,
                       " instances running");
    case ProblemKind::kNoStandby:
      return base::cat(resource.id, " has no standby that could be promoted (see systole explain ",
                       resource.id, ")");
    case ProblemKind::kMultipleActive:
      return base::cat(resource.id, " is active on more than one node: ", nodes);
    case ProblemKind::kResourceBlocked:
      return base::cat(resource.id, " is blocked; the cluster will not recover it by itself",
                       unblocking_advice(resource));
    case ProblemKind::kResourceUnmanaged:
      return base::cat(resource.id, resource.maintenance ? " is in maintenance" : " is unmanaged",
                       "; the cluster will not recover it",
                       resource.maintenance
                           ? base::cat(" (to end that, run systole maintenance off ",
                                       resource.configured_id, ")")
                           : "");
    case ProblemKind::kResourceNotStopped:
      return base::cat(resource.id, " should be stopped (",
                       stop_reason_text(resource.stop_reason.value_or(view::StopReason{})),
                       ") but is active on ", nodes);
    default:
      return down_message(resource);
  }
}

/// The ban stays until it expires if the node that ran the command has died.
std::string temporary_ban_advice(const view::View& view, const view::Problem& problem) {
  const view::Resource* resource = &view.resources[problem.subject];
  const bool is_stopped = problem.kind == ProblemKind::kResourceDown && resource->nodes.empty();
  if (!is_stopped && problem.kind != ProblemKind::kNotPromoted) return {};
  while (!resource->has_temporary_ban && resource->parent) {
    resource = &view.resources[*resource->parent];
  }
  if (!resource->has_temporary_ban) return {};
  return base::cat(" (banned by a command; if that command has ended, run systole start ",
                   resource->configured_id, ")");
}

std::string low_disk_message(const std::string& node, const model::LowDisk& disk) {
  return base::cat("The disk of ", node, " is nearly full: less than ", disk.below_mib,
                   " MiB are free for ", disk.path);
}

std::string clock_message(const model::ClockOffset& clock) {
  const std::int64_t tenths = (std::abs(clock.offset_ms) / 50 + 1) / 2;
  return base::cat("The clock of ", clock.node, " is ", tenths / 10, ".", tenths % 10, " s",
                   clock.offset_ms < 0 ? " behind" : " ahead of", " that of ", clock.other,
                   " (check the time synchronization)");
}

bool is_fenced_by_witness(const view::View& view, const std::string& name) {
  const auto node = std::ranges::find(view.nodes, name, &view::Node::name);
  return view::uses_witness(view) && node != view.nodes.end() && node->kind == NodeKind::kCluster;
}

std::string fencing_message(const view::View& view, const view::FailedFencing& failure) {
  const std::string reason = failure.reason.empty() ? "" : ": " + failure.reason;
  if (failure.action == "on") {
    return base::cat("Unfencing of ", failure.node, " failed", reason,
                     " (repair the fence device; systole fence-test tries it)");
  }
  if (is_fenced_by_witness(view, failure.node)) {
    return base::cat("Fencing of ", failure.node, " failed", reason, " (remove the cause, or ",
                     witness_override(view, failure.node), ")");
  }
  return base::cat("Fencing of ", failure.node, " failed", reason,
                   " (repair the fence device, or power the node off and only then run "
                   "systole fence confirm ",
                   failure.node, " or stonith_admin --confirm ", failure.node, ")");
}

std::string link_message(const view::LostLink& lost) {
  return base::cat("Corosync link ", lost.link, " is down between ", lost.node, " and ",
                   base::join(lost.peers, ", "));
}

std::string director_message(const view::UnservedDirector& director) {
  return base::cat(director.resource, " on ", director.node, " has no working real server for ",
                   director.services, " (to see why, run systole lvs list there)");
}

std::string node_message(const view::Node& node, ProblemKind kind) {
  switch (kind) {
    case ProblemKind::kNodeUnclean:
      return base::cat("Node ", node.name, " is unclean: ",
                       node.unclean_reason.value_or("the cluster has not seen it yet"),
                       node.can_be_fenced ? "" : "; this partition cannot fence it");
    case ProblemKind::kNodePending:
      return base::cat(
          "Node ", node.name, " has not finished joining the cluster",
          node.kind == NodeKind::kCluster
              ? base::cat(" (if this lasts, run systole cluster start ", node.name, ")")
              : "");
    case ProblemKind::kNodeShuttingDown:
      return base::cat("Node ", node.name, " is shutting down");
    case ProblemKind::kNodeStandby:
      return base::cat("Node ", node.name, " is in standby (to end that, run systole resume ",
                       node.name, ")");
    case ProblemKind::kNodeMaintenance:
      return base::cat("Node ", node.name,
                       " is in maintenance; its resources are not recovered (to end that, run "
                       "systole maintenance off ",
                       node.name, ")");
    case ProblemKind::kConfigurationConflict:
      return base::cat("Configuration changes on ", node.name,
                       " were overridden by another partition; they are saved on that node in ",
                       base::join(node.conflict_files, ", "), " (delete to dismiss this warning)");
    case ProblemKind::kDiskError:
      return base::cat("Node ", node.name,
                       " cannot write the configuration to disk: ", node.disk_error.value_or(""));
    case ProblemKind::kDiskLow:
      return low_disk_message(node.name, node.low_disk.value_or(model::LowDisk()));
    case ProblemKind::kNodeImpaired:
      return base::cat("Node ", node.name, " is impaired: ", base::join(node.impairments, "; "));
    case ProblemKind::kNodeNotFenceable:
      return base::cat("Node ", node.name,
                       " could not be fenced if it failed: ", node.fence_obstacle.value_or(""),
                       " (see systole check; after a repair, run systole fence-test)");
    case ProblemKind::kStrayUnit:
      return base::cat("Node ", node.name, " runs ", base::join(node.stray_units, ", "),
                       " outside of the cluster (on that node, run systemctl stop ",
                       base::join(node.stray_units, " "), ")");
    case ProblemKind::kClockOffset:
      return clock_message(node.clock_offset.value_or(model::ClockOffset()));
    default:
      return base::cat("Node ", node.name, " is offline");
  }
}

std::string failure_message(const view::Failure& failure) {
  std::string operation = failure.operation;
  if (failure.interval.count() != 0) {
    operation += base::cat(" (every ", seconds_text(failure.interval.count()), ")");
  } else if (operation == "monitor") {
    operation = "probe";
  }
  const bool answered = failure.execution_status == model::ExecutionStatus::kDone;
  const std::string result = base::to_lower(answered ? model::describe(failure.exit_code)
                                                     : model::describe(failure.execution_status));
  return base::cat("The ", operation, " of ", failure.resource, " failed on ", failure.node, ": ",
                   result, failure.exit_reason ? base::cat(" (", *failure.exit_reason, ")") : "");
}

/// A failure keeps the cluster degraded after its resource has recovered.
std::string cleanup_advice(const view::View& view, const view::Failure& failure) {
  for (const view::Resource& resource : view.resources) {
    if ((resource.id == failure.resource || resource.configured_id == failure.resource) &&
        resource.state == view::ResourceState::kRunning)
      return base::cat(" (systole cleanup ", resource.configured_id, " forgets this failure)");
  }
  return "";
}

std::string threshold_message(const view::FailCount& count) {
  return base::cat(count.resource, " may not run on ", count.node, ": its fail count is ",
                   base::to_string(count.count), " (systole cleanup ", count.resource,
                   " resets it)");
}

std::string action_phrase(const view::PlannedAction& action) {
  if (action.kind == view::ActionKind::kShutdown) return base::cat("Shut down ", action.node);
  if (!action.resource) {
    if (action.fence_action == "on") return base::cat("Unfence ", action.node);
    return base::cat("Fence ", action.node, " (", action.fence_action.value_or("reboot"), ")");
  }
  std::string text = base::cat(name_of(action.kind), " ", *action.resource);
  text.front() = static_cast<char>(text.front() - 'a' + 'A');
  text += action.from_node ? base::cat(" from ", *action.from_node, " to ") : " on ";
  text += action.node;
  const bool implied =
      action.kind == view::ActionKind::kPromote || action.kind == view::ActionKind::kRepromote;
  if (action.role == Role::kPromoted && !implied) text += " and promote it";
  return text;
}

bool serves_without_fencing(const view::View& view) {
  return view::runs_without_fencing(view) && view.health != view::Health::kDown;
}

bool needs_quorum(const view::View& view) {
  return view.cluster.no_quorum_policy != NoQuorumPolicy::kIgnore && !serves_without_fencing(view);
}

std::string lone_boot_text(const view::View& view, const std::string& lost) {
  const std::string reason = why_witness_waits(view, lost);
  if (reason.empty())
    return base::cat("After a boot outside maintenance, it waits 60 s for ", lost,
                     ", and then asks the witness and goes on by itself (otherwise start ", lost,
                     ", or run systole cluster unblock)");
  return base::cat("It waits for ", lost, ": ", reason, " (start ", lost, ", or ",
                   witness_override(view, lost), ")");
}

std::string no_quorum_message(const view::View& view) {
  std::string text =
      "This partition has no quorum; other nodes may have a different view of the cluster";
  if (!needs_quorum(view)) return text;
  std::vector<std::string> absent;
  for (const view::Node& node : view.nodes) {
    const bool is_absent =
        node.state == view::NodeState::kOffline || node.state == view::NodeState::kUnclean;
    if (is_absent && node.kind == NodeKind::kCluster) absent.push_back(node.name);
  }
  if (view::uses_witness(view) && absent.size() == 1)
    return base::cat(text, ". ", lone_boot_text(view, absent.front()));
  return base::cat(
      text, ". It waits for ", absent.empty() ? "more nodes" : base::join(absent, ", "),
      " (to fence the absent nodes and go on without them, run systole cluster unblock)");
}

/// Whether `member` is the resource `id`, or lies inside it.
bool belongs_to(const view::View& view, const std::string& member, std::string_view id) {
  for (const view::Resource& resource : view.resources) {
    if (resource.id != member && resource.configured_id != member) continue;
    for (const view::Resource* at = &resource; at != nullptr;
         at = at->parent ? &view.resources[*at->parent] : nullptr) {
      if (at->id == id || at->configured_id == id) return true;
    }
  }
  return false;
}

std::string refusal_cause(const model::Wait& cause) {
  if (cause.node.empty()) {
    return "this partition has no quorum (start the absent nodes, or run systole cluster unblock)";
  }
  if (cause.resource.empty()) {
    return base::cat("the state of ", cause.node,
                     " is unknown (start the cluster there, or run systole fence node ", cause.node,
                     ")");
  }
  return base::cat(cause.resource, " may still be ",
                   cause.operation == "promote" ? "promoted" : "running", " on ", cause.node,
                   " (if this lasts, stop it there and only then run systole claims release ",
                   cause.resource, " ", cause.node, ")");
}

std::string refusal_message(const view::Refusal& refusal) {
  const std::string& task = refusal.cause.operation;
  return base::cat("The interlock refuses to ", task.starts_with("migrate") ? "migrate" : task, " ",
                   refusal.resource, " on ", refusal.node, ", because ",
                   refusal_cause(refusal.cause));
}

std::string leftover_claim_message(const std::string& resource, const std::string& node) {
  return base::cat("The interlock would block a recovery, because ",
                   refusal_cause({.resource = resource, .node = node}));
}

std::string repair_message(const view::FailCount& count) {
  return base::cat(count.resource, " avoids ", count.node,
                   ", where it has failed (after the repair, run systole cleanup ", count.resource,
                   ")");
}

bool waits_for_person(const view::View& view, const view::Problem& problem) {
  switch (problem.kind) {
    case ProblemKind::kNoQuorum:
      return needs_quorum(view);
    case ProblemKind::kNodeUnclean:
      return view.cluster.quorate && !view.nodes[problem.subject].can_be_fenced &&
             !serves_without_fencing(view);
    case ProblemKind::kNoFenceDevice:
    case ProblemKind::kClusterMaintenance:
    case ProblemKind::kAllResourcesStopped:
    case ProblemKind::kFencingFailed:
    case ProblemKind::kInterlockRefusal:
    case ProblemKind::kMirrorWritesWait:
    case ProblemKind::kMirrorNeedsConsent:
    case ProblemKind::kMirrorSplitBrain:
    case ProblemKind::kNodeHeld:
    case ProblemKind::kNodePending:
    case ProblemKind::kResourceBlocked:
    case ProblemKind::kThresholdReached:
      return true;
    default:
      return false;
  }
}

/// `clone` is "NAME-mirror".
std::string unconverted_mirror_message(std::string_view clone) {
  const std::string_view name = clone.substr(0, clone.rfind('-'));
  return base::cat("The mirror ", name,
                   " is from release 0.4, and can lose writes in a long split (to convert it, "
                   "which restarts its service, run systole mirror convert ",
                   name, ")");
}

std::string unclean_message(const view::View& view, const view::Problem& problem) {
  const view::Node& node = view.nodes[problem.subject];
  if (!waits_for_person(view, problem)) return node_message(node, problem.kind);
  if (is_fenced_by_witness(view, node.name) && node.fence_obstacle) {
    return base::cat(node_message(node, problem.kind), ": ", why_witness_waits(view, node.name),
                     " (bring ", node.name, " back, or ", witness_override(view, node.name), ")");
  }
  return base::cat(node_message(node, problem.kind),
                   " (power the node off and only then run systole fence confirm ", node.name, ")");
}

}  // namespace

std::string problem_message(const view::View& view, const view::Problem& problem) {
  if (const auto* finding = view::finding_of(view, problem)) return finding_message(view, *finding);
  if (view::is_witness_problem(problem.kind)) return witness_message(view, problem);
  switch (problem.kind) {
    case ProblemKind::kNoQuorum:
      return no_quorum_message(view);
    case ProblemKind::kNoDc:
      return "No DC is elected; the cluster takes no action until there is one";
    case ProblemKind::kNoFenceDevice:
      if (std::ranges::any_of(view.resources, [](const view::Resource& each) {
            return each.agent && each.managed;
          })) {
        return "Fencing is enabled but no fence device is configured; the cluster starts and "
               "recovers only stateless resources (add a device with systole fence add)";
      }
      return "Fencing is enabled but no fence device is configured; the cluster does not start or "
             "recover resources (add one with systole fence add)";
    case ProblemKind::kClusterMaintenance:
      return "The cluster is in maintenance mode and does not recover resources (to end that, run "
             "systole maintenance off)";
    case ProblemKind::kAllResourcesStopped:
      return "The cluster property stop-all-resources is set (to end that, run systole unset "
             "cluster stop-all-resources)";
    case ProblemKind::kOperationFailed:
      return failure_message(view.failures[problem.subject]) +
             cleanup_advice(view, view.failures[problem.subject]);
    case ProblemKind::kThresholdReached:
      return threshold_message(view.fail_counts[problem.subject]);
    case ProblemKind::kFencingFailed:
      return fencing_message(view, view.failed_fencings[problem.subject]);
    case ProblemKind::kNodeUnclean:
      return unclean_message(view, problem);
    case ProblemKind::kInterlockRefusal:
      return refusal_message(view.refusals[problem.subject]);
    case ProblemKind::kLeftoverClaim:
      return leftover_claim_message(problem.resource.value_or(""), problem.node.value_or(""));
    case ProblemKind::kAwaitsRepair:
      return repair_message(view.fail_counts[problem.subject]);
    case ProblemKind::kMirrorNotCurrent:
    case ProblemKind::kMirrorWritesWait:
    case ProblemKind::kMirrorStalled:
    case ProblemKind::kMirrorNeedsConsent:
    case ProblemKind::kMirrorSplitBrain:
    case ProblemKind::kMirrorLowSpace:
    case ProblemKind::kMirrorFileSystemErrors:
    case ProblemKind::kMirrorDiskUnfit:
    case ProblemKind::kMirrorCopiesDiffer:
      return mirror_message(view, view.mirror_copies[problem.subject], problem.kind);
    case ProblemKind::kMirrorUnconverted:
      return unconverted_mirror_message(view.resources[problem.subject].id);
    case ProblemKind::kNoRealServer:
      return director_message(view.unserved_directors[problem.subject]);
    case ProblemKind::kLinkDown:
      return link_message(view.lost_links[problem.subject]);
    default:
      if (!problem.resource) return node_message(view.nodes[problem.subject], problem.kind);
      return resource_message(view.resources[problem.subject], problem.kind) +
             temporary_ban_advice(view, problem);
  }
}

std::vector<std::string> waiting_messages(const view::View& view, std::string_view resource) {
  std::vector<std::string> messages;
  for (const view::Problem& problem : view.problems) {
    if (!waits_for_person(view, problem)) continue;
    if (problem.resource && !belongs_to(view, *problem.resource, resource)) continue;
    messages.push_back(problem_message(view, problem));
  }
  return messages;
}

std::string action_message(const view::PlannedAction& action) {
  std::string text = base::cat(action.blocked ? "Blocked: " : "", action_phrase(action),
                               action.reason ? base::cat("; reason: ", *action.reason) : "");
  if (action.wait) text += base::cat("; waits for ", model::describe(*action.wait));
  return text;
}

std::string version_message(const view::Cluster& cluster) {
  if (cluster.versions.empty()) return {};
  if (cluster.versions.size() == 1) {
    return base::cat("All online nodes run Systole ", cluster.versions.begin()->first);
  }
  std::vector<std::string> groups;
  groups.reserve(cluster.versions.size());
  for (const auto& [version, nodes] : cluster.versions) {
    groups.push_back(
        base::cat(version.empty() ? "0.2 or older" : version, " on ", base::join(nodes, ", ")));
  }
  return base::cat("The nodes run different versions of Systole: ", base::join(groups, "; "));
}

std::string_view obstacle_text(view::Obstacle obstacle) {
  if (obstacle == view::Obstacle::kHeld) return "its node is held";
  return obstacle == view::Obstacle::kWritesWait ? "writes wait" : "no working real server";
}

std::string_view stop_reason_text(view::StopReason reason) {
  switch (reason) {
    case view::StopReason::kDisabled:
      return "disabled";
    case view::StopReason::kStopAll:
      return "stop-all-resources";
    case view::StopReason::kTicket:
      return "ticket not granted";
    case view::StopReason::kDependency:
      return "needs a disabled resource";
    case view::StopReason::kRemoved:
      return "no longer configured";
  }
  return {};
}

}  // namespace systole::policy::render
