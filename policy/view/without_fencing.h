#pragma once

#include <algorithm>

#include "policy/view/view.h"

namespace systole::policy::view {

/// Whether the cluster has no fence device and needs none, because all its services are stateless.
inline bool runs_without_fencing(const View& view) {
  // With a device, an online cluster node can be fenced even without quorum.
  const auto has_no_device = [](const Node& node) {
    return node.kind == NodeKind::kCluster && node.state == NodeState::kOnline &&
           !node.can_be_fenced && !node.fence_obstacle;
  };
  return view.cluster.fencing_enabled && !view.cluster.lacks_fence_device && !view.partial &&
         std::ranges::any_of(view.nodes, has_no_device);
}

}  // namespace systole::policy::view
