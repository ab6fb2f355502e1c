#pragma once

#include <set>
#include <string>
#include <vector>

#include "crmd/core/transition/coordination_state.h"

/// Nothing starts or is promoted on a node while its fencing is in flight, whoever asked for it
/// (rule 12 of decision 0032).
namespace systole::crmd {

/// The targets of this controller's unfinished requests, and those that the local fencer reports.
std::set<std::string> fence_targets(const TransitionContext& state);

/// The local fencer has reported the targets of all fencings that are in flight.
void on_fencings_in_flight(const TransitionContext& state, const std::vector<std::string>& targets);

}  // namespace systole::crmd
