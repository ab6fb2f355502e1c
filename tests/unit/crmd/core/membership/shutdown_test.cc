#include "tests/unit/crmd/core/planned_group.h"

namespace systole::crmd {
namespace {

class Shutdown : public PlannedGroup {
 protected:
  /// How node2 ends when the time for its shutdown is over, if it does.
  std::optional<effect::After> escalate() {
    group_.handle(2, event::TimerFired{{TimerId::Kind::kShutdown, 0}});
    const auto exits = group_.effects<effect::Exit>(2);
    return exits.empty() ? std::nullopt : std::optional(exits.back().after);
  }
};

TEST_F(Shutdown, HasTheTimeThatThePropertyGives) {
  form();
  group_.handle(2, event::ShutdownRequested{});
  EXPECT_EQ(armed(2, TimerId::Kind::kShutdown), std::chrono::minutes(20));
  set_property("shutdown-escalation", "30s");
  group_.handle(3, event::ShutdownRequested{});
  EXPECT_EQ(armed(3, TimerId::Kind::kShutdown), std::chrono::seconds(30));
  set_property("shutdown-escalation", "0");
  group_.handle(1, event::ShutdownRequested{});
  EXPECT_EQ(armed(1, TimerId::Kind::kShutdown), std::nullopt);
}

TEST_F(Shutdown, WaitsForAStart_ThatWasForgottenWithTheStatus) {
  form();
  event::ExecutorConnected executor;
  executor.running.push_back({"7:1:0:earlier", "deleted", "start", {}});
  group_.handle(2, executor);
  group_.handle(2, event::ShutdownRequested{});
  settle();
  EXPECT_EQ(group_.cib(1).find("name=\"shutdown\""), std::string::npos);

  event::OperationFinished done;
  done.result.operation.transition_key = "7:1:0:earlier";
  done.result.operation.resource = "deleted";
  done.result.operation.task = "start";
  done.result.operation.key = "deleted_start_0";
  group_.handle(2, done);
  settle();
  EXPECT_NE(group_.cib(1).find("deleted_start_0"), std::string::npos);
  EXPECT_NE(group_.cib(1).find("name=\"shutdown\""), std::string::npos);
}

TEST_F(Shutdown, ThatIsBlocked_IsGivenUp_AndTheNodeIsNotCleanlyGone) {
  form();
  group_.handle(2, event::ShutdownRequested{});
  settle();
  EXPECT_EQ(escalate(), effect::After::kStayDown);
  group_.stop(2);
  group_.view({1, 3}, {}, {{NodeNumber(2), event::LeaveReason::kLeft}}, true);
  group_.handle(1, event::TimerFired{{TimerId::Kind::kGrace, 2}});
  EXPECT_EQ(group_.node_state(1, 2).attribute("crmd"), "offline");
  EXPECT_EQ(group_.node_state(1, 2).attribute("expected"), "member");
  EXPECT_EQ(group_.cib(1).find("name=\"shutdown\""), std::string::npos);
}

TEST_F(Shutdown, ThatIsBlocked_ResetsANodeThatSbdGuards) {
  group_.watchdogs[2] = std::chrono::seconds(5);
  form();
  group_.handle(2, event::ShutdownRequested{});
  settle();
  EXPECT_EQ(escalate(), effect::After::kReset);
}

TEST_F(Shutdown, IsNotGivenUp_WithoutFencing) {
  form();
  group_.handle(2, event::ShutdownRequested{});
  set_property("stonith-enabled", "false");
  EXPECT_EQ(escalate(), std::nullopt);
}

TEST_F(Shutdown, IsNotGivenUp_WhileAStopIsUnderWay) {
  form();
  group_.handle(2, event::ShutdownRequested{});
  settle();
  add("stop", "node2");
  carry_out_graph();
  EXPECT_EQ(escalate(), std::nullopt);
  EXPECT_TRUE(armed(2, TimerId::Kind::kShutdown));
  finish(2, 0);
  EXPECT_EQ(escalate(), std::nullopt) << "the next order may be on its way";
  settle();
  EXPECT_EQ(escalate(), effect::After::kStayDown);
}

}  // namespace
}  // namespace systole::crmd
