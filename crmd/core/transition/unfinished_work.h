#pragma once

#include <vector>

#include "crmd/core/transition/coordination_state.h"
#include "lib/model/holds.h"

namespace systole::crmd {

/// Everything that a plan made now cannot rely on: the operations in flight, whichever coordinator
/// ordered them, and what the running transitions are still going to do.
std::vector<model::UnfinishedWork> list_unfinished_work(const TransitionContext& state);

/// Only what the running transitions have started or are still going to do.
std::vector<model::UnfinishedWork> list_remaining_work(const Coordination& coordination);

/// The stops and demotions that may still run on lost nodes.
std::vector<model::UnfinishedWork> list_abandoned_stops(const TransitionContext& state);

}  // namespace systole::crmd
