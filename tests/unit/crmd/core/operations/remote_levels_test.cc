// Remote nodes in a group below protocol level 3. Members of earlier releases must end up with the
// same replica, so whatever is new has to travel as an ordinary change of the status.
#include "tests/unit/crmd/core/operations/remote_group.h"

namespace systole::crmd::remote_test {
namespace {

class RemoteNodesAtLevelTwo : public RemoteNodes {
 protected:
  RemoteNodesAtLevelTwo() : RemoteNodes(base::ProtocolRange{1, 2}) {}
};

TEST_F(RemoteNodesAtLevelTwo, ThatWereNeverSeen_AreRecordedAsFencedByASecondMessage) {
  const event::FenceFinished fenced = begin_to_fence_a_new_node();
  group_.hold_messages();
  group_.handle(coordinator_, fenced);
  group_.deliver_some(1);
  EXPECT_FALSE(find(group_[other_].document().root(), "node_state", "new"));
  group_.release_messages();
  const xml::Element state = find(group_[other_].document().root(), "node_state", "new");
  ASSERT_TRUE(state) << "the next plan would fence it again";
  EXPECT_EQ(state.attribute("node_fenced"), "1");
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(RemoteNodesAtLevelTwo, CancelledMonitor_ChangesTheStatusSoThatAnyDcPlans) {
  GraphAction monitor = on_far("monitor", holder_);
  monitor.attributes = model::make_attributes({{"CRM_meta_interval", "10000"}});
  plan({monitor});
  finish(holder_, 0);
  event::OperationFinished cancelled;
  cancelled.result.operation = group_.effects<effect::Execute>(holder_).back().operation;
  cancelled.result.status = OpStatus::kCancelled;
  group_.handle(holder_, cancelled);
  EXPECT_TRUE(far().attribute_or("crm-debug-origin", "").starts_with("cancelled "));
  EXPECT_EQ(far().attribute("in_ccm"), "true");
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(RemoteNodesAtLevelTwo, MigrationWhoseAnswerIsLost_IsRecordedAsInEarlierReleases) {
  GraphAction migration = on_far("migrate_to", holder_);
  migration.attributes = model::make_attributes(
      {{"CRM_meta_migrate_source", kFar}, {"CRM_meta_migrate_target", "node1"}});
  plan({migration});
  group_.handle(holder_, event::ExecutorLost{kFar});
  EXPECT_FALSE(find(far(), "lrm_rsc_op", "d1_migrate_to_0"));
  EXPECT_TRUE(find(far(), "lrm_rsc_op", "d1_last_failure_0"));
}

TEST_F(RemoteNodesAtLevelTwo, ThatAnotherPartitionConnected_AreShownAsConnected) {
  merge_after_far_was_shown_as(R"(in_ccm="false")");
  EXPECT_EQ(connection_on(holder_), "start");
  EXPECT_EQ(far().attribute("in_ccm"), "true");
  EXPECT_TRUE(group_.same_everywhere());
}

class ConnectionFromAClockThatIsAhead : public RemoteNodesAtLevelTwo {
 protected:
  /// Returns the result, after it has been delivered with that time.
  event::OperationFinished run_at(const GraphAction& action, std::uint32_t node, int time) {
    plan({action});
    event::OperationFinished finished;
    finished.result.operation = group_.effects<effect::Execute>(node).at(0).operation;
    finished.result.call_id = ++calls_;
    finished.result.last_rc_change = time;
    group_.handle(node, finished);
    return finished;
  }

  void migrate_to_other() {
    GraphAction migration = on_connection("migrate_to", holder_);
    migration.attributes =
        model::make_attributes({{"CRM_meta_migrate_source", migration.node},
                                {"CRM_meta_migrate_target", keep(base::cat("node", other_))}});
    run_at(migration, holder_, 5000);
  }

  std::string_view time_on_other() {
    return find(group_.node_state(coordinator_, other_), "lrm_rsc_op", "far_last_0")
        .attribute_or("last-rc-change", "");
  }
};

TEST_F(ConnectionFromAClockThatIsAhead, HasItsStopOnTheTargetDatedAfterItsMigration) {
  migrate_to_other();
  run_at(on_connection("stop", other_), other_, 1000);
  EXPECT_EQ(time_on_other(), "5000");
}

TEST_F(ConnectionFromAClockThatIsAhead, KeepsTheTimeOfAnEarlierStopThatIsRepeated) {
  const event::OperationFinished stop = run_at(on_connection("stop", other_), other_, 1000);
  migrate_to_other();
  group_.handle(other_, stop);
  EXPECT_EQ(time_on_other(), "1000");
}

}  // namespace
}  // namespace systole::crmd::remote_test
