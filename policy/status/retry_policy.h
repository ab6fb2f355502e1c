#pragma once

#include <cstdint>

#include "policy/status/status.h"

/// The rules of failure-policy=retry that concern one resource (decision 0050).
namespace systole::policy {

struct HistoryEntry;

/// The default of migration-threshold.
inline constexpr int kRetryThreshold = 3;
inline constexpr std::int64_t kLongestRetryPauseSeconds = 60;

/// Whether the policy applies. A connection with a reconnect_interval has its own schedule.
bool is_retried(const Resource& resource);

/// See model::FailureTimes. Nothing if the DC has not seen the resource fail on the node.
std::optional<std::int64_t> measured_failure_time(const Status& status, const Resource& resource,
                                                  NodeId node);

/// See model::kOptionalMember.
bool is_optional_member(const Resource& resource);

/// Whether the start has failed on the node, and only the fading of that failure reopens the node.
bool awaits_repair(const Status& status, RscId id, NodeId node);

/// Whether the fail count is among Status::kept_failures.
bool is_kept(const Status& status, const Resource& resource, NodeId node);

/// The reason of the demand that clears a fail count because of its age.
inline constexpr std::string_view kExpiredReason = "it expired";

/// How often the primitive has failed on the node since it last worked anywhere. It is 0 if the
/// controllers have not counted, as below protocol level 6.
std::int64_t failure_streak(const Status& status, RscId id, NodeId node);

/// The pause between the primitive's last failure and its next attempt, at least 1.
std::int64_t retry_pause_seconds(const Status& status, RscId id);

/// Asks for the entry's failures to be cleared if they are old and the cluster has recovered from
/// them. A default for failure-timeout would also make the cluster forget a failed stop.
void fade_failures(HistoryEntry& entry);

}  // namespace systole::policy
