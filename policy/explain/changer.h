#pragma once

#include "lib/model/snapshot.h"
#include "policy/explain/trial.h"

namespace systole::policy::explain {

/// Makes the change of `remedy` in `snapshot`, as an administrator would. `plan` is the plan that
/// the remedy belongs to, and was made from another snapshot. Returns false, and changes nothing,
/// if only the real cluster can show the effect.
bool apply_remedy(const Plan& plan, const Remedy& remedy, model::Snapshot& snapshot);

/// The resource that a location constraint must name to affect `rsc`: its clone or bundle, or
/// itself.
RscId constrained_as(const Status& status, RscId rsc);

/// The colocation that an entry of `rsc` comes from; null where none is known.
const Colocation* find_colocation(const Plan& plan, RscId rsc, const ScoreWhy& why);

}  // namespace systole::policy::explain
