// The availability of services on remote nodes, whose connections can move or break.
#include "tests/unit/lib/history/history_of_a_cluster.h"

namespace systole::history::testing {
namespace {

/// "web" has run on the remote node "far", and was stopped there at 10 s.
class ServiceOnARemoteNode : public HistoryOfACluster {
 protected:
  ServiceOnARemoteNode() {
    connect(0, "node1");
    start(1000, "web", "far");
    add(10'100, action("stop", "web", "far", kOnlyInstance));
  }

  void connect(std::int64_t time, const std::string& node) {
    start(time, "far", node);
    add(time, NodeChange{Kind::kJoined, "far", true});
  }
  void order_start(std::int64_t time) {
    add(time, Decision{.dc = "node1", .steps = {{"Start", "web", "", "far", ""}}});
  }
};

TEST_F(ServiceOnARemoteNode, IsUnknownUntilItsProbe_IfItsConnectionBreaksDuringItsStart) {
  order_start(20'000);
  connect(21'000, "node2");
  probe(50'000, "web", "far", false);
  EXPECT_EQ(row("web").unknown, Milliseconds(30'000));
}

TEST_F(ServiceOnARemoteNode, IsUnknownUntilTheFencing_IfItsNodeIsLostDuringItsStart) {
  order_start(20'000);
  add(25'000, NodeChange{Kind::kLost, "far", true});
  add(40'000, NodeChange{Kind::kFenced, "far", true});
  start(60'000, "web", "node1");
  EXPECT_EQ(row("web").unknown, Milliseconds(20'000));
}

TEST_F(ServiceOnARemoteNode, IsUnknownUntilItStartsElsewhere_IfAControllerHasLostTheConnection) {
  order_start(20'000);
  probe(22'000, "far", "node1", false);
  start(45'000, "web", "node2");
  EXPECT_EQ(row("web").unknown, Milliseconds(25'000));
}

TEST_F(ServiceOnARemoteNode, IsDown_WhileItsStartWaitsForAnOrderlyReconnection) {
  order_start(20'000);
  add(21'000, action("stop", "far", "node1", kOnlyInstance));
  connect(30'000, "node2");
  probe(35'000, "web", "far", false);
  start(40'000, "web", "far");
  EXPECT_EQ(row("web").unknown, Milliseconds(0));
  EXPECT_EQ(row("web").planned, Milliseconds(30'000));
}

TEST_F(ServiceOnARemoteNode, IsDownUntilItsStartEnds_IfANewNodeProbesTheConnectionMeanwhile) {
  order_start(20'000);
  probe(22'000, "far", "node3", false);
  start(40'000, "web", "far");
  EXPECT_EQ(row("web").unknown, Milliseconds(0));
}

TEST_F(ServiceOnARemoteNode, IsDownFromTheLossOfItsNode_AndNotFromAnEarlierMoveOfItsConnection) {
  start(20'000, "web", "far");
  add(30'000, action("migrate_to", "far", "node1"));
  add(50'000, NodeChange{Kind::kLost, "far", true, {}, {{"web", kOnlyInstance}}});
  add(55'000, NodeChange{Kind::kFenced, "far", true, {}, {{"web", kOnlyInstance}}});
  start(60'000, "web", "node1");
  EXPECT_EQ(row("web").unplanned, Milliseconds(10'000));
}

TEST_F(ServiceOnARemoteNode, IsUnknownUntilTheFencing_IfOnlyTheHostOfItsConnectionIsLost) {
  start(20'000, "web", "far");
  change(32'000, Kind::kLost, "node1", true, {"node2", "node3"}, {{"far", kOnlyInstance}});
  add(50'000, Fencing{"far", "reboot", "node2", "node2", "", true});
  add(50'001, NodeChange{Kind::kFenced, "far", true, {}, {{"web", kOnlyInstance}}});
  start(60'000, "web", "node2");
  EXPECT_EQ(row("web").unplanned, Milliseconds(10'000));
  EXPECT_GE(row("web").unknown, Milliseconds(18'000));
}

TEST_F(ServiceOnARemoteNode, HasAnUnplannedOutage_WhenItsGuestNodeIsToBeFencedBeforeItsStart) {
  order_start(20'000);
  add(25'000, Decision{.dc = "node1",
                       .recovery = true,
                       .steps = {{"Fence (reboot)", "far (resource: vm)", "", "", ""}}});
  start(60'000, "web", "node1");
  EXPECT_EQ(row("web").unplanned, Milliseconds(35'000));
}

TEST_F(ServiceOnARemoteNode, HasAKnownOutage_AfterItsMigrationHasEndedAndItsSourceIsLost) {
  const Decision migration{.dc = "node1", .steps = {{"Migrate", "web", "far", "node2", ""}}};
  start(15'000, "web", "far");
  add(20'000, migration);
  add(21'000, action("migrate_to", "web", "far"));
  add(21'100, migration);
  add(22'000, action("migrate_from", "web", "node2"));
  add(25'000, NodeChange{Kind::kLost, "far", true});
  fail(40'000, "monitor", "web", "node2");
  start(60'000, "web", "node2");
  EXPECT_GE(row("web").unplanned, Milliseconds(19'000));
}

TEST_F(ServiceOnARemoteNode, IsUnknownUntilItStarts_IfTheResultOfItsMigrationIsLost) {
  start(15'000, "web", "far");
  add(20'000, Decision{.dc = "node1", .steps = {{"Migrate", "web", "far", "node2", ""}}});
  change(23'000, Kind::kLost, "node1", true, {"node2", "node3"}, {{"far", kOnlyInstance}});
  probe(24'000, "far", "node2", false);
  start(60'000, "web", "node3");
  EXPECT_EQ(row("web").unplanned, Milliseconds(0));
}

}  // namespace
}  // namespace systole::history::testing
