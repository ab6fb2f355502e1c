#pragma once

#include <optional>
#include <set>

#include "policy/status/status.h"

namespace systole::crmd::facts {

/// Starts or promotions that wait for each other, so that the planner carries out none of them.
/// Resources that run already keep running, which hides the mistake until they must move.
struct OrderCycle {
  std::set<model::Text> constraints;  ///< the ids of its order constraints
  std::set<policy::RscId> resources;  ///< the top-level resources that it passes
};

/// One cycle among the order constraints and the orders within groups, if there is any. The time is
/// linear in the size of the configuration.
std::optional<OrderCycle> find_order_cycle(const policy::Status& status);

}  // namespace systole::crmd::facts
