#pragma once

#include "crmd/core/state.h"
#include "crmd/core/wire/message.h"

/// Members of Corosync that have no controller in the group and must not be fenced for that: their
/// cluster manager has not been started yet, or it has no protocol level in common with the group.
///
/// The CIB shows them as pending. The policy engine starts nothing that might be running on such a
/// node. If a pending node leaves Corosync, it is fenced like any node that was never seen.
namespace systole::crmd {

/// The coordinator tells the group if the CIB does not show the current pending nodes.
void tell_pending_nodes(ControllerState& state);

void on_pending(ControllerState& state, NodeNumber sender, const message::Pending& message);

/// Whether the CIB shows exactly the nodes as pending that this node knows to be pending.
bool are_pending_nodes_shown(const ControllerState& state);

/// Whether the CIB shows a node as pending whose controller the group has never seen.
bool shows_pending_nodes(const ControllerState& state);

}  // namespace systole::crmd
