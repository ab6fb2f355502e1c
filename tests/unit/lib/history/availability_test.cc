#include "lib/history/availability.h"

#include <gmock/gmock.h>

#include "lib/base/strings.h"
#include "lib/history/event_order.h"
#include "lib/model/execution.h"
#include "tests/unit/lib/history/history_of_a_cluster.h"

namespace systole::history::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;

TEST_F(HistoryOfACluster, HasAnOutage_WhenAServiceOfANodeLostWithoutQuorumIsStartedAgain) {
  start(0, "web", "node2");
  change(12'000, Kind::kLost, "node2", false, {"node1"}, {{"web", kOnlyInstance}});
  EXPECT_EQ(row("web").unknown, Milliseconds(90'000));
  EXPECT_EQ(row("web").observed, Milliseconds(10'000));
  change(30'000, Kind::kJoined, "node2", true, {"node1", "node2"});
  probe(30'200, "web", "node2", false);
  start(33'000, "web", "node1");
  EXPECT_EQ(row("web").unplanned, Milliseconds(23'000));
  EXPECT_EQ(row("web").unknown, Milliseconds(0));
  EXPECT_THAT(lines(), ::testing::Contains(StartsWith("node2 unreachable; web was down 23")));
}

TEST_F(HistoryOfACluster, HasNoOutage_WhenOnlyAMinorityLostTheNode) {
  start(0, "web", "node2");
  // Either side may notice the split first.
  change(12'000, Kind::kLost, "node2", false, {"node1"}, {{"web", kOnlyInstance}});
  change(12'100, Kind::kLost, "node1", true, {"node2", "node3"});
  change(20'000, Kind::kJoined, "node1", true, {"node1", "node2", "node3"});
  change(32'000, Kind::kLost, "node1", true, {"node2", "node3"});
  change(32'100, Kind::kLost, "node2", false, {"node1"}, {{"web", kOnlyInstance}});
  EXPECT_EQ(row("web").observed, Milliseconds(100'000));
  EXPECT_EQ(row("web").outages, 0U);
}

TEST_F(HistoryOfACluster, CountsAGapAsUnknown_AndTheTimeUntilTheNextStartAsAnOutage) {
  coverage_ = {{at(0), at(10'000)}, {at(50'000), at(100'000)}};
  start(0, "web", "node2");
  start(60'000, "web", "node1");
  EXPECT_EQ(row("web").unknown, Milliseconds(40'000));
  EXPECT_EQ(row("web").unplanned, Milliseconds(10'000));
  EXPECT_EQ(row("web").observed, Milliseconds(60'000));
}

TEST_F(HistoryOfACluster, HasAnOutage_WhenTwoPartitionsWithoutQuorumStopAClone) {
  start(0, "web", "node1");
  add(0, action("start", "web", "node2"));
  const Presence beside{.active = true, .active_elsewhere = true};
  change(12'000, Kind::kLost, "node2", false, {"node1"}, {{"web", beside}});
  change(12'000, Kind::kLost, "node1", false, {"node2"}, {{"web", beside}});
  const EventId plan = add(12'010, Decision{.dc = "node1", .recovery = true});
  add(12'200, action("stop", "web", "node1", beside), plan);
  add(13'100, action("stop", "web", "node2", beside), plan);
  EXPECT_EQ(row("web").unplanned, Milliseconds(87'000));
}

TEST_F(HistoryOfACluster, BelievesTheSurvivor_OfTwoPartitionsWithQuorum) {
  start(0, "web", "node1");
  start(0, "app", "node2");
  change(12'000, Kind::kLost, "node2", true, {"node1"}, {{"app", kOnlyInstance}});
  change(12'100, Kind::kLost, "node1", true, {"node2"}, {{"web", kOnlyInstance}});
  change(14'000, Kind::kFenced, "node2", true, {}, {{"app", kOnlyInstance}});
  start(15'000, "app", "node1");
  EXPECT_EQ(row("web").outages, 0U);
  EXPECT_EQ(row("web").observed, Milliseconds(100'000));
  EXPECT_EQ(row("app").unplanned, Milliseconds(5000));
}

TEST_F(HistoryOfACluster, CountsAStopAsUnknown_WhenItsNodeIsLostBeforeTheResult) {
  start(0, "web", "node2");
  add(5000, Decision{.dc = "node1", .steps = {{"Move", "web", "node2", "node1", ""}}});
  change(22'000, Kind::kLost, "node2", true, {"node1", "node3"}, {{"web", kOnlyInstance}});
  start(25'000, "web", "node1");
  EXPECT_EQ(row("web").unknown, Milliseconds(15'000));
  EXPECT_EQ(row("web").unplanned, Milliseconds(5000));
}

TEST_F(HistoryOfACluster, HasAnOutage_WhenOnlyAProbeFindsTheServiceGone) {
  start(0, "web", "node2");
  probe(40'000, "web", "node2", false);
  EXPECT_EQ(row("web").unplanned, Milliseconds(60'000));
}

TEST_F(HistoryOfACluster, CountsTheTimeUntilASlowProbeAsUnknown) {
  start(0, "web", "node2");
  change(12'000, Kind::kLost, "node2", false, {"node1"}, {{"web", kOnlyInstance}});
  change(30'000, Kind::kJoined, "node2", true, {"node1", "node2"});
  probe(40'000, "web", "node2", false);
  start(41'000, "web", "node1");
  EXPECT_EQ(row("web").unknown, Milliseconds(10'000));
  EXPECT_EQ(row("web").unplanned, Milliseconds(21'000));
  EXPECT_EQ(row("web").outages, 1U);
}

TEST_F(HistoryOfACluster, HasAnOutageOnAGuest_FromTheLossOfItsHost) {
  start(0, "guest", "node2");
  start(1000, "web", "guest");
  change(12'000, Kind::kLost, "node2", false, {"node1"}, {{"guest", kOnlyInstance}});
  change(30'000, Kind::kFenced, "guest", true, {}, {{"web", kOnlyInstance}});
  start(31'000, "web", "node1");
  EXPECT_EQ(row("web").unplanned, Milliseconds(21'000));
  // The guest may have failed unnoticed since it last reported anything.
  EXPECT_EQ(row("web").unknown, Milliseconds(9000));
}

TEST_F(HistoryOfACluster, IgnoresTheOldStatus_OfANodeThatJoinsJustAfterAStop) {
  start(0, "web", "node2");
  add(10'100, action("stop", "web", "node2", kOnlyInstance));
  change(10'100, Kind::kJoined, "node2", true, {"node1", "node2"}, {{"web", kOnlyInstance}});
  EXPECT_EQ(row("web").planned, Milliseconds(90'000));
}

TEST_F(HistoryOfACluster, EndsAnOutage_WhoseStartFellIntoAGap) {
  coverage_ = {{at(0), at(10'000)}, {at(50'000), at(100'000)}};
  status_ = R"(<node_state id="2" uname="node2" in_ccm="true"><lrm><lrm_resources>
      <lrm_resource id="web"><lrm_rsc_op operation="start" call-id="3" rc-code="0"/></lrm_resource>
      </lrm_resources></lrm></node_state>)";
  start(0, "web", "node2");
  fail(9100, "monitor", "web", "node2");
  EXPECT_EQ(row("web").unplanned, Milliseconds(1000));
  EXPECT_FALSE(row("web").down);
}

TEST_F(HistoryOfACluster, DoesNotKnowAService_ThatAwaitsItsProbeAtTheEndOfAGap) {
  coverage_ = {{at(0), at(10'000)}, {at(50'000), at(100'000)}};
  status_ = R"(<node_state id="2" uname="node2" in_ccm="true"><lrm><lrm_resources>
      <lrm_resource id="web"><lrm_rsc_op operation="monitor" call-id="-1"/></lrm_resource>
      </lrm_resources></lrm></node_state>)";
  start(0, "web", "node2");
  probe(55'000, "web", "node2", true);
  EXPECT_EQ(row("web").unplanned, Milliseconds(0));
  EXPECT_EQ(row("web").unknown, Milliseconds(45'000));
}

TEST_F(HistoryOfACluster, HasAnUnplannedOutage_WhenTheLastInstanceIsLostDuringAPlannedStop) {
  start(0, "web", "node1");
  add(10'500, action("start", "web", "node2"));
  const Presence beside{.active = true, .active_elsewhere = true};
  change(12'000, Kind::kLost, "node1", false, {"node2"}, {{"web", beside}});
  Action stop = action("stop", "web", "node2", beside);
  stop.duration = Milliseconds(2000);
  add(13'000, stop);
  change(30'000, Kind::kJoined, "node1", true, {"node1", "node2"});
  probe(30'100, "web", "node1", false);
  start(32'000, "web", "node2");
  EXPECT_EQ(row("web").planned, Milliseconds(1000));
  EXPECT_EQ(row("web").unplanned, Milliseconds(20'500));
}

TEST_F(HistoryOfACluster, EndsAnOutage_WhoseTwoMonitorResultsHaveWaitedTogether) {
  const std::vector<std::string> services{"web", "app", "ip"};
  EventId last;
  for (const std::string& id : services) last = start(0, id, "node1");
  const std::size_t first_result = Timeline::events.size();
  for (const std::string& id : services) {
    fail(20'000, "monitor", id, "node1");
    probe(20'000, id, "node1", true);
  }
  for (std::size_t i = first_result; i < Timeline::events.size(); ++i) {
    Timeline::events[i].previous = last;
    Timeline::events[i].elapsed = std::chrono::seconds(20);
  }
  for (const std::string& id : services) EXPECT_FALSE(row(id).down) << id;
}

TEST_F(HistoryOfACluster, HasAnUnplannedOutage_FromAFailedStartOn_AlsoForDependents) {
  const EventId plan = add(1000, Decision{.dc = "node1",
                                          .steps = {{"Move", "ip", "node1", "node2", ""},
                                                    {"Move", "app", "node1", "node2", ""},
                                                    {"Move", "web", "node1", "node2", ""}}});
  for (const char* id : {"app", "ip", "web"})
    add(2100, action("stop", id, "node1", kOnlyInstance), plan);
  fail(3000, "start", "ip", "node2", plan);
  start(4000, "web", "node2", plan);
  for (const char* id : {"app", "ip"}) {
    EXPECT_EQ(row(id).planned, Milliseconds(1000)) << id;
    EXPECT_EQ(row(id).unplanned, Milliseconds(97'000)) << id;
  }
  EXPECT_EQ(row("web").unplanned, Milliseconds(0));
  EXPECT_THAT(lines(), ElementsAre(EndsWith(" is still down")));
}

TEST_F(HistoryOfACluster, EndsAnOutage_WhenTheResourceIsDeletedOrItsGroupDisabled) {
  fail(10'100, "monitor", "old", "node1");
  fail(10'100, "monitor", "app", "node1");
  edit(20'000, "resources/primitive[@id='old']", {R"(- <primitive id="old"/>)"});
  set_role(30'000, "group[@id='site']", "Stopped");
  EXPECT_EQ(row("old").unplanned, Milliseconds(10'000));
  EXPECT_FALSE(row("old").down);
  EXPECT_EQ(row("old", at(40'000)).resource, "");
  EXPECT_EQ(row("app").unplanned, Milliseconds(20'000));
  EXPECT_EQ(row("app").planned, Milliseconds(70'000));
  EXPECT_THAT(lines(), ::testing::Each(EndsWith("until it was disabled or deleted")));
  edit(40'000, "crm_config", {R"(+ <nvpair id="s" name="stop-all-resources" value="false"/>)"});
  EXPECT_EQ(row("app").unplanned, Milliseconds(20'000));
  set_role(90'000, "group[@id='site']", "Started");
  EXPECT_EQ(row("app").unplanned, Milliseconds(30'000));
}

TEST_F(HistoryOfACluster, CountsAServiceThatAlreadyRuns_FromItsFirstProbe) {
  edit(70'000, "resources", {R"(+ <primitive id="web"/>)"});
  probe(70'100, "web", "node1", true);
  EXPECT_EQ(row("web").observed, Milliseconds(29'900));
}

TEST_F(HistoryOfACluster, BelievesANode_ThatActsAfterOnlyAMinorityHasLostIt) {
  start(0, "web", "node2");
  change(12'000, Kind::kLost, "node2", false, {"node1"}, {{"web", kOnlyInstance}});
  add(20'000, QuorumChange{true, {"node1", "node2", "node3"}});
  EXPECT_EQ(row("web").observed, Milliseconds(100'000));
}

TEST_F(HistoryOfACluster, DoesNotKnowOfAMigratingService_WhoseSourceIsLost) {
  start(0, "web", "node2");
  add(5000, Decision{.dc = "node1", .steps = {{"Migrate", "web", "node2", "node1", ""}}});
  add(6000, action("migrate_to", "web", "node2"));
  change(12'000, Kind::kLost, "node2", true, {"node1", "node3"}, {{"web", kOnlyInstance}});
  add(20'000, action("migrate_from", "web", "node1"));
  EXPECT_EQ(row("web").outages, 0U);
  EXPECT_EQ(row("web").unknown, Milliseconds(10'000));
}

TEST_F(HistoryOfACluster, DoesNotKnowOfAService_WhileItsMonitorHangs) {
  start(0, "web", "node1");
  Action monitor = action("monitor", "web", "node1", kOnlyInstance);
  monitor.failed = true;
  monitor.status = static_cast<int>(model::ExecutionStatus::kTimedOut);
  monitor.duration = Milliseconds(15'000);
  add(20'000, monitor);
  start(21'000, "web", "node2");
  EXPECT_EQ(row("web").unknown, Milliseconds(15'000));
  EXPECT_EQ(row("web").unplanned, Milliseconds(1000));
}

TEST_F(HistoryOfACluster, DoesNotKnowOfAService_DuringAReloadThatFails) {
  start(0, "web", "node1");
  Action reload = action("reload-agent", "web", "node1", kOnlyInstance);
  reload.failed = true;
  reload.duration = Milliseconds(15'000);
  add(20'000, reload);
  start(21'000, "web", "node1");
  EXPECT_EQ(row("web").unknown, Milliseconds(15'000));
  EXPECT_EQ(row("web").unplanned, Milliseconds(1000));
}

TEST_F(HistoryOfACluster, HasARowForAGroup_WhichIsDownWhileAnyMemberIs) {
  fail(10'100, "monitor", "ip", "node1");
  fail(12'100, "monitor", "app", "node1");
  start(15'000, "ip", "node1");
  start(16'000, "app", "node1");
  EXPECT_EQ(row("site").unplanned, Milliseconds(6000));
  EXPECT_EQ(row("site").outages, 1U);
  EXPECT_THAT(row("site").members, ElementsAre("ip", "app"));
}

TEST_F(HistoryOfACluster, MeasuresAnOutage_WhateverTheClockOfTheNewDcSays) {
  coverage_ = {{at(-2 * kOneHour), at(2 * kOneHour)}};
  for (const std::int64_t offset : {std::int64_t{-300}, std::int64_t{-90'000}, kOneHour / 2}) {
    Timeline::events.clear();
    const EventId failure = fail(10'100, "monitor", "web", "node1");
    start(10'300, "web", "node2", add(10'110, Decision{.dc = "node2", .recovery = true}, failure));
    link_and_shift(1, offset);
    EXPECT_EQ(row("web").unplanned, Milliseconds(300)) << offset;
    EXPECT_THAT(lines(), ElementsAre(HasSubstr("web was down 0.30 s"))) << offset;
  }
}

TEST_F(HistoryOfACluster, KeepsTheStoredTimes_BeforeALongPause) {
  start(0, "web", "node1");
  start(5 * kOneHour, "app", "node1");
  link_and_shift(1, kOneHour);
  put_in_order(Timeline::events);
  EXPECT_EQ(Timeline::events.front().time, at(0));
}

TEST_F(HistoryOfACluster, OrdersTheEventsOfThePreviousRelease_ByTheirCauses) {
  const EventId failure = fail(10'100, "monitor", "web", "node1");
  const EventId plan = add(10'110, Decision{.dc = "node1", .recovery = true}, failure);
  add(10'300, action("stop", "web", "node1"), plan);
  add(9400, action("start", "web", "node2"), plan);
  EXPECT_FALSE(row("web").down);
  EXPECT_THAT(lines(), ElementsAre(HasSubstr("web moved to node2; web was down 0.40 s")));
}

TEST_F(HistoryOfACluster, IsRead_EvenIfItsLinksFormACycle) {
  start(0, "web", "node1");
  start(10, "app", "node1");
  link_and_shift(2, 0);
  Timeline::events[0].previous = Timeline::events[0].cause = Timeline::events[1].id;
  EXPECT_EQ(report({View::kAvailability}).availability.size(), 3U);
}

TEST_F(HistoryOfACluster, TellsAFailedStop_BeforeTheFencingThatItCaused) {
  const EventId failure = fail(1000, "monitor", "web", "node2");
  const EventId stop =
      fail(1200, "stop", "web", "node2", add(1010, Decision{.dc = "node1"}, failure));
  const EventId plan = add(1210, Decision{.dc = "node1", .recovery = true}, stop);
  add(1500, Fencing{"node2", "off", "node1", "node1", "", true}, plan);
  change(5000, Kind::kLost, "node2", true, {"node1"});
  Timeline::events.back().cause = plan;
  start(5200, "web", "node1", plan);
  EXPECT_THAT(lines(),
              ElementsAre(::testing::ContainsRegex(
                  "^web failed on node2 [^>]*-> stop of web failed [^>]*-> node2 fenced")));
  EXPECT_THAT(lines(), ElementsAre(Not(HasSubstr("lost"))));
  EXPECT_EQ(report({}).incidents.front().kind, IncidentKind::kResourceFailed);
}

TEST_F(HistoryOfACluster, NamesTheMemberAndTheNode_ThatAChangeConcerns) {
  const EventId member = set_role(1000, "group[@id='site']/primitive[@id='app']", "Stopped");
  add(1200, action("stop", "app", "node2", kOnlyInstance), member);
  const EventId standby =
      edit(5000, "nodes/node[@id='2']/instance_attributes[@id='i']/nvpair[@id='p']",
           {R"(+ <nvpair id="p" name="standby" value="on"/>)"});
  add(5200, action("stop", "ip", "node2", kOnlyInstance), standby);
  EXPECT_THAT(lines(), ElementsAre(StartsWith("ann set target-role=Stopped for primitive app ->"),
                                   StartsWith("ann set standby=on for node node2 ->")));
  EXPECT_THAT(report({.view = View::kEvents, .resource = "", .node = "node2"}).events,
              ::testing::Contains(::testing::Field(&Event::id, standby)));
}

TEST_F(HistoryOfACluster, HasNoUptime_ForALostNodeThatReturnsWhileAnotherOneLeaves) {
  start(0, "web", "node1");
  change(12'000, Kind::kLost, "node1", false, {"node2"}, {{"web", kOnlyInstance}});
  change(14'000, Kind::kJoined, "node4", false, {"node2", "node4"});
  change(30'000, Kind::kLost, "node2", false, {"node1", "node4"});
  change(30'001, Kind::kJoined, "node1", false, {"node1", "node4"});
  probe(30'100, "web", "node1", false);
  EXPECT_EQ(row("web").unplanned, Milliseconds(90'000));
}

TEST_F(HistoryOfACluster, HasNoUptime_ForALostNodeThatIsAMemberShortlyBeforeItJoins) {
  start(0, "web", "node2");
  change(12'000, Kind::kLost, "node2", false, {"node1"}, {{"web", kOnlyInstance}});
  add(30'000, QuorumChange{true, {"node1", "node2"}});
  change(30'500, Kind::kJoined, "node2", true, {"node1", "node2"});
  probe(30'600, "web", "node2", false);
  EXPECT_EQ(row("web").observed - row("web").unplanned, Milliseconds(10'000));
}

TEST_F(HistoryOfACluster, DoesNotKnowTheTimeAfterAFailedMigration) {
  start(0, "web", "node1");
  Action failed = action("migrate_to", "web", "node1", kOnlyInstance);
  failed.failed = true;
  add(10'000, failed);
  add(20'100, action("stop", "web", "node1", kOnlyInstance));
  start(25'000, "web", "node2");
  EXPECT_EQ(row("web").unknown, Milliseconds(10'000));
  EXPECT_EQ(row("web").observed, Milliseconds(90'000));
}

TEST_F(HistoryOfACluster, DoesNotKnowTheTimeOfARestart_WhoseStopHasNoResult) {
  start(0, "web", "node1");
  add(10'000, Decision{.dc = "node1", .steps = {{"Restart", "web", "node1", "node1", ""}}});
  start(20'100, "web", "node1");
  EXPECT_EQ(row("web").unknown, Milliseconds(10'000));
}

TEST_F(HistoryOfACluster, WaitsForAMonitorOnARemoteNode_AfterItsConnectionHasMoved) {
  Action monitor = action("monitor", "web", "far");
  monitor.interval = std::chrono::seconds(10);
  start(0, "far", "node1");
  add(0, NodeChange{Kind::kJoined, "far", true});
  start(1000, "web", "far");
  add(1000, monitor);
  add(20'000, action("migrate_to", "far", "node1"));
  add(20'100, action("migrate_from", "far", "node2"));
  EXPECT_EQ(row("web").unknown, Milliseconds(99'000));
  add(20'500, monitor);
  EXPECT_EQ(row("web").unknown, Milliseconds(500));
}

TEST_F(HistoryOfACluster, GoesOnWithAnUnplannedOutage_WhenAFailedResourceIsAddedAgain) {
  start(0, "web", "node1");
  fail(10'100, "monitor", "web", "node1");
  edit(20'000, "resources/primitive[@id='web']", {R"(- <primitive id="web"/>)"});
  edit(25'000, "resources/primitive[@id='web']", {R"(+ <primitive id="web"/>)"});
  start(30'000, "web", "node1");
  EXPECT_EQ(row("web").unplanned, Milliseconds(15'000));
  EXPECT_EQ(row("web").planned, Milliseconds(0));
}

TEST_F(HistoryOfACluster, GoesOnWithAnUnplannedOutage_WhenAResourceIsAddedAgainAfterAFailedMove) {
  start(0, "web", "node1");
  add(10'100, action("stop", "web", "node1", kOnlyInstance));
  fail(15'000, "start", "web", "node2");
  edit(20'000, "resources/primitive[@id='web']", {R"(- <primitive id="web"/>)"});
  edit(25'000, "resources/primitive[@id='web']", {R"(+ <primitive id="web"/>)"});
  start(30'000, "web", "node1");
  EXPECT_EQ(row("web").unplanned, Milliseconds(10'000));
}

TEST_F(HistoryOfACluster, GoesOnCounting_AfterADeletionThatAMergeHasOverridden) {
  start(0, "web", "node1");
  edit(20'000, "resources/primitive[@id='web']", {R"(- <primitive id="web"/>)"});
  EXPECT_EQ(row("web").observed, Milliseconds(100'000));
}

TEST_F(HistoryOfACluster, DoesNotKnowALostNodesService_OnceThatNodeHasQuorum) {
  start(0, "web", "node2");
  change(12'000, Kind::kLost, "node2", true, {"node1", "node3"}, {{"web", kOnlyInstance}});
  change(12'500, Kind::kJoined, "node2", false, {"node2"});
  add(20'000, QuorumChange{true, {"node2"}});
  probe(50'000, "web", "node2", true);
  EXPECT_EQ(row("web").unplanned, Milliseconds(10'000));
}

TEST_F(HistoryOfACluster, TakesBackWhatAMinorityHasLost_AtTheNextRollCall) {
  start(0, "web", "node1");
  change(12'000, Kind::kLost, "node1", false, {"node3"}, {{"web", kOnlyInstance}});
  EXPECT_EQ(row("web").unknown, Milliseconds(90'000));
  add(30'000, RollCall{true, {"node1", "node2", "node3"}});
  EXPECT_EQ(row("web").observed, Milliseconds(100'000));
  EXPECT_EQ(row("web").unplanned, Milliseconds(0));
}

TEST_F(HistoryOfACluster, DoesNotKnowWhenAServiceEnded_ThatOnlyAProbeMisses) {
  coverage_ = {{at(0), at(kOneHour)}};
  start(0, "web", "node1");
  probe(900'000, "web", "node1", false);
  EXPECT_EQ(row("web").unknown, Milliseconds(600'000));
}

TEST_F(HistoryOfACluster, LearnsOfAServiceFromARollCall_IfItsStartWasNotRecorded) {
  start(0, "web", "node1");
  fail(10'100, "monitor", "web", "node1");
  add(30'000, RollCall{true, {"node1", "node2"}, {{"node2", "web"}}});
  EXPECT_EQ(row("web").unplanned, Milliseconds(20'000));
}

TEST_F(HistoryOfACluster, LearnsOfAServiceOnARemoteNodeFromARollCall_OnlyAfterAGap) {
  coverage_ = {{at(0), at(40'000)}, {at(50'000), at(100'000)}};
  const RollCall call{true, {"node1"}, {{"far", "web"}, {"far", "app"}}};
  start(0, "web", "far");
  start(0, "app", "far");
  fail(10'000, "monitor", "app", "far");
  add(60'000, call);
  EXPECT_FALSE(row("web").down);
  EXPECT_EQ(row("web").unknown, Milliseconds(20'000));
  EXPECT_TRUE(row("app").down);
}

TEST_F(HistoryOfACluster, DoesNotKnowAClone_WhoseLastInstanceIsFencedBeforeItsProbe) {
  start(0, "web", "node1");
  add(1'000, action("start", "web", "node2"));
  add(2'000, RollCall{true, {"node1", "node2"}, {{"node1", "web"}, {"node2", "web"}}});
  add(10'100, action("stop", "web", "node1", kOnlyInstance));
  change(30'000, Kind::kFenced, "node2", true, {});
  start(31'000, "web", "node1");
  EXPECT_EQ(row("web").unplanned, Milliseconds(1'000));
}

TEST_F(HistoryOfACluster, DoesNotKnowAService_WhoseNodeWasAloneBeforeAGap) {
  coverage_ = {{at(0), at(40'000)}, {at(50'000), at(100'000)}};
  start(0, "web", "node2");
  add(10'000, RollCall{true, {"node2"}, {{"node2", "web"}}});
  add(11'000, RollCall{true, {"node1"}});
  start(60'000, "web", "node1");
  EXPECT_EQ(row("web").unknown, Milliseconds(40'000));
}

TEST_F(HistoryOfACluster, DoesNotKnowAService_WhoseWholePartitionHasGoneSilent) {
  start(0, "web", "node1");
  add(10'000, RollCall{true, {"node1", "node3"}, {{"node1", "web"}}});
  add(10'000, RollCall{false, {"node2", "node4"}});
  change(30'000, Kind::kFenced, "node1", true, {});
  start(31'000, "web", "node2");
  EXPECT_EQ(row("web").unknown, Milliseconds(20'000));
}

TEST_F(HistoryOfACluster, DoesNotKnowAService_WhoseNodeHasStartedAloneWithoutIt) {
  start(0, "web", "node2");
  add(10'000, RollCall{true, {"node1", "node2", "node3"}, {{"node2", "web"}}});
  change(20'000, Kind::kJoined, "node2", false, {"node2"});
  add(20'000, RollCall{false, {"node2"}});
  change(30'000, Kind::kJoined, "node2", true, {"node1", "node2"});
  probe(30'200, "web", "node2", false);
  EXPECT_EQ(row("web").unknown, Milliseconds(20'000));
}

TEST_F(HistoryOfACluster, DoesNotKnowAService_ThatIsStoppedWithoutARecordOfItsStart) {
  start(0, "web", "node1");
  add(10'100, action("stop", "web", "node1", kOnlyInstance));
  add(30'200, action("stop", "web", "node1", kOnlyInstance));
  EXPECT_EQ(row("web").unknown, Milliseconds(20'000));
}

TEST_F(HistoryOfACluster, DoesNotKnowAService_WhileItsMonitorTakesLongToFail) {
  start(0, "web", "node1");
  fail(20'000, "monitor", "web", "node1");
  std::get<Action>(Timeline::events.back().details).duration = Milliseconds(6000);
  start(21'000, "web", "node1");
  EXPECT_EQ(row("web").unknown, Milliseconds(6000));
  EXPECT_EQ(row("web").unplanned, Milliseconds(1000));
}

TEST_F(HistoryOfACluster, DoesNotKnowAService_FromAMonitorWithoutAResultUntilItsStop) {
  start(0, "web", "node1");
  fail(20'000, "monitor", "web", "node1");
  std::get<Action>(Timeline::events.back().details).status =
      static_cast<int>(model::ExecutionStatus::kError);
  add(25'100, action("stop", "web", "node1", kOnlyInstance),
      add(20'010, Decision{.dc = "node1", .recovery = true}));
  start(26'000, "web", "node1");
  EXPECT_EQ(row("web").unknown, Milliseconds(5000));
  EXPECT_EQ(row("web").unplanned, Milliseconds(1000));
}

TEST_F(HistoryOfACluster, KeepsAChainWhole_IfACauseIsRecordedAfterItsEffect) {
  for (std::int64_t second = 0; second < 5; ++second) start(1000 * second, "web", "node1");
  link_and_shift(2, -kOneHour);
  std::vector<Event> ordered = Timeline::events;
  ordered[1].cause = ordered[3].id;
  put_in_order(ordered);
  for (std::size_t i = 0; i < ordered.size(); ++i) EXPECT_EQ(ordered[i].id, Timeline::events[i].id);
}

TEST_F(HistoryOfACluster, NamesAReboot_ThatEndedBeforeCorosyncGaveTheNodeUp) {
  start(0, "web", "node2");
  const EventId loss =
      change(12'000, Kind::kLost, "node2", true, {"node1", "node2"}, {{"web", kOnlyInstance}});
  change(12'001, Kind::kJoined, "node2", true, {"node1", "node2"});
  probe(12'200, "web", "node2", false);
  start(12'500, "web", "node2", loss);
  EXPECT_EQ(row("web").unknown, Milliseconds(2000));
  EXPECT_EQ(row("web").unplanned, Milliseconds(500));
  EXPECT_EQ(
      lines().back(),
      "node2 rebooted without a shutdown -> web restarted on node2; web was down at least 0.50 s");
}

TEST_F(HistoryOfACluster, DoesNotKnowOfAService_InMaintenance) {
  const auto set = [&](std::int64_t time, const std::string& owner, const std::string& name,
                       bool on) {
    edit(time, owner + "/nvpair[@id='m']",
         {base::cat(on ? '+' : '-', R"( <nvpair id="m" name=")", name, R"(" value="true"/>)")});
  };
  start(0, "web", "node2");
  start(0, "ip", "node1");
  std::int64_t time = 0;
  for (const auto& [owner, name] :
       {std::pair("crm_config/cluster_property_set[@id='c']", "maintenance-mode"),
        std::pair("resources/primitive[@id='web']/meta_attributes[@id='a']", "maintenance"),
        std::pair("nodes/node[@id='2']/instance_attributes[@id='n']", "maintenance")}) {
    set(time += 10'000, owner, name, true);
    set(time += 10'000, owner, name, false);
  }
  EXPECT_EQ(row("web").unknown, Milliseconds(30'000));
  EXPECT_EQ(row("ip").unknown, Milliseconds(10'000));
  const EventId failure = fail(60'200, "monitor", "web", "node2");
  start(61'000, "web", "node2", failure);
  EXPECT_THAT(lines().back(), HasSubstr("web was down at least"));
}

TEST_F(HistoryOfACluster, HasNoIncident_ForANodeThatStartsAlone) {
  add(1010, Decision{.dc = "node1", .steps = {{"Start", "web", "", "node1", "", true}}},
      change(1000, Kind::kJoined, "node1", false, {"node1"}));
  EXPECT_THAT(lines(), IsEmpty());
}

TEST_F(HistoryOfACluster, SaysWhatPrecededALoss) {
  coverage_ = {{at(0), at(80 * kOneHour)}};
  add(0, LinkChange{"node1", "node2", 0, false});
  add(10, LinkChange{"node1", "node2", 2, false});
  add(20, LinkChange{"node2", "node1", 2, true});
  add(30, LinkChange{"node1", "node3", 3, false});
  add(kOneHour,
      NearMiss{NearMiss::Kind::kTokenDelay, "node1", Milliseconds(2900), Milliseconds(3000)});
  add(70 * kOneHour,
      NearMiss{NearMiss::Kind::kTokenDelay, "node1", Milliseconds(1600), Milliseconds(3000)});
  add(73 * kOneHour - 500, LinkChange{"node1", "node2", 1, false});
  change(73 * kOneHour + 2000, Kind::kLost, "node2", true, {"node1", "node3"});
  EXPECT_THAT(lines(), ElementsAre("node2 lost; link 0 of node2 had been down for 3 d 1 h; a "
                                   "silence of 1.6 s was survived in the 24 h before"));
}

TEST_F(HistoryOfACluster, NamesTheRecentImpairmentsOfALostNode) {
  coverage_ = {{at(0), at(2 * kOneHour)}};
  add(0, Notice{Notice::Kind::kImpairment, "node2", "long ago"});
  add(kOneHour - 9000, Notice{Notice::Kind::kImpairment, "node1", "elsewhere"});
  add(kOneHour - 8000, Notice{Notice::Kind::kImpairment, "node2", "no memory"});
  change(kOneHour, Kind::kLost, "node2", true, {"node1", "node3"});
  EXPECT_THAT(lines(), ElementsAre("node2 lost; no memory"));
}

}  // namespace
}  // namespace systole::history::testing
