#include "fencing/core/witness.h"

#include <algorithm>

#include "fencing/core/attempts.h"
#include "fencing/core/rejoin.h"
#include "fencing/core/requests.h"
#include "fencing/core/split.h"
#include "lib/base/strings.h"

namespace systole::fencing {
namespace {

constexpr milliseconds kShortestGuardInterval{5};
constexpr milliseconds kLongestGuardInterval{200};
/// More than the guard needs after a switch restart.
constexpr milliseconds kWitnessPatience{60000};
/// A person learns of an obstacle after this time.
constexpr milliseconds kClientPatience{5000};

bool concerns_witness(const State& state, const Operation& operation) {
  return uses_witness(state) && operation.entry.action != Action::kOn &&
         target_number(state, operation) != NodeNumber();
}

bool is_target_member(const State& state, const Operation& operation) {
  return state.sync.members.contains(target_number(state, operation));
}

std::string boot_of_target(const State& state, const Operation& operation) {
  const auto known = state.watchdogs.incarnations.find(target_number(state, operation));
  return known == state.watchdogs.incarnations.end() ? "" : known->second.id;
}

const WitnessAttempt* witness_attempt_of(const State& state, const Operation& operation) {
  const auto found = state.split.witness_attempts.find(operation.entry.id);
  const bool runs = found != state.split.witness_attempts.end() && operation.executing &&
                    found->second.attempt == operation.attempt;
  return runs ? &found->second : nullptr;
}

bool needs_guard(const State& state, const Operation& operation) {
  const WitnessAttempt* attempt = witness_attempt_of(state, operation);
  return uses_witness(state) &&
         (!is_target_member(state, operation) || (attempt != nullptr && attempt->ordered_boot));
}

/// After the death of a node, the guard needs only one write to the witness.
milliseconds guard_interval(const Context& context) {
  const Split& split = context.state.split;
  if (!split.alone) return kLongestGuardInterval;
  return std::clamp<milliseconds>((context.input.steady - split.since) / 4, kShortestGuardInterval,
                                  kLongestGuardInterval);
}

void end_witness_attempt(Context& context, const Operation& operation, ActionResult result) {
  context.state.split.witness_attempts.erase(operation.entry.id);
  context.emit(Multicast{ResultMessage{.operation = operation.entry.id,
                                       .attempt = operation.attempt,
                                       .result = std::move(result),
                                       .date = context.input.wall}});
}

void give_up_if_due(Context& context, const Operation& operation, const WitnessAttempt& attempt,
                    const std::string& obstacle) {
  // A person's request may have been merged with the controller's, or wait behind it.
  const bool has_person = std::ranges::any_of(context.state.operations, [&](const Operation& each) {
    return each.entry.target == operation.entry.target &&
           (!is_by_controller(each.entry) || each.requesters.size() > 1);
  });
  const bool is_awaited = has_person && !obstacle.empty() && !attempt.ordered_boot;
  if (context.input.steady - attempt.since <
      (is_awaited ? kClientPatience : operation.step().timeout))
    return;
  end_witness_attempt(
      context, operation,
      failure(ExecutionStatus::kError,
              base::cat("the witness cannot fence ", operation.entry.target, ": ",
                        obstacle.empty() ? "it has had no guard, or the other node is drained"
                                         : obstacle)));
}

}  // namespace

bool uses_witness(const State& state) {
  return state.configuration.witness != WitnessUse::kNone &&
         state.configuration.node_ids.size() == 2;
}

void add_witness_route(const State& state, const Operation& operation, Plan& plan) {
  if (!concerns_witness(state, operation) || state.configuration.witness != WitnessUse::kFences)
    return;
  for (const NodeNumber member : state.sync.members) {
    if (member == target_number(state, operation)) continue;
    plan.routes.emplace_back().steps.push_back(
        {.device = std::string(kWitnessDevice),
         .action = operation.entry.action,
         .executors = {member},
         .timeout = std::max(operation.order.timeout, kWitnessPatience)});
  }
}

void start_asking_guard(Context& context, const Operation& operation) {
  const State& state = context.state;
  if (!concerns_witness(state, operation) || target_number(state, operation) == state.self.number)
    return;
  context.emit(ArmTimer{.timer = operation_timer(TimerKey::Kind::kWitness, operation),
                        .after = milliseconds(0)});
}

void start_witness_attempt(Context& context, const Operation& operation) {
  State& state = context.state;
  WitnessAttempt attempt{.attempt = operation.attempt, .since = context.input.steady};
  if (is_target_member(state, operation)) {
    const std::string boot = boot_of_target(state, operation);
    attempt.ordered_boot = boot;
    context.emit(
        Multicast{EndMessage{.target = target_number(state, operation), .incarnation = boot}});
  }
  state.split.witness_attempts[operation.entry.id] = std::move(attempt);
  start_asking_guard(context, operation);
}

void on_witness_due(Context& context, const std::string& id) {
  State& state = context.state;
  const Operation* operation = find_operation(state, id);
  if (operation == nullptr) {
    state.split.witness_attempts.erase(id);
    return;
  }
  context.emit(ArmTimer{.timer = operation_timer(TimerKey::Kind::kWitness, *operation),
                        .after = guard_interval(context)});
  const WitnessAttempt* attempt = witness_attempt_of(state, *operation);
  if (attempt != nullptr && is_target_member(state, *operation)) {
    if (!attempt->ordered_boot) {
      state.split.witness_attempts.erase(id);
      return abandon(context, *operation, rejoined(*operation));
    }
    if (!attempt->ordered_boot->empty() &&
        attempt->ordered_boot != boot_of_target(state, *operation)) {
      return end_witness_attempt(context, *operation, success());
    }
  }
  if (needs_guard(state, *operation)) {
    context.emit(
        AskGuard{.operation = id, .deposes = state.configuration.witness == WitnessUse::kFences});
  }
}

void on_guard_answered(Context& context, const GuardAnswered& answer) {
  const State& state = context.state;
  const Operation* operation = find_operation(context.state, answer.operation);
  if (operation == nullptr || !needs_guard(state, *operation)) return;
  const bool is_fenced = answer.says_yes && answer.deposes;
  if (const WitnessAttempt* attempt = witness_attempt_of(state, *operation)) {
    return is_fenced ? end_witness_attempt(context, *operation, success())
                     : give_up_if_due(context, *operation, *attempt, answer.obstacle);
  }
  if (answer.says_yes) release_held_run(context, *operation);
  // A person who switches a node off waits for the device.
  const bool suffices =
      is_by_controller(operation->entry) || operation->entry.action == Action::kReboot;
  if (is_fenced && suffices && operation->owner() == state.self.number) {
    context.emit(Multicast{GiveUpMessage{.operation = answer.operation,
                                         .attempt = 0,
                                         .result = success(),
                                         .date = context.input.wall}});
  }
}

}  // namespace systole::fencing
