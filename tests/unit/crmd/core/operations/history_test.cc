#include "tests/unit/crmd/core/planned_group.h"

namespace systole::crmd {
namespace {

class Failures : public PlannedGroup {
 protected:
  Failures() { form(); }

  void monitor_answers(int rc, model::Text expected) {
    settle();
    graph_ = {};
    add("monitor", "node2", {{"CRM_meta_interval", "1000"}, {"CRM_meta_op_target_rc", expected}});
    carry_out_graph();
    finish(2, 0, rc);
  }

  bool is_counted() { return group_.cib(3).find("fail-count-r0") != std::string::npos; }
  bool is_shown() { return group_.cib(3).find("r0_last_failure_0") != std::string::npos; }
};

TEST_F(Failures, OfADegradedResource_AreShownAndNotCounted) {
  monitor_answers(190, "0");
  monitor_answers(191, "8");
  EXPECT_TRUE(is_shown());
  EXPECT_FALSE(is_counted());
  monitor_answers(190, "8");
  EXPECT_TRUE(is_counted()) << "it has lost its role";
}

TEST_F(Failures, OfALiveMigration_AreShownAndNotCounted) {
  add("migrate_from", "node2");
  carry_out_graph();
  finish(2, 0, 1);
  EXPECT_TRUE(is_shown());
  EXPECT_FALSE(is_counted());
}

TEST_F(Failures, ThatAPlanClears_AreNotShownAnyLonger) {
  monitor_answers(1, "0");
  ASSERT_TRUE(is_shown() && is_counted());
  settle();
  graph_ = {};
  add("clear_failcount", "node2");
  graph_.synapses.back().action.kind = model::GraphActionKind::kCluster;
  carry_out_graph();
  EXPECT_FALSE(is_shown());
  EXPECT_FALSE(is_counted());
  EXPECT_TRUE(xml::find(group_.node_state(3, 2), "lrm_rsc_op", "r0_monitor_1000"))
      << "the resource is still to be recovered";
}

using Monitors = Failures;

TEST_F(Monitors, ThatBeginARecord_LeaveADoubtSoThatAProbeFollows) {
  monitor_answers(0, "0");
  const xml::Element record = xml::find(group_.node_state(3, 2), "lrm_resource", "r0");
  ASSERT_TRUE(record);
  EXPECT_EQ(record.attribute("was-active"), "true");
  EXPECT_TRUE(record.first_child("lrm_rsc_op", "r0_monitor_1000"));
  EXPECT_TRUE(group_.same_everywhere());
}

using Reloads = Failures;

/// The simulation found two promoted instances (seed 741).
TEST_F(Reloads, KeepTheRoleOnRecord) {
  const auto recorded = [&] {
    return std::string(xml::find(group_.node_state(3, 2), "lrm_rsc_op", "r0_last_0")
                           .attribute_or("operation", ""));
  };
  for (const auto& [task, role] : {std::pair{"start", "start"},
                                   {"reload-agent", "start"},
                                   {"promote", "promote"},
                                   {"reload-agent", "promote"}}) {
    settle();
    graph_ = {};
    add(task, "node2");
    carry_out_graph();
    EXPECT_EQ(recorded(), role) << "while " << task << " runs";
    finish(2, 0, 0);
    EXPECT_EQ(recorded(), role) << "after " << task;
  }
}

class RecordedTime : public PlannedGroup {
 protected:
  RecordedTime() { form(); }

  /// Fails the only operation of the graph. It runs from second 1000 to second 1030.
  void fail_slowly() {
    carry_out_graph();
    event::OperationFinished finished;
    finished.receipt = 1;
    finished.result.operation = group_.effects<effect::Execute>(2).at(0).operation;
    finished.result.rc = 1;
    finished.result.last_run = 1000;
    finished.result.last_rc_change = 1030;
    group_.handle(2, finished);
  }

  std::string recorded(std::string_view id) {
    return std::string(
        xml::find(group_.node_state(3, 2), "lrm_rsc_op", id).attribute_or("last-rc-change", ""));
  }
};

TEST_F(RecordedTime, OfASingleOperation_IsItsStart_WhileItsFailureCountsFromItsEnd) {
  add("start", "node2");
  fail_slowly();
  EXPECT_EQ(recorded("r0_last_0"), "1000");
  EXPECT_NE(group_.cib(3).find(R"(name="last-failure-r0#start_0" value="1030")"),
            std::string::npos);
}

TEST_F(RecordedTime, OfARecurringOperation_IsTheChangeOfItsResult) {
  add("monitor", "node2", {{"CRM_meta_interval", "1000"}});
  fail_slowly();
  EXPECT_EQ(recorded("r0_monitor_1000"), "1030");
}

class LostOrder : public PlannedGroup {
 protected:
  /// Runs `first` on node2, whose executor then restarts with the order for `lost`.
  void lose_after(const char* first, const char* lost, model::Text interval) {
    form();
    add(first, "node2");
    carry_out_graph();
    finish(2, 0, 0);
    settle();
    graph_ = {};
    add(lost, "node2", {{"CRM_meta_interval", interval}});
    carry_out_graph();
    group_.clear();
    group_.handle(2, event::ExecutorLost{});
    group_.handle(2, event::ExecutorConnected{});
  }

  xml::Element record() { return xml::find(group_.node_state(3, 2), "lrm_resource", "r0"); }
};

TEST_F(LostOrder, OfAMonitor_IsSentAgainAndKeepsTheEndOfAMigration) {
  lose_after("migrate_from", "monitor", "1000");
  ASSERT_EQ(group_.effects<effect::Execute>(2).size(), 1U);
  EXPECT_EQ(group_.effects<effect::Execute>(2)[0].operation.key, "r0_monitor_1000");
  EXPECT_TRUE(record().first_child("lrm_rsc_op", "r0_migrate_from_0"));
}

}  // namespace
}  // namespace systole::crmd
