#include <algorithm>
#include <set>
#include <tuple>

#include "lib/model/failure_policy.h"
#include "lib/model/scalars.h"
#include "policy/placement/working.h"
#include "policy/status/fail_counts.h"
#include "policy/status/queries.h"
#include "policy/status/retry_policy.h"
#include "policy/view/parts.h"

namespace systole::policy::view {
namespace {

/// A probe that finds the software missing has only shown that the resource does not run there.
bool is_harmless_probe(const FailedOperation& failure) {
  const model::HistoryOperation& operation = *failure.operation;
  return operation.operation == "monitor" && operation.interval_ms == 0 &&
         (failure.rc == rc::kNotInstalled || failure.rc == rc::kInvalidParameter ||
          failure.status == op_status::kNotInstalled);
}

Failure describe_failure(const Status& status, const FailedOperation& source) {
  const model::HistoryOperation& operation = *source.operation;
  Failure failure;
  failure.resource = status.resource(source.resource).executor_name();
  failure.node = status.node(source.node).name;
  failure.operation = operation.operation;
  failure.interval = std::chrono::milliseconds(operation.interval_ms);
  failure.exit_code = model::ExitCode{source.rc};
  failure.execution_status =
      model::execution_status(source.status).value_or(model::ExecutionStatus::kUnknown);
  failure.exit_reason = unless_empty(operation.exit_reason);
  failure.time = recorded_time(operation.last_change);
  if (const auto duration = model::leading_integer(operation.exec_time)) {
    failure.duration = std::chrono::milliseconds(*duration);
  }
  return failure;
}

/// A resource that crashes again and again keeps the cluster degraded, and a monitoring system that
/// asks once a minute sees each failure.
constexpr std::chrono::seconds kRecentFailure{60};

/// `source` is one of the two records of a failure.
bool is_over(const Status& status, const FailedOperation& source, const Failure& failure) {
  const policy::Resource& resource = status.resource(source.resource);
  const bool is_last_result = failure.interval.count() > 0 && is_active_on(resource, source.node) &&
                              !source.operation->id.ends_with("_last_failure_0");
  const TableCell& cell = status.tables.at(source.resource, source.node);
  if (is_last_result || !works(status, source.resource) || resource.start_pending ||
      (cell.present && cell.score.is_minus_infinity()))
    return false;
  if (!failure.time) return true;
  const auto end = failure.time->time_since_epoch() + kRecentFailure +
                   failure.duration.value_or(std::chrono::milliseconds());
  return std::chrono::seconds(status.snapshot->now) >= end;
}

std::optional<Time> failed_since(const Status& status, RscId id) {
  std::optional<Time> latest;
  for (const FailedOperation& failure : status.failures) {
    if (failure.resource != id || failure.operation == nullptr) continue;
    const std::vector<NodeId>& active = status.resource(id).active_on;
    if (std::ranges::find(active, failure.node) == active.end()) continue;
    latest = std::max(latest, recorded_time(failure.operation->last_change));
  }
  return latest;
}

/// The newest stop is not enough: the resource may have run since then on a node whose history was
/// erased. Such a node is still offline, or it has probed the resource after the stop.
std::optional<Time> stopped_since(const Status& status, RscId id) {
  if (!std::ranges::all_of(status.nodes, &policy::Node::online)) return std::nullopt;
  std::optional<Time> stopped;
  std::optional<Time> newest;
  for (const HistoryLink& link : status.resource(id).history) {
    for (const model::HistoryOperation& operation : link.entry->operations) {
      const std::optional<Time> time = recorded_time(operation.last_change);
      newest = std::max(newest, time);
      if (operation.operation == "stop" && operation.rc == rc::kOk) {
        stopped = std::max(stopped, time);
      }
    }
  }
  return stopped == newest ? stopped : std::nullopt;
}

}  // namespace

std::vector<Failure> list_failures(const Status& status) {
  std::vector<Failure> failures;
  // The history holds a failure twice: as the operation's result and as the last failure.
  std::map<std::tuple<std::string, std::string, std::string, std::int64_t>, std::size_t> positions;
  for (const FailedOperation& source : status.failures) {
    if (source.operation == nullptr || !status.node(source.node).online) continue;
    if (is_harmless_probe(source)) continue;
    Failure failure = describe_failure(status, source);
    failure.is_over = is_over(status, source, failure);
    const auto [position, is_new] = positions.try_emplace(
        {failure.resource, failure.node, failure.operation, failure.interval.count()},
        failures.size());
    if (is_new) {
      failures.push_back(std::move(failure));
      continue;
    }
    Failure& known = failures[position->second];
    known.is_over = failure.is_over = known.is_over && failure.is_over;
    if (failure.time > known.time) known = std::move(failure);
  }
  return failures;
}

std::vector<FailCount> list_fail_counts(const Status& status) {
  std::vector<FailCount> counts;
  std::set<model::Text> seen;
  for (const RscId id : ordered_primitives(status)) {
    const policy::Resource& resource = status.resource(id);
    if (resource.removed || !seen.insert(resource.executor_name()).second) continue;
    for (std::uint32_t i = 0; i < status.nodes.size(); ++i) {
      const policy::FailCount recorded = fail_count(status, id, NodeId(i), Expiry::kApplied);
      if (recorded.count.value() <= 0) continue;
      FailCount& count = counts.emplace_back();
      count.resource = resource.executor_name();
      count.node = status.nodes[i].name;
      count.count = recorded.count;
      // With the retry policy, no count keeps the resource off a node that it needs.
      if (resource.migration_threshold.value() > 0 && !is_retried(resource)) {
        count.threshold = resource.migration_threshold;
      }
      count.awaits_repair =
          works(status, id) && !clone_of(status, id) &&
          status.snapshot->now < recorded.last_failure + model::kFadeSeconds &&
          (awaits_repair(status, id, NodeId(i)) || is_kept(status, resource, NodeId(i)));
      count.last_failure = recorded_time(recorded.last_failure);
    }
  }
  return counts;
}

std::optional<Time> state_since(const Status& status, RscId id, ResourceState state) {
  if (state == ResourceState::kFailed) return failed_since(status, id);
  if (state == ResourceState::kStopped) return stopped_since(status, id);
  return std::nullopt;
}

}  // namespace systole::policy::view
