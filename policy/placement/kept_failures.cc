#include "policy/placement/kept_failures.h"

#include <algorithm>

#include "lib/model/failure_policy.h"
#include "policy/placement/failure_bans.h"
#include "policy/placement/working.h"
#include "policy/status/fail_counts.h"
#include "policy/status/queries.h"
#include "policy/status/retry_policy.h"

namespace systole::policy {
namespace {

/// Whether the primitive had a ban on the node, and only time has ended it.
bool has_ban_expired(const Status& status, RscId id, NodeId node) {
  const Resource& resource = status.resource(id);
  if (!resource.is_primitive() || resource.is_fence_device() || !is_retried(resource)) return false;
  const base::Score count = fail_count(status, id, node, Expiry::kIgnored).count;
  if (resource.migration_threshold.value() == 0 || count < resource.migration_threshold ||
      resource.failure_ignored) {
    return false;
  }
  const auto runs_there = [&](RscId other) {
    return status.resource(other).executor_name() == resource.executor_name();
  };
  if (std::ranges::any_of(status.node(node).active, runs_there)) return false;
  bool has_expired = !has_reached_threshold(status, id, node);
  for (const Demand& demand : status.demands) {
    if (demand.kind != Demand::Kind::kClearFailures || demand.node != node) continue;
    if (demand.resource != id && status.resource(demand.resource).launcher != id) continue;
    if (demand.reason != kExpiredReason) return false;
    has_expired = true;
  }
  return has_expired;
}

/// Whether the resource has recently failed on any node. Its next failure would take it, and what
/// it needs, to a node without a ban.
bool keeps_failing(const Status& status, const FailureBans::Ban& ban) {
  const Resource& resource = status.resource(ban.resource);
  const auto last_on = [&](NodeId node) {
    return fail_count(status, ban.resource, node, Expiry::kIgnored).last_failure;
  };
  std::int64_t last = 0;
  for (const NodeId node : status.node_order)
    last = std::max(last, measured_failure_time(status, resource, node).value_or(last_on(node)));
  std::int64_t quiet = model::kFadeSeconds;
  if (resource.failure_timeout_ms > 0) {
    quiet = model::to_seconds(resource.failure_timeout_ms);
    // A short timeout can pass in the pause between two attempts on another node.
    const auto is_outlasted = [&](NodeId node) {
      // If only the newest ban of a stopped resource ended, no other node would get its turn.
      const bool counts = node == ban.node || (resource.active_on.empty() &&
                                               has_ban_expired(status, ban.resource, node));
      return counts && last > last_on(node) + quiet;
    };
    if (std::ranges::any_of(status.node_order, is_outlasted)) quiet += kLongestRetryPauseSeconds;
  }
  status.next_change.consider(last + quiet, status.snapshot->now);
  return last + quiet > status.snapshot->now;
}

/// The failures of a health check count for the resource that it checks.
FailCountIds counts_behind(const Status& status, const FailureBans::Ban& ban) {
  const Resource& resource = status.resource(ban.resource);
  FailCountIds ids = {{std::string(resource.executor_name()), ban.node}};
  for (const RscId check : resource.launched)
    ids.emplace(status.resource(check).executor_name(), ban.node);
  return ids;
}

}  // namespace

FailCountIds failures_to_keep(const Status& status) {
  FailCountIds kept;
  std::set<FailCountIds> candidates;
  for (const NodeId node : status.node_order) {
    if (!has_fail_counts(status.node(node))) continue;
    for (std::uint32_t i = 0; i < status.resources.size(); ++i) {
      const RscId id(i);
      if (!has_ban_expired(status, id, node)) continue;
      const RscId checked = status.resource(id).launcher.value_or(id);
      FailCountIds counts = counts_behind(status, {checked, node});
      if (!keeps_failing(status, {checked, node})) candidates.insert(counts);
      kept.merge(counts);
    }
  }
  if (candidates.empty()) return kept;
  const Status unchanged = read_status(*status.snapshot, Reasons::kNone, kept);
  const Placement before = place(unchanged);
  const auto is_harmless = [&](const Status& trial) {
    // An expired failure can change how many instances of a clone the records show.
    return trial.resources.size() != unchanged.resources.size() ||
           interrupted(trial, before, place(trial)).empty();
  };
  const auto release = [&](const std::set<FailCountIds>& bans) {
    FailCountIds rest = kept;
    for (const FailCountIds& counts : bans) {
      for (const auto& count : counts) rest.erase(count);
    }
    if (!is_harmless(read_status(*status.snapshot, Reasons::kNone, rest))) return false;
    kept = std::move(rest);
    return true;
  };
  if (release(candidates) || candidates.size() == 1) return kept;
  for (const FailCountIds& counts : candidates) release({counts});
  return kept;
}

}  // namespace systole::policy
