// A plan does not act on what it only assumes about a resource.
#include "crmd/core/operations/offline_records.h"
#include "tests/unit/crmd/core/running_cluster.h"

namespace systole::crmd {
namespace {

class UnknownState : public RunningCluster {
 protected:
  /// The next plan sees this together with the next change, and its probe stays in flight.
  void erase_history(const std::string& resource, const std::string& node) {
    event::ResourceCall call;
    call.request.resource = resource;
    call.request.node = node;
    group_.handle(1, call);
    hold(base::cat("monitor ", resource, " ", node));
    finished_.clear();
  }
};

TEST_F(UnknownState, OfThePromotedInstance_DelaysAnotherPromotion) {
  const std::string clone = "<clone id='all'>" + meta("promotable") + primitive("db") + "</clone>";
  configure(clone, "");
  set_attribute("node2", "master-db", "10");
  set_attribute("node3", "master-db", "5");
  erase_history("db", "node2");
  configure(clone, prefer("all", 2, -1000000));
  EXPECT_EQ(finished_, Names{});
  release("monitor db node2");
  EXPECT_EQ(finished("mote"), (Names{"demote db node2", "promote db node3"}));
  expect_settled();
}

TEST_F(UnknownState, OfADeletedResource_EndsWithAStop_WhenTheExecutorHasLostTheFirstOne) {
  configure(primitive("db"), prefer("db", 2));
  hold("stop db node2");
  configure("", "");
  const auto pending_key = [&] {
    const xml::Element entry = xml::find(group_.node_state(1, 2), "lrm_rsc_op", "db_last_0");
    return entry ? std::string(entry.attribute_or("transition-key", "")) : std::string();
  };
  const std::string lost = pending_key();
  group_.handle(2, event::ExecutorLost{});
  group_.handle(2, event::ExecutorConnected{});
  run();
  EXPECT_NE(pending_key(), "") << "nothing else would ever stop the service";
  EXPECT_NE(pending_key(), lost);
}

TEST_F(UnknownState, OfADeletedResourcesTimeout_GivesItsStopMoreTime) {
  configure(primitive("db") + primitive("web"), prefer("db", 2) + prefer("web", 2));
  configure(primitive("web", meta("target-role", "Stopped")), "");
  EXPECT_EQ(latest_.at("stop web node2").timeout, std::chrono::seconds(20));
  EXPECT_EQ(latest_.at("stop db node2").timeout, std::chrono::seconds(100));
  EXPECT_EQ(parameter(latest_.at("stop db node2"), "timeout"), "100000");
}

TEST_F(UnknownState, OfADependent_DelaysTheStopOfWhatItNeeds) {
  const std::string group = "<group id='all'>" + primitive("app") + "</group>";
  const std::string constraints = order("disk", "all") + prefer("all", 2) + prefer("disk", 3);
  configure(primitive("disk") + group, constraints);
  erase_history("app", "node2");
  configure(primitive("disk", meta("target-role", "Stopped")) + group, constraints);
  EXPECT_EQ(finished_, Names{});
  release("monitor app node2");
  EXPECT_EQ(finished_, (Names{"stop app node2", "stop disk node3"}));
  expect_settled();
}

TEST_F(UnknownState, OfADependentThatWasStoppingOnALostNode_DelaysTheStopUntilTheFencing) {
  const std::string constraints = order("disk", "app") + prefer("app", 3) + prefer("disk", 2);
  configure(primitive("disk") + primitive("app"), constraints);
  hold("stop app node3");
  configure(primitive("disk", meta("target-role", "Stopped")) + primitive("app"), constraints);
  finished_.clear();
  holds_fencing_ = true;
  lose_node(3);
  EXPECT_EQ(finished_, Names{});
}

TEST_F(UnknownState, OfOneResource_DoesNotDelayAnUnrelatedStop) {
  const std::string constraints = prefer("app", 2) + prefer("web", 3);
  configure(primitive("web") + primitive("app"), constraints);
  erase_history("app", "node2");
  configure(primitive("web", meta("target-role", "Stopped")) + primitive("app"), constraints);
  EXPECT_EQ(finished_, Names{"stop web node3"});
}

TEST_F(UnknownState, OfAnUnmanagedResource_IsKnownAgainBeforeItsNodeLeaves) {
  configure(primitive("web"), prefer("web", 2));
  set_attribute("node2", "maintenance", "true");
  group_.handle(2, event::ShutdownRequested{});
  group_.handle(1, event::TimerFired{{TimerId::Kind::kCollected, 0}});
  group_.pass(std::chrono::seconds(1));
  group_.handle(1, event::TimerFired{{TimerId::Kind::kPlan, 0}});
  const effect::Plan request = group_.effects<effect::Plan>(1).back();
  const auto snapshot = cib_model::read_snapshot(group_[1].document().root(), {.now = request.now});
  // The order to leave is planned before the refresh, and delivered after it.
  group_.hold_messages();
  erase_history("web", "node2");
  group_.handle(1, event::PlanReady{request.id, policy::plan(*snapshot).graph});
  group_.release_messages();
  ASSERT_TRUE(group_.effects<effect::Exit>(2).empty()) << "the probe must come first";
  release("monitor web node2");
  ASSERT_EQ(group_.node_state(1, 2).attribute("expected"), "down");
  const xml::Element last = xml::find(group_.node_state(1, 2), "lrm_rsc_op", "web_last_0");
  ASSERT_TRUE(last);
  EXPECT_EQ(last.attribute("rc-code"), "0");
}

TEST_F(UnknownState, OfAResourceThatAnOfflineNodeStillRuns_IsNotCausedByARefresh) {
  using Task = ResourceRequest::Task;
  configure(primitive("web") + primitive("app"), prefer("web", 2) + prefer("app", 1));
  group_.ask(1, Group::option("maintenance-mode", "true"));
  group_.handle(2, event::ShutdownRequested{});
  group_.handle(1, event::TimerFired{{TimerId::Kind::kCollected, 0}});
  run();
  members_ = {1, 3};
  group_.stop(2);
  group_.view(members_, {}, {{NodeNumber(2), event::LeaveReason::kProcessDown}}, true);
  run();
  ASSERT_EQ(group_.node_state(1, 2).attribute("expected"), "down");
  for (const Task task : {Task::kForget, Task::kReprobe}) {
    group_.clear();
    event::ResourceCall call;
    call.token = CallToken(7);
    call.request.task = task;
    call.request.node = "node2";
    call.request.resource = "web";
    group_.handle(3, call);
    const auto replies = group_.effects<effect::ReplyResource>(3);
    ASSERT_EQ(replies.size(), 1U);
    EXPECT_EQ(replies[0].answer.rc, 0);
    EXPECT_NE(replies[0].answer.reason.find("web may still run there"), std::string::npos);
  }
  erase_history("app", "node2");
  EXPECT_FALSE(xml::find(group_.node_state(1, 2), "lrm_resource", "app"));
  holds_fencing_ = true;
  group_.ask(1, Group::option("maintenance-mode", "false"));
  run();
  EXPECT_EQ(nodes_of("web"), std::vector<std::uint32_t>{2});
}

TEST_F(UnknownState, OfTheFencingOfANode_KeepsAFrozenPartitionFromMovingServicesThere) {
  configure(primitive("web") + primitive("app"),
            prefer("web", 1) + prefer("web", 3, 70) + prefer("app", 2));
  group_.ask(1, Group::option("no-quorum-policy", "freeze"));
  lose_node(3, false);
  group_.start(3);
  members_.push_back(3);
  group_.view(members_, {3}, {}, false);
  run();
  set_attribute("node1", "standby", "on");
  EXPECT_EQ(nodes_of("web"), std::vector<std::uint32_t>{2});
  group_.view(members_, {}, {}, true);
  run();
  EXPECT_EQ(nodes_of("web"), std::vector<std::uint32_t>{3});
}

TEST_F(UnknownState, OfAnInstanceThatIsBeingReloaded_IsNotMistakenForUnpromoted) {
  const auto clone = [](const std::string& size) {
    const std::string parameters =
        "<instance_attributes id='p'><nvpair id='size' name='size' value='" + size +
        "'/></instance_attributes>";
    return "<clone id='all'>" + meta("promotable") + primitive("db", parameters) + "</clone>";
  };
  reloads_ = true;
  configure(clone("1"), "");
  set_attribute("node2", "master-db", "10");
  hold("reload-agent db node2");
  configure(clone("2"), "");
  refresh("db", 2);
  set_attribute("node1", "master-db", "20");
  finished_.clear();
  release("reload-agent db node2");
  EXPECT_EQ(finished("mote"), (Names{"demote db node2", "promote db node1"}));
}

TEST_F(UnknownState, AfterAFailureInMaintenance_IsMarkedWhenItsNodeLeaves) {
  configure(primitive("web"), prefer("web", 2));
  fail_once("stop web node2");
  hold("stop web node2");
  configure(primitive("web", meta("target-role", "Stopped")), prefer("web", 2));
  group_.ask(1, Group::option("maintenance-mode", "true"));
  release("stop web node2");
  group_.handle(2, event::ShutdownRequested{});
  group_.handle(1, event::TimerFired{{TimerId::Kind::kCollected, 0}});
  run();
  const xml::Element record = xml::find(group_.node_state(1, 2), "lrm_resource", "web");
  ASSERT_EQ(group_.node_state(1, 2).attribute("expected"), "down");
  EXPECT_EQ(record.attribute("was-active"), "true") << "the failure may expire";
}

TEST_F(UnknownState, IsNotAssumed_WhereAMonitorHasConfirmedTheStop) {
  configure(
      primitive(
          "web",
          "<operations><op id='o' name='monitor' interval='9s' role='Stopped'/></operations>"),
      prefer("web", 1));
  ASSERT_TRUE(xml::find(group_.node_state(1, 2), "lrm_rsc_op", "web_monitor_9000"));
  EXPECT_TRUE(keeps_services(group_[1].document().root(), NodeNumber(1)));
  EXPECT_FALSE(keeps_services(group_[1].document().root(), NodeNumber(2)));
}

TEST_F(UnknownState, DependentOfAPromotion_WaitsForTheOneThatFollowsARestart) {
  const std::string clone =
      base::cat("<clone id='all'>", meta("promotable"), primitive("db"), "</clone>");
  const std::string constraints =
      order("network", "all") + prefer("files", 2) +
      order("all", "files", "first-action='promote' then-action='start'");
  configure(primitive("network") + clone + primitive("files", meta("target-role", "Stopped")),
            constraints + prefer("network", 1));
  set_attribute("node2", "master-db", "10");
  finished_.clear();
  configure(primitive("network") + clone + primitive("files"), constraints + prefer("network", 3));
  ASSERT_EQ(finished("mote"), (Names{"demote db node2", "promote db node2"}));
  EXPECT_EQ(finished("files"), Names{"start files node2"});
  EXPECT_EQ(finished_.back(), "start files node2");
}

using OverwrittenResult = RunningCluster;

TEST_F(OverwrittenResult, EndsItsOperation_ThoughTheGroupHasTakenItsReceipt) {
  configure(primitive("web"), prefer("web", 2));
  event::OperationFinished done;
  done.receipt = 1000;
  done.result.operation = latest_.at("start web node2");
  group_.handle(2, done);
  hold("stop web node2");
  configure(primitive("web"), prefer("web", 3));
  const xml::Element pending = xml::find(group_.node_state(1, 2), "lrm_rsc_op", "web_last_0");
  done.result.operation.task = "stop";
  done.result.operation.key = "web_stop_0";
  done.result.operation.transition_key = pending.attribute_or("transition-key", "");
  done.result.call_id = 100000;
  group_.handle(2, done);
  run();
  EXPECT_EQ(finished_.back(), "start web node3");
}

class LateMonitor : public RunningCluster {
 protected:
  LateMonitor() { configure_web("1"); }

  void configure_web(const std::string& port) {
    configure(primitive("web", base::cat("<instance_attributes id='values'><nvpair id='port' "
                                         "name='port' value='",
                                         port,
                                         "'/></instance_attributes>"
                                         "<operations><op id='check' name='monitor' "
                                         "interval='10s'/></operations>")),
              prefer("web", 3));
  }

  /// A further result of the monitor that is on record.
  event::OperationFinished monitor_result(int rc) {
    const xml::Element entry =
        xml::find(group_.node_state(3, 3), "lrm_rsc_op", "web_monitor_10000");
    event::OperationFinished done;
    done.receipt = 500;
    done.result.operation = latest_.at("start web node3");
    done.result.operation.task = "monitor";
    done.result.operation.interval = Milliseconds(10000);
    done.result.operation.key = entry.id();
    done.result.operation.transition_key = entry.attribute_or("transition-key", "");
    done.result.call_id = 4000;
    done.result.rc = rc;
    return done;
  }

  bool shows_failure() {
    return static_cast<bool>(
        xml::find(group_.node_state(1, 3), "lrm_rsc_op", "web_last_failure_0"));
  }

  /// node3 returns from a partition, and sends `result` before its report.
  void begin_merge(const event::OperationFinished& result) {
    constexpr auto kDown = event::LeaveReason::kNodeDown;
    group_.view({3}, {}, {{NodeNumber(1), kDown}, {NodeNumber(2), kDown}}, false);
    group_.view({1, 2}, {}, {{NodeNumber(3), kDown}}, true);
    group_.clear();
    group_.hold_messages();
    group_.view({1, 2, 3}, {3}, {}, true);
    group_.handle(3, result);
  }
};

TEST_F(LateMonitor, FailureBeforeAReport_StaysWithTheExecutorUntilItIsRepeated) {
  begin_merge(monitor_result(7));
  for (int i = 0; i < 100 && group_.effects<effect::ReleaseResult>(3).empty(); ++i) {
    group_.deliver_some(1);
  }
  EXPECT_EQ(group_.effects<effect::ReleaseResult>(3).size(), 1U);
  EXPECT_EQ(group_.node_state(1, 3).attribute("join"), "member");
  EXPECT_TRUE(shows_failure());
  group_.release_messages();
  EXPECT_TRUE(shows_failure());
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(LateMonitor, FailureThatIsNotOnRecord_Counts_ThoughTheGroupHasTakenItsReceipt) {
  group_.handle(3, monitor_result(0));
  group_.handle(3, monitor_result(7));
  run();
  EXPECT_EQ(finished("web"), (Names{"start web node3", "stop web node3", "start web node3"}));
}

TEST_F(LateMonitor, FailureOfAnEarlierMonitor_IsNotRepeated) {
  const event::OperationFinished failure = monitor_result(7);
  group_.handle(3, failure);
  run();
  const Names recovered = finished_;
  group_.handle(3, failure);
  run();
  EXPECT_EQ(finished_, recovered);
}

}  // namespace
}  // namespace systole::crmd
