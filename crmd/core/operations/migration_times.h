#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "crmd/core/operations/operation_state.h"
#include "crmd/core/wire/operation.h"

/// Plans order the two ends of a live migration by their recorded times, unless the transition
/// numbers of one DC tell the order. These functions keep the times in the true order when the
/// clocks of the nodes differ. Below protocol level 3 they change nothing, except that
/// dated_after_migrations() still applies to the connections of remote nodes.
namespace systole::crmd {

/// On the record of a migration's target: the id of the node that the resource came from.
inline constexpr std::string_view kMigrationSource = "migration-source";

/// The id of the node whose record is to get kMigrationSource when `operation` begins.
std::optional<std::string> migration_target_to_mark(const OperationContext& state,
                                                    const Operation& operation);

/// The time to record for the operation: `time`, or later if it follows entries of other nodes
/// that are not older.
std::int64_t ordered_time(const OperationContext& state, const Operation& operation,
                          std::int64_t time);

/// For a result that this node is about to send. A stop, or a probe that finds nothing, is dated
/// after every migration to or from its node; otherwise each plan would stop the resource there
/// again. ordered_time() knows only the latest migration to the node, and none after a refresh.
OperationResult dated_after_migrations(const OperationContext& state, OperationResult result);

}  // namespace systole::crmd
