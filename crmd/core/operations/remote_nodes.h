#pragma once

#include <string>
#include <vector>

#include "crmd/core/state.h"
#include "crmd/core/wire/message.h"
#include "lib/model/graph.h"
#include "lib/xml/element.h"

/// Nodes without a controller: guests, and those that a connection resource reaches. What is known
/// of them is in the status section alone, under their names.
namespace systole::crmd {

/// The node's resources and attributes ended with it. A node that is no guest of a resource is
/// marked as fenced until its connection is made again. Returns false, with nothing done, where the
/// node has been connected since the fencing was asked for: it may have booted, and runs what it
/// was given then.
bool remote_node_fenced(ControllerState& state, const message::Fenced& message);

/// An executor has answered. Where the node counts as fenced and the operation was ordered after
/// that, word of the fencing came late, from before the connection was made: it must not vouch for
/// the node's next loss.
void remote_node_answered(ControllerState& state, const Operation& operation);

/// Differs between two boots of the node, and may differ within one. Empty: it was never connected.
std::string remote_incarnation(const ControllerState& state, const std::string& name);

/// The node's name if it is a remote one, else nothing.
std::string remote_node_of(const ControllerState& state, const std::string& node);

/// Names of all remote nodes of which something is on record.
std::vector<std::string> remote_nodes(const ControllerState& state);

/// Whether the resource is the connection to a remote node. The controller of the node on which it
/// runs holds it.
bool is_connection(const Operation& operation);
bool is_connection(xml::Element lrm_resource);
bool is_connection(const model::GraphResource& resource);

/// An operation of a connection ended well: the node is there, or is not any more.
void connection_changed(ControllerState& state, const Operation& operation);

/// The result as it counts. A connection that is lost while its node is in maintenance has stopped,
/// not failed: that is when its daemon is upgraded, and a failure would have it fenced. What runs
/// there stays on record, so the node is fenced after all if it cannot be connected again.
OperationResult excused_by_maintenance(const ControllerState& state, OperationResult result);

/// Tells the group of every operation that is on record as begun on a remote node and is not under
/// way: the node that held the connection was lost with it. Returns whether there are any. A plan
/// would take a service that was to be stopped for one that does not run.
bool tell_lost_operations(ControllerState& state);

/// What the operation has done has to be found out: a service that may run is taken for one that
/// runs and has failed, so that it is stopped before it is started anywhere.
void on_operation_lost(ControllerState& state, const message::OperationLost& message);

}  // namespace systole::crmd
