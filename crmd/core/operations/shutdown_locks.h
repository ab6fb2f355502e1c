#pragma once

#include <cstdint>

#include "crmd/core/operations/operation_state.h"
#include "crmd/core/replication/replica.h"
#include "crmd/core/wire/operation.h"
#include "lib/xml/document.h"

/// What a node ran is kept for it while it is shut down, if the cluster property `shutdown-lock`
/// says so. The plan decides for what and tells it with the stop; the record of the resource on
/// that node has since when (`lrm_resource@shutdown-lock`, seconds since the epoch; 0: not any
/// more).
namespace systole::crmd {

/// Adds to `lrm_resource`, the record of this result that is to be merged into the CIB, what the
/// result says of the lock. `ordered` is the lock with which the operation was ordered, 0 for none.
void record_lock(const Replica& replica, const OperationResult& result, std::int64_t ordered,
                 xml::Element lrm_resource);

/// The locks for a node, as a `status` that can be merged into the CIB, with nothing else of what
/// is on record of the resources.
xml::Document locks_for(const Replica& replica, NodeNumber node);

/// Locks resources again for a node whose record was made anew, except those it has on record.
void restore_locks(const OperationContext& state, NodeNumber node, const xml::Document& locks);

}  // namespace systole::crmd
