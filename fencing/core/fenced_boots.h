#pragma once

#include <set>

#include "fencing/core/state.h"

namespace systole::fencing {

/// A node that was fenced by power can return without a new boot: a guest was only suspended, or
/// the device switched another machine. Its services may run elsewhere by then, and stopping them
/// would flush stale data to shared storage. The node is therefore told to reset itself.

/// Call it when all required steps of the operation's current route have succeeded.
void note_fenced_boot(State& state, const Operation& operation);

/// Sends the order without waiting for the node to name its boot, so that it arrives before the
/// controllers have planned anything. Any other boot ignores it.
void end_fenced_boots(Context& context, const std::set<NodeNumber>& joined);

/// A fencer has named the boot of its node.
void compare_fenced_boot(Context& context, NodeNumber node, const Incarnation& incarnation);

}  // namespace systole::fencing
