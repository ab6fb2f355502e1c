#pragma once

#include "crmd/core/operations/operation_state.h"
#include "lib/model/failure_times.h"

/// Follows the resources that the retry policy keeps trying, by this node's monotonic clock. Every
/// member does so, because any may become the DC. Nothing here is replicated.
namespace systole::crmd {

/// Call it for each failure that is counted.
void note_failure(const OperationContext& state, const Operation& failed);

/// Whether the result is another failure of a fault that has been announced. A failed stop never
/// is.
bool is_repeated_failure(const Operations& operations, const OperationResult& result);

/// For TimerId::Kind::kFailures. The DC sends the daily reminders and the all-clears.
void review_lasting_failures(const OperationContext& state);

model::FailureTimes failure_times(const Operations& operations, const Now& now);

}  // namespace systole::crmd
