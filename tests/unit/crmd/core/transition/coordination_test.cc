#include "tests/unit/crmd/core/planned_group.h"

namespace systole::crmd {
namespace {

using std::chrono::seconds;

class TransitionDelay : public PlannedGroup {
 protected:
  TransitionDelay() {
    form();
    set_property("transition-delay", "5s");
  }

  std::size_t plans() const { return group_.effects<effect::Plan>(1).size(); }
};

TEST_F(TransitionDelay, CollectsNews_FromTheFirstOn) {
  group_.ask(2, Group::option("news", "first"));
  EXPECT_EQ(armed(1, TimerId::Kind::kPlan), seconds(5));
  group_.pass(seconds(4));
  group_.ask(2, Group::option("news", "second"));
  EXPECT_EQ(plans(), 0U);
  group_.pass(seconds(1));
  group_.handle(1, event::TimerFired{{TimerId::Kind::kPlan, 0}});
  EXPECT_EQ(plans(), 1U);
}

TEST_F(TransitionDelay, ThatIsShortened_HoldsForThePlanThatWaits) {
  group_.ask(2, Group::option("transition-delay", "1h"));
  group_.ask(2, Group::option("transition-delay", "2s"));
  EXPECT_EQ(armed(1, TimerId::Kind::kPlan), seconds(2));
  group_.ask(2, Group::option("transition-delay", "0"));
  EXPECT_EQ(plans(), 1U);
}

class Idleness : public PlannedGroup {
 protected:
  Idleness() { form(); }

  /// What `crm_resource --wait` waits for.
  bool is_idle() {
    group_.handle(1, event::PingCall{CallToken(1000), ""});
    return group_.effects<effect::ReplyPing>(1).back().answer.state == "S_IDLE";
  }

  void answer_plan(base::Result<model::TransitionGraph> graph) {
    group_.handle(1, event::PlanReady{group_.effects<effect::Plan>(1).back().id, std::move(graph)});
  }
};

TEST_F(Idleness, IsNotReported_WhileAnOperationOutlivesItsTransition) {
  add("start", "node2");
  carry_out_graph();
  group_.view({1, 2}, {}, {{NodeNumber(3), event::LeaveReason::kNodeDown}}, true);
  answer_plan(model::TransitionGraph{});
  EXPECT_FALSE(is_idle());
  finish(2, 0);
  EXPECT_FALSE(is_idle());
  settle();
  EXPECT_TRUE(is_idle());
}

TEST_F(Idleness, IsNotReported_UntilAPlanSucceeds) {
  group_.ask(1, Group::option("news", "first"));
  answer_plan(base::Error{base::Errc::kInternal, "no plan"});
  EXPECT_FALSE(is_idle());
  set_property("news", "second");
  EXPECT_TRUE(is_idle());
}

TEST_F(Idleness, IsNotReported_WhileAnAttributeChangeIsUndelivered) {
  group_.hold_messages();
  event::AttributeCall call;
  call.request.node = "node1";
  call.request.name = "load";
  call.request.value = "1";
  group_.handle(1, call);
  EXPECT_FALSE(is_idle());
  group_.release_messages();
  settle();
  EXPECT_TRUE(is_idle());
}

}  // namespace
}  // namespace systole::crmd
