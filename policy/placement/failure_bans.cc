#include "policy/placement/failure_bans.h"

#include <algorithm>
#include <tuple>

#include "lib/base/strings.h"
#include "lib/model/carrier.h"
#include "policy/status/fail_counts.h"
#include "policy/status/queries.h"
#include "policy/status/retry_policy.h"

namespace systole::policy {
namespace {

bool is_clearing(const Status& status, RscId rsc, NodeId node) {
  return std::any_of(status.demands.begin(), status.demands.end(), [&](const Demand& demand) {
    if (demand.kind != Demand::Kind::kClearFailures || demand.node != node) return false;
    // The failures of a health check count for the resource that it checks.
    const Resource& cleared = status.resource(demand.resource);
    return demand.resource == rsc || (cleared.launcher == rsc && is_retried(cleared));
  });
}

/// Whether an attempt has succeeded there. The instances of an anonymous clone share their bans.
bool works_again_on(const Status& status, const Resource& resource, NodeId node) {
  const auto is_failed = [&](RscId id) { return status.resource(id).failed; };
  return std::ranges::any_of(status.node(node).active, [&](RscId id) {
    const Resource& active = status.resource(id);
    return active.executor_name() == resource.executor_name() && !active.failed &&
           std::ranges::none_of(active.launched, is_failed);
  });
}

/// The last failure of any part of a service on one node.
struct LatestFailure {
  NodeId node;
  RscId resource;
  std::int64_t time = 0;
};

LatestFailure latest_failure(const Status& status, RscId service, NodeId node) {
  LatestFailure latest{node, service};
  const auto consider = [&](RscId id) {
    const std::int64_t time = recorded_fail_count(status, id, node).last_failure;
    if (time > latest.time) latest = {node, id, time};
  };
  for_each_primitive(status, service, [&](RscId id) {
    consider(id);
    for (const RscId launched : status.resource(id).launched) consider(launched);
  });
  return latest;
}

/// Whether the resource had been working until this failure, which a restart will probably cure.
bool is_single_crash(const Status& status, const LatestFailure& latest) {
  const auto has_other_streak = [&](NodeId node) {
    return failure_streak(status, latest.resource, node) != (node == latest.node ? 1 : 0);
  };
  const auto is_failed_attempt = [&](const FailedOperation& failure) {
    return failure.node == latest.node && failure.operation != nullptr &&
           failure.operation->interval_ms == 0 &&
           status.resource(failure.resource).base_id == status.resource(latest.resource).base_id;
  };
  return std::ranges::none_of(status.node_order, has_other_streak) &&
         std::ranges::none_of(status.failures, is_failed_attempt);
}

std::int64_t end_of_pause(const Status& status, const LatestFailure& latest) {
  // The service must not stay down for as long as a clock is wrong.
  const bool is_far_ahead = latest.time > status.snapshot->now + kLongestRetryPauseSeconds;
  if (is_far_ahead || is_single_crash(status, latest)) return 0;
  return latest.time + retry_pause_seconds(status, latest.resource);
}

/// Whether the node may be cut off from a peer that runs the resource. Unless the start needs a
/// fencing, an attempt just after the carrier's return would then run a second copy.
bool must_await_carrier(const Status& status, RscId id, NodeId node) {
  const Resource& resource = status.resource(id);
  const model::Text lacking = status.node(node).attributes.value_or(model::kNoCarrierAttribute, "");
  return !resource.needs_fencing() &&
         std::ranges::count(base::split(lacking, " "), resource.base_id) > 0;
}

bool lacks_node(const Status& status, const Placement& placement, RscId id) {
  const PlacedResource& placed = placement.resource(id);
  const Resource& resource = status.resource(id);
  return !placed.node && placed.managed && !resource.removed &&
         resource.next_role != Role::kStopped;
}

struct RetryAttempt {
  NodeId node;
  std::int64_t due = 0;
};

/// The best comes first. The nodes take turns, because a repair may have reached only one of them.
/// They share one pause, unless each is meant to run an instance.
std::vector<RetryAttempt> list_attempts(const Status& status, RscId service,
                                        const std::vector<NodeId>& nodes) {
  if (nodes.empty()) return {};
  std::vector<LatestFailure> failures;
  failures.reserve(nodes.size());
  for (const NodeId node : nodes) failures.push_back(latest_failure(status, service, node));
  const LatestFailure newest = std::ranges::max(failures, {}, &LatestFailure::time);
  const bool stays = is_single_crash(status, newest);
  std::ranges::sort(failures, {}, [&](const LatestFailure& each) {
    return std::tuple(stays && each.node != newest.node, each.time, each.node);
  });
  const Resource& top = status.resource(service);
  const bool has_instances = top.is_clone() || top.is_bundle();
  std::vector<RetryAttempt> attempts;
  attempts.reserve(failures.size());
  for (const LatestFailure& each : failures) {
    attempts.push_back({each.node, end_of_pause(status, has_instances ? each : newest)});
  }
  return attempts;
}

}  // namespace

bool has_fail_counts(const Node& node) {
  return std::any_of(node.attributes.begin(), node.attributes.end(), [](const auto& attribute) {
    return attribute.name.starts_with("fail-count-");
  });
}

bool has_reached_threshold(const Status& status, RscId id, NodeId node) {
  const Resource& rsc = status.resource(id);
  if (rsc.migration_threshold.value() == 0 || rsc.failure_ignored) return false;
  const FailCount failed = fail_count(status, id, node, Expiry::kApplied);
  if (failed.count.value() <= 0 || failed.count < rsc.migration_threshold) return false;
  return !is_clearing(status, id, node);
}

FailureBans::FailureBans(const Status& status) : status_(&status) {
  for (const NodeId node : status.node_order) {
    if (!has_fail_counts(status.node(node))) continue;
    for (std::uint32_t i = 0; i < status.resources.size(); ++i) {
      const RscId id(i);
      const Resource& resource = status.resource(id);
      if (!resource.is_primitive() || !has_reached_threshold(status, id, node)) continue;
      if (is_retried(resource)) {
        if (works_again_on(status, resource, node)) {
          if (is_active_on(resource, node)) on_trial_.push_back({id, node});
          continue;
        }
        retried_[top_of(status, id, true)].push_back({id, node});
      }
      all_.push_back({id, node});
      in_force_.emplace(id, node);
    }
  }
}

std::vector<FailureBans::Ban> FailureBans::list() const {
  std::vector<Ban> bans = all_;
  std::erase_if(bans, [&](const Ban& ban) { return !contains(ban.resource, ban.node); });
  return bans;
}

std::vector<NodeId> FailureBans::closed_nodes(const std::vector<Ban>& bans,
                                              const Placement& placement) const {
  const auto is_homeless = [&](const Ban& ban) {
    return lacks_node(*status_, placement, ban.resource);
  };
  std::vector<NodeId> nodes;
  if (std::ranges::none_of(bans, is_homeless)) return nodes;
  for (const Ban& ban : bans) {
    if (!contains(ban.resource, ban.node) || !placement.node(ban.node).available()) continue;
    // A failed stop and on-fail exclude nodes in a way that no attempt overrides.
    const TableCell& cell = status_->tables.at(ban.resource, ban.node);
    if (cell.present && cell.score.is_minus_infinity()) continue;
    if (must_await_carrier(*status_, ban.resource, ban.node)) continue;
    if (nodes.empty() || nodes.back() != ban.node) nodes.push_back(ban.node);
  }
  return nodes;
}

std::vector<RscId> FailureBans::homeless(const Placement& placement) const {
  std::vector<RscId> ids;
  for (const auto& [service, bans] : retried_) {
    for (const Ban& ban : bans) {
      if (lacks_node(*status_, placement, ban.resource)) ids.push_back(ban.resource);
    }
  }
  return ids;
}

std::vector<FailureBans::Attempt> FailureBans::due_attempts(const Placement& placement) const {
  const std::int64_t now = status_->snapshot->now;
  std::vector<Attempt> due;
  for (const auto& [service, bans] : retried_) {
    for (const RetryAttempt& attempt :
         list_attempts(*status_, service, closed_nodes(bans, placement))) {
      if (attempt.due > now) {
        status_->next_change.consider(attempt.due, now);
      } else if (!rejected_.contains({service, attempt.node})) {
        due.push_back({service, attempt.node});
        break;
      }
    }
  }
  return due;
}

void FailureBans::lift(const Attempt& attempt) {
  for (const Ban& ban : retried_.at(attempt.service)) in_force_.erase({ban.resource, attempt.node});
}

std::map<RscId, std::int64_t> FailureBans::next_attempts(const Placement& placement) const {
  std::map<RscId, std::int64_t> times;
  for (const auto& [service, bans] : retried_) {
    const std::vector<NodeId> nodes = closed_nodes(bans, placement);
    for (const RetryAttempt& attempt : list_attempts(*status_, service, nodes)) {
      if (attempt.due <= status_->snapshot->now) continue;
      std::int64_t& time = times.try_emplace(service, attempt.due).first->second;
      time = std::min(time, attempt.due);
    }
  }
  return times;
}

}  // namespace systole::policy
