#include "policy/status/stateless.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/model/scalars.h"
#include "policy/status/health_checks.h"
#include "policy/status/node_identity.h"
#include "policy/status/queries.h"
#include "policy/status/unsure_states.h"

namespace systole::policy {

bool is_declared_stateless(const Resource& resource) {
  const auto value = resource.meta.find("stateless");
  if (!value || !model::is_true(*value)) return false;
  return resource.is_primitive() && (resource.instance < 0 || is_health_check(resource)) &&
         !resource.internal && !resource.allow_migrate && !resource.is_fence_device() &&
         !resource.is_remote_connection && !resource.removed &&
         !base::equal_ignoring_case(resource.agent.type, "filesystem");
}

bool is_stateless(const Resource& resource) {
  return !resource.needs_fencing() && is_declared_stateless(resource);
}

bool has_only_stateless_services(const Status& status) {
  const auto may_share_data = [](const Resource& resource) {
    if (resource.removed && resource.active_on.empty()) return false;
    return resource.is_primitive() && !resource.is_fence_device() && !is_stateless(resource);
  };
  return std::ranges::none_of(status.resources, may_share_data) &&
         std::ranges::any_of(status.resources, is_stateless);
}

bool awaits_fence_device(const Status& status, const Resource& primitive) {
  return status.options.fencing_enabled && !status.fencing_possible && !is_stateless(primitive);
}

bool is_abandoned_on(const Status& status, const Resource& resource, NodeId node) {
  const Node& at = status.node(node);
  if (at.is_remote_kind() || at.maintenance || !resource.managed) return false;
  const bool has_lost_controller =
      at.unclean && at.state != nullptr && process_time(at.state->crmd) <= 0;
  return (!at.online || has_lost_controller) && is_stateless(resource);
}

std::vector<NodeId> nodes_before_split(const Status& status, RscId id) {
  const Resource& resource = status.resource(id);
  std::vector<NodeId> lost;
  for (const HistoryLink& link : resource.history) {
    if (status.node(link.node).unclean && is_abandoned_on(status, resource, link.node) &&
        may_still_run(status, id, link)) {
      lost.push_back(link.node);
    }
  }
  return lost.empty() ? resource.active_on : lost;
}

bool has_failed_on(const Status& status, RscId id, NodeId node) {
  return status.resource(id).failed && std::ranges::any_of(status.demands, [&](const Demand& each) {
           return each.kind == Demand::Kind::kStop && each.resource == id && each.node == node;
         });
}

bool keeps_copy_on(const Resource& resource, std::optional<NodeId> target) {
  return resource.active_on.size() > 1 && target && is_active_on(resource, *target) &&
         resource.managed && resource.multiple_active == MultipleActive::kStopUnexpected &&
         is_stateless(resource);
}

}  // namespace systole::policy
