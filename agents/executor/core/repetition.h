#pragma once

#include "agents/executor/core/action.h"

namespace systole::executor {

// Some runs of an operation are repeated instead of reported.
//
// An inconclusive run is repeated until the operation's timeout has passed. A recurring monitor
// that has reported before is repeated without a limit, because nobody waits for it, unless the
// kernel has reported that a part of the resource is gone.
//
// With failure-policy=retry, such a monitor is also repeated once after a timeout, and a few more
// times while the executor itself is short of processor time.

/// Schedules another run if `result` does not count, and returns whether it did. The run that has
/// ended must have been released.
bool repeat_instead_of_report(Step& step, Action& action, const AgentResult& result);

/// Whether obstacles have kept a recurring monitor from running for more than its interval.
bool is_overdue(const Action& action, Milliseconds now);

/// The operation for a run that starts now. A repeated run may get a shorter timeout, because the
/// DC counts from the first one.
Operation operation_to_run(const Action& action, Milliseconds now);

}  // namespace systole::executor
