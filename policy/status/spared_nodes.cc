#include "policy/status/spared_nodes.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/model/spared_nodes.h"
#include "policy/status/operation_meta.h"

namespace systole::policy {

bool has_kept_services(const Node& node) {
  return !node.online && !node.unclean &&
         !node.attributes.value_or(model::kKeptServicesAttribute, "").empty();
}

bool is_stop_spared(const Status& status, RscId id, NodeId node) {
  const Node& at = status.node(node);
  const auto is_marked = [&](const HistoryLink& link) {
    return link.node == node &&
           !at.attributes.value_or(model::spared_stop_attribute(link.entry->id), "").empty();
  };
  if (!has_kept_services(at) && std::ranges::none_of(status.resource(id).history, is_marked))
    return false;
  const AttributeTable meta = operation_meta(status, id, "stop", 0);
  return on_fail_of(status, id, "stop", 0) == OnFail::kFence &&
         !base::equal_ignoring_case(meta.value_or("on-fail", ""), "fence");
}

/// After a timeout or a general error, the member may have started a process that uses the others.
bool is_blocked_mistake(const Status& status, RscId id, NodeId node) {
  const auto shows_mistake = [&](const HistoryLink& link) {
    const std::string attribute = model::spared_stop_attribute(link.entry->id);
    return link.node == node &&
           status.node(node).attributes.value_or(attribute, "") == model::kRefused;
  };
  const Resource& resource = status.resource(id);
  return resource.blocked && std::ranges::any_of(resource.history, shows_mistake) &&
         is_stop_spared(status, id, node);
}

}  // namespace systole::policy
