#pragma once

#include <vector>

#include "fencing/core/event.h"

namespace systole::fencing {

/// The shortest schedule in which each node of `configuration` can use any of its levels in its
/// first turn, while the devices keep to their profiles. `devices` must be those of both nodes, so
/// that both get the same result.
Schedule turn_needs(const Configuration& configuration, const std::vector<Device>& devices);

/// The length of a turn if nothing else decides the race of two nodes.
inline constexpr milliseconds kDefaultTurn{15000};

/// Whether each node has a device that cuts it off, and the delays of these devices are fixed and
/// equal. Without turns, two nodes would then switch each other off.
bool fence_at_the_same_time(const Configuration& configuration, const std::vector<Device>& devices);

}  // namespace systole::fencing
