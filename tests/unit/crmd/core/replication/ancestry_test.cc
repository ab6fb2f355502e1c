#include "crmd/core/replication/ancestry.h"

#include <gtest/gtest.h>

#include <regex>

#include "tests/unit/crmd/core/scenes.h"

namespace systole::crmd {
namespace {

using scenes::fence;
using scenes::has_option;
using scenes::lose;

/// Two nodes that have been together and have one configured property.
class TwoNodes : public testing::Test {
 protected:
  TwoNodes() {
    group_.form({1, 2});
    group_.ask(1, Group::option("common", "1"));
  }

  void power_off(std::uint32_t node) { group_.stop(node); }

  /// The node boots with quorum and fences the other, which is off.
  void boot_alone(std::uint32_t node) {
    group_.pass(std::chrono::minutes(1));
    group_.start(node, base::cat("boot-", ++boots_));
    group_.view({node}, {node}, {}, true);
    fence(group_, node, 3 - node);
  }

  void join(std::uint32_t node) {
    group_.start(node, base::cat("boot-", ++boots_));
    group_.view({1, 2}, {node}, {}, true);
  }

  /// Each node is alone with quorum and acknowledges a change.
  void diverge() {
    lose(group_, {2}, {1});
    group_.ask(2, Group::option("second", "1"));
    lose(group_, {1}, {2});
    group_.ask(1, Group::option("first", "1"));
  }

  std::vector<effect::KeepConflict> conflicts(std::uint32_t node) const {
    return group_.effects<effect::KeepConflict>(node);
  }

  /// Makes the disks look as if release 1 had written them.
  void forget_lineages() {
    for (auto& [node, disk] : group_.disks()) disk.stamp.lineage = {};
  }

  Group group_{2};
  int boots_ = 0;
};

TEST_F(TwoNodes, DescendantWins_TheStaleNodeBootsFirstAndOften) {
  power_off(2);
  lose(group_, {1}, {2});
  group_.ask(1, Group::option("new", "1"));
  power_off(1);
  for (int i = 0; i < 3; ++i) boot_alone(2);
  ASSERT_GT(group_[2].generation(), group_.disks()[1].stamp.generation);
  join(1);
  EXPECT_TRUE(has_option(group_, 2, "new"));
  EXPECT_TRUE(group_.same_everywhere());
  EXPECT_TRUE(conflicts(1).empty());
  EXPECT_TRUE(conflicts(2).empty());
  EXPECT_NE(group_.disks()[2].text.find("o-new"), std::string::npos);
}

TEST_F(TwoNodes, RunningNodeKeepsItsStatusAndRole_ItTakesTheJoinersConfiguration) {
  power_off(2);
  lose(group_, {1}, {2});
  group_.ask(1, Group::option("new", "1"));
  power_off(1);
  boot_alone(2);
  CibRequest ticket;
  ticket.operation = "cib_modify";
  ticket.section = "status";
  ticket.options = 0x8;
  ticket.input = R"(<tickets><ticket_state id="site" granted="true"/></tickets>)";
  group_.ask(2, ticket);
  const Version before = group_[2].document().version();
  join(1);
  EXPECT_TRUE(has_option(group_, 2, "new"));
  EXPECT_NE(group_.cib(1).find("ticket_state"), std::string::npos);
  EXPECT_EQ(group_[1].coordinator(), NodeNumber(2));
  EXPECT_GT(group_[2].document().version(), before);
}

TEST_F(TwoNodes, LoserOfAFenceRaceIsSaved_BothChanged) {
  diverge();
  power_off(2);
  fence(group_, 1, 2);
  join(2);
  EXPECT_TRUE(has_option(group_, 2, "first"));
  EXPECT_FALSE(has_option(group_, 2, "second"));
  ASSERT_EQ(conflicts(2).size(), 1U);
  EXPECT_NE(conflicts(2)[0].text.find("o-second"), std::string::npos);
  EXPECT_TRUE(conflicts(1).empty());
}

TEST_F(TwoNodes, LoserOfAFenceRaceWins_OnlyItChanged) {
  lose(group_, {2}, {1});
  group_.ask(2, Group::option("second", "1"));
  power_off(2);
  lose(group_, {1}, {2});
  fence(group_, 1, 2);
  join(2);
  EXPECT_TRUE(has_option(group_, 1, "second"));
  EXPECT_TRUE(conflicts(1).empty());
}

TEST_F(TwoNodes, SideThatWorkedLastWins_BothStartCold) {
  diverge();
  for (int i = 0; i < 5; ++i) group_.ask(1, Group::option("first", std::to_string(i + 2)));
  power_off(1);
  boot_alone(2);
  power_off(2);
  group_.form({1, 2});
  EXPECT_TRUE(has_option(group_, 1, "second"));
  EXPECT_EQ(conflicts(1).size(), 1U);
}

TEST_F(TwoNodes, HigherAdminEpochWins_AgainstTheRunningSide) {
  lose(group_, {2}, {1});
  CibRequest raise;
  raise.operation = "cib_modify";
  raise.input = R"(<cib admin_epoch="1"/>)";
  group_.ask(2, raise);
  power_off(2);
  lose(group_, {1}, {2});
  group_.ask(1, Group::option("first", "1"));
  fence(group_, 1, 2);
  join(2);
  EXPECT_FALSE(has_option(group_, 1, "first"));
  EXPECT_EQ(conflicts(1).size(), 1U);
}

TEST_F(TwoNodes, ConflictIsSaved_TheLastMessagesOfARoundDiffer) {
  group_.clear();
  group_.hold_messages();
  for (const std::uint32_t node : {1U, 2U}) {
    group_.ask(node, Group::option(base::cat("late", node), "1"));
    const std::string change = group_.effects<effect::Multicast>(node).at(0).bytes;
    group_.handle(node, event::Delivered{NodeNumber(node), change});
    power_off(node);
  }
  group_.release_messages();
  group_.form({1, 2});
  EXPECT_EQ(conflicts(1).size() + conflicts(2).size(), 1U);
}

TEST_F(TwoNodes, DescendantWins_OneRequestWasAppliedInDifferentRounds) {
  group_.clear();
  group_.hold_messages();
  group_.ask(2, Group::option("both", "1"));
  group_.handle(1,
                event::Delivered{NodeNumber(2), group_.effects<effect::Multicast>(2).at(0).bytes});
  lose(group_, {2}, {1});
  group_.release_messages();
  group_.ask(2, Group::option("second", "1"));
  power_off(2);
  lose(group_, {1}, {2});
  ASSERT_TRUE(has_option(group_, 1, "both"));
  fence(group_, 1, 2);
  join(2);
  EXPECT_TRUE(has_option(group_, 1, "second"));
  EXPECT_TRUE(conflicts(1).empty());
  EXPECT_TRUE(conflicts(2).empty());
}

TEST_F(TwoNodes, NothingIsLost_TheRoundEndsBetweenStatusAndConfiguration) {
  power_off(2);
  lose(group_, {1}, {2});
  group_.ask(1, Group::option("new", "1"));
  boot_alone(2);
  group_.hold_messages();
  join(1);
  // The request for summaries, two summaries, and only one of the two transfers.
  group_.deliver_some(4);
  ASSERT_FALSE(group_[1].synchronized());
  EXPECT_TRUE(has_option(group_, 1, "new"));
}

TEST_F(TwoNodes, HigherVersionWins_ReleaseOneWroteTheFiles) {
  power_off(2);
  lose(group_, {1}, {2});
  group_.ask(1, Group::option("new", "1"));
  forget_lineages();
  group_.form({1, 2});
  EXPECT_TRUE(has_option(group_, 2, "new"));
  EXPECT_TRUE(conflicts(2).empty());
}

TEST_F(TwoNodes, LowerVersionIsSaved_ItHadQuorumLaterUnderReleaseOne) {
  diverge();
  group_.ask(1, Group::option("first", "2"));
  for (int i = 0; i < 2; ++i) boot_alone(2);
  forget_lineages();
  group_.form({1, 2});
  EXPECT_TRUE(has_option(group_, 2, "first"));
  EXPECT_EQ(conflicts(2).size(), 1U);
}

TEST_F(TwoNodes, OfflineEditIsADescendant_ItsVersionIsHigher) {
  power_off(2);
  lose(group_, {1}, {2});
  event::StoredCib& file = group_.disks()[2];
  file.text = std::regex_replace(file.text, std::regex(R"( epoch="\d+")"), R"( epoch="90")");
  file.text = std::regex_replace(file.text, std::regex("o-common"), "o-edited");
  file.stamp.from_outside = file.edited_offline = true;
  join(2);
  EXPECT_TRUE(has_option(group_, 1, "edited"));
  EXPECT_TRUE(conflicts(1).empty());
}

TEST_F(TwoNodes, RestoredBackupLosesAndIsSaved_TheClusterIsRunning) {
  const std::string backup = group_.disks()[2].text;
  group_.ask(1, Group::option("new", "1"));
  power_off(2);
  lose(group_, {1}, {2});
  event::StoredCib& file = group_.disks()[2];
  file.text = backup;
  file.stamp.from_outside = file.edited_offline = true;
  join(2);
  EXPECT_TRUE(has_option(group_, 2, "new"));
  EXPECT_EQ(conflicts(2).size(), 1U);
}

TEST_F(TwoNodes, CleanupIsNoChange) {
  lose(group_, {1}, {2});
  group_.ask(1, Group::option("new", "1"));
  power_off(1);
  boot_alone(2);
  ResourceRequest cleanup;
  cleanup.node = "node2";
  cleanup.resource = "web";
  group_.handle(2, event::ResourceCall{CallToken(900), cleanup});
  ASSERT_NE(group_.cib(2).find("last-lrm-refresh"), std::string::npos);
  join(1);
  EXPECT_TRUE(has_option(group_, 2, "new"));
  EXPECT_TRUE(conflicts(2).empty());
}

TEST_F(TwoNodes, ErasedConfigurationIsSaved_ItLoses) {
  lose(group_, {2}, {1});
  CibRequest erase;
  erase.operation = "cib_replace";
  erase.section = "crm_config";
  erase.input = "<crm_config/>";
  group_.ask(2, erase);
  power_off(2);
  lose(group_, {1}, {2});
  group_.ask(1, Group::option("first", "1"));
  join(2);
  ASSERT_EQ(conflicts(2).size(), 1U);
  EXPECT_EQ(conflicts(2)[0].text.find("<status"), std::string::npos);
}

TEST_F(TwoNodes, ConfigurationFromPacemakerWins_AnEmptyNodeHasOnlyItsStartState) {
  power_off(1);
  group_.disks()[1].stamp = {.base = {}, .provisional = true, .from_outside = true};
  group_.disks().erase(2);
  boot_alone(2);
  CibRequest start_state = Group::option("standby", "on");
  start_state.client = "crmd";
  group_.handle(2, event::CibCall{CallToken(), start_state});
  join(1);
  EXPECT_TRUE(has_option(group_, 2, "common"));
  EXPECT_TRUE(conflicts(1).empty());
  EXPECT_TRUE(conflicts(2).empty());
}

TEST(ThreeNodes, MajorityKeepsItsChange_AStaleNodeOnlyFencedWhileItWaited) {
  Group group(3);
  group.form({1, 2, 3});
  group.stop(2);
  lose(group, {1, 3}, {2});
  group.ask(1, Group::option("majority", "1"));
  group.stop(1);
  group.stop(3);
  group.start(2, "second");
  scenes::tell_corosync_members(group, 2, {1, 2});
  group.view_alone({2}, {2}, {});
  fence(group, 2, 3);
  group.ask(2, Group::option("stale", "1"));
  group.start(3, "second");
  group.view({2, 3}, {3}, {}, true);
  EXPECT_TRUE(has_option(group, 2, "majority"));
  EXPECT_EQ(group.effects<effect::KeepConflict>(2).size(), 1U);
}

TEST(ThreeNodes, MajorityKeepsItsChange_OneOfItsNodesMeetsAStaleNodeWhoseClockWasAhead) {
  Group group(3);
  group.form({1, 2, 3});
  group.ask(1, Group::option("common", "1"));
  for (const std::uint32_t node : {1U, 2U, 3U}) group.stop(node);
  group.start(1, "second");
  group.view({1}, {1}, {}, false);
  group.ask(1, Group::option("stale", "1"));
  group.stop(1);
  group.disks().at(1).stamp.lineage.active_at += std::chrono::hours(24);
  group.start(2, "second");
  group.start(3, "second");
  group.view({2, 3}, {2, 3}, {}, true);
  group.ask(2, Group::option("majority", "1"));
  group.stop(2);
  group.start(1, "third");
  group.view({1, 3}, {1}, {{NodeNumber(2), event::LeaveReason::kNodeDown}}, true);
  EXPECT_TRUE(has_option(group, 1, "majority"));
  EXPECT_EQ(group.effects<effect::KeepConflict>(1).size(), 1U);
}

/// Node 1 changes the configuration alone, and then nodes 2 and 3 change it together. All are
/// stopped afterwards. Node 1 has the later time of activity.
void diverge_from_a_majority(Group& group, bool alone_with_quorum) {
  group.form({1, 2, 3});
  group.ask(1, Group::option("common", "1"));
  for (const std::uint32_t node : {1U, 2U, 3U}) group.stop(node);
  group.start(1, "second");
  group.view({1}, {1}, {}, alone_with_quorum);
  group.ask(1, Group::option("alone", "1"));
  group.stop(1);
  group.disks().at(1).stamp.lineage.active_at += std::chrono::hours(24);
  for (const std::uint32_t node : {2U, 3U}) group.start(node, "second");
  group.view({2, 3}, {2, 3}, {}, true);
  group.ask(2, Group::option("majority", "1"));
  for (const std::uint32_t node : {2U, 3U}) group.stop(node);
  for (const std::uint32_t node : {1U, 3U}) group.start(node, "third");
  group.view({1, 3}, {1, 3}, {}, true);
}

TEST(ThreeNodes, MajorityKeepsItsChange_AllBootAndTheStaleNodesClockWasAhead) {
  Group group(3);
  diverge_from_a_majority(group, false);
  EXPECT_TRUE(has_option(group, 1, "majority"));
  EXPECT_EQ(group.effects<effect::KeepConflict>(1).size(), 1U);
}

TEST(ThreeNodes, MajorityKeepsItsChange_OneOfItsControllersHadQuorumAloneAndDidNothing) {
  Group group(3);
  group.form({1, 2, 3});
  group.ask(1, Group::option("common", "1"));
  for (const std::uint32_t node : {1U, 2U, 3U}) group.stop(node);
  group.start(1, "second");
  group.view({1}, {1}, {}, false);
  group.ask(1, Group::option("stale", "1"));
  group.stop(1);
  group.disks().at(1).stamp.lineage.active_at += std::chrono::hours(24);
  for (const std::uint32_t node : {2U, 3U}) group.start(node, "second");
  group.view({2, 3}, {2, 3}, {}, true);
  group.ask(2, Group::option("majority", "1"));
  for (const std::uint32_t node : {2U, 3U}) group.stop(node);
  group.start(2, "second");
  scenes::tell_corosync_members(group, 2, {2, 3});
  group.view_alone({2}, {2}, {});
  group.start(1, "third");
  group.view({1, 2}, {1}, {}, true);
  EXPECT_TRUE(has_option(group, 1, "majority"));
}

TEST(ThreeNodes, TheClocksDecide_AllBootAndOneNodeHadLoweredVotes) {
  Group group(3);
  diverge_from_a_majority(group, true);
  EXPECT_TRUE(has_option(group, 3, "alone"));
  EXPECT_EQ(group.effects<effect::KeepConflict>(3).size(), 1U);
}

TEST(ThreeNodes, TheLaterMajorityWins_ItsCommonNodeWasReinstalled) {
  Group group(3);
  group.form({1, 2, 3});
  group.ask(1, Group::option("common", "1"));
  for (const std::uint32_t node : {1U, 2U, 3U}) group.stop(node);
  for (const char* boot : {"second", "third", "fourth", "fifth"}) {
    for (const std::uint32_t node : {1U, 2U}) group.start(node, boot);
    group.view({1, 2}, {1, 2}, {}, true);
    group.ask(1, Group::option("earlier", boot));
    for (const std::uint32_t node : {1U, 2U}) group.stop(node);
  }
  group.disks().erase(2);
  for (const std::uint32_t node : {2U, 3U}) group.start(node, "sixth");
  group.view({2, 3}, {2, 3}, {}, true);
  group.ask(3, Group::option("later", "1"));
  for (const std::uint32_t node : {2U, 3U}) group.stop(node);
  group.disks().at(3).stamp.lineage.active_at += std::chrono::hours(24);
  for (const std::uint32_t node : {1U, 3U}) group.start(node, "seventh");
  group.view({1, 3}, {1, 3}, {}, true);
  EXPECT_TRUE(has_option(group, 1, "later"));
}

TEST(Lineage, KeepsOnlyTheNewestBranches) {
  Lineage old;
  old.origin = "origin";
  record_change(old, "first", {NodeNumber(1), 1001});
  Lineage recent = old;
  for (std::size_t i = 1; i < Lineage::kMaxBranches; ++i) {
    record_change(recent, std::to_string(i), {NodeNumber(1), i});
  }
  EXPECT_TRUE(contains(recent, old, "digest"));
  EXPECT_FALSE(contains(old, recent, "digest"));
  record_change(recent, "last", {NodeNumber(1), 1002});
  EXPECT_EQ(recent.branches.size(), Lineage::kMaxBranches);
  EXPECT_FALSE(contains(recent, old, "digest"));
}

}  // namespace
}  // namespace systole::crmd
