#pragma once

#include <vector>

#include "policy/actions/action_plan.h"

namespace systole::policy {

/// A node on which an order keeps every instance of a clone from starting.
struct BlockedNode {
  RscId clone;
  NodeId node;
};

/// Placement does not know orders, so it can give a node an instance that an interleaved order does
/// not let start there. The clone then counts as starting in every plan, and every plan restarts
/// what is ordered after it. What is colocated with the clone is put beside an instance that never
/// runs. Returns the nodes of the clones to which `plan` does either.
std::vector<BlockedNode> find_blocked_instances(const ActionPlan& plan);

}  // namespace systole::policy
