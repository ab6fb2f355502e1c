#include "crmd/core/membership/roster.h"

#include <gtest/gtest.h>

#include "tests/unit/crmd/core/changing_cluster.h"

namespace systole::crmd {
namespace {

/// node4 was added to the nodelist of three running nodes, and has never started.
class AddedNode : public ChangingCluster {
 protected:
  AddedNode() {
    create(3);
    list({1, 2, 3, 4});
  }
};

TEST_F(AddedNode, IsNotFencedAndBlocksNothing_TheDcChanges) {
  stop_manager(1);
  EXPECT_EQ(web_.size(), 1U);
  EXPECT_FALSE(entry("4"));
  EXPECT_EQ(fenced_, Names{});
}

TEST_F(AddedNode, IsNotPending_ItsCorosyncRunsBeforeItsManager) {
  start_corosync({4});
  stop_manager(1);
  EXPECT_EQ(web_.size(), 1U);
  EXPECT_FALSE(group_.node_state(2, 4));
  power_off({4});
  EXPECT_EQ(fenced_, Names{});
}

TEST_F(AddedNode, IsNotFenced_TheWholeClusterRestarts) {
  power_off({1, 2, 3});
  start_corosync({1, 2, 3});
  for (const std::uint32_t node : {1U, 2U, 3U}) start_managers({node});
  EXPECT_EQ(web_, Ids{1});
  EXPECT_EQ(fenced_, Names{});
}

TEST_F(AddedNode, IsNotFencedAfterItsRemoval_AControllerRestartsFromADiskThatIsBehind) {
  boot({4});
  stop_manager(4);
  power_off({4});
  const auto before = group_.disks();
  event::RemoveNodeCall removal;
  removal.id = "4";
  group_.handle(1, removal);
  change("cib_delete", "nodes", "<node id='4'/>");
  change("cib_delete", "status", "<node_state id='4'/>");
  kill_controllers({2});
  group_.disks()[2] = before.at(2);
  respawn({2});
  EXPECT_FALSE(entry("4"));
  EXPECT_EQ(fenced_, Names{});
}

TEST_F(AddedNode, GetsStartupFencing_ItHasJoinedOnce) {
  boot({4});
  EXPECT_TRUE(entry("4"));
  power_off({1, 2, 3, 4});
  boot({1, 2, 3});
  EXPECT_EQ(fenced_, Names{"node4"});
  EXPECT_EQ(web_, Ids{});
}

TEST_F(AddedNode, GetsStartupFencing_OnlyTheLosingConfigurationHasItsEntry) {
  const auto before = group_.disks();
  boot({4});
  power_off({1, 2, 3, 4});
  for (const std::uint32_t node : {1U, 2U}) group_.disks()[node] = before.at(node);
  start_corosync({1, 2, 3});
  start_managers({1, 2});
  group_.ask(1, Group::option("newer", "true"));
  start_managers({3});
  EXPECT_EQ(fenced_, Names{"node4"});
  EXPECT_EQ(web_, Ids{});
}

TEST_F(AddedNode, GetsStartupFencing_ANodeThatMayKnowItIsMissing) {
  power_off({1, 2, 3});
  boot({1, 2});
  EXPECT_TRUE(entry("4"));
  EXPECT_EQ(web_, Ids{});
}

TEST_F(AddedNode, StaysNew_AnotherNewNodeJoinsAndBecomesTheDc) {
  list({1, 2, 3, 4, 5});
  boot({5});
  for (const std::uint32_t node : {1U, 2U, 3U}) stop_manager(node);
  EXPECT_EQ(web_, Ids{5});
  EXPECT_EQ(fenced_, Names{});
}

using Roster = ChangingCluster;

TEST_F(Roster, HasAllNodes_TheClusterBootsForTheFirstTime) {
  list({1, 2});
  boot({1});
  change("cib_replace", "nodes", "<nodes/>");
  create_in("resources", "<primitive id='fencing' class='stonith' type='fence_test'/>");
  EXPECT_EQ(fenced_, Names{"node2"});
}

TEST_F(Roster, HasAllNodes_AToolWroteTheConfiguration) {
  create(3);
  power_off({1, 2, 3});
  list({1, 2, 3, 4});
  group_.disks()[2].stamp.from_outside = true;
  boot({1, 2, 3});
  EXPECT_EQ(fenced_, Names{"node4"});
}

TEST_F(Roster, IsNotTrusted_TheOtherNodesCouldHaveHadQuorumAlone) {
  create(1);
  list({1, 2});
  EXPECT_EQ(fenced_, Names{});
  power_off({1});
  boot({1});
  EXPECT_EQ(fenced_, Names{"node2"});
  EXPECT_EQ(web_, Ids{});
}

TEST_F(Roster, NothingIsPlanned_UntilTheEntryOfAnUnseenNodeIsBack) {
  create(3);
  power_off({1, 2, 3});
  boot({1, 2});
  group_.hold_messages();
  change("cib_replace", "nodes", "<nodes/>");
  group_.deliver_some(1);
  ASSERT_FALSE(entry("3"));
  for (const std::uint32_t node : {1U, 2U}) EXPECT_TRUE(group_.effects<effect::Plan>(node).empty());
  group_.release_messages();
  run();
  EXPECT_TRUE(entry("3"));
  EXPECT_EQ(web_, Ids{});
}

TEST_F(Roster, RemovedNodeStaysRemoved_ItIsStillInTheNodelistAndTheDcChanges) {
  create(4);
  stop_manager(4);
  change("cib_delete", "nodes", "<node uname='node4'/>");
  change("cib_delete", "status", "<node_state uname='node4'/>");
  group_.handle(1, event::RemoveNodeCall{"node4", "", "", {}});
  power_off({4});
  stop_manager(1);
  EXPECT_FALSE(entry("4"));
  EXPECT_EQ(fenced_, Names{});
}

TEST_F(Roster, NothingIsPlanned_UntilANodeIsPendingInTheStatusThatHasReplacedTheGroups) {
  create(3);
  stop_manager(1);
  stop_manager(3);
  Stamp& stamp = group_.disks().at(1).stamp;
  stamp.promised = stamp.generation += 10;
  group_.hold_messages();
  respawn({1});
  group_.clear();
  bool replaced = false;
  for (int message = 0; message < 100; ++message) {
    group_.deliver_some(1);
    if (group_.node_state(2, 3)) continue;
    replaced = true;
    for (const std::uint32_t node : {1U, 2U})
      ASSERT_TRUE(group_.effects<effect::Plan>(node).empty());
  }
  EXPECT_TRUE(replaced);
  group_.release_messages();
  run();
  EXPECT_EQ(fenced_, Names{});
  start_managers({3});
  EXPECT_EQ(web_.size(), 1U);
}

TEST_F(Roster, ListedNodeKeepsAnEntry_ItIsDeletedWithoutQuorum) {
  create(2);
  power_off({1, 2});
  boot({1});
  group_.handle(1, event::QuorumChanged{.quorate = false, .members = {NodeNumber(1)}, .ring = 99});
  change("cib_delete", "nodes", "<node id='2'/>");
  start_corosync({});
  EXPECT_TRUE(entry("2")) << "it may run services in another partition";
}

}  // namespace
}  // namespace systole::crmd
