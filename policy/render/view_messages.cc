#include "policy/render/view_messages.h"

#include <algorithm>
#include <cstdlib>

#include "lib/base/strings.h"
#include "policy/render/times.h"
#include "policy/render/view_names.h"

namespace systole::policy::render {
namespace {

using view::ProblemKind;

std::string down_message(const view::Resource& resource) {
  const std::string nodes = base::join(resource.nodes, ", ");
  if (resource.instances) return base::cat(resource.id, " has no running instance");
  switch (resource.state) {
    case view::ResourceState::kFailed:
      return base::cat(resource.id, " has failed on ", nodes);
    case view::ResourceState::kUnknown:
      return base::cat(resource.id, " was active on ", nodes, " and its state is unknown");
    case view::ResourceState::kStarting:
      return base::cat(resource.id, " is still starting on ", nodes);
    default:
      return base::cat(resource.id, " should run but is stopped");
  }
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
    case ProblemKind::kMultipleActive:
      return base::cat(resource.id, " is active on more than one node: ", nodes);
    case ProblemKind::kResourceBlocked:
      return base::cat(resource.id, " is blocked; the cluster will not recover it by itself");
    case ProblemKind::kResourceUnmanaged:
      return base::cat(resource.id, resource.maintenance ? " is in maintenance" : " is unmanaged",
                       "; the cluster will not recover it");
    case ProblemKind::kResourceNotStopped:
      return base::cat(resource.id, " should be stopped (",
                       stop_reason_text(resource.stop_reason.value_or(view::StopReason{})),
                       ") but is active on ", nodes);
    default:
      return down_message(resource);
  }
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

std::string fencing_message(const view::FailedFencing& failure) {
  const std::string reason = failure.reason.empty() ? "" : ": " + failure.reason;
  if (failure.action == "on") {
    return base::cat("Unfencing of ", failure.node, " failed", reason,
                     " (repair the fence device)");
  }
  return base::cat("Fencing of ", failure.node, " failed", reason,
                   " (repair the fence device, or power the node off and only then run "
                   "stonith_admin --confirm ",
                   failure.node, ")");
}

std::string link_message(const view::LostLink& lost) {
  return base::cat("Corosync link ", lost.link, " is down between ", lost.node, " and ",
                   base::join(lost.peers, ", "));
}

std::string node_message(const view::Node& node, ProblemKind kind) {
  switch (kind) {
    case ProblemKind::kNodeUnclean:
      return base::cat("Node ", node.name, " is unclean: ",
                       node.unclean_reason.value_or("the cluster has not seen it yet"),
                       node.can_be_fenced ? "" : "; this partition cannot fence it");
    case ProblemKind::kNodePending:
      return base::cat("Node ", node.name, " has not finished joining the cluster");
    case ProblemKind::kNodeShuttingDown:
      return base::cat("Node ", node.name, " is shutting down");
    case ProblemKind::kNodeStandby:
      return base::cat("Node ", node.name, " is in standby");
    case ProblemKind::kNodeMaintenance:
      return base::cat("Node ", node.name, " is in maintenance; its resources are not recovered");
    case ProblemKind::kConfigurationConflict:
      return base::cat("Configuration changes on ", node.name,
                       " were overridden by another partition; they are saved on that node in ",
                       base::join(node.conflict_files, ", "), " (delete to dismiss this warning)");
    case ProblemKind::kDiskError:
      return base::cat("Node ", node.name,
                       " cannot write the configuration to disk: ", node.disk_error.value_or(""));
    case ProblemKind::kDiskLow:
      return low_disk_message(node.name, node.low_disk.value_or(model::LowDisk()));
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

std::string threshold_message(const view::FailCount& count) {
  return base::cat(count.resource, " may not run on ", count.node, ": its fail count is ",
                   base::to_string(count.count), " (crm_resource --cleanup resets it)");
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

}  // namespace

std::string problem_message(const view::View& view, const view::Problem& problem) {
  switch (problem.kind) {
    case ProblemKind::kNoQuorum:
      return "This partition has no quorum; other nodes may have a different view of the cluster";
    case ProblemKind::kNoDc:
      return "No DC is elected; the cluster takes no action until there is one";
    case ProblemKind::kNoFenceDevice:
      if (std::ranges::any_of(view.resources, [](const view::Resource& each) {
            return each.agent && each.managed;
          })) {
        return "Fencing is enabled but no fence device is configured; the cluster starts and "
               "recovers only stateless resources";
      }
      return "Fencing is enabled but no fence device is configured; the cluster does not start or "
             "recover resources";
    case ProblemKind::kClusterMaintenance:
      return "The cluster is in maintenance mode and does not recover resources";
    case ProblemKind::kAllResourcesStopped:
      return "The cluster property stop-all-resources is set";
    case ProblemKind::kOperationFailed:
      return failure_message(view.failures[problem.subject]);
    case ProblemKind::kThresholdReached:
      return threshold_message(view.fail_counts[problem.subject]);
    case ProblemKind::kFencingFailed:
      return fencing_message(view.failed_fencings[problem.subject]);
    case ProblemKind::kLinkDown:
      return link_message(view.lost_links[problem.subject]);
    default:
      return problem.resource ? resource_message(view.resources[problem.subject], problem.kind)
                              : node_message(view.nodes[problem.subject], problem.kind);
  }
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
