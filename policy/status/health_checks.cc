#include "policy/status/health_checks.h"

#include <algorithm>

#include "policy/status/fail_counts.h"
#include "policy/status/group_members.h"
#include "policy/status/history_keys.h"
#include "policy/status/queries.h"

namespace systole::policy {
namespace {

bool has_operation_since(const Resource& service, const FailedOperation& failure) {
  const auto is_later = [&](const model::HistoryOperation& op) {
    return op.interval_ms == 0 && (op.call_id == -1 || is_older(*failure.operation, op, true));
  };
  return std::ranges::any_of(service.history, [&](const HistoryLink& link) {
    return link.node == failure.node && std::ranges::any_of(link.entry->operations, is_later);
  });
}

std::vector<RscId> checked_programs(const Status& status, RscId id) {
  using model::AgentRole;
  const Resource& check = status.resource(id);
  std::vector<RscId> programs;
  if (!model::traits_of(check.agent).is(AgentRole::kCheck) || !check.parent ||
      !status.resource(*check.parent).is_group())
    return programs;
  for (const RscId member : status.resource(*check.parent).children) {
    if (member == id) break;
    const model::AgentTraits traits = model::traits_of(status.resource(member).agent);
    if (!traits.is(AgentRole::kCheck) && !traits.is(AgentRole::kAddress) &&
        !traits.is(AgentRole::kMount) && !traits.is(AgentRole::kVolume))
      programs.push_back(member);
  }
  return programs;
}

/// The check's launcher and the programs after it. After its first failure on the node, it is only
/// the last program before the check, so that a web server restarts before its database does.
std::vector<RscId> restarted_for(const Status& status, RscId failed, NodeId node) {
  const RscId launcher = status.resource(failed).launcher.value_or(failed);
  const std::vector<RscId> programs = checked_programs(status, failed);
  if (programs.empty() || status.resource(launcher).parent != status.resource(failed).parent)
    return {launcher};
  if (recorded_fail_count(status, failed, node).count.value() <= 1) return {programs.back()};
  std::vector<RscId> ids = {launcher};
  // The group restarts the others by itself.
  for (std::size_t at = 1; at < programs.size(); ++at) {
    if (programs[at] > launcher && fails_alone(status.resource(programs[at - 1])))
      ids.push_back(programs[at]);
  }
  return ids;
}

}  // namespace

std::optional<RscId> first_checked_program(const Status& status, RscId check) {
  const std::vector<RscId> programs = checked_programs(status, check);
  return programs.empty() ? std::nullopt : std::optional(programs.front());
}

void restart_checked_services(Status& status) {
  for (const FailedOperation& failure : status.failures) {
    const Resource& check = status.resource(failure.resource);
    if (!check.launcher || !is_health_check(check) || failure.rc == rc::kDegraded) continue;
    const bool has_stopped = !check.failure_ignored && !is_active_on(check, failure.node);
    if (!has_stopped && !status.failed_checks.contains({failure.resource, failure.node})) continue;
    for (const RscId id : restarted_for(status, failure.resource, failure.node)) {
      const Resource& service = status.resource(id);
      if (is_active_on(service, failure.node) && !has_operation_since(service, failure))
        status.demands.push_back({Demand::Kind::kStop, id, failure.node, "stop", 0, "container"});
    }
  }
}

}  // namespace systole::policy
