// Whether another node could take over a service that replicates its data.

#include <algorithm>

#include "policy/placement/placement.h"
#include "policy/status/queries.h"
#include "policy/view/parts.h"

namespace systole::policy::view {
namespace {

/// For the monitor to run, and for its score to arrive.
constexpr std::int64_t kScoreMarginSeconds = 5;

/// Agents such as PAF score the standbys only in the first monitor after a promotion.
bool awaits_first_scores(const Status& status, const policy::Resource& primitive) {
  for (const NodeId node : primitive.active_on) {
    const model::NodeState* state = status.node(node).state;
    if (state == nullptr) continue;
    const auto history =
        std::ranges::find(state->history, primitive.history_name(), &model::HistoryResource::id);
    if (history == state->history.end()) continue;
    std::int64_t promoted = 0;
    std::int64_t interval_ms = 0;
    for (const model::HistoryOperation& operation : history->operations) {
      if (operation.operation == "promote") promoted = operation.last_change.value_or(0);
      interval_ms = std::max(interval_ms, operation.interval_ms);
    }
    if (status.snapshot->now - interval_ms / 1000 - kScoreMarginSeconds < promoted) return true;
  }
  return false;
}

bool has_only_barred_standbys(const Plan& plan, const policy::Resource& clone) {
  const Status& status = *plan.status;
  bool has_promoted = false;
  bool has_barred = false;
  bool has_ready = false;
  for (const RscId instance : clone.children) {
    for_each_primitive(status, instance, [&](RscId id) {
      const policy::Resource& primitive = status.resource(id);
      if (primitive.active_on.empty() || primitive.failed) return;
      if (primitive.role == Role::kPromoted) {
        has_promoted = has_promoted || !awaits_first_scores(status, primitive);
      } else if (plan.placement->resource(instance).promotion.value() < 0) {
        has_barred = true;
      } else {
        has_ready = true;
      }
    });
  }
  return has_promoted && has_barred && !has_ready;
}

}  // namespace

void mark_missing_standbys(const Plan& plan, View& view) {
  for (const RscId id : plan.status->top_level) {
    const policy::Resource& clone = plan.status->resource(id);
    if (!clone.is_clone() || !clone.clone.promotable || clone.clone.promoted_max != 1) continue;
    const auto shown = std::ranges::find(view.resources, clone.id, &Resource::id);
    if (shown == view.resources.end() || shown->health != Health::kHealthy || !shown->managed ||
        !shown->should_run() || !has_only_barred_standbys(plan, clone)) {
      continue;
    }
    shown->lacks_standby = true;
    shown->health = Health::kDegraded;
  }
}

}  // namespace systole::policy::view
