#pragma once

#include <cstdint>

#include "crmd/core/operations/operation_state.h"
#include "crmd/core/wire/operation.h"

/// Entries that were recorded below protocol level 4 have no stream position. Plans order the two
/// ends of a live migration by their times then, unless the transition numbers of one DC tell the
/// order. These functions keep such times in the true order when the clocks of the nodes differ.
///
/// At level 4 they consider only entries that are left from a lower level. Below level 3 they
/// change nothing, except that dated_after_migrations() still applies to the connections of remote
/// nodes.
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
