// What the history makes of events that are missing, or that contradict each other.
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/strings.h"
#include "lib/history/event_order.h"
#include "lib/model/execution.h"
#include "tests/unit/lib/history/history_of_a_cluster.h"

namespace systole::history::testing {
namespace {

TEST_F(HistoryOfACluster, DoesNotKnowAService_FromAMigrationWithoutAResultUntilItsStop) {
  start(0, "web", "node1");
  add(9'000, Decision{.dc = "node1", .steps = {{"Migrate", "web", "node1", "node2", ""}}});
  add(10'000, action("migrate_to", "web", "node1"));
  Action lost = action("migrate_from", "web", "node2");
  lost.failed = true;
  lost.status = static_cast<int>(model::ExecutionStatus::kError);
  add(11'000, lost);
  add(12'100, action("stop", "web", "node1", kOnlyInstance));
  add(40'100, action("stop", "web", "node2"));
  start(41'000, "web", "node1");
  EXPECT_EQ(row("web").unknown, Milliseconds(28'000));
  EXPECT_EQ(row("web").planned + row("web").unplanned, Milliseconds(1'000));
}

TEST_F(HistoryOfACluster, DoesNotKnowAService_FromADemotionWithoutAResultUntilItsStop) {
  start(0, "web", "node1");
  Action lost = action("demote", "web", "node1", kOnlyInstance);
  lost.failed = true;
  lost.status = static_cast<int>(model::ExecutionStatus::kError);
  add(11'000, lost);
  add(40'100, action("stop", "web", "node1", kOnlyInstance));
  start(41'000, "web", "node1");
  EXPECT_EQ(row("web").unknown, Milliseconds(29'000));
  EXPECT_EQ(row("web").planned + row("web").unplanned, Milliseconds(1'000));
}

TEST_F(HistoryOfACluster, GoesOnWithAnOutage_WhileTheStatusShowsAFailedInstanceAsActive) {
  start(0, "web", "node1");
  fail(10'100, "monitor", "web", "node1");
  add(20'000, RollCall{true, {"node1", "node2"}, {{"node1", "web"}}});
  add(50'100, action("stop", "web", "node1", kOnlyInstance));
  start(51'000, "web", "node1");
  EXPECT_EQ(row("web").unplanned, Milliseconds(41'000));
}

TEST_F(HistoryOfACluster, BelievesTheRollCallOfALostNode_IfAGapEndsWithTheSplit) {
  coverage_ = {{at(0), at(5'000)}, {at(40'000), at(100'000)}};
  start(0, "web", "node1");
  change(40'000, Kind::kLost, "node1", true, {"node2"});
  change(40'001, Kind::kLost, "node2", true, {"node1"});
  add(40'002, RollCall{true, {"node1"}, {{"node1", "web"}}});
  EXPECT_FALSE(row("web").down);
  EXPECT_EQ(row("web").unplanned, Milliseconds(0));
}

TEST_F(HistoryOfACluster, IgnoresTheStateAfterAGap_IfOnlyAFencingHasAnOlderLink) {
  coverage_ = {{at(0), at(10'000)}, {at(30'000), at(100'000)}};
  status_ = R"(<node_state id="1" uname="node1" in_ccm="true"><lrm><lrm_resources>
      <lrm_resource id="web"><lrm_rsc_op operation="start" call-id="1" rc-code="0" op-status="0"
      interval="0"/></lrm_resource></lrm_resources></lrm></node_state>)";
  const EventId first = start(0, "web", "node1");
  start(1'000, "ip", "node1");
  start(2'000, "app", "node1");
  add(20'100, action("stop", "web", "node1", kOnlyInstance));
  start(50'000, "web", "node1");
  link_and_shift(0, 0);
  add(15'000, Fencing{});
  Timeline::events.back().previous = first;
  Timeline::events.back().elapsed = Milliseconds(15'000);
  EXPECT_EQ(row("web").planned, Milliseconds(20'000));
}

TEST_F(HistoryOfACluster, DoesNotKnowAService_ThatARestartedControllerDoesNotList) {
  start(0, "web", "node1");
  start(0, "app", "node1");
  add(43'000, RollCall{true, {"node1"}, {{"node1", "app"}}});
  EXPECT_EQ(row("web").unknown, Milliseconds(60'000));
  EXPECT_EQ(row("app").unknown, Milliseconds(0));
}

TEST_F(HistoryOfACluster, DoesNotKnowWhenAServiceEnded_ThatStartsElsewhereWithoutAStop) {
  start(0, "web", "node1");
  add(5'100, action("stop", "web", "node1", kOnlyInstance));
  start(10'000, "web", "node1");
  start(70'000, "web", "node2");
  EXPECT_EQ(row("web").unknown, Milliseconds(60'000));
}

TEST_F(HistoryOfACluster, HasAnUnplannedOutage_WhenANodeIsLostBeforeItHasRecoveredAService) {
  start(0, "web", "node1");
  add(9'000, Decision{.dc = "node2", .steps = {{"Recover", "web", "node1", "", ""}}});
  add(10'100, action("stop", "web", "node1", kOnlyInstance));
  change(12'000, Kind::kLost, "node1", true, {"node2", "node3"});
  start(30'000, "web", "node2");
  EXPECT_EQ(row("web").unplanned, Milliseconds(18'000));
}

TEST_F(HistoryOfACluster, KeepsTheTimeOfALoss_WhoseFencingAnotherPartitionHasRecordedLater) {
  change(14'000, Kind::kLost, "node1", false, {"node2"});
  const EventId fencing = add(20'000, Fencing{"node1", "reboot", "node3", "node3", "", true});
  std::vector<Event> ordered = Timeline::events;
  ordered[0].previous = event_id("lost");
  ordered[0].cause = fencing;
  put_in_order(ordered);
  EXPECT_EQ(ordered[0].time, at(14'000));
}

/// "web" has run on node2, and nothing was recorded from 10 s to 50 s.
class ServiceAfterAGap : public HistoryOfACluster {
 protected:
  ServiceAfterAGap() {
    coverage_ = {{at(0), at(10'000)}, {at(50'000), at(100'000)}};
    start(0, "web", "node2");
  }

  /// A `node_state` with one operation of "web".
  static std::string record(std::string_view node, std::string_view attributes) {
    return base::cat(R"(<node_state in_ccm="true" uname=")", node,
                     R"("><lrm><lrm_resources><lrm_resource id="web"><lrm_rsc_op )", attributes,
                     "/></lrm_resource></lrm_resources></lrm></node_state>");
  }
};

TEST_F(ServiceAfterAGap, IsUnknownUntilItsReloadEnds) {
  status_ = record("node2", R"(operation="start" call-id="-1")");
  add(80'000, action("reload-agent", "web", "node2"));
  EXPECT_EQ(row("web").unplanned, Milliseconds(0));
  EXPECT_EQ(row("web").unknown, Milliseconds(70'000));
}

TEST_F(ServiceAfterAGap, IsDownUntilItsStartEnds) {
  status_ = record("node2", R"(operation="start" call-id="-1")");
  Action started = action("start", "web", "node2");
  started.duration = Milliseconds(35'000);
  add(80'000, started);
  EXPECT_EQ(row("web").unplanned, Milliseconds(30'000));
}

TEST_F(ServiceAfterAGap, IsDownWhileItsStartFails) {
  status_ = record("node2", R"(operation="start" call-id="-1")");
  Action failed = action("start", "web", "node2");
  failed.failed = true;
  failed.duration = Milliseconds(35'000);
  add(80'000, failed);
  EXPECT_EQ(row("web").unplanned, Milliseconds(50'000));
}

TEST_F(ServiceAfterAGap, IsDown_IfItIsAConnectionThatHasBroken) {
  status_ = R"(<node_state in_ccm="true" uname="node2"><lrm><lrm_resources>
      <lrm_resource id="web" class="ocf" provider="pacemaker" type="remote">
      <lrm_rsc_op operation="monitor" call-id="4" rc-code="1" op-status="4"/>
      </lrm_resource></lrm_resources></lrm></node_state>)";
  add(70'100, action("stop", "web", "node2"));
  start(71'000, "web", "node2");
  EXPECT_EQ(row("web").planned + row("web").unplanned, Milliseconds(21'000));
}

TEST_F(ServiceAfterAGap, Runs_WhileItsMigrationBegins) {
  status_ = record("node2", R"(operation="migrate_to" call-id="-1")");
  add(80'000, action("migrate_from", "web", "node1"));
  EXPECT_EQ(row("web").unplanned, Milliseconds(0));
}

TEST_F(ServiceAfterAGap, HasAnUnknownRoleUntilItsReloadEnds) {
  add(1'000, action("promote", "web", "node2"));
  status_ = record("node2", R"(operation="promote" call-id="-1")");
  add(80'000, action("reload", "web", "node2"));
  const Availability promoted = report({View::kAvailability}).availability.at(1);
  EXPECT_TRUE(promoted.promoted_role);
  EXPECT_EQ(promoted.unplanned, Milliseconds(0));
  EXPECT_EQ(promoted.unknown, Milliseconds(70'000));
}

TEST_F(ServiceAfterAGap, IsUnknown_IfItsSourceIsLostBeforeItsMigrationEnds) {
  status_ = record("node2", R"(operation="migrate_to" call-id="4" rc-code="0")") +
            record("node1", R"(operation="migrate_from" call-id="-1")");
  change(62'000, Kind::kLost, "node2", true, {"node1", "node3"}, {{"web", kOnlyInstance}});
  add(70'000, action("migrate_from", "web", "node1"));
  EXPECT_EQ(row("web").unplanned, Milliseconds(0));
  EXPECT_EQ(row("web").unknown, Milliseconds(50'000));
}

TEST_F(ServiceAfterAGap, IsUnknownUntilItsStop_IfAResultWasLost) {
  status_ = record("node2", R"(operation="monitor" call-id="4" rc-code="1" op-status="4")");
  add(70'100, action("stop", "web", "node2"));
  start(71'000, "web", "node2");
  EXPECT_EQ(row("web").planned + row("web").unplanned, Milliseconds(1'000));
  EXPECT_EQ(row("web").unknown, Milliseconds(60'000));
}

/// The recording resumes with a state from before the start of "web".
class ServiceAfterAGapAndAHang : public ServiceAfterAGap {
 protected:
  base::Result<std::string> state_at(Time time) override {
    status_ = record("node2", time <= at(50'000) ? R"(operation="monitor" call-id="1" rc-code="7")"
                                                 : R"(operation="start" call-id="2" rc-code="0")");
    return ServiceAfterAGap::state_at(time);
  }
};

TEST_F(ServiceAfterAGapAndAHang, Runs_IfTheNewestStateSaysSoAndNoEventFollows) {
  EXPECT_FALSE(row("web").down);
  EXPECT_EQ(row("web").unknown, Milliseconds(40'000));
}

TEST_F(HistoryOfACluster, HasAnUnplannedOutage_WhenASlowDemotionFailsAfterAPlannedStop) {
  start(0, "web", "node1");
  add(1'000, action("start", "web", "node2"));
  add(10'100, action("stop", "web", "node2", {.active = true, .active_elsewhere = true}));
  Action demotion = action("demote", "web", "node1", kOnlyInstance);
  demotion.failed = true;
  demotion.exit_code = 7;
  demotion.duration = Milliseconds(6'000);
  add(11'000, demotion);
  start(30'000, "web", "node1");
  EXPECT_EQ(row("web").planned, Milliseconds(1'000));
  EXPECT_EQ(row("web").unplanned, Milliseconds(19'000));
}

TEST_F(HistoryOfACluster, DoesNotKnowAService_FromAFailedMigrationUntilItsSourceIsLost) {
  start(0, "web", "node1");
  add(9'000, Decision{.dc = "node2", .steps = {{"Migrate", "web", "node1", "node2", ""}}});
  add(10'000, action("migrate_to", "web", "node1"));
  fail(10'200, "migrate_from", "web", "node2");
  add(11'000, Decision{.dc = "node2", .steps = {{"Recover", "web", "node2", "", ""}}});
  add(11'200, action("stop", "web", "node2"));
  change(32'000, Kind::kLost, "node1", true, {"node2", "node3"}, {{"web", kOnlyInstance}});
  start(40'000, "web", "node2");
  EXPECT_EQ(row("web").unknown, Milliseconds(19'000));
  EXPECT_EQ(row("web").unplanned, Milliseconds(10'000));
}

/// "web" was stopped at 10 s, and is to start on node2.
class ServiceBeforeItsStart : public HistoryOfACluster {
 protected:
  ServiceBeforeItsStart() {
    add(0, RollCall{true, {"node1", "node2"}});
    start(0, "web", "node1");
    add(9'000, Decision{.dc = "node1", .steps = {{"Move", "web", "node1", "node2", ""}}});
    add(10'100, action("stop", "web", "node1", kOnlyInstance));
  }

  Milliseconds unplanned_time() {
    start(50'000, "web", "node1");
    return row("web").unplanned;
  }
};

TEST_F(ServiceBeforeItsStart, HasAnUnplannedOutage_WhenItsNodeStartsAgainAlone) {
  change(20'000, Kind::kJoined, "node2", false, {"node2"});
  EXPECT_EQ(unplanned_time(), Milliseconds(30'000));
}

TEST_F(ServiceBeforeItsStart, HasAnUnplannedOutage_WhenItsNodeJoinsWithoutALoss) {
  change(20'000, Kind::kJoined, "node2", true, {"node1", "node2"});
  EXPECT_EQ(unplanned_time(), Milliseconds(30'000));
}

TEST_F(ServiceBeforeItsStart, HasAnUnplannedOutage_WhenAnotherNodeJoinsWithoutItsNode) {
  change(20'000, Kind::kJoined, "node1", true, {"node1", "node3"});
  EXPECT_EQ(unplanned_time(), Milliseconds(30'000));
}

TEST_F(ServiceBeforeItsStart, HasAnUnplannedOutage_WhenItsNodeLosesItsController) {
  change(20'000, Kind::kControllerLost, "node2", true, {"node1"});
  EXPECT_EQ(unplanned_time(), Milliseconds(30'000));
}

TEST_F(ServiceBeforeItsStart, HasNoUnplannedOutage_WhenItsNodeLeavesAndJoins) {
  change(15'000, Kind::kLeft, "node2", true, {"node1"});
  change(20'000, Kind::kJoined, "node2", true, {"node1", "node2"});
  EXPECT_EQ(unplanned_time(), Milliseconds(0));
}

TEST_F(ServiceBeforeItsStart, HasNoUnplannedOutage_WhenItsNodeIsTheLastToShutDown) {
  add(15'000, Notice{Notice::Kind::kShutdown, "node2", "shutdown requested on "});
  change(20'000, Kind::kJoined, "node2", true, {"node1", "node2"});
  EXPECT_EQ(unplanned_time(), Milliseconds(0));
}

TEST_F(HistoryOfACluster, HasNoUnplannedOutageOfARole_WhenTheNodeOfItsLastNewInstanceJoins) {
  add(0, RollCall{true, {"node1", "node2"}});
  start(0, "web", "node1");
  add(1'000, action("promote", "web", "node1"));
  add(2'000, Decision{.dc = "node1", .steps = {{"Start", "web:1", "", "node2", ""}}});
  add(3'000, action("start", "web", "node2"));
  add(10'000, action("demote", "web", "node1", {.active = true, .promoted = true}));
  change(20'000, Kind::kJoined, "node2", true, {"node1", "node2"});
  add(50'000, action("promote", "web", "node1"));
  const Availability promoted = report({View::kAvailability}).availability.back();
  ASSERT_TRUE(promoted.promoted_role);
  EXPECT_EQ(promoted.unplanned, Milliseconds(0));
  EXPECT_GT(promoted.planned, Milliseconds(0));
}

/// The instance of "web" on node2 is lost, and the one on node1 is stopped as planned at 15 s.
class CloneWithALostInstance : public HistoryOfACluster {
 protected:
  CloneWithALostInstance() {
    start(0, "web", "node1");
    add(1'000, action("start", "web", "node2"));
    const Presence one_of_two{.active = true, .active_elsewhere = true};
    change(12'000, Kind::kLost, "node2", true, {"node1", "node3"}, {{"web", one_of_two}});
    add(15'100, action("stop", "web", "node1", kOnlyInstance));
  }
};

TEST_F(CloneWithALostInstance, HasAnUnplannedOutage_FromTheFencing) {
  add(20'000, Fencing{"node2", "reboot", "node1", "node1", "", true});
  start(50'000, "web", "node1");
  EXPECT_EQ(row("web").unplanned, Milliseconds(30'000));
}

TEST_F(CloneWithALostInstance, HasAnUnplannedOutage_FromTheProbeThatDoesNotFindIt) {
  change(19'500, Kind::kJoined, "node2", true, {"node1", "node2", "node3"});
  probe(20'000, "web", "node2", false);
  start(50'000, "web", "node1");
  EXPECT_EQ(row("web").unplanned, Milliseconds(30'000));
}

TEST_F(CloneWithALostInstance, HasOnlyAPlannedOutage_IfTheProbeComesLongAfterTheLoss) {
  coverage_ = {{at(0), at(1'000'000)}};
  change(899'500, Kind::kJoined, "node2", true, {"node1", "node2", "node3"});
  probe(900'000, "web", "node2", false);
  start(950'000, "web", "node1");
  EXPECT_EQ(row("web").unplanned, Milliseconds(0));
}

TEST_F(HistoryOfACluster, DoesNotKnowAService_ThatIsRecoveredFromAFailureWithoutAnEvent) {
  add(0, RollCall{true, {"node1", "node2"}});
  start(0, "web", "node1");
  add(10'000, Decision{.dc = "node2", .steps = {{"Recover", "web", "node1", "", ""}}});
  add(30'100, action("stop", "web", "node1", kOnlyInstance));
  start(31'000, "web", "node1");
  EXPECT_EQ(row("web").unknown, Milliseconds(20'000));
}

class MigrationOfALostSource : public HistoryOfACluster {
 protected:
  MigrationOfALostSource() {
    start(0, "web", "node1");
    add(9'000, Decision{.dc = "node2", .steps = {{"Migrate", "web", "node1", "node2", ""}}});
    change(12'000, Kind::kLost, "node1", true, {"node2", "node3"}, {{"web", kOnlyInstance}});
  }
};

TEST_F(MigrationOfALostSource, IsUnknownUntilItsTargetIsCleanedUp) {
  add(20'000, Notice{Notice::Kind::kCleanup, "node2", "web cleaned up on node2"});
  start(21'000, "web", "node3");
  EXPECT_EQ(row("web").unplanned, Milliseconds(1'000));
}

TEST_F(MigrationOfALostSource, IsUnknownUntilItsStopOnTheTarget) {
  add(20'100, action("stop", "web", "node2"));
  start(21'000, "web", "node3");
  EXPECT_EQ(row("web").unplanned, Milliseconds(1'000));
}

TEST_F(MigrationOfALostSource, IsDown_IfItHasNotBegun) {
  start(21'000, "web", "node3");
  EXPECT_GE(row("web").unplanned, Milliseconds(9'000));
}

TEST_F(HistoryOfACluster, KnowsAVirtualMachine_WhoseGuestWasNotFencedAfterAll) {
  add(0, RollCall{true, {"node1", "node2"}});
  start(0, "vm", "node1");
  add(10'000, Decision{.dc = "node2",
                       .steps = {{"Fence (reboot)", "guest (resource: vm)", "", "", ""},
                                 {"Recover", "vm", "node1", "", ""}}});
  EXPECT_EQ(row("vm").unknown, Milliseconds(0));
}

TEST_F(HistoryOfACluster, KnowsAServiceUntilItsLastProbe_IfAnOrderedStopNeverCame) {
  add(0, RollCall{true, {"node1", "node2"}});
  start(0, "web", "node1");
  add(10'000, Decision{.dc = "node2", .steps = {{"Stop", "web", "node1", "", ""}}});
  add(20'000, action("monitor", "web", "node1"));
  add(25'000, Decision{.dc = "node2", .steps = {{"Recover", "web", "node1", "", ""}}});
  add(30'100, action("stop", "web", "node1", kOnlyInstance));
  start(31'000, "web", "node1");
  EXPECT_EQ(row("web").unknown, Milliseconds(10'000));
}

TEST_F(ServiceAfterAGap, StaysStopped_IfAClockIsSetBackAfterItsStop) {
  coverage_ = {{at(0), at(45'000)}, {at(50'000), at(100'000)}};
  status_ = record("node2", R"(operation="start" call-id="2" rc-code="0")");
  add(50'100, RollCall{true, {"node1", "node2"}, {{"node2", "web"}}});
  add(55'100, action("stop", "web", "node2", kOnlyInstance));
  add(90'000, DcChange{"node1"});
  link_and_shift(3, -8'000);
  Timeline::events[1].previous = {};
  EXPECT_TRUE(row("web").down);
  EXPECT_GE(row("web").planned, Milliseconds(50'000));
}

TEST_F(HistoryOfACluster, KnowsOfAServiceAfterMaintenance_IfTheLastProbeFindsIt) {
  const std::string pair =
      "resources/primitive[@id='web']/meta_attributes[@id='a']/nvpair[@id='m']";
  start(0, "web", "node2");
  edit(10'000, pair, {R"(+ <nvpair id="m" name="maintenance" value="true"/>)"});
  edit(20'000, pair, {R"(- <nvpair id="m" name="maintenance" value="true"/>)"});
  probe(20'100, "web", "node1", false);
  probe(20'200, "web", "node3", false);
  probe(20'300, "web", "node2", true);
  EXPECT_EQ(row("web").unknown, Milliseconds(10'000));
}

}  // namespace
}  // namespace systole::history::testing
