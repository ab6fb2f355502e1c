#include "lib/model/holds.h"

#include <algorithm>
#include <array>
#include <deque>
#include <iterator>
#include <map>
#include <unordered_map>
#include <utility>

namespace systole::model {
namespace {

using UnitId = Ties::UnitId;
/// An index into the unfinished work.
using Cause = std::size_t;

constexpr std::string_view kFenceTask = "stonith";

std::string_view without_instance(std::string_view resource) {
  return resource.substr(0, resource.find(':'));
}

/// Whether the task leaves every resource where it is, in the role that it has.
bool only_observes(std::string_view task) {
  return task == "monitor" || task == "cancel";
}

bool is_probe(const GraphAction& action) {
  return action.resource && action.operation == "monitor" &&
         attribute_of(action, "CRM_meta_interval", "0") == "0";
}

/// Whether the action does harm if a resource is active where the plan does not expect it. Starts
/// would too, but the graph always orders them after the probes.
bool needs_probes(const GraphAction& action) {
  return action.kind == GraphActionKind::kResource &&
         (action.operation == "stop" || action.operation == "demote" ||
          action.operation == "promote");
}

bool is_connecting(const GraphAction& action) {
  return action.kind == GraphActionKind::kResource && action.operation == "start" &&
         action.resource && action.resource->provider == "pacemaker" &&
         action.resource->type == "remote";
}

/// Whether the action changes a resource, or depends on a correct idea of its state.
bool has_effect(const GraphAction& action) {
  // The fencing of a guest is a pseudo-action.
  if (action.kind == GraphActionKind::kPseudo) return action.operation == kFenceTask;
  return !only_observes(action.operation);
}

class HoldFinder {
 public:
  HoldFinder(const TransitionGraph& graph, const std::vector<UnfinishedWork>& work)
      : graph_(graph), work_(work), units_(graph.ties.units.size()) {
    holds_.waits_for.resize(graph.synapses.size());
    unit_by_name_.insert(graph.ties.primitives.begin(), graph.ties.primitives.end());
    starting_.insert(graph.ties.starting.begin(), graph.ties.starting.end());
    connections_.insert(graph.ties.remote_nodes.begin(), graph.ties.remote_nodes.end());
    for (UnitId id = 0; id < graph.ties.units.size(); ++id) {
      units_[id].uses_capacity = graph.ties.units[id].uses_capacity;
      for (const UnitId other : graph.ties.units[id].depends_on) add_tie(id, other);
    }
    // The operations of a deleted connection are in the unit of its name.
    for (const auto& [node, unit] : graph.ties.remote_nodes) {
      if (const UnitId named = unit_named(node); named != unit) {
        add_tie(named, unit);
        add_tie(unit, named);
      }
    }
    read_actions();
  }

  Holds find() && {
    find_dispensable_probes();
    for (Cause cause = 0; cause < work_.size(); ++cause) {
      if (!work_[cause].resource.empty()) begin_with(cause);
    }
    hold_fencings();
    hold_arrivals();
    spread();
    hold_for_own_probes();
    spread();
    hold_shutdowns();
    spread();
    hold_for_missing_promotions();
    hold_for_reconnections();
    for (const auto& [name, id] : unit_by_name_) {
      const Unit& unit = units_[id];
      if (unit.reached[kUp] || unit.reached[kDown]) holds_.uncertain.emplace(name);
    }
    for (const std::size_t place : dispensable_) {
      if (!holds_.waits_for[place]) holds_.skipped.push_back(place);
    }
    return std::move(holds_);
  }

 private:
  /// Towards what a unit depends on, and towards what depends on it.
  enum Direction : std::uint8_t { kUp, kDown };

  struct Unit {
    std::array<std::vector<UnitId>, 2> ties;  ///< by direction
    std::vector<std::size_t> actions;
    bool uses_capacity = false;
    bool has_effect = false;
    bool needs_probes = false;
    bool unsettled = false;
    std::array<bool, 2> reached = {};  ///< by direction
  };
  struct Visit {
    UnitId unit = 0;
    Direction direction = kUp;
    Cause cause = 0;
  };

  const GraphAction& action_at(std::size_t place) const { return graph_.synapses[place].action; }

  /// A resource that is not configured gets a unit of its own.
  UnitId unit_named(std::string_view resource) {
    const auto [entry, is_new] =
        unit_by_name_.try_emplace(without_instance(resource), static_cast<UnitId>(units_.size()));
    if (is_new) units_.emplace_back();
    return entry->second;
  }

  void add_tie(UnitId dependent, UnitId other) {
    units_[dependent].ties[kUp].push_back(other);
    units_[other].ties[kDown].push_back(dependent);
  }

  void tie_to_node(UnitId unit, std::string_view node) {
    const auto connection = connections_.find(node);
    if (connection != connections_.end()) add_tie(unit, connection->second);
  }

  void read_actions() {
    std::unordered_map<std::uint32_t, std::size_t> place_by_id;
    for (std::size_t place = 0; place < graph_.synapses.size(); ++place) {
      const GraphAction& action = action_at(place);
      place_by_id[action.id] = place;
      const std::optional<UnitId> unit =
          action.resource ? unit_named(action.resource->id) : graph_.synapses[place].unit;
      unit_of_action_.push_back(unit);
      if (!unit) continue;
      units_[*unit].actions.push_back(place);
      if (!has_effect(action)) continue;
      units_[*unit].has_effect = true;
      if (needs_probes(action)) units_[*unit].needs_probes = true;
      tie_to_node(*unit, action.node);
    }
    dependents_.resize(graph_.synapses.size());
    for (std::size_t place = 0; place < graph_.synapses.size(); ++place) {
      for (const std::uint32_t input : graph_.synapses[place].inputs) {
        const auto source = place_by_id.find(input);
        if (source != place_by_id.end()) dependents_[source->second].push_back(place);
      }
    }
  }

  /// A connection may take a minute to fail, and then there is no such probe either.
  void find_dispensable_probes() {
    std::set<std::string_view> connecting;
    for (const UnfinishedWork& work : work_) {
      if (work.task == "start" && connections_.contains(work.resource))
        connecting.insert(work.resource);
    }
    if (connecting.empty()) return;
    const std::set<std::string_view> active(graph_.ties.active.begin(), graph_.ties.active.end());
    for (std::size_t place = 0; place < graph_.synapses.size(); ++place) {
      const GraphAction& action = action_at(place);
      if (is_probe(action) && connecting.contains(action.node) &&
          active.contains(without_instance(action.resource->id))) {
        dispensable_.insert(place);
      }
    }
  }

  void begin_with(Cause cause) {
    const UnfinishedWork& work = work_[cause];
    const UnitId unit = unit_named(work.resource);
    unsettle(unit, cause);
    // If the plan knows the resource's state, it has ordered the resource's stop before whatever
    // would harm it.
    const bool state_is_known =
        work.task == "notify" ||
        (work.task == "start" && starting_.contains({work.resource, work.node}));
    if (!state_is_known) visits_.push_back({unit, kUp, cause});
    const auto connection = connections_.find(work.node);
    if (connection != connections_.end()) visits_.push_back({connection->second, kUp, cause});
    if (unit >= graph_.ties.units.size() && !only_observes(work.task)) unsettle_all(cause);
  }

  /// The ties of a deleted resource are gone with it, and it may live on under a new name.
  void unsettle_all(Cause cause) {
    if (std::exchange(all_unsettled_, true)) return;
    for (UnitId id = 0; id < units_.size(); ++id) unsettle(id, cause);
  }

  /// Nothing that the plan says about the unit is carried out, so what depends on it waits as well.
  void unsettle(UnitId id, Cause cause) {
    if (std::exchange(units_[id].unsettled, true)) return;
    for (const std::size_t place : units_[id].actions) hold(place, cause);
    visits_.push_back({id, kDown, cause});
  }

  void hold(std::size_t place, Cause cause) {
    if (holds_.waits_for[place] || awaited_probes_.contains(place)) return;
    holds_.waits_for[place] = cause;
    newly_held_.emplace_back(place, cause);
  }

  void spread() {
    while (!visits_.empty() || !newly_held_.empty()) {
      if (!visits_.empty()) {
        follow_ties(visits_.front());
        visits_.pop_front();
        continue;
      }
      const auto [place, cause] = newly_held_.front();
      newly_held_.pop_front();
      for (const std::size_t dependent : dependents_[place]) {
        if (!dispensable_.contains(dependent)) hold(dependent, cause);
      }
      // A service is not stopped now if its start has to wait.
      const std::optional<UnitId> unit = unit_of_action_[place];
      if (unit && has_effect(action_at(place))) unsettle(*unit, cause);
      // A connection stays as it is until its node is fenced.
      const auto connection = connections_.find(action_at(place).node);
      if (action_at(place).kind == GraphActionKind::kFence && connection != connections_.end()) {
        unsettle(connection->second, cause);
      }
    }
  }

  /// A unit that has nothing to do passes the wait on in one direction only. Two services on one
  /// shared file system therefore do not wait for each other.
  void follow_ties(Visit visit) {
    Unit& unit = units_[visit.unit];
    if (std::exchange(unit.reached[visit.direction], true)) return;
    if (unit.has_effect) unsettle(visit.unit, visit.cause);
    for (const UnitId next : unit.ties[visit.direction]) {
      visits_.push_back({next, visit.direction, visit.cause});
    }
  }

  /// A node is not fenced twice, and the state of a remote node is that of its connection.
  void hold_fencings() {
    std::map<std::string_view, Cause> causes;
    for (Cause cause = 0; cause < work_.size(); ++cause) {
      const UnfinishedWork& work = work_[cause];
      if (work.task == kFenceTask) causes.emplace(work.node, cause);
      if (connections_.contains(work.resource)) causes.emplace(work.resource, cause);
    }
    for (std::size_t place = 0; place < graph_.synapses.size(); ++place) {
      if (action_at(place).kind != GraphActionKind::kFence) continue;
      const auto found = causes.find(action_at(place).node);
      if (found != causes.end()) hold(place, found->second);
    }
  }

  /// The nodes on which the plan may count less utilization than there is.
  std::map<std::string_view, Cause> nodes_of_uncertain_load() {
    std::set<std::pair<std::string_view, std::string_view>> planned_starts;
    for (const Synapse& synapse : graph_.synapses) {
      const GraphAction& action = synapse.action;
      if (action.operation == "start" && action.resource) {
        planned_starts.emplace(action.resource->id, action.node);
      }
    }
    std::map<std::string_view, Cause> nodes;
    for (Cause cause = 0; cause < work_.size(); ++cause) {
      const UnfinishedWork& work = work_[cause];
      if (work.resource.empty() || only_observes(work.task) || work.task == "notify") continue;
      if (!units_[unit_named(work.resource)].uses_capacity) continue;
      if (work.task == "start" && planned_starts.contains({work.resource, work.node})) continue;
      nodes.emplace(work.node, cause);
      for (const std::string& node : work.other_nodes) nodes.emplace(node, cause);
    }
    return nodes;
  }

  void hold_arrivals() {
    const std::map<std::string_view, Cause> nodes = nodes_of_uncertain_load();
    for (std::size_t place = 0; place < graph_.synapses.size(); ++place) {
      const GraphAction& action = action_at(place);
      const std::optional<UnitId> unit = unit_of_action_[place];
      if (action.operation != "start" && action.operation != "migrate_from") continue;
      const auto found = nodes.find(action.node);
      if (found != nodes.end() && unit && units_[*unit].uses_capacity) hold(place, found->second);
    }
  }

  /// The units in `open` and all that ties lead to from them, except those that were seen before.
  std::vector<UnitId> closure(std::vector<UnitId> open, Direction direction,
                              std::vector<bool>& seen) const {
    std::vector<UnitId> found;
    while (!open.empty()) {
      const UnitId id = open.back();
      open.pop_back();
      if (seen[id]) continue;
      seen[id] = true;
      found.push_back(id);
      const std::vector<UnitId>& next = units_[id].ties[direction];
      open.insert(open.end(), next.begin(), next.end());
    }
    return found;
  }

  /// The plan takes a resource that it is about to probe for stopped. The graph does not always
  /// order that probe before the promotion of another instance, or before the stop of what the
  /// resource needs. A probe with inputs may be waiting for those very stops, so it counts only if
  /// other work holds it on a remote node.
  void hold_for_own_probes() {
    std::map<Cause, std::vector<UnitId>> probed;
    for (std::size_t place = 0; place < graph_.synapses.size(); ++place) {
      if (!is_probe(action_at(place))) continue;
      if (!graph_.synapses[place].inputs.empty() && !is_held_on_a_used_remote_node(place)) continue;
      if (!holds_.waits_for[place]) awaited_probes_.insert(place);
      probed[holds_.waits_for[place].value_or(work_.size())].push_back(
          unit_named(action_at(place).resource->id));
    }
    std::vector<bool> seen(units_.size());
    for (auto& [cause, units] : probed) {
      for (const UnitId id : closure(std::move(units), kUp, seen)) {
        if (!units_[id].needs_probes || units_[id].unsettled) continue;
        if (cause == work_.size()) holds_.awaits_own_actions = true;
        unsettle(id, cause);
      }
    }
  }

  /// Whether the probe waits for unfinished work, on a remote node where its unit may be active.
  bool is_held_on_a_used_remote_node(std::size_t place) const {
    const auto connection = connections_.find(action_at(place).node);
    const UnitId unit = unit_of_action_[place].value_or(graph_.ties.units.size());
    if (!holds_.waits_for[place] || connection == connections_.end() ||
        unit >= graph_.ties.units.size())
      return false;
    const std::vector<UnitId>& ties = graph_.ties.units[unit].depends_on;
    return std::find(ties.begin(), ties.end(), connection->second) != ties.end();
  }

  /// When an order restarts a promoted instance, only the next plan promotes it again (decision
  /// 0018). What depends on it does not start in this one. Its stops still precede the demotion.
  void hold_for_missing_promotions() {
    const std::set<std::uint32_t> ids(graph_.obligations.replan_after.begin(),
                                      graph_.obligations.replan_after.end());
    std::vector<std::size_t> demotions;
    std::vector<UnitId> dependents;
    for (std::size_t place = 0; place < graph_.synapses.size(); ++place) {
      const GraphAction& action = action_at(place);
      if (action.operation != "demote" || !action.resource || holds_.waits_for[place]) continue;
      if (!ids.contains(action.id)) continue;
      demotions.push_back(place);
      const std::vector<UnitId>& next = units_[unit_named(action.resource->id)].ties[kDown];
      dependents.insert(dependents.end(), next.begin(), next.end());
    }
    hold_until(demotions, starts_from(std::move(dependents), demotions));
  }

  /// The plan takes the resources on a remote node for running while it connects the node again.
  /// Only the next plan knows whether they are, so nothing that needs them starts in this one.
  void hold_for_reconnections() {
    std::vector<std::size_t> connections;
    std::vector<bool> connecting(units_.size());
    for (std::size_t place = 0; place < graph_.synapses.size(); ++place) {
      if (!is_connecting(action_at(place)) || holds_.waits_for[place]) continue;
      connections.push_back(place);
      connecting[unit_named(action_at(place).resource->id)] = true;
    }
    if (connections.empty()) return;
    std::vector<UnitId> dependents;
    std::vector<std::size_t> starts;
    for (UnitId id = 0; id < graph_.ties.units.size(); ++id) {
      std::set<UnitId> used;
      for (const UnitId other : graph_.ties.units[id].depends_on) {
        if (connecting[other]) used.insert(other);
      }
      if (used.empty()) continue;
      const std::vector<UnitId>& next = units_[id].ties[kDown];
      if (!units_[id].has_effect) dependents.insert(dependents.end(), next.begin(), next.end());
      // The later members of a group need the earlier ones.
      for (const std::size_t own : units_[id].actions) {
        const auto node = connections_.find(action_at(own).node);
        const bool there = node != connections_.end() && used.contains(node->second);
        if (there && action_at(own).operation == "start") starts.push_back(own);
      }
    }
    const std::vector<std::size_t> further = starts_from(std::move(dependents), connections);
    starts.insert(starts.end(), further.begin(), further.end());
    if (hold_until(connections, std::move(starts))) holds_.awaits_own_actions = true;
  }

  /// The starts and promotions of `units` and of all their dependents. A unit is left out if one of
  /// the `awaited` actions is its own.
  std::vector<std::size_t> starts_from(std::vector<UnitId> units,
                                       const std::vector<std::size_t>& awaited) const {
    std::set<std::optional<UnitId>> own;
    for (const std::size_t place : awaited) own.insert(unit_of_action_[place]);
    std::vector<std::size_t> places;
    std::vector<bool> seen(units_.size());
    for (const UnitId id : closure(std::move(units), kDown, seen)) {
      if (own.contains(id)) continue;
      std::copy_if(units_[id].actions.begin(), units_[id].actions.end(), std::back_inserter(places),
                   [&](std::size_t place) {
                     const Text task = action_at(place).operation;
                     return task == "start" || task == "promote";
                   });
    }
    return places;
  }

  /// Leaves the actions in `open` to the plan that follows one of the `awaited` ones. Their units
  /// may still stop. Returns whether anything is held.
  bool hold_until(const std::vector<std::size_t>& awaited, std::vector<std::size_t> open) {
    std::set<std::size_t> waiting;
    while (!open.empty()) {
      const std::size_t place = open.back();
      open.pop_back();
      if (!waiting.insert(place).second) continue;
      open.insert(open.end(), dependents_[place].begin(), dependents_[place].end());
    }
    // Unless one of them runs, there is no next plan.
    const auto waits = [&](std::size_t place) { return waiting.contains(place); };
    if (std::all_of(awaited.begin(), awaited.end(), waits)) return false;
    for (const std::size_t place : waiting) hold(place, work_.size());
    return !waiting.empty();
  }

  /// A node leaves only when nothing is left to do on it or through it.
  void hold_shutdowns() {
    std::map<std::string_view, Cause> nodes;
    for (Cause cause = 0; cause < work_.size(); ++cause) {
      nodes.emplace(work_[cause].node, cause);
      for (const std::string& node : work_[cause].other_nodes) nodes.emplace(node, cause);
    }
    for (std::size_t place = 0; place < graph_.synapses.size(); ++place) {
      const std::optional<Cause> cause = holds_.waits_for[place];
      if (!cause || action_at(place).kind != GraphActionKind::kResource) continue;
      nodes.emplace(action_at(place).node, *cause);
      nodes.emplace(action_at(place).router_node, *cause);
    }
    for (std::size_t place = 0; place < graph_.synapses.size(); ++place) {
      if (action_at(place).operation != "do_shutdown") continue;
      const auto found = nodes.find(action_at(place).node);
      if (found != nodes.end()) hold(place, found->second);
    }
  }

  const TransitionGraph& graph_;
  const std::vector<UnfinishedWork>& work_;
  std::vector<Unit> units_;
  std::unordered_map<std::string_view, UnitId> unit_by_name_;
  std::unordered_map<std::string_view, UnitId> connections_;  ///< by node name
  std::vector<std::optional<UnitId>> unit_of_action_;         ///< by place
  std::vector<std::vector<std::size_t>> dependents_;          ///< by place
  std::set<std::pair<std::string_view, std::string_view>> starting_;
  std::set<std::size_t> dispensable_;     ///< places
  std::set<std::size_t> awaited_probes_;  ///< places
  bool all_unsettled_ = false;
  std::deque<Visit> visits_;
  std::deque<std::pair<std::size_t, Cause>> newly_held_;
  Holds holds_;
};

}  // namespace

UnfinishedWork work_of(const GraphAction& action) {
  UnfinishedWork work{.resource = std::string(action.resource ? action.resource->id : Text()),
                      .task = std::string(action.operation),
                      .node = std::string(action.node)};
  for (const Text node : {action.router_node, attribute_of(action, "CRM_meta_migrate_source"),
                          attribute_of(action, "CRM_meta_migrate_target")}) {
    if (!node.empty()) work.other_nodes.emplace_back(node);
  }
  return work;
}

bool Holds::is_uncertain(std::string_view resource) const {
  return uncertain.contains(without_instance(resource));
}

Holds find_holds(const TransitionGraph& graph, const std::vector<UnfinishedWork>& work) {
  const auto has = [&](bool (*test)(const GraphAction&)) {
    return std::any_of(graph.synapses.begin(), graph.synapses.end(),
                       [&](const Synapse& synapse) { return test(synapse.action); });
  };
  if (!work.empty() || (has(is_probe) && has(needs_probes)) || has(is_connecting) ||
      !graph.obligations.replan_after.empty()) {
    return HoldFinder(graph, work).find();
  }
  Holds none;
  none.waits_for.resize(graph.synapses.size());
  return none;
}

}  // namespace systole::model
