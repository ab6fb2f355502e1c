#include "crmd/core/transition/coordination.h"

#include <algorithm>
#include <utility>

#include "crmd/core/attributes/attributes.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/membership/roster.h"
#include "crmd/core/operations/lasting_failures.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/replication/agreement.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/recording.h"
#include "crmd/core/transition/actions.h"
#include "crmd/core/transition/coordinator_watch.h"
#include "crmd/core/transition/description.h"
#include "crmd/core/transition/fence_targets.h"
#include "crmd/core/transition/fences.h"
#include "crmd/core/transition/held_stops.h"
#include "crmd/core/transition/owed_work.h"
#include "crmd/core/transition/recovery_first.h"
#include "crmd/core/transition/refusals.h"
#include "crmd/core/transition/repeated_fencings.h"
#include "crmd/core/transition/shown_waits.h"
#include "crmd/core/transition/transition.h"
#include "crmd/core/transition/unfinished_work.h"
#include "crmd/core/wire/transition_key.h"
#include "lib/base/check.h"
#include "lib/base/fnv.h"
#include "lib/base/strings.h"
#include "lib/model/abandoned_stops.h"
#include "lib/model/left_monitors.h"
#include "lib/model/owed_work.h"
#include "lib/xml/document.h"

namespace systole::crmd {
namespace {

constexpr Milliseconds kCollect = Milliseconds(100);
/// A plan that is not urgent begins at least so many planning times after the last one began.
constexpr int kPlanningPause = 2;
constexpr Milliseconds kLongestPause = std::chrono::seconds(5);
/// An operation on a node that cannot be reached is not ordered more often than this.
constexpr Milliseconds kUnreachableRetry = std::chrono::seconds(10);

bool is_coordinator(const TransitionContext& state) {
  return state.agreement.synchronized() && !state.exiting &&
         coordinator_of(state.agreement, state.members) == state.self();
}

void become_coordinator(const TransitionContext& state) {
  Coordination& coordination = state.coordination;
  coordination.active = true;
  coordination.since = state.now.steady;
  coordination.startup_over = state.operations.under_way;
  coordination.described = false;
  raise_need(coordination, PlanNeed::kOutdated);
  coordination.failed_fencings.clear();
  coordination.postponed_fencings.clear();
  coordination.unconfirmed_fencings.clear();
  state.log(base::LogLevel::kNotice, "this node is the coordinator");
  if (coordination.startup_over) return;
  state.out.push_back(effect::ArmTimer{{TimerId::Kind::kStartup, 0},
                                       property_duration(state.replica, "dc-deadtime")});
}

void drop_plans(Coordination& coordination) {
  coordination.running.clear();
  coordination.planning.reset();
  coordination.held = {};
  coordination.shown = {};
  coordination.sent.clear();
  coordination.cancelling.clear();
  coordination.telling.clear();
  coordination.undelivered_owed_work = 0;
}

void stop_coordinating(const TransitionContext& state) {
  Coordination& coordination = state.coordination;
  coordination.active = false;
  coordination.refused.clear();
  coordination.leftover_claims.clear();
  coordination.collecting_since.reset();
  drop_plans(coordination);
}

/// The next round may replace the status with that of a node which has been elsewhere. Each node
/// therefore sends its own entries again: their operations cannot have run without it. The change
/// is applied at the end of the round, before the next plan.
void repeat_own_owed_work(const TransitionContext& state) {
  const xml::Element status = state.replica.document.root().first_child("status");
  const xml::Element list = status ? status.first_child(model::kOwedWorkElement) : xml::Element();
  if (!list) return;
  const std::string name = node_name(state.replica, state.self());
  const xml::Document change = xml::Document::create("status");
  xml::Element own = change.root().append(model::kOwedWorkElement);
  for (const xml::Element entry : list.children(model::kOwedActionElement)) {
    if (entry.attribute("on_node") == name) own.append_copy(entry);
  }
  if (own.first_child(model::kOwedActionElement)) request_status_change(state, change);
}

/// Nodes went away that may have to be fenced: that must not wait for slow operations elsewhere.
bool has_nodes_to_fence(const Replica& replica, const Members& members) {
  const auto& peers = members.peers;
  const bool lost = std::any_of(peers.begin(), peers.end(), [](const auto& entry) {
    return entry.second.state == Peer::State::kLost || entry.second.state == Peer::State::kOverdue;
  });
  // Without fencing they stay as they are, maybe for long.
  return lost && fencing_enabled(replica);
}

bool awaits_unseen_nodes(const TransitionContext& state) {
  return !state.coordination.startup_over && !unseen_nodes(state.replica, state.members).empty();
}

bool may_plan(const TransitionContext& state) {
  const Coordination& coordination = state.coordination;
  if (coordination.planning || !coordination.sent.empty()) return false;
  // A plan would have the same node fenced again.
  if (!coordination.telling.empty()) return false;
  if (coordination.undelivered_owed_work != 0) return false;
  if (!state.operations.requested_probes.empty()) return false;
  if (!is_membership_recorded(state.replica, state.agreement, state.quorum, state.members))
    return false;
  return !awaits_unseen_nodes(state);
}

bool has_unfinished_work(const TransitionContext& state) {
  return !state.operations.in_flight.empty() || !state.coordination.running.empty() ||
         !state.coordination.cancelling.empty();
}

/// Whether more news is waited for before the next plan. transition-delay counts from the first
/// news: were it to begin anew with each, an attribute that keeps changing would stop all recovery.
bool collects_news(const TransitionContext& state) {
  Coordination& coordination = state.coordination;
  if (!coordination.collecting_since) coordination.collecting_since = state.now.steady;
  Milliseconds due =
      *coordination.collecting_since + property_duration(state.replica, "transition-delay");
  const bool urgent = coordination.need == PlanNeed::kOutdated ||
                      (coordination.need == PlanNeed::kFollowUp && !has_unfinished_work(state));
  if (!urgent && coordination.plans > 0) {
    // Operations may end faster than a large cluster is planned.
    const Milliseconds pause =
        std::clamp(kPlanningPause * coordination.planning_time, kCollect, kLongestPause);
    due = std::max(due, coordination.last_plan_at + pause);
  }
  if (due <= state.now.steady) return false;
  if (std::exchange(coordination.plan_timer, due) != due) {
    state.out.push_back(effect::ArmTimer{{TimerId::Kind::kPlan, 0}, due - state.now.steady});
  }
  return true;
}

void request_plan(const TransitionContext& state) {
  if (collects_news(state)) return;
  Coordination& coordination = state.coordination;
  CHECK(coordination.need >= PlanNeed::kFollowUp && !coordination.planning);
  coordination.collecting_since.reset();
  coordination.need = PlanNeed::kNone;
  coordination.last_plan_at = state.now.steady;
  coordination.planning = PlanRequest{PlanId(++coordination.plans), list_unfinished_work(state)};
  state.out.push_back(effect::CancelTimer{{TimerId::Kind::kReplan, 0}});
  state.out.push_back(effect::CancelTimer{{TimerId::Kind::kUnreachable, 0}});
  state.out.push_back(effect::Plan{coordination.planning->id, wall_seconds(state.now),
                                   state.now.utc_offset, has_stuck_migration(state),
                                   failure_times(state.operations, state.now)});
}

/// Starts what the transition may start now. Returns whether it has ended.
bool advance(const TransitionContext& state, RunningTransition& running) {
  Transition& transition = running.transition;
  // A promotion that was begun is still told to the other copies: they follow the promoted one.
  if (state.coordination.need == PlanNeed::kOutdated) transition.wind_down();
  start_ready_actions(state, running);
  if (state.coordination.need == PlanNeed::kAttributes && !transition.finished()) {
    // Agents set attributes as they start. What a limit holds back would else wait for another
    // plan each time, and copies would not be told of those that have started.
    transition.wind_down_after_ready();
  }
  if (transition.winds_down()) {
    transition.leave_fencings_out();
    return transition.outstanding().empty();
  }
  if (transition.finished() && transition.unstarted() != 0) {
    state.log(base::LogLevel::kError,
              base::cat("transition ", transition.number(), " ended with ", transition.unstarted(),
                        " actions that could not be started"));
  }
  return transition.finished();
}

void carry_on(const TransitionContext& state) {
  Coordination& coordination = state.coordination;
  if (coordination.need == PlanNeed::kOutdated &&
      has_nodes_to_fence(state.replica, state.members)) {
    coordination.running.clear();
  }
  for (auto entry = coordination.running.begin(); entry != coordination.running.end();) {
    if (advance(state, entry->second)) {
      note_progress(coordination, entry->first);
      entry = coordination.running.erase(entry);
    } else {
      ++entry;
    }
  }
}

HeldWork list_held_work(const model::TransitionGraph& graph, const model::Holds& holds,
                        const std::vector<model::UnfinishedWork>& unfinished) {
  HeldWork held;
  for (std::size_t place = 0; place < graph.synapses.size(); ++place) {
    const std::optional<model::Wait> wait = holds.wait_at(place, unfinished);
    if (!wait) continue;
    add_wait(held.waits, graph.synapses[place].action, *wait);
    if (wait->reason == model::WaitReason::kFencing &&
        unfinished[*holds.waits_for[place]].task == model::kFencingInFlight) {
      held.fence_targets.insert(wait->node);
    }
  }
  return held;
}

/// A fencing holds nothing once it has ended, whether it has succeeded or failed.
void follow_fencings(const TransitionContext& state) {
  std::set<std::string>& awaited = state.coordination.held.fence_targets;
  if (awaited.empty() || std::ranges::includes(fence_targets(state), awaited)) return;
  awaited.clear();
  raise_need(state.coordination, PlanNeed::kFollowUp);
}

/// Whether something is going to cause the plan that the actions held for unfinished work need.
bool will_resume_held_work(const TransitionContext& state) {
  const Coordination& coordination = state.coordination;
  if (coordination.need != PlanNeed::kNone || coordination.planning) return true;
  if (has_unfinished_work(state) || !coordination.held.fence_targets.empty()) return true;
  return std::ranges::all_of(coordination.held.waits, [](const auto& entry) {
    return entry.second.reason == model::WaitReason::kNextPlan;
  });
}

/// Why no plan is requested although one is needed, unless that takes only a moment.
std::optional<model::WaitReason> wait_before_planning(const TransitionContext& state) {
  if (awaits_unseen_nodes(state)) return model::WaitReason::kStartup;
  if (state.coordination.collecting_since &&
      property_duration(state.replica, "transition-delay") > Milliseconds::zero()) {
    return model::WaitReason::kTransitionDelay;
  }
  return std::nullopt;
}

/// Makes a transition of a plan. What depends on unfinished work is left to a later plan.
void accept_plan(const TransitionContext& state, const model::TransitionGraph& graph,
                 std::vector<model::UnfinishedWork> unfinished) {
  Coordination& coordination = state.coordination;
  CHECK(coordination.need != PlanNeed::kOutdated);
  // A fencing does not show in the status until it ends, so what counts is the present.
  for (const std::string& target : fence_targets(state)) {
    unfinished.push_back(
        {.resource = {}, .task = std::string(model::kFencingInFlight), .node = target});
  }
  for (model::UnfinishedWork& move : hold_refused_moves(state, graph))
    unfinished.push_back(std::move(move));
  model::TransitionGraph reordered = graph;
  model::order_after_abandoned_stops(reordered, list_abandoned_stops(state));
  const model::Holds holds = model::find_holds(reordered, unfinished);
  CHECK(!model::acts_on_tied_units(graph, holds, list_remaining_work(coordination)));
  coordination.held = list_held_work(graph, holds, unfinished);
  coordination.leftover_claims = list_leftover_claims(state.ledger);
  const std::uint32_t number = ++coordination.transitions;
  model::drop_monitors_left_behind(reordered);
  put_recoveries_first(reordered, state.attributes.table);
  Transition transition(std::move(reordered), number);
  std::size_t held = 0;
  for (std::size_t place = 0; place < graph.synapses.size(); ++place) {
    if (!holds.waits_for[place]) continue;
    transition.hold(graph.synapses[place].action.id);
    ++held;
  }
  for (const std::size_t place : holds.skipped) transition.skip(graph.synapses[place].action.id);
  held += holds.skipped.size();
  if (holds.awaits_own_actions) raise_need(coordination, PlanNeed::kFollowUp);
  coordination.running.emplace(
      number,
      RunningTransition{std::move(transition), track_owed_work(state, graph.obligations, holds)});
  const std::size_t actions = graph.synapses.size() - held;
  record_decision(state, number, actions);
  state.log(base::LogLevel::kInfo,
            base::cat("transition ", number, " with ", actions, " actions",
                      held == 0 ? "" : base::cat("; ", held, " more wait for unfinished work")));
}

/// What was planned, or would be, with a quorum that has changed is nothing to act upon. The group
/// is told as soon as votequorum and CPG say the same.
bool is_quorum_outdated(const TransitionContext& state) {
  if (state.replica.quorate) return state.quorum.known && !state.quorum.quorate;
  return settled_quorum(state.agreement, state.quorum) == true;
}

/// Whether a plan is being made, or is certain to be needed.
bool is_plan_due(const TransitionContext& state) {
  const Coordination& coordination = state.coordination;
  // The coordinator answers its own clients at once, ahead of their attribute changes.
  const AttributeQueue& attributes = state.attributes.queue;
  return !coordination.active || coordination.planning || coordination.need != PlanNeed::kNone ||
         is_quorum_outdated(state) || attributes.under_way || !attributes.waiting.empty();
}

std::uint64_t overdue_timer(std::string_view key) {
  return base::fnv1a(key);
}

/// Every order ends: one that nobody answers for much longer than it may take failed.
void watch_order(const TransitionContext& state, std::string_view transition_key,
                 Milliseconds time) {
  const Milliseconds margin = property_duration(state.replica, "cluster-delay");
  state.out.push_back(effect::ArmTimer{{TimerId::Kind::kAction, overdue_timer(transition_key)},
                                       std::min(time + margin, kLongest)});
}

void watch_operation(const TransitionContext& state, const Operation& operation) {
  watch_order(state, operation.transition_key, operation.timeout + operation.start_delay);
}

void watch_operations(const TransitionContext& state) {
  for (const auto& [key, flight] : state.operations.in_flight) {
    watch_operation(state, flight.operation);
  }
}

/// A stop gets its whole time again when the hold of its node's writes ends.
void follow_held_writes(const TransitionContext& state) {
  std::set<std::string>& holding = state.coordination.holding_writes;
  const auto before = std::exchange(holding, nodes_holding_writes(state.attributes.table));
  if (before == holding) return;
  for (const auto& [key, flight] : state.operations.in_flight) {
    if (is_held_stop(flight.operation, before)) watch_operation(state, flight.operation);
  }
}

void stop_watching(const TransitionContext& state, const std::string& transition_key) {
  if (!is_coordinator(state)) return;
  state.out.push_back(effect::CancelTimer{{TimerId::Kind::kAction, overdue_timer(transition_key)}});
}

/// Time alone changes what a plan says. When that is known exactly is told with the plan, by a
/// clock that may yet be set: the interval is the bound.
void watch_time(const TransitionContext& state, const model::TransitionGraph& graph) {
  Milliseconds wait = property_duration(state.replica, "cluster-recheck-interval");
  if (wait == Milliseconds::zero()) wait = kLongest;
  if (graph.recheck_by) {
    const std::chrono::seconds exactly(*graph.recheck_by - wall_seconds(state.now));
    wait = std::clamp<Milliseconds>(exactly, std::chrono::seconds(1), wait);
  }
  state.out.push_back(effect::ArmTimer{{TimerId::Kind::kReplan, 0}, wait});
}

/// Returns whether the order or cancellation was this coordinator's and unanswered.
bool forget_order(Coordination& coordination, const std::string& transition_key) {
  return coordination.sent.erase(transition_key) + coordination.cancelling.erase(transition_key) >
         0;
}

void leave_out_operation(const TransitionContext& state, const std::string& transition_key) {
  forget_order(state.coordination, transition_key);
  if (!awaits_operation(state, transition_key)) return;
  const TransitionKey key = *parse_transition_key(transition_key);
  state.coordination.running.at(key.transition).transition.leave_out(key.action);
}

void on_operation_overdue(const TransitionContext& state, std::uint64_t number) {
  const auto& cancelling = state.coordination.cancelling;
  const auto cancel = std::ranges::find_if(
      cancelling, [&](const auto& entry) { return overdue_timer(entry.first) == number; });
  if (cancel != cancelling.end()) operation_refused(state, std::string(cancel->first));
  for (const auto& [key, flight] : state.operations.in_flight) {
    if (overdue_timer(key) != number) continue;
    if (is_held_stop(flight.operation, state.coordination.holding_writes)) continue;
    message::Result result;
    result.now = state.now;
    result.result.operation = flight.operation;
    result.result.status = OpStatus::kTimeout;
    result.result.rc = 1;
    result.result.reason = "the executor did not report a result in time";
    result.result.last_rc_change = wall_seconds(state.now);
    result.concluded = true;
    state.multicast(result);
  }
}

/// Returns whether there are any. A plan would take a service that was to be stopped for one that
/// does not run.
bool tell_lost_operations(const TransitionContext& state) {
  const std::vector<Operation> lost = lost_operations(state.replica, state.operations);
  for (const Operation& operation : lost) {
    state.coordination.sent.insert(operation.transition_key);
    state.multicast(message::OperationLost{state.now, operation});
  }
  return !lost.empty();
}

}  // namespace

void need_plan(const TransitionContext& state, Urgency urgency) {
  Coordination& coordination = state.coordination;
  if (urgency == Urgency::kSoft) {
    raise_need(coordination, PlanNeed::kAttributes);
  } else if (urgency == Urgency::kAfterwards && !coordination.running.empty()) {
    raise_need(coordination, PlanNeed::kFollowUp);
  } else if (urgency == Urgency::kInAWhile) {
    raise_need(coordination, PlanNeed::kRetry);
    state.out.push_back(effect::ArmTimer{{TimerId::Kind::kUnreachable, 0}, kUnreachableRetry});
  } else {
    raise_need(coordination, PlanNeed::kOutdated);
    await_word(state);
  }
}

void coordinate(const TransitionContext& state) {
  Coordination& coordination = state.coordination;
  if (!is_coordinator(state)) {
    if (coordination.active && state.agreement.synchronized()) stop_coordinating(state);
    return;
  }
  if (!coordination.active) {
    become_coordinator(state);
    flush_waiting_attributes(state, state.attributes.table);
    watch_operations(state);
  }
  follow_held_writes(state);
  if (is_quorum_outdated(state)) return;
  describe_cluster(state);
  announce_fencings(state);
  carry_on(state);
  follow_fencings(state);
  const bool wanted = coordination.need >= PlanNeed::kFollowUp;
  if (wanted && may_plan(state) && !tell_lost_operations(state)) request_plan(state);
  CHECK(will_resume_held_work(state));
  show_waits(state, wait_before_planning(state));
}

void pause_coordination(const TransitionContext& state) {
  if (state.agreement.synchronized()) repeat_own_owed_work(state);
  drop_plans(state.coordination);
  raise_need(state.coordination, PlanNeed::kOutdated);
}

void start_coordination(const TransitionContext& state) {
  raise_need(state.coordination, PlanNeed::kOutdated);
  if (coordinator_of(state.agreement, state.members) == state.self()) watch_operations(state);
}

bool awaits_operation(const TransitionContext& state, std::string_view transition_key) {
  const std::optional<TransitionKey> key = parse_transition_key(transition_key);
  return key && key->uuid == state.boot.transition_uuid &&
         awaits_action(state.coordination, key->transition, key->action);
}

bool expects_result(const TransitionContext& state, const std::string& transition_key) {
  return awaits_operation(state, transition_key) ||
         (state.coordination.active && state.operations.in_flight.contains(transition_key));
}

void operation_started(const TransitionContext& state, const Operation& operation) {
  state.coordination.sent.erase(operation.transition_key);
  if (interlock::level_of(operation) != interlock::Level::kNone)
    state.coordination.refused.erase(model::wait_subject(operation.resource, operation.node));
  if (is_coordinator(state)) watch_operation(state, operation);
}

void cancel_sent(const TransitionContext& state, const std::string& transition_key,
                 model::UnfinishedWork cancellation) {
  state.coordination.cancelling[transition_key] = std::move(cancellation);
  watch_order(state, transition_key, Milliseconds::zero());
}

void operation_ended(const TransitionContext& state, const report::OperationEnded& end) {
  Coordination& coordination = state.coordination;
  stop_watching(state, end.transition_key);
  const bool ours = forget_order(coordination, end.transition_key);
  if (!awaits_operation(state, end.transition_key)) {
    // Its transition is gone, so only a new plan goes on from here.
    if (ours || (end.was_in_flight && coordination.active)) {
      raise_need(coordination, PlanNeed::kFollowUp);
    }
    return;
  }
  const TransitionKey key = *parse_transition_key(end.transition_key);
  RunningTransition& running = coordination.running.at(key.transition);
  if (!end.as_expected) {
    running.transition.leave_out(key.action);
    need_plan(state, Urgency::kHard);
    return;
  }
  running.transition.confirm(key.action);
  running.owed_work.action_succeeded(key.action);
  write_owed_work(state, running.owed_work);
  note_progress(coordination, key.transition);
  if (running.owed_work.requires_another_plan(key.action)) need_plan(state, Urgency::kAfterwards);
}

void operation_refused(const TransitionContext& state, const std::string& transition_key) {
  leave_out_operation(state, transition_key);
  need_plan(state, Urgency::kHard);
}

void operation_unreachable(const TransitionContext& state, const std::string& transition_key) {
  stop_watching(state, transition_key);
  leave_out_operation(state, transition_key);
  const std::optional<Milliseconds> last =
      std::exchange(state.coordination.unreachable_at, state.now.steady);
  const bool again = last && state.now.steady - *last < kUnreachableRetry;
  need_plan(state, again ? Urgency::kInAWhile : Urgency::kHard);
}

void on_plan_ready(const TransitionContext& state, const event::PlanReady& event) {
  Coordination& coordination = state.coordination;
  if (!coordination.planning || coordination.planning->id != event.id) return;
  std::vector<model::UnfinishedWork> unfinished = std::move(coordination.planning->unfinished);
  coordination.planning.reset();
  coordination.planning_time = state.now.steady - coordination.last_plan_at;
  if (!event.graph) {
    state.log(base::LogLevel::kError, base::cat("no plan: ", event.graph.error().message));
    raise_need(coordination, PlanNeed::kRetry);
    coordination.held = {};
    return;
  }
  watch_time(state, *event.graph);
  note_planned_fencings(state, *event.graph);
  if (!coordination.telling.empty()) raise_need(coordination, PlanNeed::kOutdated);
  if (coordination.need == PlanNeed::kOutdated) return;
  accept_plan(state, *event.graph, std::move(unfinished));
}

void on_coordination_timer(const TransitionContext& state, const TimerId& timer) {
  Coordination& coordination = state.coordination;
  switch (timer.kind) {
    case TimerId::Kind::kStartup:
      coordination.startup_over = true;
      break;
    case TimerId::Kind::kReplan:
    case TimerId::Kind::kUnreachable:
      need_plan(state, Urgency::kHard);
      break;
    case TimerId::Kind::kPlan:
      coordination.plan_timer.reset();
      break;
    case TimerId::Kind::kWaits:
      coordination.shown.timer = ShownWaits::Timer::kFired;
      break;
    case TimerId::Kind::kFence:
      request_postponed_fencings(state);
      break;
    case TimerId::Kind::kAction:
      if (is_coordinator(state)) on_operation_overdue(state, timer.number);
      break;
    default:
      break;
  }
}

std::string coordination_state(const TransitionContext& state) {
  if (!state.agreement.synchronized()) return "S_PENDING";
  const std::optional<NodeNumber> coordinator = coordinator_of(state.agreement, state.members);
  if (coordinator != state.self()) return "S_NOT_DC";
  const Coordination& coordination = state.coordination;
  if (has_reporters(state.members)) return "S_INTEGRATION";
  const bool ordering = !coordination.sent.empty() || !coordination.cancelling.empty();
  if (!coordination.running.empty() || ordering) return "S_TRANSITION_ENGINE";
  if (is_plan_due(state)) return "S_POLICY_ENGINE";
  // Operations outlive their transition when the members change.
  const bool in_flight = !state.operations.in_flight.empty() || !coordination.telling.empty() ||
                         coordination.undelivered_owed_work != 0 ||
                         !coordination.held.fence_targets.empty();
  return in_flight ? "S_TRANSITION_ENGINE" : "S_IDLE";
}

}  // namespace systole::crmd
