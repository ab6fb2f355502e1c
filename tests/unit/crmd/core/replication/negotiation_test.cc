#include "crmd/core/replication/negotiation.h"

#include <gtest/gtest.h>

#include "tests/unit/crmd/core/scenes.h"

namespace systole::crmd {
namespace {

using scenes::sent;

constexpr base::ProtocolRange kFuture{9, 10};

/// The controller of node 3 dies, and one that offers `range` replaces it and stays out.
void replace_by_outsider(Group& group, base::ProtocolRange range) {
  const event::Departure died{NodeNumber(3), event::LeaveReason::kProcessDown};
  group.stop(3);
  group.view({1, 2}, {}, {died}, true);
  group.protocols[3] = range;
  group.start(3);
  group.view({1, 2, 3}, {3}, {}, true);
  ASSERT_EQ(group.effects<effect::Exit>(3).size(), 1U);
  group.stop(3);
  group.view({1, 2}, {}, {{NodeNumber(3), event::LeaveReason::kLeft}}, true);
  group.pass(std::chrono::minutes(1));
  group.handle(1, event::TimerFired{{TimerId::Kind::kGrace, 3}});
}

TEST(Negotiation, OutsiderExitsAndSaysWhy_AndIsNotFenced) {
  Group group(3);
  group.form({1, 2, 3});
  replace_by_outsider(group, kFuture);
  const effect::Exit exit = group.effects<effect::Exit>(3).at(0);
  EXPECT_EQ(exit.after, effect::After::kStayDown);
  EXPECT_NE(exit.reason.find("supports peer protocol 9-10, but the cluster needs level 8"),
            std::string::npos);
  EXPECT_TRUE(group[1].synchronized());
  EXPECT_TRUE(sent<message::GivenUp>(group, 1).empty());
}

TEST(Negotiation, NodeThatAlsoOffersLowerLevelsJoins) {
  Group group(3);
  group.protocols[3] = {1, 7};
  group.form({1, 2, 3});
  EXPECT_TRUE(group[3].synchronized());
  EXPECT_TRUE(group.same_everywhere());
}

TEST(Negotiation, NodeThatOffersOnlyLowerLevelsStaysOut) {
  Group group(3);
  group.form({1, 2, 3});
  replace_by_outsider(group, {1, 6});
  EXPECT_TRUE(group[1].synchronized());
  EXPECT_TRUE(sent<message::GivenUp>(group, 1).empty());
}

TEST(Negotiation, OutsiderIsPending_AndUncleanOnceItIsLost) {
  Group group(3);
  group.form({1, 2, 3});
  replace_by_outsider(group, kFuture);
  EXPECT_EQ(group.node_state(1, 3).attribute("join"), "pending");
  EXPECT_EQ(group.node_state(1, 3).attribute("crmd"), "online");
  EXPECT_TRUE(group.same_everywhere());
  scenes::tell_corosync_members(group, 1, {1, 2});
  EXPECT_EQ(group.node_state(1, 3).attribute("in_ccm"), "false");
  EXPECT_EQ(group.node_state(1, 3).attribute("expected"), "member");
}

TEST(Negotiation, RunningNodeStays_TheOutsiderLeadsTheRound) {
  Group group(2);
  group.form({2});
  group.protocols[1] = kFuture;
  group.start(1);
  group.view({1, 2}, {1}, {}, true);
  EXPECT_EQ(group.effects<effect::Exit>(1).size(), 1U);
  EXPECT_TRUE(group.effects<effect::Exit>(2).empty());
  EXPECT_TRUE(group[2].synchronized());
}

TEST(Negotiation, WorkingNodeStays_TheOutsiderWasAloneForAMoment) {
  Group group(2);
  group.form({1});
  group.pass(std::chrono::minutes(1));
  group.protocols[2] = kFuture;
  group.form({2});
  group.view({1, 2}, {1, 2}, {}, true);
  EXPECT_TRUE(group.effects<effect::Exit>(1).empty());
  EXPECT_EQ(group.effects<effect::Exit>(2).size(), 1U);
}

TEST(Negotiation, SummaryCarriesTheRangeAndTheLineage) {
  message::Summary summary;
  summary.feature_set = "3.16.1";
  summary.protocol = kFuture;
  summary.stamp.lineage.origin = "origin";
  record_change(summary.stamp.lineage, "branch", {NodeNumber(2), 1001});
  const base::Result<Message> decoded = decode(encode(summary));
  ASSERT_TRUE(decoded.ok());
  const auto& read = std::get<message::Summary>(*decoded);
  EXPECT_EQ(read.feature_set, "3.16.1");
  EXPECT_EQ(read.protocol, kFuture);
  EXPECT_EQ(read.stamp, summary.stamp);
}

}  // namespace
}  // namespace systole::crmd
