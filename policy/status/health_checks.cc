#include "policy/status/health_checks.h"

#include <algorithm>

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

}  // namespace

void keep_restarts_of_checked_services(Status& status) {
  for (const FailedOperation& failure : status.failures) {
    const Resource& check = status.resource(failure.resource);
    if (!check.launcher || !is_health_check(check) || check.failure_ignored ||
        is_active_on(check, failure.node)) {
      continue;
    }
    const RscId id = *check.launcher;
    const Resource& service = status.resource(id);
    if (!is_active_on(service, failure.node) || has_operation_since(service, failure)) continue;
    status.demands.push_back({Demand::Kind::kStop, id, failure.node, "stop", 0, "container"});
  }
}

}  // namespace systole::policy
