#include "crmd/core/membership/pending_nodes.h"

#include <algorithm>
#include <set>
#include <string>

#include "crmd/core/membership/membership.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

/// Nodes that the group has never seen and that the CIB shows as members of Corosync.
std::set<NodeNumber> shown_as_pending(const Replica& replica, const Members& members) {
  std::set<NodeNumber> nodes;
  for (const auto& [node, name] : replica.names) {
    if (members.peers.contains(node)) continue;
    const xml::Element entry = node_state(replica, node_id(node));
    if (entry && entry.attribute("expected") == "down") nodes.insert(node);
  }
  return nodes;
}

std::set<NodeNumber> known_as_pending(const Replica& replica, const Agreement& agreement,
                                      const LocalQuorum& quorum, const Members& members) {
  std::set<NodeNumber> nodes;
  for (const NodeNumber node : quorum.members) {
    if (!replica.names.contains(node)) continue;
    // A controller that has started and hangs is a failure, for which its node is fenced.
    if (agreement.silent.contains(node) && !agreement.incompatible.contains(node)) continue;
    const auto peer = members.peers.find(node);
    // A node that has never joined runs nothing.
    if (peer == members.peers.end() && !members.roster.contains(node)) continue;
    const bool pending =
        peer == members.peers.end() ||
        (peer->second.state == Peer::State::kGrace && agreement.incompatible.contains(node));
    if (pending) nodes.insert(node);
  }
  return nodes;
}

/// A node that was pending or down keeps its entry until its report. If it is lost before that, the
/// entry reads like that of a node that has stopped cleanly, although nobody knows what it runs.
std::set<NodeNumber> lost_before_report(const Replica& replica, const Members& members) {
  std::set<NodeNumber> nodes;
  for (const auto& [node, peer] : members.peers) {
    if (peer.state != Peer::State::kLost || (!peer.incarnation.empty() && !peer.doubtful)) continue;
    const xml::Element entry = node_state(replica, node_id(node));
    if (entry && entry.attribute("expected") != "member") nodes.insert(node);
  }
  return nodes;
}

void have_lost_nodes_fenced(const MembershipContext& state) {
  const xml::Document status = xml::Document::create("status");
  for (const NodeNumber node : lost_before_report(state.replica, state.members)) {
    xml::Element entry = append_node_state(state.replica, status.root(), node);
    entry.set_attribute("join", "member");
    entry.set_attribute("expected", "member");
  }
  if (status.root().first_child()) request_status_change(state, status);
}

xml::Element append_pending_entry(const Replica& replica, xml::Element status, NodeNumber node) {
  xml::Element entry = append_node_state(replica, status, node);
  entry.set_attribute("in_ccm", "true");
  entry.set_attribute("crmd", "offline");
  entry.set_attribute("crm-debug-origin", "show_as_pending");
  entry.set_attribute("join", "down");
  entry.set_attribute("expected", "down");
  return entry;
}

void show_as_pending(const MembershipContext& state, NodeNumber node, const Now& now) {
  const xml::Document status = xml::Document::create("status");
  xml::Element entry = append_pending_entry(state.replica, status.root(), node);
  // The policy engine needs the time for this timeout. Pacemaker 2.1.5's tools expect a boolean.
  if (property_duration(state.replica, "node-pending-timeout") > Milliseconds::zero()) {
    entry.set_attribute("in_ccm", wall_seconds(now));
  }
  modify_status(state, status, Cause::kOutside);
}

}  // namespace

bool shows_pending_nodes(const Replica& replica, const Members& members) {
  return !shown_as_pending(replica, members).empty();
}

bool are_pending_nodes_shown(const Replica& replica, const Agreement& agreement,
                             const LocalQuorum& quorum, const Members& members) {
  if (!quorum.known) return true;
  if (!lost_before_report(replica, members).empty()) return false;
  return known_as_pending(replica, agreement, quorum, members) ==
         shown_as_pending(replica, members);
}

void tell_pending_nodes(const MembershipContext& state) {
  if (!state.agreement.synchronized() || state.exiting || !state.quorum.known) return;
  if (coordinator_of(state.agreement, state.members) != state.self()) return;
  if (state.members.pending_told ||
      are_pending_nodes_shown(state.replica, state.agreement, state.quorum, state.members))
    return;
  state.members.pending_told = true;
  have_lost_nodes_fenced(state);
  state.multicast(message::Pending{
      state.agreement.round, state.now,
      known_as_pending(state.replica, state.agreement, state.quorum, state.members)});
}

std::vector<NodeNumber> on_pending(const MembershipContext& state, NodeNumber sender,
                                   const message::Pending& message) {
  if (message.round != state.agreement.round) return {};
  if (sender == state.self()) state.members.pending_told = false;
  if (coordinator_of(state.agreement, state.members) != sender) return {};
  const std::set<NodeNumber> shown = shown_as_pending(state.replica, state.members);
  std::vector<NodeNumber> removed;
  for (const NodeNumber node : shown) {
    if (message.nodes.contains(node)) continue;
    delete_path(state, node_state_path(node), Cause::kOutside);
    removed.push_back(node);
  }
  for (const NodeNumber node : message.nodes) {
    const auto peer = state.members.peers.find(node);
    if (peer != state.members.peers.end()) {
      if (peer->second.state == Peer::State::kGrace) mark_incompatible(state, node);
    } else if (!shown.contains(node) && state.replica.names.contains(node)) {
      show_as_pending(state, node, message.now);
    }
  }
  return removed;
}

bool is_working_partition(const Replica& replica, const Members& members, bool under_way) {
  if (!replica.live || !replica.quorate) return false;
  const auto& peers = members.peers;
  const auto present = std::count_if(peers.begin(), peers.end(),
                                     [](const auto& entry) { return is_in_group(entry.second); });
  if (2 * static_cast<std::size_t>(present) > replica.nodelist.size()) return true;
  const bool all_known =
      std::all_of(replica.nodelist.begin(), replica.nodelist.end(),
                  [&](const ConfiguredNode& node) { return peers.contains(node.number); });
  return all_known || (under_way && !shows_pending_nodes(replica, members));
}

}  // namespace systole::crmd
