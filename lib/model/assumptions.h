#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "lib/model/graph.h"
#include "lib/model/holds.h"
#include "lib/model/plan_units.h"

/// The actions of a plan that rely on a state which the plan only assumes, and which are therefore
/// left to a later plan. These are rules 8 to 10 of decision 0032.
namespace systole::model {

/// For each place: the unfinished work that already holds its action.
using HeldActions = std::vector<std::optional<std::size_t>>;

/// Whether any of the functions below may find something in the graph.
bool makes_assumptions(const TransitionGraph& graph);

struct ProbeWaits {
  /// The places of the probes that must run, whatever else of their units is held.
  std::set<std::size_t> probes;
  /// The units that must not change yet, each with what holds the probe that it waits for.
  std::vector<std::pair<PlanUnits::UnitId, std::size_t>> units;
};

/// The plan takes a resource that it is about to probe for stopped. The graph does not always order
/// that probe before the promotion of another instance, or before the stop of what the resource
/// needs. `own_plan` is reported as the cause where a probe is not held.
ProbeWaits waits_for_probes(const PlanUnits& plan, const HeldActions& held, std::size_t own_plan);

/// A guest counts as fenced once its machine is stopped, which the plan only assumes while that
/// machine, or something that it needs, has a probe or unfinished work. Returns the places of such
/// fencings, each with an index into `work`, or with its size for a probe that is not held.
std::vector<std::pair<std::size_t, std::size_t>> waits_for_machines(
    const PlanUnits& plan, const HeldActions& held, const std::vector<UnfinishedWork>& work);

/// When an order restarts a promoted instance, only the next plan promotes it again (decision
/// 0018). What depends on it does not start in this one. Its stops still precede the demotion.
/// Returns places.
std::set<std::size_t> waits_for_promotions(const PlanUnits& plan, const HeldActions& held);

/// The plan takes the resources on a remote node for running while it connects the node again. Only
/// the next plan knows whether they are, so nothing that needs them starts in this one. A stop
/// that would be sent together with the node's probes is also left to that plan. Returns places.
std::set<std::size_t> waits_for_connections(const PlanUnits& plan, const HeldActions& held);

}  // namespace systole::model
