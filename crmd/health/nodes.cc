// The problems of nodes and of the links between them.

#include <algorithm>
#include <cstdlib>

#include "crmd/health/parts.h"
#include "lib/model/spared_nodes.h"

namespace systole::crmd::health {

Found find_unclean_node(const View& view, const Node& node) {
  if (node.state != NodeState::kUnclean) return {};
  Problem problem{
      .text = cat("Node ", node.name,
                  " is unclean: ", node.unclean_reason.value_or("the cluster has not seen it yet"),
                  node.can_be_fenced ? "" : "; this partition cannot fence it"),
      .needs_person = view.cluster.quorate && !node.can_be_fenced && !serves_without_fencing(view)};
  if (!problem.needs_person) return problem;
  if (uses_witness(view) && node.kind == policy::NodeKind::kCluster && node.fence_obstacle) {
    problem.text += cat(": ", why_witness_waits(view, node.name));
    problem.advice = cat("bring ", node.name, " back, or ", witness_override(view, node.name));
  } else {
    problem.advice =
        cat("power the node off and only then run systole cluster unblock --confirm ", node.name);
  }
  return problem;
}

Found find_pending_node(const View&, const Node& node) {
  if (node.state != NodeState::kPending || node.only_votes) return {};
  const std::string text = cat("Node ", node.name, " has not finished joining the cluster");
  if (node.kind != policy::NodeKind::kCluster) return Problem{.text = text};
  return repaired_by(text, "if this lasts,", cat("systole cluster start ", node.name));
}

Found find_offline_node(const View& view, const Node& node) {
  if (node.state != NodeState::kOffline || !node.should_be_online) return {};
  const auto kept = node.attributes.find(std::string(model::kKeptServicesAttribute));
  if (kept == node.attributes.end()) return Problem{.text = cat("Node ", node.name, " is offline")};
  return Problem{
      .text = cat("Node ", node.name, " is offline, but may still run ", kept->second,
                  "; the cluster does not recover its services"),
      .advice = cat("run systole cluster start ", node.name,
                    ", or power the node off and only then run systole cluster unblock --confirm ",
                    node.name),
      .needs_person = !view.cluster.maintenance};
}

Found find_leaving_node(const View&, const Node& node) {
  if (node.state != NodeState::kOnline || !node.shutting_down) return {};
  return Problem{.text = cat("Node ", node.name, " is shutting down"),
                 .since = node.shutdown_requested};
}

Found find_unfenceable_node(const View& view, const Node& node) {
  if (node.state != NodeState::kOnline || !node.fence_obstacle) return {};
  // These problems of the witness already say why, and what to do.
  const auto explains = [](const Problem& each) {
    return each.id == "witness-trouble" || each.id == "witness-no-report" ||
           each.id == "witness-one-sided" || each.id == "witness-uncovered";
  };
  if (node.kind == policy::NodeKind::kCluster && std::ranges::any_of(view.problems, explains))
    return {};
  return Problem{
      .text = cat("Node ", node.name, " could not be fenced if it failed: ", *node.fence_obstacle),
      .advice = "see systole check; after a repair, run systole fence-test",
      .detailed_by = {"node-without-fencing", "fencing-broken"}};
}

Found find_drained_node(const View&, const Node& node) {
  if (node.state != NodeState::kOnline || !node.standby) return {};
  return repaired_by(cat("Node ", node.name, " is drained"), "to end that,",
                     cat("systole resume ", node.name));
}

Found find_node_maintenance(const View&, const Node& node) {
  if (node.state != NodeState::kOnline || !node.maintenance) return {};
  Problem problem =
      repaired_by(cat("Node ", node.name, " is in maintenance; its resources are not recovered"),
                  "to end that,", cat("systole maintenance off ", node.name));
  problem.detailed_by = {"maintenance"};
  return problem;
}

Found find_conflict(const View&, const Node& node) {
  if (node.conflict_files.empty()) return {};
  return Problem{
      .text = cat("Configuration changes on ", node.name,
                  " were overridden by another partition; they are saved on that node in ",
                  base::join(node.conflict_files, ", ")),
      .advice = "delete to dismiss this warning"};
}

Found find_disk_error(const View&, const Node& node) {
  if (!node.disk_error) return {};
  return Problem{.text = cat("Node ", node.name,
                             " cannot write the configuration to disk: ", *node.disk_error)};
}

Found find_low_disk(const View&, const Node& node) {
  if (!node.low_disk) return {};
  return Problem{.text = cat("The disk of ", node.name, " is nearly full: less than ",
                             node.low_disk->below_mib, " MiB are free for ", node.low_disk->path)};
}

Found find_impairment(const View&, const Node& node) {
  if (node.impairments.empty()) return {};
  return Problem{.text =
                     cat("Node ", node.name, " is impaired: ", base::join(node.impairments, "; "))};
}

Found find_stray_units(const View&, const Node& node) {
  if (node.stray_units.empty()) return {};
  return Problem{
      .text = cat("Node ", node.name, " runs ", base::join(node.stray_units, ", "),
                  " outside of the cluster"),
      .advice = cat("on that node, run systemctl stop ", base::join(node.stray_units, " "))};
}

Found find_clock_offset(const View&, const Node& node) {
  if (!node.clock_offset) return {};
  const model::ClockOffset& clock = *node.clock_offset;
  const std::int64_t tenths = (std::abs(clock.offset_ms) / 50 + 1) / 2;
  return Problem{
      .text = cat("The clock of ", clock.node, " is ", tenths / 10, ".", tenths % 10, " s",
                  clock.offset_ms < 0 ? " behind" : " ahead of", " that of ", clock.other),
      .advice = "check the time synchronization"};
}

Found find_lost_link(const View&, const LostLink& lost) {
  return Problem{.text = cat("Corosync link ", lost.link, " is down between ", lost.node, " and ",
                             base::join(lost.peers, ", ")),
                 .node = lost.node,
                 .since = lost.since};
}

}  // namespace systole::crmd::health
