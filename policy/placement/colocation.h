#pragma once

#include <vector>

#include "policy/status/status.h"

namespace systole::policy {

/// "`dependent` runs where `primary` does", or with a negative score, where it does not.
struct Colocation {
  model::Text id;
  RscId dependent;
  RscId primary;
  Role dependent_role = Role::kUnknown;  ///< kUnknown: any
  Role primary_role = Role::kUnknown;
  model::Text node_attribute;  ///< empty: the node itself
  base::Score score;
  bool influence = true;   ///< the dependent's wishes count for the primary
  bool configured = true;  ///< by a constraint, not implied by a group or container

  bool mandatory() const { return score.is_infinite(); }
};

/// A long set of resources that keep away from one another. It has no colocation for each pair:
/// a member gets colocations with a few earlier ones when those have been placed.
struct ApartSet {
  model::Text id;
  std::vector<RscId> members;
  Role role = Role::kUnknown;  ///< kUnknown: any
  base::Score score;           ///< negative
};

using ColocationList = std::vector<const Colocation*>;

}  // namespace systole::policy
