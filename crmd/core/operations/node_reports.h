#pragma once

#include "crmd/core/membership/membership.h"
#include "crmd/core/operations/operation_state.h"
#include "crmd/core/replication/replica.h"

/// The operations of nodes that join or leave. A node that takes over another's replica reports
/// what only its own replica knew.
namespace systole::crmd {

/// What runs on a node that is gone is known to be gone.
void forget_operations(const OperationContext& state, NodeNumber node);

/// Removes a node's operation history, and has the targets of its unfinished migrations probed.
void clear_history(const OperationContext& state, NodeNumber node, Cause cause);

/// What only this replica knows of this node. Of a replica that was taken over itself and that has
/// not heard this node's report yet, that is the report.
OwnReport own_report(const Replica& replica, const Operations& operations, NodeNumber self);

/// Tells the group what this node's former replica knew, where that is to be done.
void send_report(const OperationContext& state);

/// Takes over the history and the operations in flight that a joining node reports.
void apply_report(const OperationContext& state, NodeNumber sender, const message::Report& message,
                  Rejoin rejoin);

/// This node's own report was delivered: repeats the results that it has overwritten.
void finish_own_report(const OperationContext& state);

/// Keeps a result of this node that is delivered before its report, which does not contain it. That
/// includes one that the group discards, because an earlier boot has used the same receipt. The
/// executor holds such a result until it has been repeated, and releases any other one now.
void keep_or_release_result(const OperationContext& state, NodeNumber sender,
                            const message::Result& message);

/// Call it for a result whose receipt the group has taken before. If the operation is still in
/// flight, or the record of a monitor lacks this failure, a report has overwritten the result and
/// its controller has died before repeating it.
void repeat_overwritten_result(const OperationContext& state, NodeNumber sender,
                               message::Result message);

}  // namespace systole::crmd
