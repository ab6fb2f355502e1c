#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/core/operations/operation_state.h"
#include "crmd/core/wire/operation.h"
#include "lib/xml/element.h"

/// Between the two halves of a live migration, only the source's `migrate_to` entry says that the
/// resource may be running on the target. Without the interlock, these functions
/// have the target probed when that entry is erased.
namespace systole::crmd {

/// Whether a migration may have left a resource on `node` that the node's own records do not show.
bool is_target_of_unfinished_migration(const Replica& replica, NodeNumber node);

/// To be called when the order for `operation` is delivered. See `Operations::stops_after_arrival`.
void note_stop_after_arrival(const OperationContext& state, const Operation& operation);

/// To be called when this node is told to leave. Nothing can be probed there afterwards, so its own
/// records must say that such a resource may be running.
void doubt_own_arrivals(const OperationContext& state);

/// To be called before `history`, the XML that a node reports, replaces that node's records. It
/// lacks a migrate_to if the node has erased that entry while it was cut off.
void reprobe_targets_missing_from(const OperationContext& state, const std::string& node,
                                  std::string_view history);

/// To be called when the records that `node` has reported are in place. The group may have erased a
/// migrate_to while that target was cut off.
void reprobe_forgotten_arrivals(const OperationContext& state, NodeNumber node);

/// To be called before the history of a lost node is erased. `node` is its id.
void reprobe_migration_targets(const OperationContext& state, const std::string& node);

/// A migrate_to on a remote node is recorded as failed when the connection is lost, but its agent
/// runs on. A stop on the target proves nothing unless it follows the end of that agent. To be
/// called when `resource` has stopped on the remote node, or with no resource when it is fenced.
void reprobe_targets_stopped_early(const OperationContext& state, const std::string& remote,
                                   const std::string& resource);

/// To be called when a node is removed, after which a client deletes its history.
void reprobe_targets_of_removed(const OperationContext& state, const std::string& node);

/// To be called before a refresh erases the record of `resource` on the node with that id, or all
/// of its records if `resource` is empty. Migrations that are known to be over are left alone.
void reprobe_targets_of_refreshed(const OperationContext& state, const std::string& node,
                                  const std::string& resource);

}  // namespace systole::crmd
