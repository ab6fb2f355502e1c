#include "crmd/core/pending_nodes.h"

#include <set>
#include <string>

#include "crmd/core/change.h"
#include "crmd/core/coordination.h"
#include "crmd/core/membership.h"
#include "crmd/core/node_state.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

/// Nodes that the group has never seen and that the CIB shows as members of Corosync.
std::set<NodeNumber> shown_as_pending(const ControllerState& state) {
  std::set<NodeNumber> nodes;
  for (const auto& [node, name] : state.replica.names) {
    if (state.replica.peers.contains(node)) continue;
    const xml::Element entry = node_state(state, node_id(node));
    if (entry && entry.attribute("in_ccm") == "true") nodes.insert(node);
  }
  return nodes;
}

std::set<NodeNumber> known_as_pending(const ControllerState& state) {
  std::set<NodeNumber> nodes;
  for (const NodeNumber node : state.quorum.members) {
    if (!state.replica.names.contains(node)) continue;
    const auto peer = state.replica.peers.find(node);
    const bool pending =
        peer == state.replica.peers.end() ||
        (peer->second.state == Peer::State::kGrace && state.agreement.incompatible.contains(node));
    if (pending) nodes.insert(node);
  }
  return nodes;
}

/// Level 1 has no message for pending nodes, but can inherit entries from level 2.
std::set<NodeNumber> left_over_at_level_one(const ControllerState& state) {
  std::set<NodeNumber> nodes = shown_as_pending(state);
  std::erase_if(nodes, [&](NodeNumber node) { return state.quorum.members.contains(node); });
  return nodes;
}

void request_removal(ControllerState& state, NodeNumber node) {
  message::CibChange change;
  change.now = state.now;
  change.request.operation = "cib_delete";
  change.request.section = base::cat(node_state_path(node), "[@expected='down']");
  change.request.options = (cib::CallOption::kXpath | cib::CallOption::kQuorumOverride).bits();
  change.request.client = "crmd";
  state.multicast(change);
}

void show_as_pending(ControllerState& state, NodeNumber node) {
  const xml::Document status = xml::Document::create("status");
  xml::Element entry = append_node_state(state, status.root(), node);
  entry.set_attribute("in_ccm", "true");
  entry.set_attribute("crmd", "offline");
  entry.set_attribute("crm-debug-origin", "show_as_pending");
  entry.set_attribute("join", "down");
  entry.set_attribute("expected", "down");
  modify_status(state, status, Cause::kOutside);
}

}  // namespace

bool shows_pending_nodes(const ControllerState& state) {
  return !shown_as_pending(state).empty();
}

bool are_pending_nodes_shown(const ControllerState& state) {
  if (!state.quorum.known) return true;
  if (state.agreement.level == 1) return true;
  return known_as_pending(state) == shown_as_pending(state);
}

void tell_pending_nodes(ControllerState& state) {
  if (!state.synchronized() || state.exiting || !state.quorum.known) return;
  if (state.agreement.pending_told || coordinator_of(state) != state.self()) return;
  if (state.agreement.level == 1) {
    for (const NodeNumber node : left_over_at_level_one(state)) {
      request_removal(state, node);
      state.agreement.pending_told = true;
    }
  } else if (!are_pending_nodes_shown(state)) {
    state.agreement.pending_told = true;
    state.multicast(message::Pending{state.agreement.round, known_as_pending(state)});
  }
}

void on_pending(ControllerState& state, NodeNumber sender, const message::Pending& message) {
  if (message.round != state.agreement.round) return;
  if (sender == state.self()) state.agreement.pending_told = false;
  if (coordinator_of(state) != sender) return;
  const std::set<NodeNumber> shown = shown_as_pending(state);
  for (const NodeNumber node : shown) {
    if (message.nodes.contains(node)) continue;
    delete_path(state, node_state_path(node), Cause::kOutside);
    state.replica.attributes.mark_unwritten(node_name(state, node));
  }
  for (const NodeNumber node : message.nodes) {
    const auto peer = state.replica.peers.find(node);
    if (peer != state.replica.peers.end()) {
      if (peer->second.state == Peer::State::kGrace) mark_incompatible(state, node);
    } else if (!shown.contains(node) && state.replica.names.contains(node)) {
      show_as_pending(state, node);
    }
  }
}

}  // namespace systole::crmd
