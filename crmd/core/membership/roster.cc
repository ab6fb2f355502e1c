#include "crmd/core/membership/roster.h"

#include <algorithm>

#include "crmd/core/membership/node_entries.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

bool is_listed(const std::vector<ConfiguredNode>& nodelist, NodeNumber number) {
  return std::ranges::find(nodelist, number, &ConfiguredNode::number) != nodelist.end();
}

bool has_entry_by_id_or_name(const Replica& replica, const ConfiguredNode& node) {
  return std::ranges::any_of(node_entries(replica), [&](xml::Element entry) {
    const bool named =
        !node.name.empty() && base::equal_ignoring_case(entry.attribute_or("uname", ""), node.name);
    return !is_remote_entry(entry) && (named || entry.id() == node_id(node.number));
  });
}

bool is_unseen(const Replica& replica, const Members& members, const ConfiguredNode& node) {
  return !members.peers.contains(node.number) && !is_known_by_another_id(replica, members, node);
}

bool is_down(const Peer& peer) {
  return peer.state == Peer::State::kLeft || peer.state == Peer::State::kFenced;
}

/// `crm_node --remove` makes the group forget the node before it deletes the entry.
bool is_known_to_be_down(const Members& members, NodeNumber node) {
  const auto peer = members.peers.find(node);
  return peer != members.peers.end() ? is_down(peer->second)
                                     : members.removed_while_down.contains(node);
}

/// A member that was away at that time still has the node on its roster.
bool was_removed_while_down(const Members& members, NodeNumber node) {
  return members.added.contains(node) && is_known_to_be_down(members, node);
}

/// Whether the member's roster tells nothing new. A blank node has put the whole nodelist on it,
/// which is right only for a new cluster. A controller that has only restarted in this group has
/// read it from a disk that may be behind.
bool has_outdated_roster(const MembershipContext& state, NodeNumber node) {
  const auto& summaries = state.agreement.summaries;
  const message::Summary& own = summaries.at(node);
  const auto is_configured = [](const auto& entry) { return entry.second.stamp.configured; };
  if (!own.stamp.configured) return std::ranges::any_of(summaries, is_configured);
  const auto peer = state.members.peers.find(node);
  return !own.valid && summaries.at(state.agreement.authority).valid &&
         peer != state.members.peers.end() && peer->second.state == Peer::State::kGrace &&
         peer->second.incarnation == own.incarnation;
}

}  // namespace

void start_roster(const MembershipContext& state) {
  state.members.roster = nodes_with_entry(state.replica);
  if (!state.members.roster.empty() && !state.replica.stamp.from_outside) return;
  for (const ConfiguredNode& node : state.replica.nodelist) {
    state.members.roster.insert(node.number);
  }
}

void update_roster(const MembershipContext& state) {
  state.members.roster.merge(nodes_with_entry(state.replica));
}

void add_described_nodes(const MembershipContext& state, xml::Element configuration) {
  const xml::Element nodes = configuration ? configuration.first_child("nodes") : xml::Element();
  if (!nodes) return;
  for (const ConfiguredNode& node : state.replica.nodelist) {
    if (nodes.first_child("node", node_id(node.number))) state.members.roster.insert(node.number);
  }
}

bool merge_rosters(const MembershipContext& state) {
  const auto& summaries = state.agreement.summaries;
  std::set<NodeNumber>& roster = state.members.roster;
  const std::set<NodeNumber> before = roster;
  if (has_outdated_roster(state, state.self())) roster.clear();
  // With another partition's replica, this node also gives up what it knew of stopped nodes.
  if (state.agreement.outdated.contains(state.self())) state.members.removed_while_down.clear();
  for (const auto& [node, summary] : summaries) {
    if (has_outdated_roster(state, node)) continue;
    for (const NodeNumber other : summary.roster) {
      if (!was_removed_while_down(state.members, other)) roster.insert(other);
    }
  }
  std::erase_if(roster, [&](NodeNumber node) { return !is_listed(state.replica.nodelist, node); });
  update_roster(state);
  return !std::ranges::includes(before, roster);
}

void change_nodelist(const MembershipContext& state, const std::vector<ConfiguredNode>& nodes) {
  for (const ConfiguredNode& node : nodes) {
    if (!is_listed(state.replica.nodelist, node.number)) state.members.added.insert(node.number);
  }
  std::erase_if(state.members.roster, [&](NodeNumber node) { return !is_listed(nodes, node); });
  state.replica.nodelist = nodes;
  update_roster(state);
}

std::set<NodeNumber> nodes_with_entry(const Replica& replica) {
  std::set<NodeNumber> nodes;
  for (const ConfiguredNode& node : replica.nodelist) {
    if (has_entry_by_id_or_name(replica, node)) nodes.insert(node.number);
  }
  return nodes;
}

void note_deleted_entries(const MembershipContext& state, const std::set<NodeNumber>& before) {
  const std::set<NodeNumber> after = nodes_with_entry(state.replica);
  for (const NodeNumber node : before) {
    if (after.contains(node)) continue;
    // Without quorum, the group cannot know that a node which it has not seen stop runs nothing.
    if (!state.replica.quorate && !is_known_to_be_down(state.members, node)) continue;
    state.members.roster.erase(node);
    state.members.added.insert(node);
  }
}

void note_removed_node(const MembershipContext& state, NodeNumber node) {
  const auto peer = state.members.peers.find(node);
  if (peer == state.members.peers.end() || !is_down(peer->second)) return;
  const std::string name = node_name(state.replica, node);
  for (const ConfiguredNode& listed : state.replica.nodelist) {
    if (listed.name == name) state.members.removed_while_down.insert(listed.number);
  }
}

bool is_known_by_another_id(const Replica& replica, const Members& members,
                            const ConfiguredNode& node) {
  return std::ranges::any_of(replica.names, [&](const auto& entry) {
    return entry.first != node.number && members.peers.contains(entry.first) &&
           base::equal_ignoring_case(entry.second, node.name);
  });
}

std::set<NodeNumber> unseen_nodes(const Replica& replica, const Members& members) {
  std::set<NodeNumber> nodes;
  for (const ConfiguredNode& node : replica.nodelist) {
    if (members.roster.contains(node.number) && is_unseen(replica, members, node)) {
      nodes.insert(node.number);
    }
  }
  return nodes;
}

std::set<NodeNumber> presumably_new_nodes(const Replica& replica, const Members& members) {
  std::set<NodeNumber> nodes;
  for (const ConfiguredNode& node : replica.nodelist) {
    if (members.roster.contains(node.number) || members.added.contains(node.number)) continue;
    if (is_unseen(replica, members, node)) nodes.insert(node.number);
  }
  return nodes;
}

}  // namespace systole::crmd
