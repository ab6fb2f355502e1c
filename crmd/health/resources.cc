// The problems of resources and of their operations.

#include <algorithm>
#include <span>

#include "crmd/health/parts.h"
#include "lib/model/spared_nodes.h"
#include "policy/render/times.h"
#include "policy/render/view_messages.h"

namespace systole::crmd::health {
namespace {

enum class Shortfall : std::uint8_t { kNone, kDown, kStandby, kPromotion, kInstances };

/// Reports a group through its members, and an anonymous clone or a bundle as a whole.
Shortfall shortfall_of(const Resource& resource) {
  using enum Shortfall;
  if (resource.health == Health::kHealthy) return kNone;
  if (resource.obstacle) return resource.parent ? kNone : kDown;
  if (resource.lacks_standby) return kStandby;
  if (!resource.instances) {
    if (!resource.agent) return kNone;
    const bool is_lone_device = resource.agent->starts_with("stonith:") && !resource.anonymous;
    return resource.health == Health::kDown || is_lone_device ? kDown : kNone;
  }
  const InstanceCounts& counts = *resource.instances;
  const bool reported_by_instances =
      resource.kind == model::ResourceKind::kClone && !resource.anonymous;
  if (counts.running == 0) return reported_by_instances ? kNone : kDown;
  if (counts.promoted < counts.promoted_expected) return kPromotion;
  return reported_by_instances ? kNone : kInstances;
}

Problem falls_short(const Resource& resource, std::string_view how, std::string advice = {}) {
  return {.text = cat(resource.id, how),
          .advice = std::move(advice),
          .since = resource.since,
          .severity = resource.health};
}

std::string down_text(const Resource& resource) {
  const std::string nodes = base::join(resource.nodes, ", ");
  if (resource.obstacle) {
    return cat(" runs on ", nodes,
               " but cannot serve: ", policy::render::obstacle_text(*resource.obstacle));
  }
  if (resource.instances) return " has no running instance";
  switch (resource.state) {
    case ResourceState::kFailed:
      return cat(" has failed on ", nodes);
    case ResourceState::kUnknown:
      return cat(" was active on ", nodes, " and its state is unknown");
    case ResourceState::kRunning:
      return cat(" is unreachable, because its link on ", nodes, " has no carrier");
    case ResourceState::kStarting:
      return cat(" is still starting on ", nodes);
    default:
      return " should run but is stopped";
  }
}

/// The controllers cannot tell whether a command of an earlier release or of another machine runs.
std::string temporary_ban_advice(const View& view, const Resource* resource) {
  while (!resource->has_temporary_ban && resource->parent)
    resource = &view.resources[*resource->parent];
  if (!resource->has_temporary_ban) return {};
  return cat("banned by a command; if that command has ended, run systole start ",
             resource->configured_id);
}

/// A cause in the cluster or in a node has its own problem, and members follow their parent.
bool is_left_alone_itself(const View& view, const Resource& resource) {
  return !resource.managed && !view.cluster.maintenance && !view.cluster.lacks_fence_device &&
         (!resource.parent || view.resources[*resource.parent].managed) &&
         std::ranges::none_of(view.nodes, [&resource](const Node& node) {
           return node.maintenance && std::ranges::count(resource.nodes, node.name);
         });
}

std::string why_not_fenced(std::string_view reason) {
  if (reason == model::kNeverWorked) return "the resource has never worked with these settings";
  if (reason == model::kRefused) return "the resource has never worked there with these settings";
  if (reason == model::kLastNode) return "it is the last node";
  return cat("this stop has already failed in the last ", model::kFencingPause.count(), " hours");
}

/// Nothing unless the controllers have blocked the resource instead of fencing one of its nodes.
Found spared_stop(const View& view, const Resource& resource) {
  for (const Node& node : view.nodes) {
    const auto mark = node.attributes.find(
        model::spared_stop_attribute(resource.anonymous ? resource.configured_id : resource.id));
    if (mark == node.attributes.end() || std::ranges::count(resource.nodes, node.name) == 0)
      continue;
    const std::string text =
        cat(resource.id, " is blocked, because its stop has failed on ", node.name,
            "; the node was not fenced, because ", why_not_fenced(mark->second));
    if (resource.stop_reason == StopReason::kRemoved) {
      return repaired_by(text, "stop it by hand, and only then",
                         cat("systole claims release ", resource.id, " ", node.name));
    }
    return repaired_by(text,
                       mark->second == model::kNeverWorked || mark->second == model::kRefused
                           ? "correct its settings or delete it; after another repair,"
                           : "repair or stop it by hand, then",
                       cat("systole cleanup ", resource.configured_id));
  }
  return {};
}

Problem of_count(const FailCount& count, std::string_view how, std::string advice) {
  return {.text = cat(count.resource, how),
          .advice = std::move(advice),
          .command = cat("systole cleanup ", count.resource),
          .resource = count.resource,
          .node = count.node,
          .since = count.last_failure};
}

}  // namespace

Found find_unserved_director(const View&, const UnservedDirector& director) {
  return Problem{.text = cat(director.resource, " on ", director.node,
                             " has no working real server for ", director.services),
                 .advice = "to see why, run systole lvs list there",
                 .resource = director.resource,
                 .node = director.node,
                 .severity = director.has_clients ? Health::kDown : Health::kDegraded};
}

Found find_address_conflict(const View&, const DisputedAddress& disputed) {
  return Problem{.text = cat("Another machine uses the address ", disputed.address, " of ",
                             disputed.resource, "; its MAC address is ", disputed.machine),
                 .advice = "give that machine another address",
                 .resource = disputed.resource,
                 .node = disputed.node};
}

Found find_down_resource(const View& view, const Resource& resource) {
  if (shortfall_of(resource) != Shortfall::kDown) return {};
  return falls_short(resource, down_text(resource),
                     resource.nodes.empty() ? temporary_ban_advice(view, &resource) : "");
}

Found find_missing_promotion(const View& view, const Resource& resource) {
  if (shortfall_of(resource) != Shortfall::kPromotion) return {};
  const InstanceCounts counts = resource.instances.value_or(InstanceCounts());
  return falls_short(resource,
                     counts.promoted == 0 ? " has no promoted instance"
                                          : cat(" has ", counts.promoted, " of ",
                                                counts.promoted_expected, " promoted instances"),
                     temporary_ban_advice(view, &resource));
}

Found find_missing_instances(const View&, const Resource& resource) {
  if (shortfall_of(resource) != Shortfall::kInstances) return {};
  const InstanceCounts counts = resource.instances.value_or(InstanceCounts());
  return falls_short(resource,
                     cat(" has ", counts.running, " of ", counts.expected, " instances running"));
}

Found find_missing_standby(const View& view, const Resource& resource) {
  if (shortfall_of(resource) != Shortfall::kStandby) return {};
  Problem problem = falls_short(resource, " has no standby that could be promoted",
                                cat("see systole explain ", resource.id));
  problem.is_expected =
      resource.service && std::ranges::any_of(view.mirror_copies, [&](const MirrorCopy& copy) {
        return view.services[*resource.service].mirror == copy.mirror && !copy.is_current();
      });
  return problem;
}

Found find_multiple_active(const View&, const Resource& resource) {
  if (!resource.multiple_active) return {};
  return Problem{.text = cat(resource.id, " is active on more than one node: ",
                             base::join(resource.nodes, ", "))};
}

Found find_blocked_resource(const View& view, const Resource& resource) {
  if (!resource.blocked) return {};
  if (Found problem = spared_stop(view, resource)) return problem;
  const std::string text =
      cat(resource.id, " is blocked; the cluster will not recover it by itself");
  if (resource.stop_reason == StopReason::kTicket)
    return Problem{.text = text, .advice = "grant its ticket; see crm_ticket --info"};
  if (resource.multiple_active) {
    return repaired_by(text, "stop all copies but one, then",
                       cat("crm_resource --refresh --resource ", resource.configured_id));
  }
  return repaired_by(text, "repair or stop it by hand, then",
                     cat("systole cleanup ", resource.configured_id));
}

Found find_unmanaged_resource(const View& view, const Resource& resource) {
  if (resource.blocked || !is_left_alone_itself(view, resource)) return {};
  const std::string text =
      cat(resource.id, resource.maintenance ? " is in maintenance" : " is unmanaged",
          "; the cluster will not recover it");
  Problem problem = resource.maintenance
                        ? repaired_by(text, "to end that,",
                                      cat("systole maintenance off ", resource.configured_id))
                        : Problem{.text = text};
  problem.detailed_by = {"maintenance"};
  return problem;
}

Found find_disabled_member(const View& view, const Resource& resource) {
  if (resource.stop_reason != StopReason::kDisabled || !resource.parent) return {};
  const Resource& group = view.resources[*resource.parent];
  if (group.kind != model::ResourceKind::kGroup || group.stop_reason) return {};
  std::vector<std::string> stopped;
  for (const Resource& each :
       std::span(&resource + 1, view.resources.data() + view.resources.size())) {
    if (each.parent != resource.parent || each.stop_reason != StopReason::kDependency) break;
    stopped.push_back(each.id);
  }
  if (stopped.empty()) return {};
  return repaired_by(cat(resource.id, " is disabled, which also stops ", base::join(stopped, ", ")),
                     "to end that,", cat("systole start ", resource.configured_id));
}

Found find_unstopped_resource(const View& view, const Resource& resource) {
  if (!resource.stop_reason || !resource.agent || resource.nodes.empty() || resource.blocked ||
      is_left_alone_itself(view, resource))
    return {};
  return Problem{.text = cat(resource.id, " should be stopped (",
                             policy::render::stop_reason_text(*resource.stop_reason),
                             ") but is active on ", base::join(resource.nodes, ", "))};
}

Found find_failed_operation(const View& view, const Failure& failure) {
  if (failure.is_over) return {};
  std::string operation = failure.operation;
  if (failure.interval.count() != 0) {
    operation += cat(" (every ", policy::render::seconds_text(failure.interval.count()), ")");
  } else if (operation == "monitor") {
    operation = "probe";
  }
  const bool answered = failure.execution_status == model::ExecutionStatus::kDone;
  const std::string result = base::to_lower(answered ? model::describe(failure.exit_code)
                                                     : model::describe(failure.execution_status));
  Problem problem{
      .text = cat("The ", operation, " of ", failure.resource, " failed on ", failure.node, ": ",
                  result, failure.exit_reason ? cat(" (", *failure.exit_reason, ")") : ""),
      .resource = failure.resource,
      .node = failure.node,
      .since = failure.time};
  // A recent failure keeps the cluster degraded after its resource has recovered.
  const auto recovered = std::ranges::find_if(view.resources, [&](const Resource& each) {
    return (each.id == failure.resource || each.configured_id == failure.resource) &&
           each.state == ResourceState::kRunning;
  });
  if (recovered == view.resources.end()) return problem;
  problem.command = cat("systole cleanup ", recovered->configured_id);
  problem.advice = cat(problem.command, " forgets this failure");
  return problem;
}

Found find_reached_threshold(const View&, const FailCount& count) {
  if (!count.threshold_reached() || count.awaits_repair) return {};
  return of_count(
      count,
      cat(" may not run on ", count.node, ": its fail count is ", base::to_string(count.count)),
      cat("systole cleanup ", count.resource, " resets it"));
}

Found find_avoided_node(const View&, const FailCount& count) {
  if (!count.awaits_repair) return {};
  return of_count(count, cat(" avoids ", count.node, ", where it has failed"),
                  cat("after the repair, run systole cleanup ", count.resource));
}

}  // namespace systole::crmd::health
