#pragma once

#include <optional>
#include <vector>

#include "lib/model/ties.h"
#include "policy/actions/action.h"
#include "policy/placement/placement.h"

namespace systole::policy {

struct ResourceTies {
  model::Ties ties;
  std::vector<model::Ties::UnitId> unit_by_resource;
};

/// The size of the result is linear in that of the configuration and of the remote nodes' history.
ResourceTies find_ties(const Status& status, const Placement& placement);

/// The unit that an action belongs to. The fencing of a guest belongs to the guest's connection.
std::optional<model::Ties::UnitId> unit_of(const Status& status, const ResourceTies& ties,
                                           const Action& action);

}  // namespace systole::policy
