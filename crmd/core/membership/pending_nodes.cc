#include "crmd/core/membership/pending_nodes.h"

#include <set>
#include <string>
#include <utility>

#include "crmd/core/membership/membership.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/transition/coordination.h"
#include "lib/base/strings.h"
#include "lib/xml/write.h"

namespace systole::crmd {
namespace {

/// Nodes that the group has never seen and that the CIB shows as members of Corosync.
std::set<NodeNumber> shown_as_pending(const ControllerState& state) {
  std::set<NodeNumber> nodes;
  for (const auto& [node, name] : state.replica.names) {
    if (state.replica.peers.contains(node)) continue;
    const xml::Element entry = node_state(state, node_id(node));
    if (entry && entry.attribute("expected") == "down") nodes.insert(node);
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

xml::Element append_pending_entry(const ControllerState& state, xml::Element status,
                                  NodeNumber node) {
  xml::Element entry = append_node_state(state, status, node);
  entry.set_attribute("in_ccm", "true");
  entry.set_attribute("crmd", "offline");
  entry.set_attribute("crm-debug-origin", "show_as_pending");
  entry.set_attribute("join", "down");
  entry.set_attribute("expected", "down");
  return entry;
}

void show_as_pending(ControllerState& state, NodeNumber node, const Now& now) {
  const xml::Document status = xml::Document::create("status");
  xml::Element entry = append_pending_entry(state, status.root(), node);
  // The policy engine needs the time for this timeout. Pacemaker 2.1.5's tools expect a boolean.
  if (property_duration(state, "node-pending-timeout", {}) > Milliseconds::zero()) {
    entry.set_attribute("in_ccm", wall_seconds(now));
  }
  modify_status(state, status, Cause::kOutside);
}

/// At level 1 only incompatible nodes are pending: a coordinator of release 1 that takes over would
/// not maintain the entries.
std::set<NodeNumber> missing_at_level_one(const ControllerState& state) {
  const std::set<NodeNumber> shown = shown_as_pending(state);
  std::set<NodeNumber> nodes = known_as_pending(state);
  std::erase_if(nodes, [&](NodeNumber node) {
    return !state.agreement.incompatible.contains(node) || state.replica.peers.contains(node) ||
           shown.contains(node);
  });
  return nodes;
}

void request_status_change(ControllerState& state, CibRequest request) {
  request.options |= cib::CallOptions(cib::CallOption::kQuorumOverride).bits();
  request.client = "crmd";
  state.multicast(message::CibChange{0, state.now, std::move(request)});
}

/// Level 1 has no message for pending nodes, so this uses ordinary changes of the status. Neither
/// has an effect if the node has joined by the time it is delivered.
void tell_at_level_one(ControllerState& state) {
  const std::set<NodeNumber> missing = missing_at_level_one(state);
  std::set<NodeNumber> wrong = shown_as_pending(state);
  std::erase_if(wrong, [&](NodeNumber node) { return state.quorum.members.contains(node); });
  wrong.insert(missing.begin(), missing.end());
  if (std::exchange(state.agreement.pending_told, !wrong.empty())) return;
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
    creation.input = xml::to_string(append_pending_entry(state, status.root(), node));
    request_status_change(state, std::move(creation));
  }
}

}  // namespace

bool shows_pending_nodes(const ControllerState& state) {
  return !shown_as_pending(state).empty();
}

bool are_pending_nodes_shown(const ControllerState& state) {
  if (!state.quorum.known) return true;
  if (state.agreement.level == 1) return missing_at_level_one(state).empty();
  return known_as_pending(state) == shown_as_pending(state);
}

void tell_pending_nodes(ControllerState& state) {
  if (!state.synchronized() || state.exiting || !state.quorum.known) return;
  if (coordinator_of(state) != state.self()) return;
  if (state.agreement.level == 1) {
    tell_at_level_one(state);
  } else if (!state.agreement.pending_told && !are_pending_nodes_shown(state)) {
    state.agreement.pending_told = true;
    state.multicast(message::Pending{state.agreement.round, state.now, known_as_pending(state)});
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
      show_as_pending(state, node, message.now);
    }
  }
}

}  // namespace systole::crmd
