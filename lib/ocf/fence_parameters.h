#pragma once

#include <vector>

#include "lib/ocf/cluster_option.h"

namespace systole::ocf {

/// The parameters that every fence device takes and that the fencer reads, not the agent. All have
/// a default. A duration has the type "time", which is the name that older clients know.
std::vector<ClusterOption> fence_parameters();

}  // namespace systole::ocf
