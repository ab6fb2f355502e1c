// The interlock in whole controllers, with the real planner.
#include "tests/unit/crmd/core/changing_cluster.h"

namespace systole::crmd {
namespace {

/// "web" runs on node2 of three.
class ShownClaims : public ChangingCluster {
 protected:
  ShownClaims() { create(3, "node2"); }

  void request(ResourceRequest::Task task) {
    event::ResourceCall call;
    call.request.task = task;
    call.request.resource = "web";
    call.request.node = "node2";
    group_.handle(1, call);
  }
  void prefer_node1() {
    change("cib_modify", "constraints", "<rsc_location id='home' node='node1'/>");
    run();
  }
  void stop_node2_in_maintenance() {
    set_attribute(2, "maintenance", "true");
    stop_manager(2);
  }
};

TEST_F(ShownClaims, AreProbedAfterARefresh_AlthoughProbesAreOff) {
  group_.ask(1, Group::option("enable-startup-probes", "false"));
  request(ResourceRequest::Task::kForget);
  prefer_node1();
  EXPECT_EQ(web_, Ids{1});
}

TEST_F(ShownClaims, KeepAStoppedNodeFromBeingForgotten) {
  stop_node2_in_maintenance();
  change("cib_delete", "status", "<lrm id='2'/>");
  change("cib_delete", "nodes", "<node id='2'/>");
  run();
  EXPECT_TRUE(entry("2"));
  EXPECT_EQ(web_, Ids{2});
}

TEST_F(ShownClaims, CountAsKeptServices_AfterTheirRecordsAreErased) {
  group_.ask(1, Group::option("maintenance-mode", "true"));
  change("cib_delete", "constraints", "<rsc_location id='home'/>");
  change("cib_delete", "resources", "<primitive id='web'/>");
  request(ResourceRequest::Task::kForget);
  run();
  ASSERT_FALSE(xml::find(group_.node_state(2, 2), "lrm_resource", "web"));
  ASSERT_EQ(web_, Ids{2});
  EXPECT_TRUE(group_[2].keeps_services());
  EXPECT_FALSE(group_[3].keeps_services());
}

TEST_F(ShownClaims, EndWhenAPersonReleasesThem) {
  stop_node2_in_maintenance();
  web_.clear();
  request(ResourceRequest::Task::kReleaseClaim);
  prefer_node1();
  EXPECT_EQ(web_, Ids{1});
  EXPECT_EQ(fenced_, Names{});
}

TEST_F(ShownClaims, BlockNoMove_WhenTheFileCouldNotBeWritten) {
  kill_controllers({3});
  group_.claims[3] = {""};
  respawn({3});
  prefer_node1();
  EXPECT_EQ(web_, Ids{1});
}

TEST_F(ShownClaims, OfNodesThatAPersonHasSwitchedOff_StayEmptyWhenQuorumReturns) {
  quorate_ = false;
  power_off({2, 3});
  for (const char* node : {"node2", "node3"}) {
    group_.pass(std::chrono::minutes(2));
    group_.handle(1, event::FenceObserved{.target = node,
                                          .action = "off",
                                          .succeeded = true,
                                          .origin = "node1",
                                          .client = "systole"});
  }
  quorate_ = true;
  start_corosync({});
  EXPECT_EQ(fenced_, Names{});
  EXPECT_EQ(web_, Ids{1});
}

TEST_F(ShownClaims, LeaveAServiceRunning_WhoseMoveWouldBeRefused) {
  kill_controllers({3});
  power_off({1});
  boot({1});
  fail_fencings();
  prefer_node1();
  EXPECT_EQ(web_, Ids{2});
  respawn({3});
  run();
  EXPECT_EQ(web_, Ids{1});
}

}  // namespace
}  // namespace systole::crmd
