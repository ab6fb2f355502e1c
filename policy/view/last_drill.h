#pragma once

#include "lib/model/snapshot.h"
#include "policy/view/view.h"

namespace systole::policy::view {

/// Nothing if the cluster has had no drill.
std::optional<Drill> find_last_drill(const model::Snapshot& snapshot);

}  // namespace systole::policy::view
