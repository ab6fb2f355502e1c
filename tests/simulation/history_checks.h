#pragma once

#include "tests/simulation/cluster.h"
#include "tests/simulation/installation.h"
#include "tests/simulation/service_truth.h"

namespace systole::simulation {

/// Reads the merged history with the real queries, and compares it with the truth. The cluster must
/// be healed and quiet. doc/internals/simulation.md lists the promises.
HistoryTotals check_history(Installation& at, const ServiceTruth& truth);

}  // namespace systole::simulation
