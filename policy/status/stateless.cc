#include "policy/status/stateless.h"

#include <algorithm>
#include <cstdint>

#include "lib/model/scalars.h"
#include "lib/model/stateless.h"
#include "policy/status/node_identity.h"
#include "policy/status/queries.h"
#include "policy/status/unsure_states.h"

namespace systole::policy {
namespace {

/// The time of the start, or of a later probe or reload that has replaced its record. Stream
/// positions cannot be used here, because a node that boots alone counts them from the beginning.
std::optional<std::int64_t> known_active_since(const model::HistoryResource& record) {
  std::optional<std::int64_t> since;
  for (const model::HistoryOperation& operation : record.operations) {
    if (operation.interval_ms == 0) since = std::max(since, operation.last_change);
  }
  return since;
}

}  // namespace

bool is_declared_stateless(const Resource& resource) {
  const auto value = resource.meta.find("stateless");
  if (!value || !model::is_true(*value)) return false;
  return resource.is_primitive() && !resource.internal && !resource.removed &&
         model::may_be_stateless({.traits = model::traits_of(resource.agent),
                                  .is_instance = resource.instance >= 0,
                                  .migrates = resource.allow_migrate,
                                  .is_node = resource.is_remote_connection});
}

bool is_stateless(const Resource& resource) {
  return !resource.needs_fencing() && is_declared_stateless(resource);
}

bool needs_no_fence_device(const Resource& resource) {
  const bool is_harmless_instance = resource.instance >= 0 && !resource.needs_fencing() &&
                                    model::is_true(resource.meta.value_or("stateless", "")) &&
                                    !model::traits_of(resource.agent).shares_data;
  return is_harmless_instance || is_stateless(resource);
}

bool has_only_stateless_services(const Status& status) {
  const auto may_share_data = [](const Resource& resource) {
    if (resource.removed && resource.active_on.empty()) return false;
    return resource.is_primitive() && !resource.is_fence_device() &&
           !needs_no_fence_device(resource);
  };
  return std::ranges::none_of(status.resources, may_share_data) &&
         std::ranges::any_of(status.resources, needs_no_fence_device);
}

bool awaits_fence_device(const Status& status, const Resource& primitive) {
  return status.options.fencing_enabled && !status.fencing_possible &&
         !needs_no_fence_device(primitive);
}

bool is_abandoned_on(const Status& status, const Resource& resource, NodeId node) {
  const Node& at = status.node(node);
  // Node::maintenance is also set for a node that has only kept its services.
  const bool is_in_maintenance =
      at.maintenance && model::is_true(at.attributes.value_or("maintenance", "false"));
  if (at.is_remote_kind() || is_in_maintenance || !resource.managed) return false;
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
  return std::ranges::any_of(status.demands, [&](const Demand& each) {
    return each.kind == Demand::Kind::kStop && each.resource == id && each.node == node &&
           (status.resource(id).failed || each.reason == "container");
  });
}

bool keeps_copy_on(const Resource& resource, std::optional<NodeId> target) {
  return resource.active_on.size() > 1 && target && is_active_on(resource, *target) &&
         resource.managed && resource.multiple_active == MultipleActive::kStopUnexpected &&
         is_stateless(resource);
}

std::optional<NodeId> node_of_oldest_copy(const Status& status, RscId id) {
  const Resource& resource = status.resource(id);
  std::optional<NodeId> oldest;
  std::int64_t oldest_since = 0;
  for (const HistoryLink& link : resource.history) {
    if (!keeps_copy_on(resource, link.node) || has_failed_on(status, id, link.node)) continue;
    if (!status.node(link.node).online || status.node(link.node).unclean) continue;
    const std::optional<std::int64_t> since = known_active_since(*link.entry);
    if (!since || (oldest && *since >= oldest_since)) continue;
    oldest = link.node;
    oldest_since = *since;
  }
  return oldest;
}

}  // namespace systole::policy
