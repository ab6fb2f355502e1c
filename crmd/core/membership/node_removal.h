#pragma once

#include <optional>
#include <string>

#include "crmd/core/membership/membership_state.h"
#include "crmd/core/replication/agreement_state.h"
#include "crmd/core/replication/replica.h"
#include "crmd/core/wire/message.h"
#include "lib/base/result.h"
#include "lib/cib/request.h"

/// When a node may be taken out of the cluster's records. A node that is here, or that was lost and
/// has not been fenced, may run services. Without its entry nobody would count them, nor fence it,
/// and they would be started elsewhere.
namespace systole::crmd {

/// Returns the name of the node if it was removed.
std::optional<std::string> on_remove_node(const MembershipContext& state,
                                          const message::RemoveNode& message);

/// kBusy, saying why, when a client's change would delete the `node` of a node that may run
/// services, or the `node_state` of one that has to be fenced.
base::Result<void> check_deletion(const Replica& replica, const Agreement& agreement,
                                  const Members& members, const cib::Request& request);

/// Adds entries for nodes that may run services and that a configuration made by way of `node` does
/// not name.
void keep_nodes(const MembershipContext& state, const std::string& node, const Now& now);

}  // namespace systole::crmd
