#include "crmd/core/membership/pending_nodes.h"

#include <gtest/gtest.h>

#include "tests/unit/crmd/core/scenes.h"

namespace systole::crmd {
namespace {

using scenes::tell_corosync_members;

class PendingNodes : public testing::Test {
 protected:
  PendingNodes() {
    group_.start(1);
    tell_corosync_members(group_, 1, {1, 2});
    group_.view_alone({1}, {1}, {});
  }

  Group group_{2};
};

TEST_F(PendingNodes, MemberOfCorosyncWithoutAControllerIsShownAsPending) {
  const xml::Element state = group_.node_state(1, 2);
  ASSERT_TRUE(state);
  EXPECT_EQ(state.attribute("in_ccm"), "true");
  EXPECT_EQ(state.attribute("crmd"), "offline");
  EXPECT_EQ(state.attribute("expected"), "down");
}

TEST_F(PendingNodes, NodeIsUnseenAgain_ItLeavesCorosync) {
  tell_corosync_members(group_, 1, {1});
  EXPECT_FALSE(group_.node_state(1, 2));
}

TEST_F(PendingNodes, NodeBecomesAMember_ItsControllerStarts) {
  group_.start(2);
  group_.view({1, 2}, {2}, {}, true);
  EXPECT_EQ(group_.node_state(1, 2).attribute("join"), "member");
  EXPECT_EQ(group_.node_state(1, 2).attribute("expected"), "member");
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(PendingNodes, NodeIsUnseenAgain_ItsControllerStartsAndHangs) {
  group_.start(2);
  group_.hang(2);
  group_.view({1, 2}, {2}, {}, true);
  group_.handle(1, event::TimerFired{{TimerId::Kind::kSilence, 0}});
  ASSERT_TRUE(group_[1].synchronized());
  EXPECT_FALSE(group_.node_state(1, 2));
}

TEST_F(PendingNodes, NodeHasToBeFenced_ItIsLostBeforeItsFirstReport) {
  group_.start(2);
  group_.hold_messages();
  group_.view({1, 2}, {2}, {}, true);
  for (int i = 0; i < 20 && !group_[1].synchronized(); ++i) group_.deliver_some(1);
  ASSERT_EQ(group_.node_state(1, 2).attribute("expected"), "down");
  group_.stop(2);
  group_.view({1}, {}, {{NodeNumber(2), event::LeaveReason::kNodeDown}}, true);
  group_.release_messages();
  EXPECT_EQ(group_.node_state(1, 2).attribute("in_ccm"), "false");
  EXPECT_EQ(group_.node_state(1, 2).attribute("expected"), "member");
}

TEST_F(PendingNodes, NothingIsPlanned_ItAsksToShutDownAndDiesBeforeItsFirstReport) {
  group_.handle(1, event::TimerFired{{TimerId::Kind::kStartup, 0}});
  group_.start(2);
  group_.hold_messages();
  group_.view({1, 2}, {2}, {}, true);
  group_.handle(2, event::ShutdownRequested{});
  for (int i = 0; i < 20 && !group_[1].synchronized(); ++i) group_.deliver_some(1);
  group_.stop(2);
  group_.view({1}, {}, {{NodeNumber(2), event::LeaveReason::kProcessDown}}, true);
  group_.clear();
  group_.release_messages();
  group_.pass(std::chrono::seconds(1));
  for (const auto kind : {TimerId::Kind::kCollected, TimerId::Kind::kPlan}) {
    group_.handle(1, event::TimerFired{{kind, 0}});
  }
  ASSERT_TRUE(xml::find(group_.node_state(1, 2), "nvpair", "status-2-shutdown"));
  EXPECT_TRUE(group_.effects<effect::Plan>(1).empty());
  group_.handle(1, event::TimerFired{{TimerId::Kind::kGrace, 2}});
  EXPECT_FALSE(xml::find(group_.node_state(1, 2), "nvpair", "status-2-shutdown"));
  EXPECT_FALSE(group_.effects<effect::Plan>(1).empty());
}

TEST_F(PendingNodes, NothingIsPlanned_UntilTheCibShowsTheNode) {
  tell_corosync_members(group_, 1, {1});
  group_.hold_messages();
  tell_corosync_members(group_, 1, {1, 2});
  group_.handle(1, event::TimerFired{{TimerId::Kind::kStartup, 0}});
  EXPECT_TRUE(group_.effects<effect::Plan>(1).empty());
  group_.release_messages();
  EXPECT_EQ(group_.effects<effect::Plan>(1).size(), 1U);
}

TEST_F(PendingNodes, EntryHasItsTime_ThereIsAPendingTimeout) {
  group_.ask(1, Group::option("node-pending-timeout", "10min"));
  tell_corosync_members(group_, 1, {1});
  tell_corosync_members(group_, 1, {1, 2});
  EXPECT_EQ(group_.node_state(1, 2).attribute("in_ccm"), "1795200000");
}

TEST(PendingNodesInNewGroup, IncompatibleNodeIsPending_ItWasNeverAMember) {
  Group group(3);
  group.protocols[3] = {9, 9};
  group.form({1, 2, 3});
  ASSERT_EQ(group.effects<effect::Exit>(3).size(), 1U);
  group.stop(3);
  group.view({1, 2}, {}, {{NodeNumber(3), event::LeaveReason::kLeft}}, true);
  ASSERT_TRUE(group.node_state(2, 3));
  EXPECT_EQ(group.node_state(2, 3).attribute("in_ccm"), "true");
  EXPECT_EQ(group.node_state(2, 3).attribute("expected"), "down");
  const std::uint32_t coordinator = group[1].coordinator()->value();
  group.handle(coordinator, event::TimerFired{{TimerId::Kind::kStartup, 0}});
  EXPECT_FALSE(group.effects<effect::Plan>(coordinator).empty());
}

TEST(PendingNodesInNewGroup, InheritedEntryIsRemoved_TheNodeLeavesCorosync) {
  Group group(3);
  group.start(1);
  tell_corosync_members(group, 1, {1, 2, 3});
  group.view_alone({1}, {1}, {});
  group.start(2);
  tell_corosync_members(group, 2, {1, 2, 3});
  group.view_alone({1, 2}, {2}, {});
  ASSERT_TRUE(group.node_state(2, 3));
  tell_corosync_members(group, 1, {1, 2});
  EXPECT_FALSE(group.node_state(2, 3));
}

TEST(NamelessNodes, AbsentNodeKeepsTheNameThatTheCibHas) {
  Group group(3);
  for (const std::uint32_t node : {1U, 2U, 3U}) {
    for (const std::uint32_t other : {1U, 2U, 3U}) {
      if (other != node) group.call(node, other, "");
    }
  }
  group.form({1, 2});
  const auto entry = [&] {
    const xml::Element configuration = group[1].document().root().first_child("configuration");
    return configuration.first_child("nodes").first_child("node", "3");
  };
  EXPECT_FALSE(entry()) << "no name is invented";
  group.start(3);
  group.view({1, 2, 3}, {3}, {}, true);
  for (const std::uint32_t node : {1U, 2U, 3U}) group.stop(node);
  group.form({1, 2});
  EXPECT_EQ(entry().attribute("uname"), "node3");
  scenes::fence(group, group[1].coordinator()->value(), 3);
  ASSERT_TRUE(group.node_state(1, 3));
  EXPECT_EQ(group.node_state(1, 3).attribute("uname"), "node3");
}

TEST(ObservedFencing, IsRemembered_CorosyncTakesMinutesToMissTheNode) {
  Group group(3);
  group.form({1, 2, 3});
  group.pass(std::chrono::minutes(2));
  group.hold_messages();
  group.handle(1, event::FenceObserved{"node3", "reboot", true, "operator"});
  group.stop(3);
  group.pass(std::chrono::minutes(2));
  group.handle(1, event::TimerFired{{TimerId::Kind::kPlan, 0}});
  scenes::lose(group, {1, 2}, {3});
  group.release_messages();
  EXPECT_EQ(group.node_state(1, 3).attribute("expected"), "down");
}

}  // namespace
}  // namespace systole::crmd
