#pragma once

#include <set>
#include <vector>

#include "policy/placement/placement.h"

/// Which resources the retry policy must leave alone (decision 0050).
namespace systole::policy {

/// Whether the primitive runs without a failure on one node that is online.
bool works(const Status& status, RscId id);

/// Whether `placement` leaves a working primitive on its node, and does not demote it.
bool stays(const Status& status, const Placement& placement, RscId id);

/// The working primitives that `after` interrupts and `before` does not, except for fence devices.
std::vector<RscId> interrupted(const Status& status, const Placement& before,
                               const Placement& after);

/// The `broken` primitives, with the addresses and disks that serve no working program.
std::set<RscId> with_idle_supports(const Status& status, const Placement& placement,
                                   std::set<RscId> broken);

/// The other primitives that mandatory orders keep from running without those of `broken`. An
/// instance of a clone keeps nothing from running, because another instance may work.
std::set<RscId> ordered_after(const Status& status, const std::set<RscId>& broken);

/// Whether the clone has working instances, which all stay, and only attempts change the others.
/// What is ordered after it then has no reason to restart.
bool changes_only_by_attempts(const Status& status, const Placement& placement, RscId clone);

}  // namespace systole::policy
