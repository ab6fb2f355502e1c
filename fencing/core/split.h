#pragma once

#include "fencing/core/runs.h"
#include "fencing/core/state.h"

/// Holds back a fencing while the target may be alive and about to fence this node.
///
/// A plain timer is not enough. If the failed network also leads to the devices, the timers of both
/// nodes expire during the outage, and both agents succeed when it ends. A held run therefore keeps
/// asking its device for the status, and its delay counts only while the device answers. With
/// kTurnProperty the delay is this node's turn (turns.h); otherwise it is the configured one.
/// The profile of the device sets the pauses and limits of these polls.
///
/// All of this is local to the executor, and uses only messages that every protocol level has.
namespace systole::fencing {

/// Starts the current attempt of `operation` on this node, and holds it back if necessary.
void start_attempt_run(Context& context, const Operation& operation, RunOrder order);

/// The device of a held run has answered or failed to answer, without reporting the target off.
void on_device_polled(Context& context, RunId held, const ActionResult& result);

/// The timers of a held run. Both are ignored once the run has started or ended.
void on_poll_due(Context& context, RunId held);
void on_turn_due(Context& context, RunId held);

/// The witness has chosen this node, so the operation's held run starts unless its device is
/// silent.
void release_held_run(Context& context, const Operation& operation);

/// Notes when this node was left alone. Call it after each change of the members.
void note_split(Context& context);

}  // namespace systole::fencing
