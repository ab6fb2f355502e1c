#include "crmd/facts/split_turns.h"

#include <algorithm>

#include "fencing/core/turns.h"
#include "lib/base/strings.h"

namespace systole::crmd::facts {
namespace {

fencing::Standing standing_of(const policy::view::View& view, const policy::view::Node& node,
                              const policy::view::Node& peer) {
  if (node.standby || node.shutting_down) return fencing::Standing::kDrained;
  std::ptrdiff_t lead = 0;
  for (const policy::view::Resource& resource : view.resources) {
    if (!resource.agent || resource.agent->starts_with("stonith:") ||
        resource.state != policy::view::ResourceState::kRunning) {
      continue;
    }
    const int weight = resource.role == policy::Role::kPromoted ? 2 : 1;
    lead += weight * (std::ranges::count(resource.nodes, node.name) -
                      std::ranges::count(resource.nodes, peer.name));
  }
  return lead >= 0 ? fencing::Standing::kServing : fencing::Standing::kIdle;
}

}  // namespace

std::vector<NodeTurn> predict_turns(const policy::view::View& view,
                                    std::chrono::milliseconds length) {
  if (length.count() == 0 || !view.cluster.fencing_enabled || view.cluster.lacks_fence_device) {
    return {};
  }
  std::vector<const policy::view::Node*> nodes;
  for (const policy::view::Node& node : view.nodes) {
    if (node.kind != policy::NodeKind::kCluster) continue;
    if (node.state != policy::view::NodeState::kOnline) return {};
    nodes.push_back(&node);
  }
  if (nodes.size() != 2) return {};
  std::ranges::sort(nodes, {}, [](const policy::view::Node* node) {
    return base::parse_integer<std::uint32_t>(node->id).value_or(0);
  });
  std::vector<NodeTurn> turns;
  for (const std::size_t i : {0U, 1U}) {
    const int turn = fencing::first_turn(standing_of(view, *nodes[i], *nodes[1 - i]), i == 0);
    turns.push_back({nodes[i]->name, fencing::turn_begins(turn, length)});
  }
  std::ranges::sort(turns, {}, &NodeTurn::begins);
  return turns;
}

void explain_turns(policy::view::View& view) {
  if (std::ranges::count(view.nodes, policy::NodeKind::kCluster, &policy::view::Node::kind) != 2)
    return;
  for (policy::view::PlannedAction& action : view.planned_actions) {
    if (action.kind != policy::view::ActionKind::kFence || !action.reason ||
        action.reason->find("no longer part of the cluster") == std::string::npos) {
      continue;
    }
    *action.reason +=
        "; unless it is off, this waits for the fence delay, and is cancelled if it rejoins";
  }
}

}  // namespace systole::crmd::facts
