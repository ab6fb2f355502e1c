#include "crmd/core/transition/refusals.h"

#include <algorithm>
#include <utility>

#include "crmd/core/interlock/gate.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/transition/coordination.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

void announce_refusal(const TransitionContext& state, const Operation& operation,
                      const interlock::Place& obstacle) {
  const model::Wait wait{model::WaitReason::kInterlock, obstacle.resource, operation.task,
                         obstacle.machine};
  const bool enforced = state.ledger.rules.enforced;
  if (enforced) {
    model::Wait& shown =
        state.coordination.refused[model::wait_subject(operation.resource, operation.node)];
    if (std::exchange(shown, wait) == wait) return;
  }
  std::string text = base::cat(
      "The ", operation.task, " of ", operation.resource, " on ", operation.node,
      enforced ? " was refused and waits for " : " runs because of interlock=warn, without ",
      model::describe(wait));
  state.log(base::LogLevel::kWarning, text);
  const std::string& node = obstacle.machine.empty() ? operation.node : obstacle.machine;
  state.out.push_back(effect::Alert{
      ConfigurationAlert{node, attribute_node_id(state.replica, node),
                         enforced ? "interlock-refusal" : "interlock-warning", std::move(text)}});
}

using ActionsByResource = std::multimap<std::string_view, const model::GraphAction*>;

/// Empty unless the plan does nothing but move and start services. Any other action may remove an
/// obstacle, or may be a recovery that must not wait.
ActionsByResource voluntary_stops(const TransitionContext& state,
                                  const model::TransitionGraph& graph) {
  ActionsByResource stops;
  std::multiset<std::string_view> starts;
  for (const model::Synapse& synapse : graph.synapses) {
    const model::GraphAction& action = synapse.action;
    if (action.kind == model::GraphActionKind::kFence || action.operation == "do_shutdown")
      return {};
    if (action.kind != model::GraphActionKind::kResource || !action.resource ||
        action.resource->standard == "stonith")
      continue;
    if (action.operation == "start") starts.insert(action.resource->id);
    if (action.operation == "monitor" && attribute_of(action, "CRM_meta_interval", "0") == "0")
      return {};
    if (action.operation != "stop") continue;
    const xml::Element record =
        recorded_resource(state.replica, action.node_uuid, action.resource->id);
    if (!record || !is_recorded_as_active(record)) return {};
    stops.emplace(action.resource->id, &action);
  }
  const auto is_moved = [&](const auto& stop) {
    return starts.count(stop.first) >= stops.count(stop.first);
  };
  return std::ranges::all_of(stops, is_moved) ? stops : ActionsByResource();
}

/// The refusal of a start has a claim probed, but only where a probe can run.
bool is_lasting(const interlock::Ledger& ledger, const interlock::Place& obstacle) {
  if (obstacle.resource.empty()) return true;
  const interlock::Claim* const claim = find_claim(ledger, obstacle);
  return claim != nullptr && !claim->deleted && !claim->assumed &&
         ledger.rows.at(obstacle.machine).state == interlock::Row::State::kDown;
}

/// Plans take the refused resource for active on a stopped node that has kept it under its old
/// name. They no longer start it, and only the refusal tells why.
bool waits_for_old_name(const interlock::Ledger& ledger, std::string_view subject,
                        const model::Wait& wait) {
  const interlock::Claim* const claim = find_claim(ledger, {wait.node, wait.resource});
  return claim != nullptr && claim->deleted && claim->level != interlock::Level::kNone &&
         ledger.rules.enforced && ledger.rows.at(wait.node).state == interlock::Row::State::kDown &&
         ledger.rules.find(subject.substr(0, subject.find('@'))) != nullptr;
}

void forget_unplanned_refusals(const TransitionContext& state,
                               const model::TransitionGraph& graph) {
  model::Waits& refused = state.coordination.refused;
  if (refused.empty()) return;
  model::Waits earlier = std::exchange(refused, {});
  for (const auto& [subject, wait] : earlier) {
    if (waits_for_old_name(state.ledger, subject, wait)) refused.emplace(subject, wait);
  }
  for (const model::Synapse& synapse : graph.synapses) {
    const model::GraphAction& action = synapse.action;
    if (!action.resource) continue;
    const auto found = earlier.find(model::wait_subject(action.resource->id, action.node));
    if (found != earlier.end() && found->second.operation == action.operation)
      refused.insert(earlier.extract(found));
  }
}

/// Whether the claim of a deleted resource counts against a service that runs elsewhere (rule 9).
bool competes_under_old_name(const interlock::Ledger& ledger, const interlock::Claim& old) {
  return std::ranges::any_of(ledger.rows, [&](const auto& row) {
    return std::ranges::any_of(row.second.claims, [&](const auto& each) {
      return !each.second.deleted && each.second.level != interlock::Level::kNone &&
             !old.distinct.contains(each.first) &&
             is_same_service(each.second.service, old.service);
    });
  });
}

bool is_left_over(const interlock::Ledger& ledger, const interlock::Place& place,
                  const interlock::Claim& claim) {
  if (claim.level == interlock::Level::kNone || claim.is_pinned()) return false;
  const interlock::ResourceRule& rule = ledger.rules.of(place.resource);
  if (claim.deleted) {
    return rule.needs_fencing && !is_reachable(ledger, place.machine) &&
           competes_under_old_name(ledger, claim);
  }
  return claim.void_proofs >= interlock::kMostVoidProofs &&
         (rule.most_active != interlock::kUnlimited || rule.unique ||
          claim.level == interlock::Level::kPromoted);
}

}  // namespace

model::Waits list_leftover_claims(const interlock::Ledger& ledger) {
  model::Waits found;
  if (!ledger.active || !ledger.rules.enforced) return found;
  for (const auto& [machine, row] : ledger.rows) {
    for (const auto& [id, claim] : row.claims) {
      if (!is_left_over(ledger, {machine, id}, claim)) continue;
      found[base::cat("claim/", model::wait_subject(id, machine))] = {
          .reason = model::WaitReason::kLeftoverClaim, .resource = id, .node = machine};
    }
  }
  return found;
}

void on_interlock_objection(const TransitionContext& state,
                            const report::InterlockObjects& objection) {
  if (!state.coordination.active) return;
  announce_refusal(state, objection.operation, {objection.machine, objection.resource});
  if (state.ledger.rules.enforced) operation_unreachable(state, objection.operation.transition_key);
}

std::vector<model::UnfinishedWork> hold_refused_moves(const TransitionContext& state,
                                                      const model::TransitionGraph& graph) {
  forget_unplanned_refusals(state, graph);
  std::vector<model::UnfinishedWork> held;
  if (!state.ledger.active || !state.ledger.rules.enforced) return held;
  const ActionsByResource stops = voluntary_stops(state, graph);
  for (const model::Synapse& synapse : graph.synapses) {
    const model::GraphAction& action = synapse.action;
    if (action.operation != "start" || !action.resource || stops.count(action.resource->id) != 1)
      continue;
    const model::GraphAction& stop = *stops.find(action.resource->id)->second;
    Operation start;
    start.task = action.operation;
    start.node = action.node;
    start.resource = action.resource->id;
    start.standard = action.resource->standard;
    start.provider = action.resource->provider;
    start.type = action.resource->type;
    const interlock::Verdict verdict = judge(state.ledger, start, stop.node);
    const auto lasts = [&](const interlock::Place& obstacle) {
      return is_lasting(state.ledger, obstacle);
    };
    if (verdict.passes() || !std::ranges::all_of(verdict.obstacles, lasts)) continue;
    announce_refusal(state, start, verdict.obstacles.front());
    held.push_back(model::work_of(stop));
  }
  if (!held.empty()) need_plan(state, Urgency::kInAWhile);
  return held;
}

bool has_stuck_migration(const TransitionContext& state) {
  return std::ranges::any_of(state.coordination.refused, [&](const auto& entry) {
    const model::Wait& wait = entry.second;
    const interlock::Claim* const claim = find_claim(state.ledger, {wait.node, wait.resource});
    return wait.operation == "migrate_to" && claim != nullptr && !claim->source.empty() &&
           !claim->arrived;
  });
}

}  // namespace systole::crmd
