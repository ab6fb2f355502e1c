#include "crmd/facts/fencing_status.h"

#include <algorithm>
#include <map>

#include "crmd/facts/split_turns.h"
#include "crmd/facts/witness_reports.h"
#include "fencing/shell/standing.h"
#include "policy/view/build_view.h"

namespace systole::crmd::facts {
namespace {

/// Adds to the planned fencing of a lost node why it may not begin at once.
void explain_turns(xml::Element cib, policy::view::View& view) {
  const xml::Element status = cib.first_child("status");
  for (policy::view::PlannedAction& action : view.planned_actions) {
    if (action.kind != policy::view::ActionKind::kFence || !action.reason || !status) continue;
    const auto node = std::ranges::find(view.nodes, action.node, &policy::view::Node::name);
    const xml::Element state =
        node == view.nodes.end() ? xml::Element() : status.first_child("node_state", node->id);
    if (!state || node->kind != policy::NodeKind::kCluster || state.attribute("in_ccm") != "false")
      continue;
    action.reason =
        action.reason.value_or("") +
        "; unless it is off, this waits for the fence delay, and is cancelled if it rejoins";
  }
}

std::map<std::string, std::string> find_obstacles(const policy::Status& status,
                                                  const FenceRoutes& fencing,
                                                  const std::vector<std::string>& online,
                                                  const Situation& usual) {
  std::map<std::string, std::string> obstacles;
  for (const std::string& target : fence_targets(status)) {
    std::vector<std::string> others = online;
    std::erase(others, target);
    Situation situation = usual;
    // That no other node is online is a problem of its own.
    if (!others.empty()) situation.executors = &others;
    if (fencing.routes(target, situation).empty())
      obstacles[target] = fencing.obstacle(target, situation);
  }
  return obstacles;
}

}  // namespace

std::vector<std::string> fence_targets(const policy::Status& status) {
  std::vector<std::string> targets = cluster_nodes(*status.snapshot);
  if (targets.empty()) return targets;
  std::ranges::sort(targets);
  targets.erase(std::unique(targets.begin(), targets.end()), targets.end());
  // Nobody could fence the only cluster node, and nobody would take over its resources.
  if (targets.size() == 1) targets.clear();
  for (const policy::Node& node : status.nodes) {
    if (node.kind == policy::NodeKind::kRemote) targets.emplace_back(node.name);
    // A voter is fenced only if it has run the cluster manager.
    if (node.only_votes && (node.pending || !node.online)) std::erase(targets, node.name);
  }
  return targets;
}

void add_fencing_status(const policy::Status& status, xml::Element cib,
                        const std::optional<corosync_conf::Settings>& corosync,
                        policy::view::View& view) {
  if (!status.options.fencing_enabled || !status.fencing_possible) return;
  // Each fencer reports the state of its own sbd, so sbd's settings are not needed.
  const FenceRoutes fencing(cib, cluster_nodes(*status.snapshot), {});
  std::vector<std::string> online;
  for (const policy::view::Node& node : view.nodes) {
    if (node.kind == policy::NodeKind::kCluster && node.state == policy::view::NodeState::kOnline) {
      online.push_back(node.name);
    }
  }
  add_fence_obstacles(find_obstacles(status, fencing, online, failure_now(corosync)), view);
  view.cluster.takes_turns = !fencing.has_witness() && fencing.turn().count() > 0 &&
                             (!corosync || uses_two_node(*corosync));
  if (view.cluster.takes_turns) explain_turns(cib, view);
  if (online.size() != 2) return;
  if (!fencing.has_witness()) {
    view.cluster.split_winner = split_winner(fencing::read_contenders(cib), fencing, corosync);
  } else if (const auto winners = witness_winners(status, view, fencing); winners.size() == 1) {
    view.cluster.split_winner = winners.front();
  }
}

}  // namespace systole::crmd::facts
