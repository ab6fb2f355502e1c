#include "lib/model/assumptions.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>

namespace systole::model {
namespace {

using UnitId = PlanUnits::UnitId;

/// Whether the action does harm if a resource is active where the plan does not expect it. Starts
/// would too, but the graph always orders them after the probes.
bool needs_probes(const GraphAction& action) {
  return action.kind == GraphActionKind::kResource &&
         (action.operation == "stop" || action.operation == "demote" ||
          action.operation == "promote");
}

bool unit_needs_probes(const PlanUnits& plan, UnitId id) {
  const std::vector<std::size_t>& places = plan.unit(id).actions;
  return std::any_of(places.begin(), places.end(),
                     [&](std::size_t place) { return needs_probes(plan.action_at(place)); });
}

bool is_unfencing(const GraphAction& action) {
  return action.kind == GraphActionKind::kFence &&
         attribute_of(action, "CRM_meta_stonith_action") == "on";
}

/// The probes that wait for no action of a resource, by their places.
std::set<std::size_t> independent_probes(const PlanUnits& plan) {
  const std::vector<Synapse>& synapses = plan.graph().synapses;
  std::set<std::uint32_t> unfencings;
  for (const Synapse& synapse : synapses) {
    if (is_unfencing(synapse.action) && synapse.inputs.empty())
      unfencings.insert(synapse.action.id);
  }
  std::set<std::size_t> places;
  const auto unfences = [&](std::uint32_t input) { return unfencings.contains(input); };
  for (std::size_t place = 0; place < synapses.size(); ++place) {
    if (is_probe(synapses[place].action) && std::ranges::all_of(synapses[place].inputs, unfences)) {
      places.insert(place);
    }
  }
  return places;
}

bool is_guest_fencing(const GraphAction& action) {
  return action.kind == GraphActionKind::kPseudo && action.operation == kFenceTask;
}

bool is_connecting(const GraphAction& action) {
  return action.kind == GraphActionKind::kResource && action.operation == "start" &&
         action.resource && action.resource->provider == "pacemaker" &&
         action.resource->type == "remote";
}

/// Whether the action is on a remote node where its unit may be active.
bool is_on_a_used_remote_node(const PlanUnits& plan, std::size_t place) {
  const std::optional<UnitId> connection = plan.connection_of(plan.action_at(place).node);
  const std::optional<UnitId> unit = plan.unit_at(place);
  if (!connection || !unit || !plan.is_configured(*unit)) return false;
  const std::vector<UnitId>& ties = plan.graph().ties.units[*unit].depends_on;
  return std::find(ties.begin(), ties.end(), *connection) != ties.end();
}

/// The starts and promotions of `units` and of all their dependents. A unit is left out if one of
/// the `awaited` actions is its own.
std::vector<std::size_t> starts_from(const PlanUnits& plan, std::vector<UnitId> units,
                                     const std::vector<std::size_t>& awaited) {
  std::set<std::optional<UnitId>> own;
  for (const std::size_t place : awaited) own.insert(plan.unit_at(place));
  std::vector<std::size_t> places;
  std::vector<bool> seen(plan.size());
  for (const UnitId id : plan.closure(std::move(units), PlanUnits::kDown, seen)) {
    if (own.contains(id)) continue;
    const std::vector<std::size_t>& actions = plan.unit(id).actions;
    std::copy_if(actions.begin(), actions.end(), std::back_inserter(places),
                 [&](std::size_t place) {
                   const Text task = plan.action_at(place).operation;
                   return task == "start" || task == "promote";
                 });
  }
  return places;
}

/// The stops that follow the start of a connection directly, if its node is still to be probed.
std::vector<std::size_t> stops_beside_probes(const PlanUnits& plan,
                                             const std::vector<std::size_t>& connections) {
  std::vector<std::size_t> stops;
  const auto probes = [&](std::size_t place) { return is_probe(plan.action_at(place)); };
  const auto ends = [&](std::size_t place) { return needs_probes(plan.action_at(place)); };
  for (const std::size_t connection : connections) {
    const auto& next = plan.dependents(connection);
    if (std::ranges::any_of(next, probes))
      std::ranges::copy_if(next, std::back_inserter(stops), ends);
  }
  return stops;
}

/// The actions in `open` and all that follow them, which are left to the plan after one of the
/// `awaited` actions. Their units may still stop.
std::set<std::size_t> left_to_next_plan(const PlanUnits& plan,
                                        const std::vector<std::size_t>& awaited,
                                        std::vector<std::size_t> open) {
  std::set<std::size_t> waiting;
  while (!open.empty()) {
    const std::size_t place = open.back();
    open.pop_back();
    if (!waiting.insert(place).second) continue;
    open.insert(open.end(), plan.dependents(place).begin(), plan.dependents(place).end());
  }
  // Unless one of them runs, there is no next plan.
  const auto waits = [&](std::size_t place) { return waiting.contains(place); };
  if (std::all_of(awaited.begin(), awaited.end(), waits)) waiting.clear();
  return waiting;
}

}  // namespace

bool makes_assumptions(const TransitionGraph& graph) {
  const auto has = [&](bool (*test)(const GraphAction&)) {
    return std::any_of(graph.synapses.begin(), graph.synapses.end(),
                       [&](const Synapse& synapse) { return test(synapse.action); });
  };
  return (has(is_probe) && (has(needs_probes) || has(is_guest_fencing))) || has(is_connecting) ||
         !graph.obligations.replan_after.empty();
}

ProbeWaits waits_for_probes(const PlanUnits& plan, const HeldActions& held, std::size_t own_plan) {
  ProbeWaits waits;
  std::map<std::size_t, std::vector<UnitId>> probed;
  const std::set<std::size_t> independent = independent_probes(plan);
  for (std::size_t place = 0; place < plan.places(); ++place) {
    if (!is_probe(plan.action_at(place))) continue;
    // Any other probe may be waiting for the very stops that it would hold, so it counts only if
    // other work holds it on a remote node.
    if (!independent.contains(place) && !(held[place] && is_on_a_used_remote_node(plan, place)))
      continue;
    if (!held[place]) waits.probes.insert(place);
    probed[held[place].value_or(own_plan)].push_back(
        plan.unit_named(plan.action_at(place).resource->id));
  }
  std::vector<bool> seen(plan.size());
  std::vector<bool> seen_below(plan.size());
  for (auto& [cause, units] : probed) {
    std::vector<UnitId> tied = plan.closure(units, PlanUnits::kUp, seen);
    // A dependent would be restarted or moved for a start that the probe may make needless.
    std::erase_if(units, [&](UnitId id) { return !plan.unit(id).has_effect; });
    std::ranges::copy(plan.closure(std::move(units), PlanUnits::kDown, seen_below),
                      std::back_inserter(tied));
    for (const UnitId id : tied) {
      if (unit_needs_probes(plan, id)) waits.units.emplace_back(id, cause);
    }
  }
  return waits;
}

std::vector<std::pair<std::size_t, std::size_t>> waits_for_machines(
    const PlanUnits& plan, const HeldActions& held, const std::vector<UnfinishedWork>& work) {
  std::vector<std::pair<std::size_t, std::size_t>> waits;
  std::optional<std::set<std::size_t>> probes;
  for (std::size_t place = 0; place < plan.places(); ++place) {
    const GraphAction& fencing = plan.action_at(place);
    if (!is_guest_fencing(fencing)) continue;
    const std::optional<UnitId> connection = plan.connection_of(fencing.node);
    if (!connection) continue;
    std::vector<bool> needed(plan.size());
    plan.closure({*connection}, PlanUnits::kUp, needed);
    // The connection says nothing about the machine, and may take a minute to fail.
    const auto matters = [&](std::string_view resource) {
      return !resource.empty() && resource != fencing.node && needed[plan.unit_named(resource)];
    };
    for (std::size_t i = 0; i < work.size(); ++i) {
      if (work[i].task != "notify" && matters(work[i].resource)) waits.emplace_back(place, i);
    }
    if (!probes) probes = independent_probes(plan);
    for (const std::size_t probe : *probes) {
      if (matters(plan.action_at(probe).resource->id))
        waits.emplace_back(place, held[probe].value_or(work.size()));
    }
  }
  return waits;
}

std::set<std::size_t> waits_for_promotions(const PlanUnits& plan, const HeldActions& held) {
  const auto& replan_after = plan.graph().obligations.replan_after;
  const std::set<std::uint32_t> ids(replan_after.begin(), replan_after.end());
  std::vector<std::size_t> demotions;
  std::vector<UnitId> dependents;
  for (std::size_t place = 0; place < plan.places(); ++place) {
    const GraphAction& action = plan.action_at(place);
    if (action.operation != "demote" || !action.resource || held[place]) continue;
    if (!ids.contains(action.id)) continue;
    demotions.push_back(place);
    const auto& next = plan.unit(plan.unit_named(action.resource->id)).ties[PlanUnits::kDown];
    dependents.insert(dependents.end(), next.begin(), next.end());
  }
  return left_to_next_plan(plan, demotions, starts_from(plan, std::move(dependents), demotions));
}

std::set<std::size_t> waits_for_connections(const PlanUnits& plan, const HeldActions& held) {
  std::vector<std::size_t> connections;
  std::vector<bool> connecting(plan.size());
  for (std::size_t place = 0; place < plan.places(); ++place) {
    if (!is_connecting(plan.action_at(place)) || held[place]) continue;
    connections.push_back(place);
    connecting[plan.unit_named(plan.action_at(place).resource->id)] = true;
  }
  if (connections.empty()) return {};
  std::vector<UnitId> dependents;
  std::vector<std::size_t> open = stops_beside_probes(plan, connections);
  for (UnitId id = 0; plan.is_configured(id); ++id) {
    std::set<std::optional<UnitId>> used;
    for (const UnitId other : plan.graph().ties.units[id].depends_on) {
      if (connecting[other]) used.insert(other);
    }
    if (used.empty()) continue;
    const PlanUnits::Unit& unit = plan.unit(id);
    const std::vector<UnitId>& next = unit.ties[PlanUnits::kDown];
    if (!unit.has_effect) dependents.insert(dependents.end(), next.begin(), next.end());
    // The later members of a group need the earlier ones.
    for (const std::size_t place : unit.actions) {
      const GraphAction& action = plan.action_at(place);
      if (action.operation == "start" && used.contains(plan.connection_of(action.node))) {
        open.push_back(place);
      }
    }
  }
  const std::vector<std::size_t> further = starts_from(plan, std::move(dependents), connections);
  open.insert(open.end(), further.begin(), further.end());
  return left_to_next_plan(plan, connections, std::move(open));
}

}  // namespace systole::model
