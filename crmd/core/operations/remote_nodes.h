#pragma once

#include <string>
#include <vector>

#include "crmd/core/operations/operation_state.h"
#include "crmd/core/replication/replica.h"
#include "crmd/core/wire/message.h"
#include "lib/model/graph.h"
#include "lib/xml/element.h"

/// Nodes without a controller: guests, and those that a connection resource reaches. What is known
/// of them is in the status section alone, under their names.
namespace systole::crmd {

/// The node's resources and attributes ended with it. A node that is no guest of a resource is
/// marked as fenced until its connection is made again. Returns false, with nothing done, where the
/// node has been connected since the fencing was asked for: it may have booted, and runs what it
/// was given then. `awaited`: the current transition waits for this fencing.
bool remote_node_fenced(const OperationContext& state, const message::Fenced& message,
                        bool awaited);

/// An executor has answered. Where the node counts as fenced and the operation was ordered after
/// that, word of the fencing came late, from before the connection was made: it must not vouch for
/// the node's next loss.
void remote_node_answered(const OperationContext& state, const Operation& operation);

/// Differs between two boots of the node, and may differ within one. Empty: it was never connected.
std::string remote_incarnation(const Operations& operations, const std::string& name);

/// Whether the resource is the connection to a remote node. The controller of the node on which it
/// runs holds it.
bool is_connection(const Operation& operation);
bool is_connection(xml::Element lrm_resource);
bool is_connection(const model::GraphResource& resource);

/// An operation of a connection ended well: the node is there, or is not any more.
void connection_changed(const OperationContext& state, const Operation& operation);

/// The node has brought its history from another partition. The remote nodes that it has connected
/// there are shown as connected here, too.
void show_connections_of(const OperationContext& state, NodeNumber holder);

/// This node's status, in `old_cib`, has been replaced by the group's. A cluster node reports its
/// own history, but nobody reports that of a remote node. This has the group doubt the resources
/// that were active on remote nodes of which it knows nothing, and those on which this node's
/// partition has acted since. Call it before the node reports.
void report_remote_resources(const OperationContext& state, xml::Element old_cib);

/// The result as it counts. A connection that is lost while its node is in maintenance has stopped,
/// not failed: that is when its daemon is upgraded, and a failure would have it fenced. What runs
/// there stays on record, so the node is fenced after all if it cannot be connected again.
OperationResult excused_by_maintenance(const Replica& replica, const Operations& operations,
                                       OperationResult result);

/// The operations that are on record as begun on a remote node and are not under way: the node that
/// held the connection was lost with them.
std::vector<Operation> lost_operations(const Replica& replica, const Operations& operations);

/// What the operation has done has to be found out: a service that may run is taken for one that
/// runs and has failed, so that it is stopped before it is started anywhere.
void on_operation_lost(const OperationContext& state, const message::OperationLost& message);

}  // namespace systole::crmd
