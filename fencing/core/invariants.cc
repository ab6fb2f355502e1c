#include "fencing/core/invariants.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "fencing/core/attempts.h"
#include "fencing/core/runs.h"
#include "lib/base/check.h"

namespace systole::fencing {
namespace {

void check_operations(const State& state) {
  std::set<std::string_view> ids;
  for (const Operation& operation : state.operations) {
    ids.insert(operation.entry.id);
    CHECK(is_consistent(operation));
  }
  CHECK(ids.size() == state.operations.size());
  CHECK(state.history.entries().size() <= History::kLimit);
}

bool is_delayed(const State& state, RunId id) {
  const auto found = state.runs.find(id);
  return found != state.runs.end() && found->second.phase == Run::Phase::kDelayed;
}

/// Only a fencing or a client's request may switch a node off.
bool suits_its_purpose(const Run& run) {
  if (std::holds_alternative<RunForPowerOn>(run.purpose)) return run.action == Action::kOn;
  if (std::holds_alternative<RunForRace>(run.purpose)) return run.device == kWatchdogDevice;
  if (std::holds_alternative<RunForLostRace>(run.purpose)) return run.phase == Run::Phase::kRunning;
  return std::holds_alternative<RunForAttempt>(run.purpose) ||
         std::holds_alternative<RunForClient>(run.purpose) || !changes_power(run.action);
}

void check_run(const State& state, const Run& run) {
  // An id that is used again would take the result of another agent.
  CHECK(run.id.value() <= state.last_run);
  CHECK(suits_its_purpose(run));
  CHECK(!run.then_on || run.action == Action::kOff);
  // A rejoin cancels the runs without a first start, and must never kill an agent.
  CHECK(run.phase != Run::Phase::kRunning || run.first_start);
  CHECK(run.phase != Run::Phase::kDelayed || !run.first_start);
  const auto* poll = std::get_if<RunForDelay>(&run.purpose);
  CHECK(poll == nullptr || is_delayed(state, poll->delayed));
}

void check_local_work(const State& state) {
  for (const auto& [id, run] : state.runs) {
    CHECK(id == run.id);
    check_run(state, run);
  }
  for (const auto& [id, hold] : state.split.holds) {
    CHECK(is_delayed(state, id));
    CHECK(std::holds_alternative<RunForAttempt>(state.runs.at(id).purpose));
  }
  for (const auto& [id, preflight] : state.device_watch.preflights) CHECK(is_delayed(state, id));
  for (const auto& [id, check] : state.checks) {
    CHECK(id == check.id && id <= state.last_check);
    // A check that waits for nothing would never be answered.
    CHECK(check.postponed == check.waiting_for.empty());
  }
}

void check_exchange(const State& state) {
  const SyncProgress& sync = state.sync;
  for (const NodeNumber node : sync.left_out) CHECK(!sync.members.contains(node));
  if (!sync.complete) return;
  CHECK(state.negotiation.choice);
  CHECK(sync.received.empty() && sync.carried.empty() && sync.backlog.empty());
}

bool is_of_optional_step(const State& state, const ResultMessage& message) {
  return std::ranges::any_of(state.operations, [&](const Operation& operation) {
    return operation.entry.id == message.operation && operation.executing &&
           operation.attempt == message.attempt && operation.step().may_fail;
  });
}

}  // namespace

bool is_consistent(const Operation& operation) {
  const Cursor& cursor = operation.cursor;
  if (!operation.plan) return !operation.executing && cursor == Cursor();
  if (!is_sound(*operation.plan) || cursor.route >= operation.plan->routes.size()) return false;
  const auto& steps = operation.plan->routes[cursor.route].steps;
  return cursor.step < steps.size() && cursor.executor < steps[cursor.step].executors.size();
}

void check_invariants(const State& state) {
  check_operations(state);
  check_local_work(state);
  check_exchange(state);
}

bool can_prove_success(const State& state, const Event& event) {
  if (const auto* finished = std::get_if<AgentFinished>(&event)) {
    return finished->result.ok() || states_off(finished->result);
  }
  if (const auto* answer = std::get_if<GuardAnswered>(&event)) return answer->says_yes;
  if (const auto* fired = std::get_if<TimerFired>(&event);
      fired != nullptr && fired->timer.kind == TimerKey::Kind::kWitness) {
    const auto attempt = state.split.witness_attempts.find(fired->timer.operation);
    return attempt != state.split.witness_attempts.end() && attempt->second.ordered_boot;
  }
  // A watchdog has no agent: a timer or a message ends its wait.
  return !state.watchdogs.waits.empty();
}

bool announces_success(const State& state, const Effects& effects) {
  return std::ranges::any_of(effects, [&](const Effect& effect) {
    const auto* sent = std::get_if<Multicast>(&effect);
    if (sent == nullptr) return false;
    if (const auto* end = std::get_if<GiveUpMessage>(&sent->message)) return end->result.ok();
    const auto* message = std::get_if<ResultMessage>(&sent->message);
    return message != nullptr && message->result.ok() && !is_of_optional_step(state, *message);
  });
}

}  // namespace systole::fencing
