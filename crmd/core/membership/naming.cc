#include "crmd/core/membership/naming.h"

#include <algorithm>
#include <string>

#include "crmd/core/membership/membership.h"
#include "crmd/core/membership/node_entries.h"
#include "crmd/core/membership/roster.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/xml/document.h"

namespace systole::crmd {
namespace {

/// Whether the coordinator's word counts: a node that was seen has said its name, and a member
/// keeps its.
bool may_name(const MembershipContext& state, NodeNumber node, const std::string& name) {
  const auto known = state.replica.names.find(node);
  if (known != state.replica.names.end()) {
    if (known->second == name || state.members.peers.contains(node)) return false;
  }
  const std::optional<NodeNumber> other = node_number(state.replica, name);
  return !other || !in_view(state.agreement, *other);
}

/// A node that has joined with a new id may have left a record without a name under the old one.
/// It must not pass for the state of that node, or of the next node that gets the id.
void drop_nameless_record(const MembershipContext& state, NodeNumber node, const Peer& peer) {
  if (!is_gone_without_goodbye(peer) || !fencing_enabled(state.replica)) {
    state.multicast(message::RemoveNode{state.now, {}, node_id(node)});
    request_deletion(state, node_state_path(node));
    return;
  }
  // The group refuses to remove a lost node. If the id is in use, its new owner is fenced for it.
  const auto& nodelist = state.replica.nodelist;
  if (std::ranges::find(nodelist, node, &ConfiguredNode::number) != nodelist.end()) return;
  const xml::Document status = xml::Document::create("status");
  xml::Element entry = append_node_state(state.replica, status.root(), node);
  entry.set_attribute("join", "down");
  entry.set_attribute("expected", "down");
  request_status_change(state, status);
}

}  // namespace

bool tell_node_names(const MembershipContext& state) {
  if (!state.agreement.synchronized() || state.exiting ||
      coordinator_of(state.agreement, state.members) != state.self())
    return false;
  for (const auto& [node, peer] : state.members.peers) {
    if (state.replica.names.contains(node) || in_view(state.agreement, node)) continue;
    drop_nameless_record(state, node, peer);
  }
  message::NodeNames message;
  for (const ConfiguredNode& node : state.replica.nodelist) {
    if (is_known_by_another_id(state.replica, state.members, node)) continue;
    const std::string name = configured_name(state.replica, node.number);
    if (!name.empty() && may_name(state, node.number, name)) message.names[node.number] = name;
  }
  if (message.names.empty()) return false;
  state.multicast(message);
  return true;
}

void on_node_names(const MembershipContext& state, NodeNumber sender,
                   const message::NodeNames& message) {
  if (coordinator_of(state.agreement, state.members) != sender) return;
  for (const auto& [node, name] : message.names) {
    if (may_name(state, node, name)) set_name(state.replica, node, name);
  }
}

void forget_node_name(const MembershipContext& state, NodeNumber node) {
  if (!in_view(state.agreement, node)) state.replica.names.erase(node);
}

}  // namespace systole::crmd
