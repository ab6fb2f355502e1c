#pragma once

#include "crmd/core/membership/membership_state.h"

/// The names of nodes that are not members, which only the coordinator can tell the group.
namespace systole::crmd {

/// The coordinator tells the names of nodes that nobody has seen yet, as far as they are new.
/// Returns whether it has sent any.
bool tell_node_names(const MembershipContext& state);
void on_node_names(const MembershipContext& state, NodeNumber sender,
                   const message::NodeNames& message);

/// A removed node's name is free.
void forget_node_name(const MembershipContext& state, NodeNumber node);

}  // namespace systole::crmd
