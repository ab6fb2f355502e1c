#pragma once

#include <functional>
#include <span>
#include <vector>

#include "policy/placement/placement.h"

namespace systole::policy {

/// Among nodes with equal scores, a resource goes to the one that was given the fewest resources
/// before. Without a placement strategy or remote nodes, this load is the only way in which
/// unconnected resources affect each other's placement. A caller that plans for a part of the
/// cluster can follow it and add the load of the rest.
struct LoadWatch {
  /// Called before each top-level resource is placed. It may change PlacedNode::load.
  std::function<void(const Resource& next, std::span<PlacedNode> nodes)> before;
  /// The resources that might have been placed otherwise with other loads.
  std::vector<RscId> swayed = {};
  /// How often all resources were placed. A plan repeats that if an order rules a placement out.
  int placements = 0;
};

/// `watch` may be null.
Placement place(const Status& status, LoadWatch* watch);

}  // namespace systole::policy
