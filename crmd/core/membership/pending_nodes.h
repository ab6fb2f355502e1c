#pragma once

#include <vector>

#include "crmd/core/membership/membership_state.h"
#include "crmd/core/replication/agreement_state.h"
#include "crmd/core/replication/replica.h"
#include "crmd/core/wire/message.h"

/// Members of Corosync that have no controller in the group and must not be fenced for that: their
/// cluster manager has not been started yet, or it has no protocol level in common with the group.
///
/// The CIB shows them as pending. The policy engine starts nothing that might be running on such a
/// node. If a pending node leaves Corosync, it is fenced like any node that was never seen.
namespace systole::crmd {

/// The coordinator tells the group if the CIB does not show the current pending nodes.
void tell_pending_nodes(const MembershipContext& state);

/// Returns the nodes whose `node_state` was removed because they are no longer pending.
std::vector<NodeNumber> on_pending(const MembershipContext& state, NodeNumber sender,
                                   const message::Pending& message);

/// Whether the CIB shows exactly the nodes as pending that this node knows to be pending.
bool are_pending_nodes_shown(const Replica& replica, const Agreement& agreement,
                             const LocalQuorum& quorum, const Members& members);

/// Whether the CIB shows a node as pending whose controller the group has never seen.
bool shows_pending_nodes(const Replica& replica, const Members& members);

/// Whether this partition has quorum and does the work of the cluster. A node that is still
/// waiting for the others after a boot does not, even if Corosync gives it quorum. `under_way`: a
/// coordinator has given orders.
bool is_working_partition(const Replica& replica, const Members& members, bool under_way);

}  // namespace systole::crmd
