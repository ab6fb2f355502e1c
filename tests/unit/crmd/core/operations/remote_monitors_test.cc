// The recurring operations on a remote node, when its connection ends or is made again.
#include "tests/unit/crmd/core/operations/remote_group.h"

namespace systole::crmd::remote_test {
namespace {

TEST_F(RemoteNodes, RecurringOperationsThatEndedThere_AreForgotten) {
  GraphAction monitor = on_far("monitor", holder_);
  monitor.attributes = model::make_attributes({{"CRM_meta_interval", "10000"}});
  plan({monitor});
  finish(holder_, 0);
  ASSERT_TRUE(find(far(), "lrm_rsc_op", "d1_monitor_10000"));
  group_.handle(holder_, event::ExecutorLost{kFar});
  connect(holder_, "start", {"d1"});
  EXPECT_FALSE(find(far(), "lrm_rsc_op", "d1_monitor_10000"));
}

TEST_F(RemoteNodes, Monitor_DoesNotStart_WhereThePlanStopsItsResource) {
  GraphAction monitor = on_far("monitor", holder_);
  monitor.attributes = model::make_attributes({{"CRM_meta_interval", "10000"}});
  plan({monitor, on_far("stop", holder_)});
  const auto orders = group_.effects<effect::Execute>(holder_);
  ASSERT_EQ(orders.size(), 1U);
  EXPECT_EQ(orders.front().operation.task, "stop");
}

TEST_F(RemoteNodes, RecurringOperations_AreRenewed_WithEachConnection) {
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  GraphAction monitor = on_far("monitor", holder_);
  monitor.attributes = model::make_attributes({{"CRM_meta_interval", "10000"}});
  plan({monitor});
  finish(holder_, 0);
  const Operation running = group_.effects<effect::Execute>(holder_).back().operation;
  group_.handle(holder_, event::ExecutorLost{kFar});
  plan({});
  event::ExecutorConnected connected;
  connected.remote = kFar;
  connected.resources = {"d1"};
  connected.running = {{running.transition_key, "d1", "monitor", running.interval}};
  group_.handle(holder_, connected);
  ASSERT_EQ(group_.effects<effect::CancelOperation>(holder_).size(), 1U)
      << "it may have failed while nobody was listening";
  event::OperationFinished cancelled;
  cancelled.result.operation = running;
  cancelled.result.status = OpStatus::kCancelled;
  group_.handle(holder_, cancelled);
  EXPECT_FALSE(find(far(), "lrm_rsc_op", "d1_monitor_10000"));
  EXPECT_FALSE(group_.effects<effect::Plan>(coordinator_).empty());
  EXPECT_EQ(service(), "start 0");
}

TEST_F(RemoteNodes, ServiceThatIsOnRecordAsStopped_IsProbed_IfAnUnknownMonitorRunsForIt) {
  plan({on_far("stop", holder_)});
  finish(holder_, 0);
  event::ExecutorConnected connected;
  connected.remote = kFar;
  connected.resources = {"d1"};
  group_.handle(holder_, connected);
  EXPECT_EQ(service(), "stop 0");
  connected.running = {{"", "d1", "monitor", std::chrono::seconds(10)}};
  group_.handle(holder_, connected);
  EXPECT_EQ(service(), "nothing") << "another partition has started it";
}

TEST_F(RemoteNodes, MonitorThatWasOrderedBeforeTheOldOneEnded_IsCancelledByAStop) {
  event::ExecutorConnected connected;
  connected.remote = kFar;
  connected.running = {{"", "d1", "monitor", std::chrono::seconds(10)}};
  group_.handle(holder_, connected);
  const std::string cancel = group_.effects<effect::CancelOperation>(holder_).at(0).transition_key;
  GraphAction monitor = on_far("monitor", holder_);
  monitor.attributes = model::make_attributes({{"CRM_meta_interval", "10000"}});
  plan({monitor});
  event::OperationFinished old;
  old.result.operation = group_.effects<effect::Execute>(holder_).back().operation;
  old.result.operation.transition_key = cancel;
  old.result.status = OpStatus::kCancelled;
  group_.handle(holder_, old);
  finish(holder_, 0);
  plan({});
  plan({on_far("stop", holder_)});
  EXPECT_EQ(group_.effects<effect::CancelOperation>(holder_).size(), 1U);
}

TEST_F(RemoteNodes, MonitorOfAnotherPartition_IsCancelled_WhenItFails) {
  GraphAction monitor = on_far("monitor", holder_);
  monitor.attributes = model::make_attributes({{"CRM_meta_interval", "10000"}});
  plan({monitor});
  event::OperationFinished foreign;
  foreign.result.operation = group_.effects<effect::Execute>(holder_).back().operation;
  finish(holder_, 7);
  EXPECT_TRUE(group_.effects<effect::CancelOperation>(holder_).empty()) << "this one is its own";
  foreign.result.operation.transition_key = "1:1:0:other";
  foreign.result.operation.resource = "d2";
  foreign.result.operation.key = "d2_monitor_10000";
  group_.handle(holder_, foreign);
  EXPECT_TRUE(group_.effects<effect::CancelOperation>(holder_).empty());
  foreign.result.rc = 7;
  group_.handle(holder_, foreign);
  const auto cancels = group_.effects<effect::CancelOperation>(holder_);
  ASSERT_EQ(cancels.size(), 1U);
  EXPECT_EQ(cancels[0].resource, "d2");
  EXPECT_EQ(cancels[0].remote, kFar);
}

/// Another partition has cancelled the monitor of a service, and this one has ordered it again.
class DisturbedService : public RemoteNodes {
 protected:
  DisturbedService() {
    plan({on_far("start", holder_)});
    finish(holder_, 0);
    GraphAction monitor = on_far("monitor", holder_);
    monitor.attributes = model::make_attributes({{"CRM_meta_interval", "10000"}});
    plan({monitor});
    finish(holder_, 0);
    event::OperationFinished cancelled;
    cancelled.result.operation = group_.effects<effect::Execute>(holder_).back().operation;
    cancelled.result.status = OpStatus::kCancelled;
    group_.handle(holder_, cancelled);
    plan({monitor});
  }

  void fence_other_node() {
    group_.stop(other_);
    group_.view({std::min(coordinator_, holder_), std::max(coordinator_, holder_)}, {},
                {{NodeNumber(other_), event::LeaveReason::kNodeDown}}, true);
    GraphAction fencing = fence_far();
    fencing.node = keep(base::cat("node", other_));
    fencing.node_uuid = keep(std::to_string(other_));
    plan({fencing});
    const auto fences = group_.effects<effect::Fence>(coordinator_);
    ASSERT_EQ(fences.size(), 1U);
    group_.handle(coordinator_, event::FenceFinished{fences[0].token, true, ""});
  }
};

TEST_F(DisturbedService, IsProbed_IfItsMonitorHasNotAnsweredWhenAClusterNodeIsFenced) {
  fence_other_node();
  EXPECT_EQ(find(far(), "lrm_resource", "d1").attribute("was-active"), "true");
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(DisturbedService, IsNotProbed_IfItsMonitorHasAnswered) {
  finish(holder_, 0);
  fence_other_node();
  EXPECT_EQ(service(), "start 0");
}

TEST_F(RemoteNodes, ServiceThatOnlyItsMonitorShows_IsProbed_WhenThatIsRenewed) {
  plan({on_far("stop", holder_)});
  finish(holder_, 0);
  GraphAction monitor = on_far("monitor", holder_);
  monitor.attributes = model::make_attributes({{"CRM_meta_interval", "10000"}});
  plan({monitor});
  finish(holder_, 0);
  event::ExecutorConnected connected;
  connected.remote = kFar;
  connected.resources = {"d1"};
  connected.running = {{"", "d1", "monitor", std::chrono::seconds(10)}};
  group_.handle(holder_, connected);
  EXPECT_EQ(find(far(), "lrm_resource", "d1").attribute("was-active"), "true");
}

TEST_F(RemoteNodes, Refresh_ReachesTheirExecutor_WhicheverRouterItNames) {
  for (const std::uint32_t router : {0U, other_, holder_}) {
    group_.clear();
    event::ResourceCall call;
    call.request.task = ResourceRequest::Task::kForget;
    call.request.resource = "d1";
    call.request.node = kFar;
    if (router != 0) call.request.router = base::cat("node", router);
    group_.handle(coordinator_, call);
    const auto orders = group_.effects<effect::ForgetResource>(holder_);
    ASSERT_EQ(orders.size(), 1U) << "its monitors would go on; router " << router;
    EXPECT_EQ(orders[0].remote, kFar);
  }
}

TEST_F(RemoteNodes, StopThatAnotherClientCancels_DoesNotCountAsDone) {
  plan_in_order({{0, on_far("stop", holder_), {}}, {0, on_connection("stop", holder_), {0}}});
  event::OperationFinished cancelled;
  cancelled.result.operation = group_.effects<effect::Execute>(holder_).back().operation;
  cancelled.result.status = OpStatus::kCancelled;
  group_.handle(holder_, cancelled);
  EXPECT_EQ(group_.effects<effect::Execute>(holder_).size(), 1U);
  EXPECT_FALSE(group_.effects<effect::Plan>(coordinator_).empty());
}

TEST_F(RemoteNodes, Refresh_KeepsThatAResourceWasActive_UntilItIsProbed) {
  CibRequest request;
  request.operation = "cib_create";
  request.section = "resources";
  request.input = R"(<primitive id="d1" class="ocf" provider="pacemaker" type="Dummy"/>)";
  group_.ask(coordinator_, request);
  for (const auto task : {ResourceRequest::Task::kForget, ResourceRequest::Task::kReprobe}) {
    plan({});
    plan({on_far("start", holder_)});
    finish(holder_, 0);
    event::ResourceCall call;
    call.request.task = task;
    call.request.resource = "d1";
    call.request.node = kFar;
    for (int repeated = 0; repeated < 2; ++repeated) {
      group_.handle(coordinator_, call);
      const xml::Element record = find(far(), "lrm_resource", "d1");
      ASSERT_TRUE(record) << "without its connection the resource would count as stopped";
      EXPECT_EQ(record.attribute("was-active"), "true");
      EXPECT_FALSE(record.first_child());
    }
  }
}

TEST_F(RemoteNodes, RefreshOfEverything_KeepsWhatRunsOnADisconnectedNode) {
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  plan({on_connection("stop", holder_)});
  finish(holder_, 0);
  ASSERT_EQ(far().attribute("in_ccm"), "false");
  event::ResourceCall call;
  call.token = CallToken(7);
  call.request.task = ResourceRequest::Task::kReprobe;
  group_.handle(other_, call);
  EXPECT_EQ(group_.effects<effect::ReplyResource>(other_).size(), 1U);
  EXPECT_EQ(connection_on(holder_), "nothing");
  EXPECT_EQ(service(), "start 0");
}

TEST_F(RemoteNodes, ProbeOfADoubtedResource_CancelsAMonitorThatHasAnsweredSince) {
  plan({on_far("start", holder_)});
  finish(holder_, 0);
  event::ResourceCall call;
  call.request.task = ResourceRequest::Task::kDoubt;
  call.request.resource = "d1";
  call.request.node = kFar;
  call.request.cib_only = true;
  group_.handle(coordinator_, call);
  GraphAction monitor = on_far("monitor", holder_);
  monitor.key = "d1_monitor_10000";
  monitor.attributes = model::make_attributes({{"CRM_meta_interval", "10000"}});
  plan({monitor});
  finish(holder_, 7);
  ASSERT_TRUE(find(far(), "lrm_rsc_op", "d1_monitor_10000"));
  plan({on_far("monitor", holder_)});
  EXPECT_EQ(group_.effects<effect::CancelOperation>(holder_).size(), 1U);
}

TEST_F(RemoteNodes, CancellationThatIsNotAnswered_EndsWithTheConnection) {
  GraphAction monitor = on_far("monitor", holder_);
  monitor.attributes = model::make_attributes({{"CRM_meta_interval", "10000"}});
  plan({monitor});
  finish(holder_, 0);
  GraphAction cancel = on_far("cancel", holder_);
  cancel.attributes =
      model::make_attributes({{"CRM_meta_interval", "10000"}, {"CRM_meta_operation", "monitor"}});
  plan({cancel});
  ASSERT_EQ(group_.effects<effect::CancelOperation>(holder_).size(), 1U);
  group_.clear();
  group_.handle(holder_, event::ExecutorLost{kFar});
  group_.ask(coordinator_, Group::option("reason-to-plan", "lost"));
  EXPECT_FALSE(group_.effects<effect::Plan>(coordinator_).empty());
}

TEST_F(RemoteNodes, CancellationThatNobodyAnswers_IsGivenUp) {
  GraphAction cancel = on_far("cancel", holder_);
  cancel.attributes =
      model::make_attributes({{"CRM_meta_interval", "10000"}, {"CRM_meta_operation", "monitor"}});
  plan({cancel});
  const auto timers = group_.effects<effect::ArmTimer>(coordinator_);
  const auto patience = std::find_if(timers.begin(), timers.end(), [](const auto& armed) {
    return armed.timer.kind == TimerId::Kind::kAction;
  });
  ASSERT_NE(patience, timers.end());
  group_.handle(coordinator_, event::TimerFired{patience->timer});
  EXPECT_FALSE(group_.effects<effect::Plan>(coordinator_).empty());
}

}  // namespace
}  // namespace systole::crmd::remote_test
