#pragma once

#include "policy/status/queries.h"
#include "policy/status/status.h"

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

}  // namespace systole::policy
