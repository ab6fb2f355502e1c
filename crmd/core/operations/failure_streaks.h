#pragma once

#include <cstdint>

#include "crmd/core/operations/operation_state.h"

namespace systole::crmd {

bool has_retry_policy(const Operation& operation);

/// Counts a failure in model::streak_attribute(), if the resource has the retry policy. The streak
/// begins anew on all nodes if the resource had been working. `time` is that of the failure, in
/// seconds since the epoch. The result must have been recorded.
void count_in_streak(const OperationContext& state, const Operation& failed, std::int64_t time);

}  // namespace systole::crmd
