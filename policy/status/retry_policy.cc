#include "policy/status/retry_policy.h"

#include <algorithm>
#include <array>

#include "lib/base/strings.h"
#include "lib/model/failure_policy.h"
#include "lib/model/optional_member.h"
#include "lib/model/scalars.h"
#include "policy/status/fail_counts.h"
#include "policy/status/history_entry.h"
#include "policy/status/queries.h"

namespace systole::policy {
namespace {

/// By the number of failures on each node. The first three need no pause between them. From then
/// on a pause is at most a second more than half the sum of the earlier ones, which leaves time for
/// the start: a service returns sooner after a fault than the fault has lasted.
constexpr std::array<std::int64_t, 16> kRetryPauses = {
    1, 1, 1, 1, 2, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48, kLongestRetryPauseSeconds};
constexpr std::int64_t kPauseWithoutStreak = 2;

bool has_own_failure_timeout(const Resource& resource) {
  return !base::equal_ignoring_case(resource.meta.value_or("failure-timeout", "default"),
                                    "default");
}

void demand_clearing(HistoryEntry& entry, std::string_view reason) {
  entry.status.demands.push_back(
      {Demand::Kind::kClearFailures, entry.id, entry.node, {}, 0, reason});
}

}  // namespace

std::optional<std::int64_t> measured_failure_time(const Status& status, const Resource& resource,
                                                  NodeId node) {
  const model::FailureTimes& times = status.snapshot->failure_times;
  const auto nodes = times.find(resource.executor_name());
  if (nodes == times.end()) return std::nullopt;
  const auto time = nodes->second.find(status.node(node).name);
  return time == nodes->second.end() ? std::nullopt : std::optional(time->second);
}

bool is_optional_member(const Resource& resource) {
  return model::is_true(resource.meta.value_or(model::kOptionalMember, ""));
}

bool awaits_repair(const Status& status, RscId id, NodeId node) {
  const Resource& resource = status.resource(id);
  // A fence device serves no client, so another attempt costs nothing.
  return is_retried(resource) && !has_own_failure_timeout(resource) &&
         !resource.is_fence_device() && !is_active_on(resource, node) &&
         has_fail_count(status, id, node, "start");
}

bool is_kept(const Status& status, const Resource& resource, NodeId node) {
  return !status.kept_failures.empty() &&
         status.kept_failures.contains({std::string(resource.executor_name()), node});
}

bool is_retried(const Resource& resource) {
  const model::Text value = resource.meta.value_or(model::kFailurePolicy, "");
  return base::equal_ignoring_case(value, model::kRetryPolicy) &&
         resource.reconnect_interval_ms == 0;
}

std::int64_t failure_streak(const Status& status, RscId id, NodeId node) {
  const std::string name = model::streak_attribute(status.resource(id).executor_name());
  const model::Text value = status.node(node).attributes.value_or(name, "0");
  return std::max(0, base::parse_score(value).value_or(base::Score()).value());
}

std::int64_t retry_pause_seconds(const Status& status, RscId id) {
  // Many logins with a wrong password can lock the account that a fencing needs.
  if (status.resource(id).is_fence_device()) return kLongestRetryPauseSeconds;
  std::int64_t failures = 0;
  std::int64_t nodes = 0;
  for (const NodeId node : status.node_order) {
    const std::int64_t streak = failure_streak(status, id, node);
    failures += streak;
    nodes += streak > 0 ? 1 : 0;
  }
  if (nodes == 0) return kPauseWithoutStreak;
  std::int64_t round = failures / nodes;
  // A higher threshold allows more restarts without a pause, and those take no time.
  const base::Score threshold = status.resource(id).migration_threshold;
  if (!threshold.is_plus_infinity()) round -= std::max(0, threshold.value() - kRetryThreshold);
  round = std::clamp<std::int64_t>(round, 1, std::ssize(kRetryPauses));
  return kRetryPauses.at(static_cast<std::size_t>(round - 1));
}

void fade_failures(HistoryEntry& entry) {
  const Resource& resource = entry.resource();
  if (!is_retried(resource) || resource.removed || has_own_failure_timeout(resource)) return;
  const Node& node = entry.at();
  if (!node.online || node.unclean || node.maintenance || !resource.managed) return;
  if (entry.on_fail != OnFail::kIgnore) {
    // No plan follows a recovery that goes as planned.
    note_change(entry.status, entry.status.snapshot->now + model::kFadeSeconds);
    return;
  }
  const FailCount counted = recorded_fail_count(entry.status, entry.id, entry.node);
  std::int64_t last = counted.count.value() > 0 ? counted.last_failure : 0;
  const bool is_measured = last > 0 && measured_failure_time(entry.status, resource, entry.node);
  for (const model::HistoryOperation& op : entry.record.operations) {
    if (op.status == op_status::kPending) return;
    const bool is_kept_copy = op.id.ends_with("_last_failure_0");
    const bool is_degraded = op.rc == rc::kDegraded || op.rc == rc::kDegradedPromoted;
    // The next failure of a check that still waits for an answer must not count as the first.
    if (is_degraded && !is_kept_copy && op.interval_ms > 0 && is_active_on(resource, entry.node))
      return;
    // A failed probe and a degraded result have no count.
    if (!is_measured && is_kept_copy && (entry.last_failure != nullptr || is_degraded)) {
      last = std::max(last, op.last_change.value_or(0));
    }
  }
  if (last <= 0) return;
  if (resource.agent != entry.record.agent) return demand_clearing(entry, "its agent has changed");
  if (is_kept(entry.status, resource, entry.node)) return;
  if (entry.status.snapshot->now < last + model::kFadeSeconds) {
    note_change(entry.status, last + model::kFadeSeconds);
    return;
  }
  demand_clearing(entry, kExpiredReason);
}

}  // namespace systole::policy
