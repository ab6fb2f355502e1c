#pragma once

#include "crmd/core/operations/operation_state.h"
#include "crmd/core/wire/event.h"

/// This node's executor and those of remote nodes whose connections it holds: what they are told,
/// what they answer, and how the two come together again after either was started anew. Operations
/// of the connections themselves go the way of this node's, though no executor does them.
namespace systole::crmd {

void on_executor_connected(const OperationContext& state, const event::ExecutorConnected& event);
void on_executor_lost(const OperationContext& state, const event::ExecutorLost& event);
void on_operation_finished(const OperationContext& state, const event::OperationFinished& event);

/// Hands an order to its executor, now or when that is connected. Without a connection to a remote
/// node the group is told that nothing came of it.
void to_executor(const OperationContext& state, Effect order);

/// Asks the group to probe the resource again on a remote node, or on this node if `remote` is
/// empty.
void request_probe(const OperationContext& state, const std::string& remote,
                   const std::string& resource);

/// The result of a monitor on this node can begin a new record after the old one was lost. Plans
/// would not probe the resource then, and without a start or a probe on record they notice no
/// change of its parameters. This asks for a doubt, which makes them probe.
void doubt_if_only_monitored(const OperationContext& state, const Operation& operation);

/// Ends what the executor repeats of the operation's resource.
void cancel_recurring_of(const OperationContext& state, const Operation& operation);

/// The same for those that are not on record, which no plan would ever cancel, and for all of a
/// doubted resource. A probe follows every erasure of a record, so a call before each probe covers
/// all the ways to erase one.
void cancel_unrecorded_recurring_of(const OperationContext& state, const Operation& operation);

/// Cancels the recurring operations on a remote node whose connection this node holds, so that the
/// next plan starts them again. They report only changes, and a change may have been missed while
/// nobody was connected or while the cluster was split.
void renew_remote_monitors(const OperationContext& state, const std::string& remote);

/// To be called when a cluster node has been fenced. As the DC of another partition, it may have
/// begun to stop resources on the remote nodes whose connections this node holds. They are probed
/// before anything that waited for the fencing relies on them.
void reprobe_disturbed(const OperationContext& state);

/// An executor of this node's has told this result.
void operation_left_executor(const OperationContext& state, const OperationResult& result);

/// Whether this node's executor runs an operation that the group has forgotten with its status. The
/// node must not leave before the result is recorded: if the resource has been deleted meanwhile,
/// nothing else would show that it has to be stopped.
bool runs_unknown_operations(const OperationContext& state);

/// Makes the group's record and the executor agree: operations that it never had are given up,
/// recurring ones that are not recorded end, and the record of those that it does not repeat goes.
void reconcile_operations(const OperationContext& state);

}  // namespace systole::crmd
