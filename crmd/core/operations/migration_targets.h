#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/core/operations/operation_state.h"
#include "crmd/core/wire/operation.h"
#include "lib/xml/element.h"

/// Between the two halves of a live migration, only the source's `migrate_to` entry says that the
/// resource may be running on the target. These functions find the one end from the other, and
/// have the target probed when that entry is erased.
namespace systole::crmd {

/// On the record of a migration's target: the id of the node that the resource came from.
inline constexpr std::string_view kMigrationSource = "migration-source";

/// The id of the node to which a migrate_to moves the resource, if that node has a record of it.
std::optional<std::string> recorded_target(const Replica& replica, const Operation& operation);

/// The id of the node whose record is to get kMigrationSource when `operation` begins.
std::optional<std::string> migration_target_to_mark(const OperationContext& state,
                                                    const Operation& operation);

/// The migrate_to entry that last moved the operation's resource to its node. Null if there is
/// none, or if the node's record was erased since.
xml::Element latest_migration_to(const Replica& replica, const Operation& operation);

/// Whether a migration may have left a resource on `node` that the node's own records do not show.
bool is_target_of_unfinished_migration(const Replica& replica, NodeNumber node);

/// Has the group erase the record of a resource on the node with that name. Nothing is planned
/// until that is done.
void reprobe_on(const OperationContext& state, const std::string& node,
                const std::string& resource);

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
