#pragma once

#include <cstdint>

#include "policy/status/status.h"

/// The rules of failure-policy=retry that concern one resource (decision 0050).
namespace systole::policy {

struct HistoryEntry;

/// The default of migration-threshold.
inline constexpr int kRetryThreshold = 3;
inline constexpr std::int64_t kLongestRetryPauseSeconds = 60;
/// How long failures count after the last one on their node, unless failure-timeout is set.
inline constexpr std::int64_t kFadeSeconds = 300;

/// Whether the policy applies. A connection with a reconnect_interval has its own schedule.
bool is_retried(const Resource& resource);

/// How often the primitive has failed on the node since it last worked anywhere. It is 0 if the
/// controllers have not counted, as below protocol level 6.
std::int64_t failure_streak(const Status& status, RscId id, NodeId node);

/// The pause between the primitive's last failure and its next attempt, at least 1.
std::int64_t retry_pause_seconds(const Status& status, RscId id);

/// Asks for the entry's failures to be cleared if they are old and the cluster has recovered from
/// them. A default for failure-timeout would also make the cluster forget a failed stop.
void fade_failures(HistoryEntry& entry);

}  // namespace systole::policy
