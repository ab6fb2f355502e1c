// Plans that keep asking for the same fencing, as they do when it cannot be recorded.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "tests/unit/crmd/core/scenes.h"

namespace systole::crmd {
namespace {

class RepeatedFencings : public testing::Test {
 protected:
  RepeatedFencings() {
    group_.form({1, 2});
    boot();
  }

  void boot() {
    group_.start(3, base::cat("boot", ++boots_));
    group_.view({1, 2, 3}, {3}, {}, true);
  }

  void lose(bool quorate = true) {
    group_.stop(3);
    scenes::lose(group_, {1, 2}, {3}, quorate);
  }

  static model::TransitionGraph fencing_of(model::Text node, model::Text kind = "reboot",
                                           model::Text digests = "") {
    model::GraphAction fence;
    fence.kind = model::GraphActionKind::kFence;
    fence.operation = "stonith";
    fence.node = node;
    fence.attributes = model::make_attributes(
        {{"CRM_meta_digests_all", digests}, {"CRM_meta_stonith_action", kind}});
    model::TransitionGraph graph;
    graph.synapses.push_back({0, std::move(fence), {}});
    return graph;
  }

  /// Has the DC plan again, and answers with `graph` until a plan is accepted.
  void plan(const model::TransitionGraph& graph) {
    group_.handle(1, event::TimerFired{{TimerId::Kind::kReplan, 0}});
    while (group_.effects<effect::Plan>(1).size() > answered_) {
      const std::vector<effect::Plan> requests = group_.effects<effect::Plan>(1);
      answered_ = requests.size();
      group_.handle(1, event::PlanReady{requests.back().id, graph});
    }
  }

  std::size_t fencings() const { return group_.effects<effect::Fence>(1).size(); }

  void succeed() {
    group_.handle(1, event::FenceFinished{group_.effects<effect::Fence>(1).back().token, true, ""});
  }

  /// The device reboots node3 if the plan gets that far.
  void plan_and_reboot() {
    const std::size_t before = fencings();
    plan(fencing_of("node3"));
    if (fencings() == before) return;
    lose();
    succeed();
    boot();
  }

  Group group_{3};
  int boots_ = 0;
  std::size_t answered_ = 0;
};

TEST_F(RepeatedFencings, RebootedNodeIsNotFencedAgainAtOnce) {
  for (int i = 0; i < 5; ++i) plan_and_reboot();
  EXPECT_EQ(fencings(), 1U);
}

TEST_F(RepeatedFencings, EndAfterThreeAttempts) {
  for (int i = 0; i < 10; ++i) {
    plan_and_reboot();
    group_.pass(std::chrono::hours(1));
  }
  EXPECT_EQ(fencings(), 3U);
}

TEST_F(RepeatedFencings, AreBounded_WhenTheNodeIsAlwaysBackBeforeTheDeviceAnswers) {
  for (int i = 0; i < 10; ++i) {
    const std::size_t before = fencings();
    plan(fencing_of("node3"));
    if (fencings() == before) continue;
    lose();
    boot();
    succeed();
  }
  EXPECT_EQ(fencings(), 3U);
}

TEST_F(RepeatedFencings, NodeWithoutAnyRecordIsFencedOnce) {
  plan(fencing_of("stranger"));
  succeed();
  plan(fencing_of("stranger"));
  EXPECT_EQ(fencings(), 1U);
  group_.pass(std::chrono::minutes(5));
  group_.handle(1, event::TimerFired{{TimerId::Kind::kFence, 0}});
  EXPECT_EQ(fencings(), 2U);
}

TEST_F(RepeatedFencings, RemoteNodeWhoseFencingIsRecordedIsFencedWithoutAPause_ButOnlyThreeTimes) {
  CibRequest record = Group::option("", "");
  record.section = "status";
  record.input =
      R"(<status><node_state id="far" uname="far" remote_node="true" node_fenced="1"/></status>)";
  group_.ask(1, record);
  for (int i = 0; i < 5; ++i) {
    const std::size_t before = fencings();
    plan(fencing_of("far"));
    if (fencings() != before) succeed();
  }
  EXPECT_EQ(fencings(), 3U);
}

TEST_F(RepeatedFencings, OfARemoteNode_DoNotCount_IfAChangeOfTheMembersHasVoidedThem) {
  for (std::size_t i = 1; i <= 5; ++i) {
    plan(fencing_of("far"));
    ASSERT_EQ(fencings(), i);
    lose();
    boot();
    succeed();
  }
}

TEST_F(RepeatedFencings, NodeThatIsLostAgainIsFencedAtOnce) {
  for (std::size_t i = 1; i <= 5; ++i) {
    lose();
    plan(fencing_of("node3"));
    ASSERT_EQ(fencings(), i);
    succeed();
    boot();
  }
}

TEST_F(RepeatedFencings, NodeIsFencedAtOnce_AfterAPlanHasFoundItClean) {
  for (std::size_t i = 1; i <= 5; ++i) {
    plan_and_reboot();
    ASSERT_EQ(fencings(), i);
    plan({});
  }
}

TEST_F(RepeatedFencings, PlanWithoutQuorumDoesNotShowThatAnAbsentNodeIsClean) {
  plan(fencing_of("node3"));
  lose(false);
  succeed();
  plan({});
  boot();
  plan(fencing_of("node3"));
  EXPECT_EQ(fencings(), 1U);
}

TEST_F(RepeatedFencings, UnfencingOfAnEarlierBootIsNotRecorded) {
  plan(fencing_of("node3", "on", "disks"));
  lose();
  boot();
  plan(fencing_of("node3", "on", "disks"));
  succeed();
  EXPECT_TRUE(scenes::sent<message::Fenced>(group_, 1).empty());
  plan(fencing_of("node3", "on", "disks"));
  EXPECT_EQ(fencings(), 2U);
}

TEST_F(RepeatedFencings, UnfencingIsNotRepeatedByAPlanThatWasRequestedBeforeItEnded) {
  plan(fencing_of("node3", "on", "disks"));
  group_.handle(1, event::TimerFired{{TimerId::Kind::kReplan, 0}});
  const PlanId stale = group_.effects<effect::Plan>(1).back().id;
  succeed();
  group_.handle(1, event::PlanReady{stale, fencing_of("node3", "on", "disks")});
  EXPECT_EQ(fencings(), 1U);
}

TEST_F(RepeatedFencings, UnfencingOfAnEarlierDcDoesNotStandForOneWithOtherParameters) {
  plan(fencing_of("node3", "on", "new"));
  message::Fenced old;
  old.target = "node3";
  old.action = "on";
  old.succeeded = true;
  old.device_digests = "old";
  for (const std::uint32_t node : {1U, 2U, 3U}) {
    group_.handle(node, event::Delivered{NodeNumber(2), encode(old)});
  }
  succeed();
  const auto records = scenes::sent<message::Fenced>(group_, 1);
  ASSERT_EQ(records.size(), 1U);
  EXPECT_EQ(records[0].device_digests, "new");
}

TEST_F(RepeatedFencings, UnfencingWithOtherParametersIsRunAfterTheOneInFlight) {
  plan(fencing_of("node3", "on", "old"));
  plan(fencing_of("node3", "on", "new"));
  ASSERT_EQ(fencings(), 1U);
  succeed();
  ASSERT_EQ(fencings(), 2U);
  succeed();
  const auto records = scenes::sent<message::Fenced>(group_, 1);
  ASSERT_EQ(records.size(), 2U);
  EXPECT_EQ(records[0].device_digests, "old");
  EXPECT_EQ(records[1].device_digests, "new");
}

}  // namespace
}  // namespace systole::crmd
