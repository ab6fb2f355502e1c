#pragma once

#include <cstdint>

#include "crmd/core/operations/operation_state.h"
#include "crmd/core/wire/operation.h"

/// An entry that a release before 0.3 recorded has no stream position, and can outlast rolling
/// upgrades. Plans order the two ends of a live migration by their times then, unless the
/// transition numbers of one DC tell the order. These functions keep such times in the true order
/// when the clocks of the nodes differ.
namespace systole::crmd {

/// The time to record for the operation: `time`, or later if it follows entries of other nodes
/// that are not older.
std::int64_t ordered_time(const OperationContext& state, const Operation& operation,
                          std::int64_t time);

/// For a result that this node is about to send. A stop, or a probe that finds nothing, is dated
/// after every migration to or from its node; otherwise each plan would stop the resource there
/// again. ordered_time() knows only the latest migration to the node, and none after a refresh.
OperationResult dated_after_migrations(const OperationContext& state, OperationResult result);

}  // namespace systole::crmd
