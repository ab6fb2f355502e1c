// A live migration that is called off after migrate_to. The results here carry no times, like
// those of operations that all begin within one second.
#include <gmock/gmock.h>

#include "lib/model/stream_position.h"
#include "tests/unit/crmd/core/running_cluster.h"

namespace systole::crmd {
namespace {

class InterruptedMigration : public RunningCluster {
 protected:
  void place_on(int node) {
    configure(primitive("guest", meta("allow-migrate")), prefer("guest", node));
  }

  void call_off_migration() {
    finished_.clear();
    hold("migrate_to guest node1");
    place_on(2);
    place_on(1);
    release("migrate_to guest node1");
    ASSERT_EQ(finished_.size(), 4U);
    EXPECT_EQ(finished("node2"), Names{"stop guest node2"}) << "the guest may run on the target";
    EXPECT_EQ(finished_.back(), "start guest node1");
    expect_settled();
  }
};

TEST_F(InterruptedMigration, IsRecoveredOnce) {
  place_on(1);
  call_off_migration();
}

TEST_F(InterruptedMigration, IsNotMistakenForAnEarlierOneThatSucceeded) {
  for (const int node : {1, 2, 1}) place_on(node);
  expect_settled();
  call_off_migration();
}

TEST_F(InterruptedMigration, IsFoundOnItsTarget_WhenTheClockOfItsSourceIsBehind) {
  clocks_ = {{1, 1000}, {2, 5000}, {3, 5000}};
  for (const int node : {2, 1}) place_on(node);
  // The transition numbers of another DC do not tell the order.
  restart_controller(1);
  call_off_migration();
}

TEST_F(InterruptedMigration, IsNotRecovered_BeforeItsLostTargetIsFenced) {
  place_on(2);
  hold("migrate_from guest node3");
  place_on(3);
  finished_.clear();
  holds_fencing_ = true;
  group_.ask(1, Group::option("no-quorum-policy", "freeze"));
  lose_node(3, false);
  EXPECT_EQ(finished("start"), Names{});
}

TEST_F(InterruptedMigration, IsStoppedOnItsTarget_WhenItIsDeletedBeforeItsSourceIsFenced) {
  place_on(2);
  hold("migrate_to guest node2");
  place_on(3);
  appear("guest", 3);
  // This delays the stop until the record of the migration is gone.
  set_attribute("node3", "maintenance", "true");
  configure("", "");
  lose_node(2);
  set_attribute("node3", "maintenance", "false");
  EXPECT_EQ(nodes_of("guest"), std::vector<std::uint32_t>{});
}

TEST_F(InterruptedMigration, IsRemembered_ByATargetThatIsStoppedInMaintenance) {
  place_on(1);
  hold("migrate_to guest node1");
  place_on(2);
  set_attribute("node2", "maintenance", "true");
  release("migrate_to guest node1");
  group_.handle(2, event::ShutdownRequested{});
  group_.handle(1, event::TimerFired{{TimerId::Kind::kCollected, 0}});
  run();
  members_ = {1, 3};
  group_.stop(2);
  group_.view(members_, {}, {{NodeNumber(2), event::LeaveReason::kProcessDown}}, true);
  run();
  ASSERT_EQ(group_.node_state(1, 2).attribute("expected"), "down");
  refresh("guest", 1);
  EXPECT_EQ(nodes_of("guest"), std::vector<std::uint32_t>{2});
}

TEST_F(InterruptedMigration, IsLookedForOnItsTarget_WhenItsSourceWasRefreshedWhileCutOff) {
  constexpr auto kDown = event::LeaveReason::kNodeDown;
  place_on(3);
  hold("migrate_to guest node3");
  place_on(2);
  group_.ask(1, Group::option("maintenance-mode", "true"));
  release("migrate_to guest node3");
  group_.view({1, 2}, {}, {{NodeNumber(3), kDown}}, true);
  group_.view({3}, {}, {{NodeNumber(1), kDown}, {NodeNumber(2), kDown}}, false);
  refresh("guest", 3);
  group_.view({1, 2, 3}, {3}, {}, true);
  run();
  place_on(1);
  EXPECT_EQ(nodes_of("guest"), std::vector<std::uint32_t>{1});
}

TEST_F(InterruptedMigration, IsLookedForOnItsTarget_WhenThatWasCutOffDuringARefresh) {
  constexpr auto kDown = event::LeaveReason::kNodeDown;
  place_on(1);
  hold("migrate_to guest node1");
  place_on(3);
  group_.ask(1, Group::option("maintenance-mode", "true"));
  release("migrate_to guest node1");
  group_.view({3}, {}, {{NodeNumber(1), kDown}, {NodeNumber(2), kDown}}, false);
  group_.view({1, 2}, {}, {{NodeNumber(3), kDown}}, true);
  refresh("guest", 1);
  group_.view({1, 2, 3}, {3}, {}, true);
  run();
  place_on(2);
  EXPECT_EQ(nodes_of("guest"), std::vector<std::uint32_t>{2});
}

TEST_F(InterruptedMigration, IsLookedForOnItsTarget_WhenItsSourceIsFencedBeforeItsProbe) {
  place_on(3);
  hold("migrate_to guest node3");
  place_on(2);
  hold("monitor guest node3");
  refresh("guest", 3);
  appear("guest", 2);
  place_on(1);
  lose_node(3);
  EXPECT_EQ(nodes_of("guest"), std::vector<std::uint32_t>{1});
  expect_settled();
}

TEST_F(InterruptedMigration, IsLookedForOnItsTarget_WhenItsSourceIsRemoved) {
  place_on(3);
  hold("migrate_to guest node3");
  place_on(2);
  group_.ask(1, Group::option("maintenance-mode", "true"));
  group_.ask(1, Group::option("stonith-enabled", "false"));
  release("migrate_to guest node3");
  lose_node(3);
  appear("guest", 2);
  event::RemoveNodeCall removal;
  removal.id = "3";
  group_.handle(1, removal);
  CibRequest deletion;
  deletion.operation = "cib_delete";
  for (const char* element : {"<node id='3'/>", "<node_state id='3'/>"}) {
    deletion.input = element;
    group_.ask(1, deletion);
  }
  run();
  const xml::Element probe = xml::find(group_.node_state(1, 2), "lrm_rsc_op", "guest_last_0");
  ASSERT_TRUE(probe);
  EXPECT_EQ(probe.attribute("rc-code"), "0");
}

TEST_F(InterruptedMigration, StaysStopped_WhenItsSourceWasAheadAndItsTargetIsRefreshed) {
  clocks_ = {{1, 5000}, {2, 1000}, {3, 1000}};
  for (const int node : {1, 2}) place_on(node);
  // The transition numbers of another DC do not tell the order.
  restart_controller(1);
  refresh("guest", 2);
  finished_.clear();
  configure(primitive("guest", meta("target-role", "Stopped")), "");
  EXPECT_EQ(finished_, Names{"stop guest node2"});
  expect_settled();
}

TEST_F(InterruptedMigration, Settles_WhenAFailedMigrateToFromAClockThatWasAheadStaysOnRecord) {
  clocks_ = {{1, 5000}, {2, 1000}, {3, 1000}};
  place_on(1);
  hold("migrate_to guest node1");
  fail_once("migrate_to guest node1");
  for (const int node : {2, 1}) place_on(node);
  release("migrate_to guest node1");
  // This replaces the entry of the migration, but not the copy that records its failure.
  place_on(3);
  restart_controller(1);
  refresh("guest", 2);
  expect_settled();
}

TEST_F(InterruptedMigration, Settles_WhenAFailedTargetWasAheadAndItsSourceIsRefreshed) {
  clocks_ = {{1, 1000}, {2, 5000}, {3, 1000}};
  place_on(1);
  fail_once("migrate_from guest node2");
  place_on(2);
  restart_controller(1);
  refresh("guest", 1);
  expect_settled();
}

TEST_F(InterruptedMigration, KeepsTheTrueTimes_WhenTheClockOfItsSourceIsBehind) {
  clocks_ = {{1, 1000}, {2, 5000}, {3, 5000}};
  for (const int node : {2, 1}) place_on(node);
  restart_controller(1);
  call_off_migration();
  const xml::Element entry = xml::find(group_.node_state(1, 1), "lrm_rsc_op", "guest_migrate_to_0");
  EXPECT_EQ(entry.attribute("last-rc-change"), "1000");
}

/// Such an entry can be left from a release before 0.3, through any number of rolling upgrades.
TEST_F(InterruptedMigration, IsOrderedByTime_WhenItsEntryHasNoPosition) {
  clocks_ = {{1, 5000}, {2, 1000}, {3, 1000}};
  for (const int node : {1, 2}) place_on(node);
  CibRequest request;
  request.operation = "cib_modify";
  request.section = "status";
  request.input = "<lrm_rsc_op id='guest_migrate_to_0' stream-position=''/>";
  group_.ask(1, request);
  // The transition numbers of another DC do not tell the order.
  restart_controller(1);
  finished_.clear();
  configure(primitive("guest", meta("target-role", "Stopped")), "");
  EXPECT_EQ(finished_, Names{"stop guest node2"});
  expect_settled();
  const xml::Element stop = xml::find(group_.node_state(1, 2), "lrm_rsc_op", "guest_last_0");
  EXPECT_EQ(stop.attribute("last-rc-change"), "5001");
}

TEST_F(InterruptedMigration, IsFoundOnItsTarget_WhenItsSourceIsRefreshed) {
  place_on(1);
  hold("migrate_to guest node1");
  place_on(2);
  // In maintenance mode, no plan finishes the migration.
  group_.ask(1, Group::option("maintenance-mode", "true"));
  release("migrate_to guest node1");
  refresh("guest", 1);
  place_on(3);
  EXPECT_EQ(nodes_of("guest"), std::vector<std::uint32_t>{3});
}

TEST_F(InterruptedMigration, IsLookedForOnItsTarget_WhenTheExecutorOfItsSourceLosesAnOrder) {
  place_on(1);
  hold("migrate_to guest node1");
  place_on(2);
  appear("guest", 2);
  group_.handle(1, event::ExecutorLost{});
  group_.handle(1, event::ExecutorConnected{});
  place_on(3);
  release("migrate_to guest node1");
  EXPECT_FALSE(finished("guest node2").empty()) << "the guest runs on node2 and has to leave it";
}

TEST_F(InterruptedMigration, IsFoundOnItsTarget_WhenAClientHasWrittenAHighPosition) {
  place_on(1);
  CibRequest request;
  request.operation = "cib_modify";
  request.section = "status";
  const xml::Element probe = xml::find(group_.node_state(1, 2), "lrm_rsc_op", "guest_last_0");
  request.input =
      base::cat("<node_state id='2'><lrm id='2'><lrm_resources><lrm_resource id='guest'>",
                "<lrm_rsc_op id='guest_last_0' stream-position='",
                model::format_stream_position(1000000, probe.attribute_or("transition-key", "")),
                "'/></lrm_resource></lrm_resources></lrm></node_state>");
  group_.ask(1, request);
  ASSERT_THAT(group_.cib(1), testing::HasSubstr("1000000;"));
  call_off_migration();
}

TEST_F(InterruptedMigration, LeavesNoDoubt_WhenItsTargetShutsDownAfterTheReturn) {
  clocks_ = {{1, 1000}, {2, 1000}};
  place_on(1);
  place_on(2);
  clocks_ = {{1, 2000}, {2, 2000}};
  place_on(1);
  group_.handle(2, event::ShutdownRequested{});
  group_.handle(1, event::TimerFired{{TimerId::Kind::kCollected, 0}});
  run();
  ASSERT_EQ(group_.node_state(1, 2).attribute("expected"), "down");
  EXPECT_FALSE(xml::find(group_.node_state(1, 2), "lrm_resource", "guest").attribute("was-active"));
}

TEST_F(InterruptedMigration, LeavesNoDoubt_WhenItsTargetShutsDownBeforeItsSourceHasStopped) {
  place_on(1);
  hold("migrate_to guest node1");
  hold("stop guest node1");
  place_on(2);
  group_.handle(2, event::ShutdownRequested{});
  group_.handle(1, event::TimerFired{{TimerId::Kind::kCollected, 0}});
  run();
  release("migrate_to guest node1");
  ASSERT_EQ(group_.node_state(1, 2).attribute("expected"), "down");
  const xml::Element record = xml::find(group_.node_state(1, 2), "lrm_resource", "guest");
  ASSERT_TRUE(record);
  EXPECT_FALSE(record.attribute("was-active"));
}

TEST_F(InterruptedMigration, LeavesNoDoubt_WhenItHasEndedAndTheSourceIsLostDuringALaterStop) {
  place_on(2);
  place_on(3);
  // Without allow-migrate, the guest returns by a stop and a start.
  configure(primitive("guest"), prefer("guest", 2));
  hold("stop guest node2");
  configure("", "");
  finished_.clear();
  lose_node(2);
  EXPECT_EQ(finished("stop guest node3"), Names{});
}

TEST_F(InterruptedMigration, LeavesADoubt_WhenOnlyTheClockPutsTheStopOnItsTargetAfterIt) {
  clocks_ = {{1, 1000}, {2, 5000}};
  place_on(1);
  hold("migrate_to guest node1");
  hold("stop guest node1");
  place_on(2);
  set_attribute("node2", "maintenance", "true");
  // The record of a stop that a later transition has ordered while the migrate_to still runs.
  const xml::Element probe = xml::find(group_.node_state(1, 2), "lrm_rsc_op", "guest_last_0");
  const std::string_view key = probe.attribute_or("transition-key", "");
  const std::string later = base::cat("1:999:0", key.substr(key.rfind(':')));
  CibRequest request;
  request.operation = "cib_modify";
  request.section = "status";
  request.input = base::cat(
      "<node_state id='2'><lrm id='2'><lrm_resources><lrm_resource id='guest'>",
      "<lrm_rsc_op id='guest_last_0' operation='stop' operation_key='guest_stop_0' rc-code='0'",
      " last-rc-change='5000' transition-key='", later, "' transition-magic='0:0;", later,
      "'/></lrm_resource></lrm_resources></lrm></node_state>");
  group_.ask(1, request);
  release("migrate_to guest node1");
  group_.handle(2, event::ShutdownRequested{});
  group_.handle(1, event::TimerFired{{TimerId::Kind::kCollected, 0}});
  run();
  ASSERT_EQ(group_.node_state(1, 2).attribute("expected"), "down");
  const xml::Element record = xml::find(group_.node_state(1, 2), "lrm_resource", "guest");
  ASSERT_TRUE(record);
  EXPECT_EQ(record.attribute("was-active"), "true");
}

class MigrationWithChangedParameter : public RunningCluster {
 protected:
  void place(int node, const std::string& disk) {
    const std::string parameters =
        base::cat("<instance_attributes id='values'><nvpair id='disk' name='disk' value='", disk,
                  "'/></instance_attributes>");
    configure(primitive("guest", meta("allow-migrate") + parameters), prefer("guest", node));
  }
};

TEST_F(MigrationWithChangedParameter, BecomesARestart_WhenItIsChangedBetweenTheHalves) {
  place(1, "old");
  hold("migrate_to guest node1");
  place(2, "old");
  place(2, "new");
  release("migrate_to guest node1");
  EXPECT_EQ(finished("migrate_from"), Names{});
  EXPECT_EQ(finished_.back(), "start guest node2");
  EXPECT_EQ(nodes_of("guest"), std::vector<std::uint32_t>{2});
  expect_settled();
}

TEST_F(MigrationWithChangedParameter, BecomesARestart_WhenTheSameEditMovesTheResource) {
  place(1, "old");
  finished_.clear();
  place(2, "new");
  EXPECT_EQ(finished_, (Names{"stop guest node1", "start guest node2"}));
  finished_.clear();
  place(3, "new");
  EXPECT_EQ(finished_.front(), "migrate_to guest node2");
}

TEST_F(MigrationWithChangedParameter, BecomesARestart_WhenItsNodeIsInStandby) {
  place(1, "old");
  finished_.clear();
  event::AttributeCall call;
  call.request.node = "node1";
  call.request.name = "standby";
  call.request.value = "true";
  group_.handle(1, call);
  group_.handle(1, event::TimerFired{{TimerId::Kind::kCollected, 0}});
  place(2, "new");
  EXPECT_EQ(finished_, (Names{"stop guest node1", "start guest node2"}));
}

class RestartedControllers : public InterruptedMigration {
 protected:
  /// The guest is on its way from node1 to node2, and is then wanted on node3.
  void restart_all_during_migration(const std::string& also_held = "") {
    clocks_ = {{1, 1000}, {2, 1001}, {3, 1001}};
    place_on(1);
    hold("migrate_to guest node1");
    place_on(2);
    // The executor of the source runs the probe only after the migration.
    hold("monitor guest node1");
    hold(also_held);
    for (const std::uint32_t node : members_) group_.stop(node);
    group_.form(members_);
    place_on(3);
  }

  void configure_database(const std::string& value) {
    const std::string parameters =
        base::cat("<instance_attributes id='values'><nvpair id='log' name='log' value='", value,
                  "'/></instance_attributes>");
    configure(
        base::cat("<clone id='all'>", meta("promotable"), primitive("db", parameters), "</clone>"),
        "");
  }
};

TEST_F(RestartedControllers, AMigrationThatOutlastsAllControllersIsLookedForOnItsTarget) {
  restart_all_during_migration();
  release("migrate_to guest node1");
  release("monitor guest node1");
  EXPECT_EQ(nodes_of("guest"), std::vector<std::uint32_t>{3});
}

TEST_F(RestartedControllers, AProbeThatALateMigrationOvertakesIsRepeated) {
  restart_all_during_migration("monitor guest node2");
  release("migrate_to guest node1");
  // The probe has looked before the arrival.
  miss_once("monitor guest node2");
  release("monitor guest node2");
  release("monitor guest node1");
  EXPECT_EQ(nodes_of("guest"), std::vector<std::uint32_t>{3});
}

TEST_F(RestartedControllers, AReloadInFlightKeepsThePromotedRole) {
  reloads_ = true;
  configure_database("a");
  set_attribute("node2", "master-db", "5");
  hold("reload-agent db node2");
  configure_database("b");
  restart_controller(3);
  set_attribute("node1", "master-db", "9");
  finished_.clear();
  release("reload-agent db node2");
  EXPECT_EQ(finished("mote"), (Names{"demote db node2", "promote db node1"}));
}

/// `guest` is ordered after `network`, which runs on node3.
class MigratingDependent : public RunningCluster {
 protected:
  void place(int guest, int network = 3, const std::string& network_meta = "") {
    configure(primitive("guest", meta("allow-migrate")) + primitive("network", network_meta),
              order("network", "guest") + prefer("guest", guest) + prefer("network", network));
  }
};

TEST_F(MigratingDependent, StopsOnBothNodes_WhenAnOrderRulesOutTheRestOfItsMigration) {
  place(1);
  hold("migrate_to guest node1");
  place(2);
  place(2, 1);
  finished_.clear();
  release("migrate_to guest node1");
  EXPECT_THAT(finished("stop guest"),
              testing::UnorderedElementsAre("stop guest node1", "stop guest node2"));
  EXPECT_EQ(finished_.back(), "start guest node2");
  expect_settled();
}

TEST_F(MigratingDependent, IsStoppedAndStarted_WhenItsMigrationWouldBePartOfALoop) {
  const std::string resources =
      base::cat(primitive("disk"), "<group id='all'>", primitive("a"), primitive("b"), "</group>",
                primitive("guest", meta("allow-migrate")));
  const std::string orders = order("disk", "all") + order("all", "guest") + prefer("all", 3);
  configure(resources, orders + prefer("disk", 1) + prefer("guest", 1));
  finished_.clear();
  configure(resources, orders + prefer("disk", 2) + prefer("guest", 2));
  EXPECT_EQ(finished("guest"), (Names{"stop guest node1", "start guest node2"}));
  expect_settled();
}

TEST_F(MigratingDependent, IsRestartedOnItsTarget_WhenWhatItNeedsWasStartedAgain) {
  place(1);
  hold("migrate_to guest node1");
  place(2);
  lose_node(3);
  release("migrate_to guest node1");
  const Names last(finished_.end() - 2, finished_.end());
  EXPECT_EQ(last, (Names{"stop guest node2", "start guest node2"}));
  EXPECT_EQ(finished("start network").size(), 2U);
  expect_settled();
}

/// The simulation found a second start (seed 39 with seven resources).
TEST_F(InterruptedMigration, IsFoundOnItsTarget_WhenTheFencingOfItsSourceErasesItsRecord) {
  place_on(2);
  // A fencing right after a boot would not count.
  group_.pass(std::chrono::seconds(120));
  hold("migrate_to guest node2");
  place_on(3);
  appear("guest", 3);
  place_on(1);
  finished_.clear();
  group_.handle(1, event::FenceObserved{"node2", "reboot", true, "node3"});
  lose_node(2);
  EXPECT_FALSE(finished("node3").empty()) << "the guest runs on node3 and has to leave it";
  EXPECT_EQ(finished("start"), Names{});
}

}  // namespace
}  // namespace systole::crmd
