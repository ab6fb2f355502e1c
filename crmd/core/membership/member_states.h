#pragma once

#include "crmd/core/membership/membership_state.h"
#include "lib/history/event.h"

namespace systole::crmd {

/// Brings `node_state`, have-quorum and dc-uuid up to what the group knows.
void show_members(const MembershipContext& state, Cause cause = Cause::kOutside);

/// The node has booted. If no round has ended while it was away, its `node_state` does not change,
/// so show_members() has no event for the history. Call this with kLost before the node's report is
/// applied, and with kJoined afterwards.
void record_unseen_boot(const MembershipContext& state, NodeNumber node,
                        history::NodeChange::Kind kind);

}  // namespace systole::crmd
