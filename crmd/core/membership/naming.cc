#include "crmd/core/membership/naming.h"

#include <string>

#include "crmd/core/membership/membership.h"
#include "crmd/core/replication/node_names.h"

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

}  // namespace

void tell_node_names(const MembershipContext& state) {
  if (!state.agreement.synchronized() || state.exiting ||
      coordinator_of(state.agreement, state.members) != state.self())
    return;
  message::NodeNames message;
  for (const ConfiguredNode& node : state.replica.nodelist) {
    const std::string name = configured_name(state.replica, node.number);
    if (!name.empty() && may_name(state, node.number, name)) message.names[node.number] = name;
  }
  if (!message.names.empty()) state.multicast(message);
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
