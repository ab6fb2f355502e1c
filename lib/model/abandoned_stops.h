#pragma once

#include <vector>

#include "lib/model/graph.h"
#include "lib/model/holds.h"

namespace systole::model {

/// A stop that was in flight when its node was lost may run on until that node is fenced. If an
/// edit has changed its ties since, this orders the stops and demotions of its former dependencies
/// after that fencing (rule 11 of decision 0032). A graph that does not fence the node stays as it
/// is.
void order_after_abandoned_stops(TransitionGraph& graph, const std::vector<UnfinishedWork>& stops);

}  // namespace systole::model
