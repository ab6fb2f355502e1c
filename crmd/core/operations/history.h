#pragma once

#include <string>

#include "crmd/core/replication/change.h"
#include "crmd/core/replication/permission.h"
#include "crmd/core/state.h"
#include "crmd/core/wire/message.h"

/// The record of operations in the CIB (`lrm_rsc_op`), kept on delivery by all members alike.
namespace systole::crmd {

/// An operation was given to a node: it is recorded as pending, and on that node executed.
void on_execute(ControllerState& state, NodeNumber sender, const message::Execute& message);
void on_cancel(ControllerState& state, NodeNumber sender, const message::Cancel& message);
void on_result(ControllerState& state, NodeNumber sender, const message::Result& message);

/// Writes a result into the record. `shutdown_lock` is that with which the operation was ordered.
void record_result(ControllerState& state, const OperationResult& result, Cause cause,
                   std::int64_t shutdown_lock = 0);

/// Whether the operation is on record as begun.
bool is_recorded_as_pending(const ControllerState& state, const Operation& operation);

/// Removes an operation's own entry from the record.
void forget_operation(ControllerState& state, const Operation& operation);

/// Whether access control lets the actor remove the record of a resource on a node.
bool may_forget_resource(ControllerState& state, const Actor& actor, const std::string& node,
                         const std::string& resource);

/// Removes the record of a resource on a node.
void forget_resource(ControllerState& state, const std::string& node, const std::string& resource,
                     Cause cause);

/// Removes the record of a resource on a remote node whose executor does not know it any more. Of
/// one that may be running that much is kept: else nobody might look for it (decision 0015).
void doubt_resource(ControllerState& state, const std::string& remote, const std::string& resource);

/// Removes the entries of failures whose count is cleared. `node` is its id.
void forget_failures(ControllerState& state, const std::string& node, const std::string& resource);

}  // namespace systole::crmd
