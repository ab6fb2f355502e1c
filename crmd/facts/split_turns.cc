#include "crmd/facts/split_turns.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/model/survivor.h"

namespace systole::crmd::facts {

std::vector<fencing::Contender> contenders_in(const policy::view::View& view) {
  std::vector<fencing::Contender> nodes;
  for (const policy::view::Node& node : view.nodes) {
    if (node.kind != policy::NodeKind::kCluster) continue;
    nodes.push_back({.name = node.name,
                     .id = base::parse_integer<std::uint32_t>(node.id).value_or(0),
                     .is_drained = node.standby || node.shutting_down});
  }
  for (const policy::view::Resource& resource : view.resources) {
    if (!resource.agent || resource.agent->starts_with("stonith:") ||
        resource.state != policy::view::ResourceState::kRunning) {
      continue;
    }
    for (const std::string& name : resource.nodes) {
      const auto node = std::ranges::find(nodes, name, &fencing::Contender::name);
      if (node != nodes.end())
        node->weight += model::weight_of_resource(resource.role == policy::Role::kPromoted);
    }
  }
  return nodes;
}

std::vector<NodeTurn> predict_turns(const std::vector<fencing::Contender>& nodes,
                                    const FenceRoutes& fencing) {
  const fencing::Schedule schedule = fencing.schedule();
  if (nodes.size() != 2 || schedule.turn.count() == 0 || fencing.has_witness()) return {};
  std::vector<NodeTurn> turns;
  for (const std::size_t i : {0U, 1U}) {
    const fencing::Contender& own = nodes[i];
    const fencing::Contender& peer = nodes[1 - i];
    if (fencing.routes(peer.name, {.watchdog_proves = false, .with_faults = true}).empty())
      continue;
    const int turn = fencing::first_turn(fencing::standing_of(nodes, own.name),
                                         std::pair(own.id, i) < std::pair(peer.id, 1 - i));
    turns.push_back({own.name, schedule.begins(turn)});
  }
  std::ranges::sort(turns, {}, &NodeTurn::begins);
  return turns;
}

std::optional<std::string> split_winner(const std::vector<fencing::Contender>& nodes,
                                        const FenceRoutes& fencing,
                                        const std::optional<corosync_conf::Settings>& corosync) {
  if (!corosync || uses_two_node(*corosync)) {
    const std::vector<NodeTurn> turns = predict_turns(nodes, fencing);
    return turns.empty() ? std::nullopt : std::optional(turns.front().node);
  }
  const std::optional<corosync_conf::QuorumDevice>& device = corosync->device;
  if (nodes.size() != 2 || !device) return std::nullopt;
  std::vector<fencing::Contender> voters = nodes;
  for (const fencing::DeviceFault& fault : fencing.faults()) {
    if (fault.kind != fencing::DeviceFault::Kind::kNoVote) continue;
    std::erase_if(voters,
                  [&](const fencing::Contender& node) { return node.name == fault.target; });
  }
  if (voters.empty()) return std::nullopt;
  if (voters.size() == 1 || votes_for_lowest_id(*corosync)) {
    return std::ranges::min(voters, {}, &fencing::Contender::id).name;
  }
  const std::string preferred = fencing::preferred_survivor(nodes);
  return device->prefers_serving && !preferred.empty() ? std::optional(preferred) : std::nullopt;
}

bool votes_for_lowest_id(const corosync_conf::Settings& corosync) {
  // With lms, a heuristic would count for more than the size of a partition.
  return corosync.device && corosync.device->algorithm == "ffsplit" &&
         !corosync.device->heuristics &&
         corosync.device->tie_breaker == corosync_conf::TieBreaker();
}

}  // namespace systole::crmd::facts
