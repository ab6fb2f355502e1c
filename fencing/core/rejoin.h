#pragma once

#include "fencing/core/state.h"

/// Cancels a fencing whose only cause was a loss of contact, once the target is a member again.
///
/// A cancelled fencing has failed, so nobody concludes from it that the target is down. An agent
/// that runs is never interrupted: it could leave the target off.
namespace systole::fencing {

/// Call it before this node plans the operation or runs a device for it. Returns true if the
/// operation is being cancelled instead.
bool cancel_if_rejoined(Context& context, const Operation& operation);

/// The result of an operation that is cancelled in this way.
ActionResult rejoined(const Operation& operation);

/// Cancels the operations whose runs still wait on this node. Call it when members have joined.
void cancel_waiting_for_rejoined(Context& context);

/// Ends the operation with `result` if this node owns it, and otherwise its own attempt.
void abandon(Context& context, const Operation& operation, const ActionResult& result);

/// Call it before the state takes the new quorum.
void note_quorum(Context& context, bool quorate);

/// Call it after each change of the members.
void note_members(Context& context, const std::set<NodeNumber>& joined);

/// The ports of a switch return at different times. This is how much longer a partition that has
/// regained quorum waits for the absent nodes before it fences them.
milliseconds time_for_late_nodes(const Context& context);

}  // namespace systole::fencing
