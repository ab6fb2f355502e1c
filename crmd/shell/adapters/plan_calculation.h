#pragma once

#include <string>
#include <vector>

#include "lib/history/event.h"
#include "lib/model/graph.h"
#include "lib/model/snapshot.h"

namespace systole::crmd {

struct CalculatedPlan {
  model::TransitionGraph graph;
  std::vector<history::DecisionStep> steps;  ///< its summary, for the history
  std::vector<std::string> waiting;          ///< the resources whose steps are left to a later plan
};

/// The transition that brings the cluster from where `snapshot` shows it to where its configuration
/// wants it, as the policy engine plans it. Any thread may call.
CalculatedPlan calculate_plan(const model::Snapshot& snapshot);

}  // namespace systole::crmd
