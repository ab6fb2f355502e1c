#pragma once

#include <vector>

#include "fencing/core/event.h"

namespace systole::fencing {

/// The shortest schedule in which each node of `configuration` can use any of its levels in its
/// first turn, while the devices keep to their profiles. `devices` must be those of both nodes, so
/// that both get the same result.
Schedule turn_needs(const Configuration& configuration, const std::vector<Device>& devices);

}  // namespace systole::fencing
