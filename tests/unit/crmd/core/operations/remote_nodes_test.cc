// Nodes that a connection resource reaches: who does their operations, and what is known when the
// connection or the node that held it is gone.
#include "tests/unit/crmd/core/operations/remote_group.h"

namespace systole::crmd::remote_test {
namespace {

TEST_F(RemoteNodes, AreThere_OnceConnected) {
  ASSERT_TRUE(far());
  EXPECT_EQ(far().attribute_or("remote_node", ""), "true");
  EXPECT_EQ(far().attribute_or("in_ccm", ""), "true");
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(RemoteNodes, MayLoseTheirConnectionInMaintenance_UnlessTheyAreBeingProbed) {
  event::OperationFinished lost;
  lost.result.operation = group_.effects<effect::Execute>(holder_).back().operation;
  lost.result.operation.task = "asyncmon";
  lost.result.operation.key = "far_asyncmon_0";
  lost.result.rc = 1;
  lost.result.status = OpStatus::kError;
  plan({});
  CibRequest request;
  request.operation = "cib_modify";
  request.section = "status";
  request.input = R"(<node_state id="far" node_in_maintenance="1"/>)";
  group_.ask(coordinator_, request);
  group_.handle(holder_, lost);
  EXPECT_EQ(connection_on(holder_), "stop");
  EXPECT_EQ(group_.cib(coordinator_).find("fail-count-far"), std::string::npos);

  plan({});
  connect(holder_, "start");
  plan({on_far("monitor", holder_)});
  group_.handle(holder_, lost);
  EXPECT_NE(group_.cib(coordinator_).find("fail-count-far"), std::string::npos);
}

TEST_F(RemoteNodes, MayRunWhatALostStatusShowed_IfTheWinningOneDoesNotKnowThem) {
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  group_.view({holder_}, {},
              {{NodeNumber(coordinator_), LeaveReason::kNodeDown},
               {NodeNumber(other_), LeaveReason::kNodeDown}},
              false);
  group_.view({coordinator_, other_}, {}, {{NodeNumber(holder_), LeaveReason::kNodeDown}}, true);
  CibRequest request;
  request.operation = "cib_delete";
  request.section = "status";
  request.input = R"(<node_state id="far"/>)";
  group_.ask(coordinator_, request);
  ASSERT_FALSE(far());

  group_.view({1, 2, 3}, {holder_}, {}, true);
  ASSERT_TRUE(far());
  const xml::Element record = find(far(), "lrm_resource", "d1");
  ASSERT_TRUE(record);
  EXPECT_EQ(record.attribute("was-active"), "true");
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(RemoteNodes, AreDisconnected_BeforeAnUnfencingThatWaitsForIt) {
  GraphAction unfencing = fence_far();
  unfencing.attributes = model::make_attributes({{"CRM_meta_stonith_action", "on"}});
  plan_in_order({{0, on_connection("stop", holder_), {}}, {0, unfencing, {0}}});
  ASSERT_EQ(group_.effects<effect::Execute>(holder_).size(), 1U);
  finish(holder_, 0);
  EXPECT_EQ(group_.effects<effect::Fence>(coordinator_).size(), 1U);
}

TEST_F(RemoteNodes, HaveTheirFailureOrderedLast_ThoughARestartedControllerCountsAnew) {
  event::OperationFinished lost;
  lost.result.operation = group_.effects<effect::Execute>(holder_).back().operation;
  lost.result.operation.task = "asyncmon";
  lost.result.operation.key = "far_asyncmon_0";
  lost.result.call_id = 1;
  lost.result.rc = 1;
  group_.handle(holder_, lost);
  const xml::Element failure =
      find(group_.node_state(coordinator_, holder_), "lrm_rsc_op", "far_last_failure_0");
  ASSERT_TRUE(failure);
  EXPECT_EQ(failure.attribute("call-id"), "2");
}

TEST_F(RemoteNodes, ArePlannedFor_OnceTheyCome) {
  EXPECT_FALSE(group_.effects<effect::Plan>(coordinator_).empty());
}

TEST_F(RemoteNodes, EndNoPlan_ByComing) {
  plan({on_connection("stop", holder_)});
  finish(holder_, 0);
  GraphAction other = action("start", {"d2", "", "ocf", "pacemaker", "Dummy"});
  other.node = keep(base::cat("node", other_));
  other.node_uuid = keep(std::to_string(other_));
  GraphAction follower = other;
  follower.resource = std::make_shared<model::GraphResource>(
      model::GraphResource{"d3", "", "ocf", "pacemaker", "Dummy"});
  follower.key = "d3_start_0";
  plan_in_order({{0, on_connection("start", holder_), {}}, {0, other, {}}, {0, follower, {1}}});

  event::ExecutorConnected connected;
  connected.remote = kFar;
  group_.handle(holder_, connected);
  finish(holder_, 0);
  finish(other_, 0);
  EXPECT_EQ(group_.effects<effect::Execute>(other_).back().operation.resource, "d3");
  EXPECT_TRUE(group_.effects<effect::Plan>(coordinator_).empty());
  finish(other_, 0);
  EXPECT_FALSE(group_.effects<effect::Plan>(coordinator_).empty());
}

TEST_F(RemoteNodes, AreGoneWithTheirAttributes_OnceDisconnected) {
  AttributeRequest request;
  request.name = "colour";
  request.value = "red";
  request.node = kFar;
  group_.handle(other_, event::AttributeCall{request});
  ASSERT_TRUE(far().first_child("transient_attributes"));
  plan({on_connection("stop", holder_)});
  finish(holder_, 0);
  EXPECT_EQ(far().attribute_or("in_ccm", ""), "false");
  EXPECT_FALSE(far().first_child("transient_attributes"));
}

TEST_F(RemoteNodes, ThatWantToLeave_AreMarkedForShutdown_NotTheirHolder) {
  group_.handle(holder_, event::ShutdownRequested{kFar});
  EXPECT_TRUE(find(far(), "nvpair", "status-far-shutdown"));
  const xml::Element holder = group_.node_state(coordinator_, holder_);
  EXPECT_FALSE(find(holder, "nvpair", base::cat("status-", holder_, "-shutdown")));
}

TEST_F(RemoteNodes, StayThere_WhileTheirConnectionMoves) {
  connect(other_, "migrate_from");
  plan({on_connection("stop", holder_)});
  finish(holder_, 0);
  EXPECT_EQ(far().attribute_or("in_ccm", ""), "true");
}

TEST_F(RemoteNodes, AreNotConnected_WhileTheyAreFenced) {
  configure_connection();
  plan({fence_far()});
  const auto fences = group_.effects<effect::Fence>(coordinator_);
  ASSERT_EQ(fences.size(), 1U);
  plan({on_connection("start", other_)});
  EXPECT_TRUE(group_.effects<effect::Execute>(other_).empty());
  group_.handle(coordinator_, event::FenceFinished{fences[0].token, true, ""});
  plan({on_connection("start", other_)});
  EXPECT_EQ(group_.effects<effect::Execute>(other_).size(), 1U);
}

TEST_F(RemoteNodes, FailedConnection_StaysOnRecord_UntilTheirFencingIsOver) {
  configure_connection();
  plan({on_connection("stop", holder_), fence_far()});
  EXPECT_TRUE(group_.effects<effect::Execute>(holder_).empty());
  EXPECT_EQ(connection_on(holder_), "start") << "the next plan has to know that the node was lost";
  const auto fences = group_.effects<effect::Fence>(coordinator_);
  ASSERT_EQ(fences.size(), 1U);
  group_.handle(coordinator_, event::FenceFinished{fences[0].token, true, ""});
  finish(holder_, 0);
  EXPECT_EQ(connection_on(holder_), "stop");
  EXPECT_EQ(far().attribute_or("node_fenced", ""), "1");
}

TEST_F(RemoteNodes, FencingOfAnEarlierBoot_ErasesNothing_AndLeadsToAPlan) {
  configure_connection();
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  plan({on_connection("migrate_from", other_), fence_far()});
  const auto fences = group_.effects<effect::Fence>(coordinator_);
  ASSERT_EQ(fences.size(), 1U);
  finish(other_, 0);
  plan({});
  group_.clear();
  group_.handle(coordinator_, event::FenceFinished{fences[0].token, true, ""});
  EXPECT_EQ(service(), "start 0");
  EXPECT_EQ(far().attribute_or("in_ccm", ""), "true");
  EXPECT_FALSE(group_.effects<effect::Plan>(coordinator_).empty());
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(RemoteNodes, FencingByOthers_MayHaveHitTheBootBefore_WhereTheyCameLately) {
  configure_connection();
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  group_.handle(coordinator_, event::FenceObserved{kFar, "reboot", true, "node1"});
  EXPECT_EQ(service(), "start 0");
  group_.pass(std::chrono::minutes(2));
  group_.handle(coordinator_, event::FenceObserved{kFar, "reboot", true, "node1"});
  EXPECT_EQ(service(), "nothing");
}

TEST_F(RemoteNodes, FencingToldOfLate_CountsNoLonger_OnceTheNodeAnswers) {
  configure_connection();
  group_.pass(std::chrono::minutes(2));
  group_.handle(coordinator_, event::FenceObserved{kFar, "reboot", true, "node1"});
  ASSERT_EQ(far().attribute_or("node_fenced", ""), "1");
  plan({on_far("monitor", holder_)});
  EXPECT_EQ(far().attribute_or("node_fenced", ""), "1");
  finish(holder_, 7);
  EXPECT_EQ(far().attribute_or("node_fenced", ""), "0");
  EXPECT_EQ(far().attribute_or("in_ccm", ""), "true");
}

TEST_F(RemoteNodes, AnswerFromBeforeTheirFencing_DoesNotBringThemBack) {
  configure_connection();
  plan({on_far("monitor", holder_)});
  const auto orders = group_.effects<effect::Execute>(holder_);
  group_.pass(std::chrono::minutes(2));
  group_.handle(coordinator_, event::FenceObserved{kFar, "reboot", true, "node1"});
  event::OperationFinished finished;
  finished.result.operation = orders.back().operation;
  finished.result.rc = 7;
  group_.handle(holder_, finished);
  EXPECT_EQ(far().attribute_or("node_fenced", ""), "1");
}

TEST_F(RemoteNodes, HaveTheirOperationsDoneByTheirExecutor) {
  plan({on_far("start", holder_)});
  const auto orders = group_.effects<effect::Execute>(holder_);
  ASSERT_EQ(orders.size(), 1U);
  EXPECT_EQ(orders[0].remote, kFar);
  EXPECT_TRUE(group_.effects<effect::Execute>(other_).empty());
  finish(holder_, 0);
  EXPECT_EQ(service(), "start 0");
}

TEST_F(RemoteNodes, ServiceThatWasToStop_IsTakenForRunning_WhenTheConnectionIsLost) {
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  plan({on_far("stop", holder_)});
  ASSERT_EQ(service(), "stop 193");
  group_.clear();
  group_.handle(holder_, event::ExecutorLost{kFar});
  EXPECT_EQ(service(), "asyncmon 1");
  EXPECT_FALSE(group_.effects<effect::Plan>(coordinator_).empty());
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(RemoteNodes, ServiceThatWasToStop_IsTakenForRunning_WhenTheHolderIsLost) {
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  plan({on_far("stop", holder_)});
  group_.stop(holder_);
  group_.view({coordinator_, other_}, {}, {{NodeNumber(holder_), LeaveReason::kNodeDown}}, true);
  EXPECT_EQ(service(), "asyncmon 1");
  const auto plans = group_.effects<effect::Plan>(coordinator_);
  ASSERT_FALSE(plans.empty());
}

TEST_F(RemoteNodes, MigrationWhoseAnswerIsLost_KeepsItsTargetOnRecord) {
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  GraphAction migration = on_far("migrate_to", holder_);
  migration.attributes = model::make_attributes(
      {{"CRM_meta_migrate_source", kFar}, {"CRM_meta_migrate_target", "node1"}});
  plan({migration});
  group_.handle(holder_, event::ExecutorLost{kFar});
  const xml::Element entry = find(far(), "lrm_rsc_op", "d1_migrate_to_0");
  ASSERT_TRUE(entry);
  EXPECT_EQ(entry.attribute("migrate_target"), "node1");
  EXPECT_EQ(entry.attribute("rc-code"), "1");
}

class MigrationThatRunsOn : public RemoteNodes {
 protected:
  /// The connection is lost during a migration to another node, where a stop then succeeds.
  void SetUp() override {
    configure_connection();
    plan({on_far("start", holder_)});
    finish(holder_, 0);
    GraphAction migration = on_far("migrate_to", holder_);
    migration.attributes = model::make_attributes(
        {{"CRM_meta_migrate_source", kFar}, {"CRM_meta_migrate_target", target_}});
    plan({migration});
    group_.handle(holder_, event::ExecutorLost{kFar});
    GraphAction stop = on_connection("stop", other_);
    stop.resource = migration.resource;
    stop.key = "d1_stop_0";
    plan({stop});
    finish(other_, 0);
    ASSERT_TRUE(record_on_target());
  }

  xml::Element record_on_target() {
    const xml::Element root = group_[coordinator_].document().root();
    return find(find(root, "node_state", std::to_string(other_)), "lrm_rsc_op", "d1_last_0");
  }

  std::string target_ = base::cat("node", other_);
};

TEST_F(MigrationThatRunsOn, HasItsTargetProbed_WhenItsSourceHasStopped) {
  connect(holder_, "start", {"d1"});
  plan({on_far("stop", holder_)});
  finish(holder_, 0);
  EXPECT_FALSE(record_on_target());
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(MigrationThatRunsOn, HasItsTargetProbed_WhenItsSourceIsFenced) {
  plan({fence_far()});
  const auto fencings = group_.effects<effect::Fence>(coordinator_);
  ASSERT_EQ(fencings.size(), 1U);
  group_.handle(coordinator_, event::FenceFinished{fencings[0].token, true, ""});
  EXPECT_FALSE(record_on_target());
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(RemoteNodes, ProbeWhoseAnswerIsLost_LeavesNothingOnRecord) {
  plan({on_far("monitor", holder_)});
  group_.handle(holder_, event::ExecutorLost{kFar});
  EXPECT_EQ(service(), "nothing");
}

TEST_F(RemoteNodes, Record_Stays_WhenAnotherNodeTakesTheConnectionOver) {
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  group_.stop(holder_);
  group_.view({coordinator_, other_}, {}, {{NodeNumber(holder_), LeaveReason::kNodeDown}}, true);
  connect(other_, "start", {"d1"});
  EXPECT_EQ(service(), "start 0");
}

TEST_F(RemoteNodes, Record_IsForgotten_WhenTheirExecutorWasStartedAnew) {
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  group_.handle(holder_, event::ExecutorLost{kFar});
  connect(holder_, "start", {});
  EXPECT_EQ(service(), "nothing");
}

TEST_F(RemoteNodes, Record_KeepsWhatMayBeRunning_HoweverOftenTheirExecutorIsStartedAnew) {
  struct Case {
    const char* task;
    int rc;
    bool kept;
  };
  for (const auto& [task, rc, kept] : {Case{"start", 0, true},
                                       {"stop", 0, false},
                                       {"start", 1, true},
                                       {"monitor", 7, false},
                                       {"stop", 1, true},
                                       {"monitor", 5, false},
                                       {"migrate_from", 1, true},
                                       {"monitor", 2, false},
                                       {"monitor", 8, true}}) {
    SCOPED_TRACE(base::cat(task, " ", rc));
    plan({on_far(task, holder_)});
    finish(holder_, rc);
    for (int restarts = 0; restarts < 2; ++restarts) {
      group_.handle(holder_, event::ExecutorLost{kFar});
      connect(holder_, "start", {});
      const xml::Element record = find(far(), "lrm_resource", "d1");
      EXPECT_EQ(record && record.attribute("was-active") == "true", kept);
      EXPECT_EQ(service(), "nothing");
    }
  }
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(RemoteNodes, WhatIsInDoubtAlready_EndsNoPlanThatConnectsAgain) {
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  connect(holder_, "start", {});
  plan_in_order({{0, on_connection("start", holder_), {}}, {0, on_far("monitor", holder_), {0}}});
  event::ExecutorConnected connected;
  connected.remote = kFar;
  group_.handle(holder_, connected);
  finish(holder_, 0);
  EXPECT_EQ(group_.effects<effect::Execute>(holder_).back().operation.key, "d1_monitor_0");
}

TEST_F(RemoteNodes, FencingThatEndsADoubt_LeadsToAPlan) {
  configure_connection();
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  connect(holder_, "start", {});
  plan({fence_far()});
  const auto fence = group_.effects<effect::Fence>(coordinator_).at(0);
  group_.handle(coordinator_, event::FenceFinished{fence.token, true, ""});
  EXPECT_FALSE(group_.effects<effect::Plan>(coordinator_).empty());
}

TEST_F(RemoteNodes, Record_IsForgotten_WhenTheyComeWhileTheGroupAgrees) {
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  group_.handle(holder_, event::ExecutorLost{kFar});
  group_.hold_messages();
  group_.stop(other_);
  group_.view({coordinator_, holder_}, {}, {{NodeNumber(other_), LeaveReason::kLeft}}, true);
  event::ExecutorConnected connected;
  connected.remote = kFar;
  group_.handle(holder_, connected);
  group_.release_messages();
  EXPECT_EQ(service(), "nothing");
}

TEST_F(RemoteNodes, ThatWereNeverSeen_AreRecordedAsFenced) {
  group_.handle(coordinator_, begin_to_fence_a_new_node());
  const xml::Element state = find(group_[other_].document().root(), "node_state", "new");
  ASSERT_TRUE(state) << "the next plan would fence it again";
  EXPECT_EQ(state.attribute("node_fenced"), "1");
}

TEST_F(RemoteNodes, ThatAnotherPartitionConnected_AreShownAsConnected) {
  merge_after_far_was_shown_as(R"(in_ccm="false")");
  EXPECT_EQ(far().attribute("in_ccm"), "true");
}

TEST_F(RemoteNodes, ThatAnotherPartitionConnected_StayFenced) {
  merge_after_far_was_shown_as(R"(in_ccm="false" node_fenced="1")");
  EXPECT_EQ(connection_on(holder_), "start");
  EXPECT_EQ(far().attribute("in_ccm"), "false");
}

TEST_F(RemoteNodes, KeepTheirRecords_AfterAMergeWithAPartitionThatHasDoneNothing) {
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  merge_after_far_was_shown_as(R"(in_ccm="true")");
  EXPECT_EQ(service(), "start 0");
}

TEST_F(RemoteNodes, AreProbedAfterAMerge_ForWhatTheOtherPartitionHasStopped) {
  plan({on_far("start", holder_)});
  event::OperationFinished stopped;
  stopped.result.operation = group_.effects<effect::Execute>(holder_).back().operation;
  finish(holder_, 0);
  group_.view({holder_}, {},
              {{NodeNumber(coordinator_), LeaveReason::kNodeDown},
               {NodeNumber(other_), LeaveReason::kNodeDown}},
              false);
  stopped.result.operation.task = "stop";
  stopped.result.operation.key = "d1_stop_0";
  stopped.result.call_id = ++calls_;
  group_.handle(holder_, stopped);
  group_.view({coordinator_, other_}, {}, {{NodeNumber(holder_), LeaveReason::kNodeDown}}, true);
  ASSERT_EQ(service(), "start 0");
  group_.view({1, 2, 3}, {holder_}, {}, true);
  EXPECT_EQ(service(), "nothing");
  EXPECT_TRUE(find(far(), "lrm_resource", "d1")) << "it may run until the probe has answered";
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(RemoteNodes, OrdersThroughALostNode_AreNotRepeatedWithoutEnd) {
  group_.stop(holder_);
  group_.view({coordinator_, other_}, {}, {{NodeNumber(holder_), LeaveReason::kNodeDown}}, true);
  plan({on_far("notify", holder_)});
  plan({on_far("notify", holder_)});
  EXPECT_TRUE(group_.effects<effect::Plan>(coordinator_).empty());
}

TEST_F(RemoteNodes, ControllerThatWasStartedAnew_HoldsNoConnection) {
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  group_.stop(holder_);
  group_.view({coordinator_, other_}, {}, {{NodeNumber(holder_), LeaveReason::kProcessDown}}, true);
  group_.start(holder_);
  group_.view({1, 2, 3}, {holder_}, {}, true);
  EXPECT_EQ(connection_on(holder_), "nothing");
  EXPECT_EQ(service(), "start 0") << "nobody has touched it";
}

TEST_F(RemoteNodes, ExecutorOfTheNodeThatWasStartedAnew_DoesNotEndTheirConnection) {
  GraphAction monitor = on_connection("monitor", holder_);
  monitor.attributes = model::make_attributes({{"CRM_meta_interval", "10000"}});
  plan({monitor});
  finish(holder_, 0);
  group_.handle(holder_, event::ExecutorLost{});
  group_.handle(holder_, event::ExecutorConnected{});
  EXPECT_EQ(connection_on(holder_), "start");
  EXPECT_TRUE(find(group_.node_state(1, holder_), "lrm_rsc_op", "far_monitor_10000"));
}

TEST_F(RemoteNodes, OrderWithoutConnection_IsNotDone) {
  plan({on_far("start", other_)});
  EXPECT_TRUE(group_.effects<effect::Execute>(other_).empty());
  EXPECT_EQ(service(), "asyncmon 1");
}

TEST_F(RemoteNodes, OrdersWithoutConnection_AreNotRepeatedWithoutEnd) {
  plan({on_far("start", other_)});
  plan({on_far("stop", other_)});
  EXPECT_TRUE(group_.effects<effect::Plan>(coordinator_).empty());
  const auto timers = group_.effects<effect::ArmTimer>(coordinator_);
  const auto again = std::find_if(timers.begin(), timers.end(), [](const auto& armed) {
    return armed.timer.kind == TimerId::Kind::kUnreachable;
  });
  ASSERT_NE(again, timers.end());
  group_.pass(again->delay);
  group_.handle(coordinator_, event::TimerFired{again->timer});
  EXPECT_FALSE(group_.effects<effect::Plan>(coordinator_).empty());
}

TEST_F(RemoteNodes, OrdersWithoutConnection_DoNotPutOffWhatIsDue) {
  due_in_ = std::chrono::seconds(2);
  plan({on_far("start", other_)});
  plan({on_far("stop", other_)});
  const auto timers = group_.effects<effect::ArmTimer>(coordinator_);
  const auto due = std::find_if(timers.rbegin(), timers.rend(), [](const auto& armed) {
    return armed.timer.kind == TimerId::Kind::kReplan;
  });
  ASSERT_NE(due, timers.rend());
  EXPECT_EQ(due->delay, *due_in_);
}

TEST_F(RemoteNodes, ServiceWithTheNameOfAFormerConnection_IsTheExecutorsBusiness) {
  plan({on_connection("stop", holder_)});
  finish(holder_, 0);
  GraphAction monitor = on_connection("monitor", holder_);
  monitor.resource = std::make_shared<model::GraphResource>(
      model::GraphResource{kFar, "", "ocf", "pacemaker", "Dummy"});
  GraphAction start = on_connection("start", holder_);
  start.resource = monitor.resource;
  plan({start});
  finish(holder_, 0);
  monitor.attributes = model::make_attributes({{"CRM_meta_interval", "10000"}});
  plan({monitor});
  finish(holder_, 0);
  const auto recorded = [this] {
    return static_cast<bool>(
        find(group_.node_state(coordinator_, holder_), "lrm_rsc_op", "far_monitor_10000"));
  };
  ASSERT_TRUE(recorded());

  group_.handle(holder_, event::ExecutorLost{});
  group_.handle(holder_, event::ExecutorConnected{});

  EXPECT_FALSE(recorded()) << "an executor that lost its monitor has to be given it again";
}

TEST_F(RemoteNodes, NeedAnotherUnfencing_OnlyIfTheyHaveRestartedUnseen) {
  AttributeRequest request;
  request.name = "#node-unfenced";
  request.value = "1";
  request.node = kFar;
  group_.handle(coordinator_, event::AttributeCall{request});
  plan({});
  connect(other_, "start", {"d1"});
  EXPECT_TRUE(find(far(), "nvpair", "status-far-.node-unfenced"));
  plan({});
  connect(holder_, "start");
  EXPECT_FALSE(find(far(), "nvpair", "status-far-.node-unfenced"));
  EXPECT_TRUE(group_.same_everywhere());
}

class FailedConnection : public RemoteNodes {
 protected:
  FailedConnection() { configure_connection(); }

  void fail_and_shut_down() {
    plan({on_connection("monitor", holder_)});
    finish(holder_, 1);
    GraphAction shutdown = on_connection("do_shutdown", holder_);
    shutdown.kind = model::GraphActionKind::kCluster;
    shutdown.resource = nullptr;
    plan({shutdown});
    ASSERT_FALSE(group_.effects<effect::Exit>(holder_).empty());
  }
};

TEST_F(FailedConnection, IsForgottenWhenItsHolderLeaves) {
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  fail_and_shut_down();
  EXPECT_EQ(connection_on(holder_), "nothing") << "the holder would be fenced for it";
  EXPECT_EQ(service(), "start 0");
}

TEST_F(FailedConnection, StaysOnRecord_NothingElseWouldHaveItsNodeFenced) {
  fail_and_shut_down();
  EXPECT_NE(connection_on(holder_), "nothing");
}

}  // namespace
}  // namespace systole::crmd::remote_test
