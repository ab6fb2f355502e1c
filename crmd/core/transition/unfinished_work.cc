#include "crmd/core/transition/unfinished_work.h"

#include <utility>

#include "crmd/core/replication/node_names.h"
#include "lib/model/kept_ties.h"

namespace systole::crmd {
namespace {

model::UnfinishedWork work_in_flight(const Replica& replica, const InFlight& flight) {
  const Operation& operation = flight.operation;
  model::UnfinishedWork work{.resource = operation.resource,
                             .task = operation.task,
                             .node = operation.node,
                             .other_nodes = {node_name(replica, flight.target)}};
  for (const auto& [name, value] : operation.parameters) {
    if (name == "CRM_meta_migrate_source" || name == "CRM_meta_migrate_target") {
      work.other_nodes.push_back(value);
    } else if (name == model::kKeptTiesParameter) {
      work.kept_ties = value;
    }
  }
  return work;
}

}  // namespace

std::vector<model::UnfinishedWork> list_unfinished_work(const TransitionContext& state) {
  std::vector<model::UnfinishedWork> work;
  for (const auto& [key, flight] : state.operations.in_flight) {
    work.push_back(work_in_flight(state.replica, flight));
  }
  for (const auto& [key, cancellation] : state.coordination.cancelling) {
    work.push_back(cancellation);
  }
  for (model::UnfinishedWork& remaining : list_remaining_work(state.coordination)) {
    work.push_back(std::move(remaining));
  }
  return work;
}

std::vector<model::UnfinishedWork> list_abandoned_stops(const TransitionContext& state) {
  std::vector<model::UnfinishedWork> stops;
  for (const auto& [node, flight] : state.operations.abandoned) {
    stops.push_back(work_in_flight(state.replica, flight));
  }
  return stops;
}

std::vector<model::UnfinishedWork> list_remaining_work(const Coordination& coordination) {
  std::vector<model::UnfinishedWork> work;
  for (const auto& [number, running] : coordination.running) {
    for (const model::GraphAction* action : running.transition.remaining()) {
      if (action->resource || action->kind == model::GraphActionKind::kFence) {
        work.push_back(model::work_of(*action));
      }
    }
  }
  return work;
}

}  // namespace systole::crmd
