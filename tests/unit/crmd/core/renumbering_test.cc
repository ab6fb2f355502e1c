#include "crmd/core/renumbering.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "tests/unit/crmd/core/changing_cluster.h"

namespace systole::crmd {
namespace {

class RenumberedNode : public ChangingCluster {
 protected:
  RenumberedNode() { create(3, "node3"); }
  void renumber() { relist({{1, "node1"}, {2, "node2"}, {7, "node3"}}); }
};

TEST_F(RenumberedNode, IsNotFenced_ItWasStoppedCleanly) {
  stop_manager(3);
  power_off({3});
  renumber();
  boot({7});
  EXPECT_EQ(web_, Ids{7});
  EXPECT_EQ(entries(), (std::multiset<std::string>{"1=node1", "2=node2", "7=node3"}));
  EXPECT_FALSE(group_.node_state(1, 3));
  EXPECT_EQ(fenced_, Names{});
  power_off({7});
  EXPECT_EQ(fenced_, Names{"node3"});
  EXPECT_EQ(web_, Ids{});
}

TEST_F(RenumberedNode, IsNotFenced_ItsOldEntryIsRemovedAndAMemberReturnsWithIt) {
  stop_manager(3);
  power_off({3});
  stop_manager(2);
  renumber();
  group_.handle(1, event::RemoveNodeCall{"node3", "", "", {}});
  change("cib_delete", "nodes", "<node uname='node3'/>");
  change("cib_delete", "status", "<node_state uname='node3'/>");
  run();
  start_managers({2});
  EXPECT_EQ(fenced_, Names{});
  EXPECT_EQ(web_.size(), 1U);
}

TEST_F(RenumberedNode, IsNotFenced_ItsOldEntryIsRemovedWithoutQuorum) {
  stop_manager(3);
  power_off({3});
  stop_manager(2);
  quorate_ = false;
  power_off({2});
  renumber();
  group_.handle(1, event::RemoveNodeCall{"node3", "", "", {}});
  change("cib_delete", "nodes", "<node uname='node3'/>");
  change("cib_delete", "status", "<node_state uname='node3'/>");
  run();
  ASSERT_FALSE(entry("3"));
  quorate_ = true;
  boot({2});
  EXPECT_EQ(fenced_, Names{});
  EXPECT_EQ(web_.size(), 1U);
}

TEST_F(RenumberedNode, IsNoLongerLost_ItJoinsBeforeItIsFenced) {
  power_off({3});
  renumber();
  EXPECT_EQ(web_, Ids{});
  boot({7});
  EXPECT_EQ(web_, Ids{}) << "its fencing is still in flight";
  fail_fencings();
  EXPECT_EQ(web_, Ids{7});
  stop_manager(7);
  EXPECT_EQ(web_.size(), 1U);
}

/// node2 and node3 swap their ids while they are down, and node2 returns first.
class SwappedNodes : public ChangingCluster {
 protected:
  SwappedNodes() {
    create(3, "node3");
    stop_manager(2);
    power_off({2});
  }
  void swap() {
    power_off({3});
    relist({{1, "node1"}, {2, "node3"}, {3, "node2"}});
    boot({3});
  }
};

TEST_F(SwappedNodes, AbsentOneStaysStopped) {
  stop_manager(3);
  swap();
  boot({2});
  EXPECT_EQ(fenced_, Names{});
  EXPECT_EQ(web_, Ids{2});
}

TEST_F(SwappedNodes, AbsentOneStaysLost) {
  swap();
  EXPECT_EQ(fenced_, Names{"node3"});
  EXPECT_EQ(web_, Ids{});
}

}  // namespace
}  // namespace systole::crmd
