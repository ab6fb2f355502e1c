#pragma once

#include <algorithm>
#include <optional>

#include "policy/status/queries.h"
#include "policy/status/status.h"

/// What cannot be running on a remote node or guest, whether or not it was probed.
namespace systole::policy {

/// Whether the primitive can run on this kind of node. Fence devices and connections need a cluster
/// node, and no machine runs inside of a guest.
inline bool can_run_on_kind(const Status& status, RscId id, NodeId node) {
  const Resource& resource = status.resource(id);
  const Node& at = status.node(node);
  if (!at.is_remote_kind()) return true;
  if (resource.is_fence_device() || resource.is_remote_connection) return false;
  return !at.is_guest() || !is_guest_container(status, id);
}

/// Whether the cluster has fenced this remote node or booted the machine of this guest, and has not
/// connected to it since.
inline bool is_booting(const Status& status, NodeId node) {
  if (status.node(node).fenced_since_start) return true;
  const std::optional<RscId> machine = container_of_node(status, node);
  const std::optional<RscId> connection = status.node(node).connection;
  if (!machine || !connection) return false;
  const Resource& link = status.resource(*connection);
  if (!link.active_on.empty() && !link.start_pending) return false;
  const auto has_start = [](const HistoryLink& record) {
    return std::ranges::any_of(record.entry->operations, [](const model::HistoryOperation& op) {
      return op.operation == "start";
    });
  };
  return std::ranges::any_of(status.resource(*machine).history, has_start);
}

}  // namespace systole::policy
