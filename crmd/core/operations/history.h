#pragma once

#include <string>

#include "crmd/core/operations/operation_state.h"
#include "crmd/core/replication/permission.h"
#include "crmd/core/replication/replica.h"
#include "crmd/core/wire/message.h"

/// The record of operations in the CIB (`lrm_rsc_op`), kept on delivery by all members alike.
namespace systole::crmd {

/// An operation was given to a node: it is recorded as pending, and on that node executed.
void on_execute(const OperationContext& state, NodeNumber sender, const message::Execute& message);
void on_cancel(const OperationContext& state, NodeNumber sender, const message::Cancel& message);
/// `awaited`: every plan that this node carries out or makes stays right if the operation succeeds.
void on_result(const OperationContext& state, NodeNumber sender, const message::Result& message,
               bool awaited);

/// Appends `node_state/lrm/lrm_resources` of a node to a `status` that is merged into the CIB.
xml::Element append_resources(const Replica& replica, xml::Element status, const std::string& id,
                              const std::string& name);

/// Writes a result into the record. `order` is the operation as it was in flight, or null.
void record_result(const OperationContext& state, const OperationResult& result, Cause cause,
                   const Operation* order = nullptr);

/// Whether the operation is on record as begun.
bool is_recorded_as_pending(const Replica& replica, const Operation& operation);

/// Removes an operation's own entry from the record.
void forget_operation(const OperationContext& state, const Operation& operation);

/// Whether access control lets the actor remove the record of a resource on a node.
bool may_forget_resource(Replica& replica, const Actor& actor, const std::string& node,
                         const std::string& resource);

/// Removes the record of a resource on a node.
void forget_resource(const OperationContext& state, const std::string& node,
                     const std::string& resource, Cause cause);

/// Removes the record of a resource whose executor has lost track of it; `node` is an id. Of one
/// that may be running that much is kept: else nobody might look for it (decision 0015).
void doubt_resource(const OperationContext& state, const std::string& node,
                    const std::string& resource);

/// Removes the entries of failures whose count is cleared. `node` is its id.
void forget_failures(const OperationContext& state, const std::string& node,
                     const std::string& resource);

/// Whether operations are in flight or have ended a moment ago. A database that is given an hour to
/// stop is not to be fenced in the middle of that.
bool operations_go_on(const Replica& replica, const Operations& operations, const Now& now);

}  // namespace systole::crmd
