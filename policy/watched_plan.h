#pragma once

#include "policy/placement/load_watch.h"
#include "policy/plan.h"

namespace systole::policy {

/// The same as plan(snapshot), with a watch on the nodes' loads.
Plan watched_plan(const model::Snapshot& snapshot, LoadWatch& watch);

}  // namespace systole::policy
