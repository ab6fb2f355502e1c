#include "crmd/core/membership/pending_nodes.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "crmd/core/membership/membership.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/xml/write.h"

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

/// This is an ordinary change of the status, so that members of every level apply it.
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

/// At level 1 only incompatible nodes are pending: a coordinator of release 1 that takes over would
/// not maintain the entries.
std::set<NodeNumber> missing_at_level_one(const Replica& replica, const Agreement& agreement,
                                          const LocalQuorum& quorum, const Members& members) {
  const std::set<NodeNumber> shown = shown_as_pending(replica, members);
  std::set<NodeNumber> nodes = known_as_pending(replica, agreement, quorum, members);
  std::erase_if(nodes, [&](NodeNumber node) {
    return !agreement.incompatible.contains(node) || members.peers.contains(node) ||
           shown.contains(node);
  });
  return nodes;
}

void request_status_change(const MembershipContext& state, CibRequest request) {
  request.options |= cib::CallOptions(cib::CallOption::kQuorumOverride).bits();
  request.client = "crmd";
  state.multicast(message::CibChange{0, state.now, std::move(request)});
}

/// Level 1 has no message for pending nodes, so this uses ordinary changes of the status. Neither
/// has an effect if the node has joined by the time it is delivered.
void tell_at_level_one(const MembershipContext& state) {
  const std::set<NodeNumber> missing =
      missing_at_level_one(state.replica, state.agreement, state.quorum, state.members);
  std::set<NodeNumber> wrong = shown_as_pending(state.replica, state.members);
  std::erase_if(wrong, [&](NodeNumber node) { return state.quorum.members.contains(node); });
  wrong.insert(missing.begin(), missing.end());
  const bool has_lost = !lost_before_report(state.replica, state.members).empty();
  if (std::exchange(state.members.pending_told, has_lost || !wrong.empty())) return;
  have_lost_nodes_fenced(state);
  for (const NodeNumber node : wrong) {
    CibRequest removal;
    removal.operation = "cib_delete";
    removal.section = base::cat(node_state_path(node), "[not(@expected='member')]");
    removal.options = cib::CallOptions(cib::CallOption::kXpath).bits();
    request_status_change(state, std::move(removal));
    if (!missing.contains(node)) continue;
    const xml::Document status = xml::Document::create("status");
    CibRequest creation;
    creation.operation = "cib_create";
    creation.section = "status";
    creation.input = xml::to_string(append_pending_entry(state.replica, status.root(), node));
    request_status_change(state, std::move(creation));
  }
}

}  // namespace

bool shows_pending_nodes(const Replica& replica, const Members& members) {
  return !shown_as_pending(replica, members).empty();
}

bool are_pending_nodes_shown(const Replica& replica, const Agreement& agreement,
                             const LocalQuorum& quorum, const Members& members) {
  if (!quorum.known) return true;
  if (!lost_before_report(replica, members).empty()) return false;
  if (agreement.level == 1)
    return missing_at_level_one(replica, agreement, quorum, members).empty();
  return known_as_pending(replica, agreement, quorum, members) ==
         shown_as_pending(replica, members);
}

void tell_pending_nodes(const MembershipContext& state) {
  if (!state.agreement.synchronized() || state.exiting || !state.quorum.known) return;
  if (coordinator_of(state.agreement, state.members) != state.self()) return;
  if (state.agreement.level == 1) {
    tell_at_level_one(state);
  } else if (!state.members.pending_told && !are_pending_nodes_shown(state.replica, state.agreement,
                                                                     state.quorum, state.members)) {
    state.members.pending_told = true;
    have_lost_nodes_fenced(state);
    state.multicast(message::Pending{
        state.agreement.round, state.now,
        known_as_pending(state.replica, state.agreement, state.quorum, state.members)});
  }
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
