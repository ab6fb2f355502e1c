#include "crmd/core/handover.h"

#include <gtest/gtest.h>

#include <string>

#include "tests/unit/crmd/core/changing_cluster.h"

namespace systole::crmd {
namespace {

class StoppedNode : public ChangingCluster {
 protected:
  void stop_both() {
    stop_manager(2);
    stop_manager(1);
  }
};

TEST_F(StoppedNode, BlocksNothingAndIsNotFenced_TheOtherManagerRestarts) {
  create(2);
  stop_both();
  start_managers({1});
  EXPECT_EQ(web_, Ids{1});
  power_off({2});
  stop_manager(1);
  start_managers({1});
  EXPECT_EQ(web_, Ids{1});
  EXPECT_EQ(fenced_, Names{});
}

TEST_F(StoppedNode, StaysStopped_TheOtherTwoManagersRestartTogether) {
  create(3);
  for (const std::uint32_t node : {3U, 1U, 2U}) stop_manager(node);
  start_managers({1});
  EXPECT_EQ(web_, Ids{}) << "node1 cannot know what happened after it left";
  start_managers({2});
  EXPECT_EQ(web_, Ids{1});
  EXPECT_EQ(fenced_, Names{});
}

TEST_F(StoppedNode, CannotStartServices_WhileTheLastNodeIsAway) {
  create(2);
  stop_both();
  start_managers({2});
  EXPECT_EQ(web_, Ids{});
}

TEST_F(StoppedNode, IsForgotten_AnotherControllerKeptRunning) {
  create(3, "node3");
  stop_manager(3);
  stop_manager(1);
  start_managers({3});
  stop_manager(2);
  kill_controllers({3});
  start_managers({1, 2});
  EXPECT_EQ(web_, Ids{3});
}

TEST_F(StoppedNode, StaysStoppedInANewRing_ItWouldHaveHadToResetThisNode) {
  create(2);
  stop_both();
  power_off({2});
  start_managers({1});
  EXPECT_EQ(fenced_, Names{});
  EXPECT_EQ(web_, Ids{1});
}

TEST_F(StoppedNode, IsForgottenInANewRing_ItCouldFenceWithoutAReset) {
  create(2);
  set_attribute(1, "#node-unfenced", "1");
  stop_both();
  power_off({2});
  start_managers({1});
  EXPECT_EQ(fenced_, Names{"node2"});
}

TEST_F(StoppedNode, IsForgotten_TheOtherNodeReboots) {
  create(2);
  stop_both();
  power_off({1});
  boot({1});
  EXPECT_EQ(web_, Ids{});
}

TEST_F(StoppedNode, IsForgotten_ItIsOutOfSightAndCouldFenceWithoutAReset) {
  create(2);
  set_attribute(1, "#node-unfenced", "1");
  stop_manager(2);
  power_off({2});
  stop_manager(1);
  start_managers({1});
  EXPECT_EQ(fenced_, Names{"node2"});
}

using StoppedInMaintenance = ChangingCluster;

TEST_F(StoppedInMaintenance, IsNotFencedAndKeepsItsService_TheAttributeIsTransient) {
  create(2, "node2");
  set_attribute(2, "maintenance", "true");
  stop_manager(2);
  EXPECT_EQ(fenced_, Names{});
  EXPECT_EQ(web_, Ids{2});
  start_managers({2});
  EXPECT_FALSE(xml::find(cib(), "nvpair", "status-2-maintenance"));
  EXPECT_EQ(web_, Ids{2});
}

TEST_F(StoppedInMaintenance, IsPending_TheOtherManagerRestarts) {
  create(2, "node2");
  set_attribute(2, "maintenance", "true");
  stop_manager(2);
  stop_manager(1);
  start_managers({1});
  EXPECT_EQ(web_, Ids{2});
}

TEST_F(StoppedInMaintenance, ResetsItselfBeforeItsServiceMoves_ItIsFalselyConfirmedAsFenced) {
  create(2, "node2");
  set_attribute(2, "maintenance", "true");
  group_.handle(1, event::FenceObserved{"node2", "off", true, "node1", true});
  run();
  EXPECT_EQ(reset_, Ids{2});
  EXPECT_EQ(web_, Ids{2});
  power_off({2});
  EXPECT_EQ(web_, Ids{1});
}

/// The service runs on node1 of three, and needs a ticket.
class GrantedTicket : public ChangingCluster {
 protected:
  GrantedTicket() {
    create(3);
    set_ticket("granted='true'");
    create_in("constraints",
              "<rsc_ticket id='needs' rsc='web' ticket='site' loss-policy='fence'/>");
  }

  void set_ticket(const std::string& attributes) {
    change("cib_modify", "status",
           base::cat("<tickets><ticket_state id='site' ", attributes, "/></tickets>"));
  }

  bool is_granted() {
    const xml::Element ticket = xml::find(cib(), "ticket_state", "site");
    return ticket && ticket.attribute("granted") == "true";
  }

  const Ids all_{1, 2, 3};
};

TEST_F(GrantedTicket, Survives_AllControllersDieAndReturnOneByOne) {
  for (int time = 0; time < 2; ++time) {
    kill_controllers(all_);
    for (const std::uint32_t node : {3U, 1U, 2U}) respawn({node});
    run();
    EXPECT_TRUE(is_granted());
  }
  EXPECT_EQ(web_, Ids{1});
  EXPECT_EQ(fenced_, Names{});
}

TEST_F(GrantedTicket, Survives_TheLastControllerToDieReturnsLast) {
  kill_controllers({1, 2});
  kill_controllers({3});
  respawn({1, 2});
  respawn({3});
  run();
  EXPECT_TRUE(is_granted());
  EXPECT_EQ(fenced_, Names{});
}

TEST_F(GrantedTicket, IsLost_AllNodesReboot) {
  power_off(all_);
  start_corosync(all_);
  respawn(all_);
  EXPECT_FALSE(is_granted());
}

TEST_F(GrantedTicket, IsLost_TheManagersAreStartedAnew) {
  kill_controllers(all_);
  start_managers(all_);
  EXPECT_FALSE(is_granted());
}

TEST_F(GrantedTicket, StaysRevoked_OnlyANodeThatMissedItHasARecord) {
  kill_controllers({3});
  set_ticket("granted='false'");
  power_off({1, 2});
  start_corosync({1, 2});
  respawn({3});
  EXPECT_FALSE(is_granted());
  start_managers({1, 2});
  EXPECT_FALSE(is_granted());
}

TEST_F(GrantedTicket, StaysRevoked_OneControllerHungDuringTheRevocation) {
  group_.hang(1);
  CibRequest request;
  request.operation = "cib_modify";
  request.section = "status";
  request.input = "<tickets><ticket_state id='site' granted='false'/></tickets>";
  group_.ask(2, request);
  kill_controllers(all_);
  group_.unhang(1);
  respawn(all_);
  EXPECT_TRUE(xml::find(cib(), "ticket_state", "site"));
  EXPECT_FALSE(is_granted());
}

TEST_F(GrantedTicket, StaysRevoked_ItIsRevokedAndDeletedBeforeAllHaveReturned) {
  kill_controllers(all_);
  respawn({1});
  set_ticket("granted='false'");
  change("cib_delete", "status", "<ticket_state id='site'/>");
  respawn({2, 3});
  EXPECT_FALSE(is_granted());
}

TEST_F(GrantedTicket, StaysLost_TheClusterHasActedWithoutIt) {
  kill_controllers(all_);
  respawn({2, 3});
  run();
  respawn({1});
  EXPECT_FALSE(is_granted());
}

TEST_F(GrantedTicket, IsLost_ItsLeaseHasExpired) {
  set_ticket("expires='1795200600'");
  kill_controllers(all_);
  respawn(all_);
  ASSERT_TRUE(is_granted());
  kill_controllers(all_);
  group_.pass(std::chrono::minutes(10));
  respawn(all_);
  EXPECT_FALSE(is_granted());
}

TEST_F(GrantedTicket, IsLost_ARecordIsDamaged) {
  kill_controllers(all_);
  group_.handovers[2].pop_back();
  respawn(all_);
  EXPECT_FALSE(is_granted());
}

}  // namespace
}  // namespace systole::crmd
