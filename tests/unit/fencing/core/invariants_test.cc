#include "fencing/core/invariants.h"

#include <gtest/gtest.h>

#include <array>
#include <random>

#include "tests/unit/fencing/core/fake_cluster.h"

namespace systole::fencing::test {
namespace {

/// Draws events from so few ids and numbers that they often refer to something that exists.
class RandomEvents {
 public:
  explicit RandomEvents(unsigned seed) : random_(seed) {}

  Event next(const State& state) {
    const RunId run(state.last_run - std::min<std::uint64_t>(state.last_run, below(3)));
    switch (below(16)) {
      case 0:
        return view();
      case 1:
      case 2:
        return AgentFinished{.run = run, .result = result()};
      case 3:
        return TimerFired{{static_cast<TimerKey::Kind>(below(8)), id(), run.value()}};
      default:
        return Delivered{{.sender = node(), .message = message()}};
    }
  }

 private:
  unsigned below(unsigned limit) { return static_cast<unsigned>(random_() % limit); }
  NodeNumber node() { return NodeNumber(1 + below(2)); }
  std::string id() { return std::to_string(below(2)); }
  ActionResult result() { return below(2) == 0 ? success() : failure(ExecutionStatus::kError, ""); }
  Action action() {
    return std::array{Action::kOff, Action::kOn, Action::kReboot, Action::kStatus}[below(4)];
  }

  ViewChanged view() {
    ViewChanged event;
    event.members = {NodeNumber(1), node()};
    if (event.members.size() == 2) event.joined = {NodeNumber(2)};
    return event;
  }

  HistoryEntry entry() {
    HistoryEntry made;
    made.id = id();
    made.target = name_of(1 + below(2));
    made.action = action();
    made.result = result();
    return made;
  }

  Plan plan() {
    Plan made;
    made.routes.resize(below(3));
    for (Route& route : made.routes) {
      route.steps.resize(below(3));
      for (Step& each : route.steps) {
        each.device = "f";
        each.action = action();
        each.may_fail = below(4) == 0;
        each.executors.resize(below(4));
        for (NodeNumber& executor : each.executors) executor = node();
      }
    }
    return made;
  }

  SyncMessage sync() {
    SyncMessage made;
    made.protocol = base::kSupportedProtocol;
    Operation& operation = made.state.operations.emplace_back();
    operation.entry = entry();
    operation.requesters = {{node(), Token(1)}};
    if (below(2) == 0) operation.plan = plan();
    operation.cursor = {below(4) / 3, below(4) / 3, below(4) / 3};
    operation.executing = below(2) == 0;
    if (below(4) == 0) made.state.history = {entry()};
    return made;
  }

  Message message() {
    const std::array<Message, 9> messages = {
        RequestMessage{.entry = entry(), .order = {}, .token = Token(1)},
        PlanMessage{.operation = id(), .plan = plan()},
        ResultMessage{.operation = id(), .attempt = below(3), .result = result(), .date = {}},
        GiveUpMessage{.operation = id(), .attempt = below(3), .result = result(), .date = {}},
        ConfirmMessage{.entry = entry(), .token = Token(1)},
        AnswerMessage{.operation = id(), .offers = {}},
        CleanupMessage{},
        MarkMessage{},
        sync()};
    return messages[below(9)];
  }

  std::mt19937 random_;
};

TEST(Invariants, Hold_WhateverPeersSend) {
  std::uint64_t runs = 0;
  for (unsigned seed = 0; seed < 20; ++seed) {
    FakeCluster cluster(seed);
    cluster.start(1, make_configuration(2, {make_device("f", "n1 n2")}));
    cluster.run();
    State state = cluster.state(1);
    state.watchdogs.quorum.two_node = true;
    state.configuration.turn = milliseconds(seed % 2 * 1000);
    RandomEvents events(seed);
    Input input{};
    input.steady = state.split.since;
    for (int i = 0; i < 2000; ++i) {
      input.event = events.next(state);
      step(state, input);
    }
    runs += state.last_run;
  }
  EXPECT_GT(runs, 20U) << "the messages must get as far as the devices";
}

TEST(Invariants, OperationIsInconsistent_WithAnEmptyFallbackOrACursorWithoutAPlan) {
  Operation operation;
  operation.plan.emplace().routes.emplace_back().steps.emplace_back().executors = {NodeNumber(1)};
  EXPECT_TRUE(is_consistent(operation));
  operation.plan->routes.emplace_back();
  EXPECT_FALSE(is_consistent(operation));
  operation.plan.reset();
  operation.cursor.step = 1;
  EXPECT_FALSE(is_consistent(operation));
}

TEST(InvariantsDeathTest, StepAborts_WhenAQueryWouldCutThePower) {
  State state;
  fencing::Run& run = state.runs[RunId()];
  run.purpose = RunForList{};
  run.action = Action::kOff;
  Input input{};
  input.event = StandingRead{};
  EXPECT_DEATH(step(state, input), "suits_its_purpose");
}

}  // namespace
}  // namespace systole::fencing::test
