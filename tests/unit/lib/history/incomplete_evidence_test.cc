// What the history makes of events that are missing, or that contradict each other.
#include <vector>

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

TEST_F(HistoryOfACluster, GoesOnWithAnOutage_WhileTheStatusShowsAFailedInstanceAsActive) {
  start(0, "web", "node1");
  fail(10'100, "monitor", "web", "node1");
  add(20'000, RollCall{true, {"node1", "node2"}, {{"node1", "web"}}});
  add(50'100, action("stop", "web", "node1", kOnlyInstance));
  start(51'000, "web", "node1");
  EXPECT_EQ(row("web").unplanned, Milliseconds(41'000));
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

}  // namespace
}  // namespace systole::history::testing
