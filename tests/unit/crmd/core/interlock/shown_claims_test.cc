// The interlock in whole controllers, with the real planner.
#include "lib/model/failure_policy.h"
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

TEST_F(ShownClaims, FollowAServiceThatWasMovedInMaintenance) {
  group_.ask(1, Group::option("maintenance-mode", "true"));
  change("cib_delete", "constraints", "<rsc_location id='home'/>");
  run();
  web_ = {3};
  group_.ask(1, Group::option("maintenance-mode", "false"));
  run();
  create_in("constraints", "<rsc_location id='home' rsc='web' node='node1' score='INFINITY'/>");
  EXPECT_EQ(web_, Ids{1});
}

TEST_F(ChangingCluster, NodeThatOnlyVotes_BlocksNoStart) {
  list({1, 2, 3});
  start_corosync({3});
  boot({1, 2});
  change("cib_modify", "nodes",
         "<node id='3' uname='node3'><instance_attributes id='i'>"
         "<nvpair id='v' name='only-votes' value='true'/></instance_attributes></node>");
  create_in("resources", "<primitive id='fencing' class='stonith' type='fence_test'/>");
  create_in("resources", "<primitive id='web' class='ocf' provider='test' type='Agent'/>");
  EXPECT_EQ(web_.size(), 1U);
  power_off({3});
  EXPECT_EQ(fenced_, Names{});
}

/// "web" has the retry policy.
class LastingFault : public ShownClaims {
 protected:
  LastingFault() {
    create_in("configuration", "<alerts><alert id='a' path='/bin/true'/></alerts>");
  }

  void report_start(int rc) {
    event::OperationFinished done;
    Operation& start = done.result.operation;
    start.resource = "web";
    start.task = "start";
    start.node = "node2";
    start.node_id = "2";
    start.transition_key = base::cat(++call_, ":1:0:test");
    start.parameters.emplace_back(model::kFailurePolicyParameter, model::kRetryPolicy);
    done.result.call_id = call_;
    done.receipt = static_cast<std::uint64_t>(call_);
    done.result.rc = rc;
    group_.handle(2, done);
  }
  /// Lets the time pass, and returns the alerts of all nodes since the last call.
  std::multiset<std::string> alerts_after(std::chrono::seconds time) {
    group_.pass(time);
    std::multiset<std::string> alerts;
    for (const std::uint32_t node : {1U, 2U, 3U}) {
      group_.handle(node, event::TimerFired{{TimerId::Kind::kFailures, 0}});
      for (const effect::Alert& alert : group_.effects<effect::Alert>(node)) {
        if (const auto* summary = std::get_if<ConfigurationAlert>(&alert.event))
          alerts.insert(summary->task);
        const auto* result = std::get_if<ResourceAlert>(&alert.event);
        if (result != nullptr && result->rc != 0)
          alerts.insert(result->is_repeated ? "again" : "first");
      }
    }
    group_.clear();
    return alerts;
  }

  int call_ = 1000;
};

TEST_F(LastingFault, HasOneFirstAlert_ADailyReminder_AndAnAllClear) {
  using Alerts = std::multiset<std::string>;
  report_start(1);
  EXPECT_EQ(alerts_after(std::chrono::hours(1)), Alerts{"first"});
  report_start(1);
  EXPECT_EQ(alerts_after(std::chrono::hours(22)), Alerts{"again"});
  EXPECT_EQ(alerts_after(std::chrono::hours(1)), Alerts{"failure-lasts"});
  report_start(0);
  EXPECT_EQ(alerts_after(std::chrono::hours(1)), Alerts{"failure-ended"});
  report_start(1);
  EXPECT_EQ(alerts_after(std::chrono::hours(1)), Alerts{"first"});
}

}  // namespace
}  // namespace systole::crmd
