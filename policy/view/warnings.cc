#include <algorithm>
#include <map>
#include <utility>

#include "lib/model/impairments.h"
#include "lib/model/node_warnings.h"
#include "lib/model/start_condition.h"
#include "policy/view/parts.h"

namespace systole::policy::view {
namespace {

/// For one link: the nodes that each node does not reach, and since when. Nodes are positions in
/// View::nodes, and each pair is listed in both directions.
using BrokenPairs = std::map<std::size_t, std::map<std::size_t, std::int64_t>>;

/// The position of a node that is a member of Corosync.
std::optional<std::size_t> find_member(const View& view, const std::string& name) {
  const auto found = std::ranges::find(view.nodes, name, &Node::name);
  if (found == view.nodes.end()) return std::nullopt;
  if (found->state != NodeState::kOnline && found->state != NodeState::kPending)
    return std::nullopt;
  return static_cast<std::size_t>(found - view.nodes.begin());
}

/// Every node reports a cable that was pulled at one of them. Naming the node with the most broken
/// pairs first makes that one entry, which points at the cable.
void add_lost_links(std::uint32_t link, BrokenPairs pairs, View& view) {
  while (true) {
    const auto worst =
        std::ranges::max_element(pairs, {}, [](const auto& entry) { return entry.second.size(); });
    if (worst == pairs.end() || worst->second.empty()) return;
    LostLink lost{.link = link, .node = view.nodes[worst->first].name, .peers = {}, .since = {}};
    std::int64_t since = kLatestTime;
    for (const auto& [peer, time] : std::exchange(worst->second, {})) {
      lost.peers.push_back(view.nodes[peer].name);
      since = std::min(since, time);
      pairs[peer].erase(worst->first);
    }
    lost.since = recorded_time(since);
    view.lost_links.push_back(std::move(lost));
  }
}

}  // namespace

void add_node_warnings(const Status& status, View& view) {
  std::map<std::uint32_t, BrokenPairs> links;
  for (std::size_t index = 0; index < view.nodes.size(); ++index) {
    if (view.nodes[index].state != NodeState::kOnline) continue;
    const AttributeTable& attributes = status.nodes[index].attributes;
    view.nodes[index].low_disk =
        model::parse_disk_value(attributes.value_or(model::kDiskAttribute, ""));
    for (const model::Impairment each :
         model::parse_impairments_value(attributes.value_or(model::kImpairmentsAttribute, ""))) {
      view.nodes[index].impairments.emplace_back(model::impairment_text(each));
    }
    for (const std::string_view unit :
         base::split(attributes.value_or(model::kStrayUnitsAttribute, ""), " ")) {
      view.nodes[index].stray_units.emplace_back(unit);
    }
    for (const model::ClockOffset& clock :
         model::parse_clocks_value(attributes.value_or(model::kClocksAttribute, ""))) {
      if (const auto node = find_member(view, clock.node)) view.nodes[*node].clock_offset = clock;
    }
    for (const model::DownLink& down :
         model::parse_links_value(attributes.value_or(model::kLinksAttribute, ""))) {
      const auto peer = find_member(view, down.peer);
      if (!peer || *peer == index) continue;
      std::int64_t& since = links[down.link][index].try_emplace(*peer, down.since).first->second;
      since = links[down.link][*peer][index] = std::min(since, down.since);
    }
  }
  for (auto& [link, pairs] : links) add_lost_links(link, std::move(pairs), view);
}

}  // namespace systole::policy::view
