#include "lib/model/holds.h"

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <utility>

#include "lib/model/assumptions.h"
#include "lib/model/kept_ties.h"
#include "lib/model/plan_units.h"

namespace systole::model {
namespace {

using UnitId = PlanUnits::UnitId;

struct Cause {
  std::size_t work = 0;  ///< an index into the unfinished work
  WaitReason reason = WaitReason::kOperation;
};

bool is_arrival(const GraphAction& action) {
  return action.operation == "start" || action.operation == "migrate_from";
}

std::vector<std::string_view> resources_of(const std::vector<UnfinishedWork>& all_work) {
  std::vector<std::string_view> resources;
  for (const UnfinishedWork& work : all_work) {
    if (!work.resource.empty()) resources.emplace_back(work.resource);
  }
  return resources;
}

class HoldFinder {
 public:
  HoldFinder(const TransitionGraph& graph, const std::vector<UnfinishedWork>& work)
      : plan_(graph, resources_of(work)), work_(work), marks_(plan_.size()) {
    holds_.waits_for.resize(plan_.places());
    holds_.reasons.resize(plan_.places());
    starting_.insert(graph.ties.starting.begin(), graph.ties.starting.end());
    displaced_.insert(graph.ties.displaced.begin(), graph.ties.displaced.end());
  }

  Holds find() && {
    find_dispensable_probes();
    for (std::size_t i = 0; i < work_.size(); ++i) {
      if (!work_[i].resource.empty()) begin_with({i});
    }
    hold_fencings();
    // An action gets the first reason that is found, so the most direct ones come first.
    spread();
    for (std::size_t i = 0; i < work_.size(); ++i) keep_ties({i, WaitReason::kEdit});
    hold_for_fence_targets();
    hold_arrivals();
    spread();
    hold_for_own_probes();
    hold_guest_fencings();
    spread();
    hold_shutdowns();
    spread();
    hold_for_missing_promotions();
    hold_for_reconnections();
    for (const auto& [name, id] : plan_.names()) {
      const Marks& marks = marks_[id];
      if (marks.reached[kUp] || marks.reached[kDown]) holds_.uncertain.emplace(name);
    }
    for (const std::size_t place : dispensable_) {
      if (!holds_.waits_for[place]) holds_.skipped.push_back(place);
    }
    return std::move(holds_);
  }

 private:
  using enum PlanUnits::Direction;

  struct Marks {
    bool unsettled = false;
    std::array<bool, 2> reached = {};  ///< by direction
  };
  struct Visit {
    UnitId unit = 0;
    PlanUnits::Direction direction = kUp;
    Cause cause;
  };

  /// The cause that stands for actions of the plan itself.
  Cause own_plan() const { return {work_.size(), WaitReason::kNextPlan}; }

  std::optional<Cause> cause_at(std::size_t place) const {
    if (!holds_.waits_for[place]) return std::nullopt;
    return Cause{*holds_.waits_for[place], holds_.reasons[place]};
  }

  /// That a clone runs elsewhere does not say where it is promoted.
  bool guards_promotion(std::size_t probe) const {
    return std::ranges::any_of(plan_.dependents(probe), [this](std::size_t dependent) {
      return plan_.action_at(dependent).operation == "promote";
    });
  }

  /// A connection may take a minute to fail, and then there is no such probe either.
  void find_dispensable_probes() {
    std::set<std::string_view> connecting;
    for (const UnfinishedWork& work : work_) {
      if (work.task == "start" && plan_.connection_of(work.resource))
        connecting.insert(work.resource);
    }
    if (connecting.empty()) return;
    const Ties& ties = plan_.graph().ties;
    const std::set<std::string_view> active(ties.active.begin(), ties.active.end());
    for (std::size_t place = 0; place < plan_.places(); ++place) {
      const GraphAction& action = plan_.action_at(place);
      if (is_probe(action) && connecting.contains(action.node) &&
          active.contains(without_instance(action.resource->id)) && !guards_promotion(place)) {
        dispensable_.insert(place);
      }
    }
  }

  void begin_with(Cause cause) {
    const UnfinishedWork& work = work_[cause.work];
    const UnitId unit = plan_.unit_named(work.resource);
    unsettle(unit, cause);
    // If the plan knows the resource's state, it has ordered the resource's stop before whatever
    // would harm it.
    const bool state_is_known =
        work.task == "notify" ||
        (work.task == "start" && starting_.contains({work.resource, work.node}));
    if (!state_is_known) visits_.push_back({unit, kUp, cause});
    if (const auto connection = plan_.connection_of(work.node)) {
      visits_.push_back({*connection, kUp, cause});
    }
    if (!plan_.is_configured(unit) && !only_observes(work.task)) {
      unsettle_all({cause.work, WaitReason::kEdit});
    }
  }

  /// After an edit the plan need not order anything around the operation, not even around a start.
  void keep_ties(Cause cause) {
    const UnfinishedWork& work = work_[cause.work];
    if (work.kept_ties.empty()) return;
    if (!tie_writer_) tie_writer_.emplace(plan_.graph().ties);
    if (tie_writer_->text_for(work.resource) == work.kept_ties) return;
    const std::optional<KeptTies> kept = read_kept_ties(work.kept_ties);
    if (!kept) return unsettle_all(cause);
    for (const std::string_view name : kept->dependencies) keep_tie(name, kUp, cause);
    for (const std::string_view name : kept->dependents) keep_tie(name, kDown, cause);
  }

  void keep_tie(std::string_view resource, PlanUnits::Direction direction, Cause cause) {
    const auto found = plan_.names().find(resource);
    if (found == plan_.names().end()) return;
    visits_.push_back({found->second, direction, cause});
    if (plan_.is_configured(found->second)) return;
    // The stop of a deleted resource is held, so it must not start under a new name meanwhile.
    const auto stops = [&](std::size_t place) {
      return plan_.action_at(place).operation == "stop";
    };
    if (std::ranges::any_of(plan_.unit(found->second).actions, stops)) unsettle_all(cause);
  }

  /// The ties of a deleted resource are gone with it, and it may live on under a new name.
  void unsettle_all(Cause cause) {
    if (std::exchange(all_unsettled_, true)) return;
    for (UnitId id = 0; id < plan_.size(); ++id) unsettle(id, cause);
  }

  /// Nothing that the plan says about the unit is carried out, so what depends on it waits as well.
  void unsettle(UnitId id, Cause cause) {
    if (std::exchange(marks_[id].unsettled, true)) return;
    for (const std::size_t place : plan_.unit(id).actions) hold(place, cause);
    visits_.push_back({id, kDown, cause});
  }

  void hold(std::size_t place, Cause cause) {
    if (holds_.waits_for[place] || awaited_probes_.contains(place)) return;
    holds_.waits_for[place] = cause.work;
    holds_.reasons[place] = cause.reason;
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
      for (const std::size_t dependent : plan_.dependents(place)) {
        if (!dispensable_.contains(dependent)) hold(dependent, cause);
      }
      // A service is not stopped now if its start has to wait.
      const GraphAction& action = plan_.action_at(place);
      const std::optional<UnitId> unit = plan_.unit_at(place);
      if (unit && has_effect(action)) unsettle(*unit, cause);
      if (unit && is_arrival(action) && plan_.unit(*unit).uses_capacity) {
        hold_evictions(action.node, cause);
      }
      // A connection stays as it is until its node is fenced.
      const std::optional<UnitId> connection = plan_.connection_of(action.node);
      if (action.kind == GraphActionKind::kFence && connection) unsettle(*connection, cause);
    }
  }

  /// No room is made for a start that is held: the next plan may put the resource elsewhere.
  void hold_evictions(std::string_view node, Cause cause) {
    if (cause.reason == WaitReason::kOperation) cause.reason = WaitReason::kCapacity;
    const auto [begin, end] = displaced_.equal_range(node);
    for (auto entry = begin; entry != end; ++entry) {
      unsettle(entry->second, cause);
      // What it is colocated with may be leaving only for its sake.
      visits_.push_back({entry->second, kUp, cause});
    }
    displaced_.erase(begin, end);
  }

  /// A unit that has nothing to do passes the wait on in one direction only. Two services on one
  /// shared file system therefore do not wait for each other.
  void follow_ties(Visit visit) {
    if (std::exchange(marks_[visit.unit].reached[visit.direction], true)) return;
    const PlanUnits::Unit& unit = plan_.unit(visit.unit);
    if (unit.has_effect) unsettle(visit.unit, visit.cause);
    for (const UnitId next : unit.ties[visit.direction]) {
      visits_.push_back({next, visit.direction, visit.cause});
    }
  }

  /// A node is not fenced twice, and the state of a remote node is that of its connection.
  void hold_fencings() {
    std::map<std::string_view, Cause> causes;
    for (std::size_t i = 0; i < work_.size(); ++i) {
      const UnfinishedWork& work = work_[i];
      if (work.task == kFenceTask) causes.emplace(work.node, Cause{i, WaitReason::kFencing});
      if (plan_.connection_of(work.resource)) causes.emplace(work.resource, Cause{i});
    }
    for (std::size_t place = 0; place < plan_.places(); ++place) {
      if (plan_.action_at(place).kind != GraphActionKind::kFence) continue;
      const auto found = causes.find(plan_.action_at(place).node);
      if (found != causes.end()) hold(place, found->second);
    }
  }

  /// A plan that fences the node itself takes the fencing over, and orders its starts after it.
  void hold_for_fence_targets() {
    std::map<std::string_view, Cause> targets;
    for (std::size_t i = 0; i < work_.size(); ++i) {
      if (work_[i].task == kFencingInFlight) {
        targets.emplace(work_[i].node, Cause{i, WaitReason::kFencing});
      }
    }
    for (std::size_t place = 0; place < plan_.places(); ++place) {
      const GraphAction& action = plan_.action_at(place);
      if (action.kind == GraphActionKind::kFence &&
          attribute_of(action, "CRM_meta_stonith_action") != "on") {
        targets.erase(action.node);
      }
    }
    for (const auto& [node, cause] : targets) {
      for (std::size_t place = 0; place < plan_.places(); ++place) {
        if (brings_service_to(plan_.action_at(place), node)) hold(place, cause);
      }
    }
  }

  /// The nodes on which the plan may count less utilization than there is.
  std::map<std::string_view, Cause> nodes_of_uncertain_load() const {
    std::set<std::pair<std::string_view, std::string_view>> planned_starts;
    for (const Synapse& synapse : plan_.graph().synapses) {
      const GraphAction& action = synapse.action;
      if (action.operation == "start" && action.resource) {
        planned_starts.emplace(action.resource->id, action.node);
      }
    }
    std::map<std::string_view, Cause> nodes;
    for (std::size_t i = 0; i < work_.size(); ++i) {
      const UnfinishedWork& work = work_[i];
      const Cause cause{i, WaitReason::kCapacity};
      if (work.resource.empty() || only_observes(work.task) || work.task == "notify") continue;
      if (!plan_.unit(plan_.unit_named(work.resource)).uses_capacity) continue;
      if (work.task == "start" && planned_starts.contains({work.resource, work.node})) continue;
      nodes.emplace(work.node, cause);
      for (const std::string& node : work.other_nodes) nodes.emplace(node, cause);
    }
    return nodes;
  }

  void hold_arrivals() {
    const std::map<std::string_view, Cause> nodes = nodes_of_uncertain_load();
    for (std::size_t place = 0; place < plan_.places(); ++place) {
      const GraphAction& action = plan_.action_at(place);
      const std::optional<UnitId> unit = plan_.unit_at(place);
      if (!is_arrival(action)) continue;
      const auto found = nodes.find(action.node);
      if (found != nodes.end() && unit && plan_.unit(*unit).uses_capacity) {
        hold(place, found->second);
      }
    }
  }

  /// A node leaves only when nothing is left to do on it or through it.
  void hold_shutdowns() {
    std::map<std::string_view, Cause> nodes;
    for (std::size_t i = 0; i < work_.size(); ++i) {
      const UnfinishedWork& work = work_[i];
      // A fencing that has missed its target is not over until the node has shut down.
      if (work.task == kFencingInFlight) continue;
      const Cause cause{i, work.resource.empty() ? WaitReason::kFencing : WaitReason::kOperation};
      nodes.emplace(work.node, cause);
      for (const std::string& node : work.other_nodes) nodes.emplace(node, cause);
    }
    for (std::size_t place = 0; place < plan_.places(); ++place) {
      const GraphAction& action = plan_.action_at(place);
      const std::optional<Cause> cause = cause_at(place);
      if (!cause || action.kind != GraphActionKind::kResource) continue;
      nodes.emplace(action.node, *cause);
      nodes.emplace(action.router_node, *cause);
    }
    for (std::size_t place = 0; place < plan_.places(); ++place) {
      if (plan_.action_at(place).operation != "do_shutdown") continue;
      const auto found = nodes.find(plan_.action_at(place).node);
      if (found != nodes.end()) hold(place, found->second);
    }
  }

  void hold_for_own_probes() {
    ProbeWaits waits = waits_for_probes(plan_, holds_.waits_for, own_plan().work);
    awaited_probes_ = std::move(waits.probes);
    for (const auto& [id, work] : waits.units) {
      if (marks_[id].unsettled) continue;
      if (work == own_plan().work) {
        holds_.awaits_own_actions = true;
        unsettle(id, own_plan());
      } else {
        unsettle(id, {work, work_[work].resource.empty() ? WaitReason::kFencing
                                                         : WaitReason::kOperation});
      }
    }
  }

  void hold_guest_fencings() {
    for (const auto& [place, work] : waits_for_machines(plan_, holds_.waits_for, work_)) {
      if (holds_.waits_for[place]) continue;
      if (work == own_plan().work) holds_.awaits_own_actions = true;
      hold(place, work == own_plan().work ? own_plan() : Cause{work});
    }
  }

  /// The demotions themselves ask for the next plan.
  void hold_for_missing_promotions() {
    for (const std::size_t place : waits_for_promotions(plan_, holds_.waits_for)) {
      hold(place, own_plan());
    }
  }

  void hold_for_reconnections() {
    for (const std::size_t place : waits_for_connections(plan_, holds_.waits_for)) {
      hold(place, own_plan());
      holds_.awaits_own_actions = true;
    }
  }

  const PlanUnits plan_;
  const std::vector<UnfinishedWork>& work_;
  std::vector<Marks> marks_;  ///< by unit
  std::set<std::pair<std::string_view, std::string_view>> starting_;
  std::multimap<std::string_view, UnitId> displaced_;  ///< by node; those that are not held yet
  std::optional<TieWriter> tie_writer_;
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

Wait wait_for(const UnfinishedWork& work, WaitReason reason) {
  if (reason == WaitReason::kFencing) return {.reason = reason, .node = work.node};
  return {.reason = reason, .resource = work.resource, .operation = work.task, .node = work.node};
}

std::optional<Wait> Holds::wait_at(std::size_t place,
                                   const std::vector<UnfinishedWork>& work) const {
  const std::optional<std::size_t> cause = waits_for[place];
  if (!cause) return std::nullopt;
  if (*cause == work.size()) return Wait{.reason = WaitReason::kNextPlan};
  return wait_for(work[*cause], reasons[place]);
}

bool Holds::is_uncertain(std::string_view resource) const {
  return uncertain.contains(without_instance(resource));
}

Holds find_holds(const TransitionGraph& graph, const std::vector<UnfinishedWork>& work) {
  if (!work.empty() || makes_assumptions(graph)) return HoldFinder(graph, work).find();
  Holds none;
  none.waits_for.resize(graph.synapses.size());
  return none;
}

bool acts_on_tied_units(const TransitionGraph& graph, const Holds& holds,
                        const std::vector<UnfinishedWork>& work) {
  if (work.empty()) return false;
  const PlanUnits plan(graph, resources_of(work));
  const auto starts_a_change = [&](std::size_t place) {
    return !holds.waits_for[place] && has_effect(plan.action_at(place));
  };
  for (const PlanUnits::Direction direction : {PlanUnits::kUp, PlanUnits::kDown}) {
    std::vector<UnitId> busy;
    for (const UnfinishedWork& each : work) {
      const bool is_ordered = each.task == "start" || each.task == "notify";
      if (each.resource.empty() || (direction == PlanUnits::kUp && is_ordered)) continue;
      busy.push_back(plan.unit_named(each.resource));
    }
    std::vector<bool> seen(plan.size());
    for (const UnitId id : plan.closure(std::move(busy), direction, seen)) {
      if (std::ranges::any_of(plan.unit(id).actions, starts_a_change)) return true;
    }
  }
  return false;
}

}  // namespace systole::model
