#include "lib/model/holds.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "lib/model/kept_ties.h"

namespace systole::model {
namespace {

/// The units `app`, `web` and `remote1`; the last is the connection to the node of that name.
class HoldsTest : public testing::Test {
 protected:
  using Ids = std::vector<std::uint32_t>;

  HoldsTest() {
    graph_.ties.units.resize(3);
    graph_.ties.primitives = {{"app", 0}, {"web", 1}, {"remote1", 2}};
    graph_.ties.remote_nodes = {{"remote1", 2}};
  }

  /// Returns the id of the new action.
  std::uint32_t add(GraphActionKind kind, Text task, Text resource, Text node, Ids inputs = {}) {
    Synapse& synapse = graph_.synapses.emplace_back();
    synapse.action.id = static_cast<std::uint32_t>(graph_.synapses.size());
    synapse.action.kind = kind;
    synapse.action.operation = task;
    synapse.action.node = node;
    if (!resource.empty()) {
      auto named = std::make_shared<GraphResource>();
      named->id = resource;
      synapse.action.resource = std::move(named);
    }
    synapse.inputs = std::move(inputs);
    return synapse.action.id;
  }
  std::uint32_t operation(Text task, Text resource, Text node, Ids inputs = {}) {
    return add(GraphActionKind::kResource, task, resource, node, std::move(inputs));
  }
  std::uint32_t fence(Text node) { return add(GraphActionKind::kFence, "stonith", {}, node); }
  std::uint32_t shut_down(Text node) {
    return add(GraphActionKind::kCluster, "do_shutdown", {}, node);
  }

  Ids held(const std::vector<UnfinishedWork>& work) const {
    const Holds holds = find_holds(graph_, work);
    Ids ids;
    for (std::size_t place = 0; place < graph_.synapses.size(); ++place) {
      if (holds.waits_for[place]) ids.push_back(graph_.synapses[place].action.id);
    }
    return ids;
  }

  TransitionGraph graph_;
};

TEST_F(HoldsTest, HoldsNothing_WithoutUnfinishedWork) {
  operation("start", "app", "node1");
  EXPECT_EQ(held({}), Ids{});
}

TEST_F(HoldsTest, MatchesInstances_ByTheirNames) {
  const auto instance = operation("start", "app:1", "node1");
  operation("start", "web", "node1");
  EXPECT_EQ(held({{"app:0", "stop", "node2"}}), Ids{instance});
}

TEST_F(HoldsTest, HoldsAllButFencing_WhileADeletedResourceChanges) {
  const auto probe = operation("monitor", "web", "node1");
  const auto own = operation("stop", "deleted", "node1");
  fence("node3");
  EXPECT_EQ(held({{"deleted", "start", "node2"}}), (Ids{probe, own}));
  EXPECT_EQ(held({{"deleted", "monitor", "node2"}}), Ids{own});
}

TEST_F(HoldsTest, LeavesWhatAKnownStartDependsOn_ToTheOrdersOfTheGraph) {
  graph_.ties.units[0].depends_on = {1};
  const auto start = operation("start", "web", "node3");
  EXPECT_EQ(held({{"app", "start", "node2"}}), Ids{start});
  graph_.ties.starting = {{"app", "node2"}};
  EXPECT_EQ(held({{"app", "start", "node2"}}), Ids{});
}

TEST_F(HoldsTest, SkipsTheProbeOfARunningResource_OnANodeThatIsBeingConnected) {
  graph_.ties.active = {"web"};
  const auto connect = operation("start", "remote1", "node1");
  const auto skipped = operation("monitor", "web", "remote1", {connect});
  operation("start", "web", "node1", {skipped});
  const auto probe = operation("monitor", "app", "remote1", {connect});
  const auto start = operation("start", "app", "node1", {probe});
  const std::vector<UnfinishedWork> work = {{"remote1", "start", "node1"}};
  EXPECT_EQ(held(work), (Ids{connect, probe, start}));
  EXPECT_EQ(find_holds(graph_, work).skipped, std::vector<std::size_t>{skipped - 1});
}

TEST_F(HoldsTest, KeepsTheProbeThatAPromotionWaitsFor_OnANodeThatIsBeingConnected) {
  graph_.ties.active = {"web"};
  const auto connect = operation("start", "remote1", "node1");
  const auto probe = operation("monitor", "web", "remote1", {connect});
  const auto promotion = operation("promote", "web", "node1", {probe});
  EXPECT_EQ(held({{"remote1", "start", "node1"}}), (Ids{connect, probe, promotion}));
}

TEST_F(HoldsTest, HoldsTheStartOfADependent_OfWhatRunsOnANodeThatIsConnectedAgain) {
  graph_.ties.units[0].depends_on = {1};
  graph_.ties.units[1].depends_on = {2};
  operation("start", "remote1", "node1");
  auto connection =
      std::make_shared<GraphResource>(GraphResource{"remote1", "", "ocf", "pacemaker", "remote"});
  graph_.synapses.back().action.resource = std::move(connection);
  const auto start = operation("start", "app", "node2");
  EXPECT_EQ(held({}), Ids{start});
}

TEST_F(HoldsTest, HoldsAStop_ThatWouldBeSentWithTheProbesOfANewlyConnectedNode) {
  graph_.ties.units[0].depends_on = {1};
  const auto connect = operation("start", "remote1", "node1");
  graph_.synapses.back().action.resource =
      std::make_shared<GraphResource>(GraphResource{"remote1", "", "ocf", "pacemaker", "remote"});
  const auto stop = operation("stop", "web", "node2", {connect});
  EXPECT_EQ(held({}), Ids{});
  operation("monitor", "app", "remote1", {connect});
  EXPECT_EQ(held({}), Ids{stop});
}

TEST_F(HoldsTest, HoldsTheFencingOfAGuest_UntilItsMachineIsProbed) {
  graph_.ties.units[2].depends_on = {0};
  operation("monitor", "app", "node1");
  const auto fencing = add(GraphActionKind::kPseudo, "stonith", {}, "remote1");
  const auto start = operation("start", "web", "node2", {fencing});
  EXPECT_EQ(held({}), (Ids{fencing, start}));
  EXPECT_TRUE(find_holds(graph_, {}).awaits_own_actions);
}

TEST_F(HoldsTest, HoldsTheFencingOfAGuest_WhileItsMachineHasUnfinishedWork) {
  graph_.ties.units[2].depends_on = {0};
  const auto fencing = add(GraphActionKind::kPseudo, "stonith", {}, "remote1");
  EXPECT_EQ(held({{"app", "monitor", "node1"}}), Ids{fencing});
  EXPECT_EQ(held({{"app", "stop", "node1"}}), Ids{fencing});
  EXPECT_EQ(held({{"web", "stop", "node1"}}), Ids{});
  EXPECT_EQ(held({{"remote1", "start", "node1"}}), Ids{});
}

TEST_F(HoldsTest, HoldsAStop_WhileTheProbeOfADependentWaitsForUnfencing) {
  graph_.ties.units[0].depends_on = {1};
  const auto unfencing = fence("node2");
  graph_.synapses.back().action.attributes = make_attributes({{"CRM_meta_stonith_action", "on"}});
  operation("monitor", "app", "node2", {unfencing});
  const auto stop = operation("stop", "web", "node1");
  EXPECT_EQ(held({}), Ids{stop});
  // This unfencing may be waiting for that stop.
  graph_.synapses.front().inputs = {stop};
  EXPECT_EQ(held({}), Ids{});
}

TEST_F(HoldsTest, LetsATiedResourceBeMonitored_ButNotChanged) {
  graph_.ties.units[0].depends_on = {1};
  const auto monitor = operation("monitor", "web", "node1");
  EXPECT_EQ(held({{"app", "start", "node2"}}), Ids{});
  const auto stop = operation("stop", "web", "node1");
  EXPECT_EQ(held({{"app", "start", "node2"}}), (Ids{monitor, stop}));
}

TEST_F(HoldsTest, LetsAFencingStart_UnlessAnotherTransitionHasIt) {
  const auto fencing = fence("node3");
  const auto start = operation("start", "web", "node1", {fencing});
  EXPECT_EQ(held({{"app", "start", "node3"}}), Ids{});
  EXPECT_EQ(held({{"", "stonith", "node3"}}), (Ids{fencing, start}));
}

TEST_F(HoldsTest, KeepsAConnection_WhileAnOperationRunsThroughIt) {
  const auto stop = operation("stop", "remote1", "node1");
  EXPECT_EQ(held({{"app", "monitor", "remote1"}}), Ids{stop});
  EXPECT_EQ(held({{"app", "monitor", "node1"}}), Ids{});
  graph_.ties.starting = {{"app", "remote1"}};
  EXPECT_EQ(held({{"app", "start", "remote1"}}), Ids{stop});
}

TEST_F(HoldsTest, HoldsARemoteNodesFencingAndOperations_WhileItsConnectionChanges) {
  const auto fencing = fence("remote1");
  const auto start = operation("start", "web", "remote1");
  operation("start", "app", "node1");
  EXPECT_EQ(held({{"remote1", "start", "node1"}}), (Ids{fencing, start}));
}

TEST_F(HoldsTest, HoldsAShutdown_WhileTheNodeIsInvolved) {
  const auto target = shut_down("node2");
  const auto holder = shut_down("node3");
  shut_down("node4");
  const auto stop = operation("stop", "app", "node3");
  EXPECT_EQ(held({{"app", "migrate_to", "node1", {"node1", "node2"}}}),
            (Ids{target, holder, stop}));
}

TEST_F(HoldsTest, CountsThePlannedStartsOfOthers_AgainstANodesCapacity) {
  graph_.ties.units[0].uses_capacity = true;
  graph_.ties.units[1].uses_capacity = true;
  const auto web = operation("start", "web", "node1");
  const auto app = operation("start", "app", "node2");
  EXPECT_EQ(held({{"app", "start", "node1"}}), (Ids{web, app})) << "this plan has app elsewhere";
  graph_.synapses.back().action.node = "node1";
  EXPECT_EQ(held({{"app", "start", "node1"}}), Ids{app});
}

TEST_F(HoldsTest, HoldsEverything_ForKeptTiesThatItCannotRead) {
  const auto start = operation("start", "web", "node1");
  for (const char* text : {"1 7 *", "2 7 <other", "1", " ", "1 7 other"}) {
    EXPECT_EQ(held({{"app", "stop", "node2", {}, text}}), Ids{start}) << text;
  }
  EXPECT_EQ(held({{"app", "stop", "node2", {}, "1 7 <unknown > <"}}), Ids{});
}

TEST_F(HoldsTest, KeepsOnlyADigest_OfManyTies) {
  std::vector<std::string> names;
  names.reserve(kMaxKeptTiesBytes);
  while (names.size() < kMaxKeptTiesBytes) {
    graph_.ties.primitives.emplace_back(names.emplace_back(std::to_string(names.size())), 0);
  }
  const std::string text = TieWriter(graph_.ties).text_for("app:1");
  EXPECT_LT(text.size(), 32U);
  const auto start = operation("start", "web", "node1");
  EXPECT_EQ(held({{"app", "stop", "node2", {}, text}}), Ids{});
  graph_.ties.primitives.pop_back();
  EXPECT_EQ(held({{"app", "stop", "node2", {}, text}}), Ids{start});
}

TEST_F(HoldsTest, KeepsNoTie_ToTheRemoteNodeOfTheMoment) {
  graph_.ties.units[0].depends_on = {1};
  const std::string text = TieWriter(graph_.ties).text_for("app");
  EXPECT_TRUE(text.ends_with(" <app <web")) << text;
  graph_.ties.units[0].depends_on = {1, 2};
  graph_.ties.units[0].remote_ties = 1;
  EXPECT_EQ(TieWriter(graph_.ties).text_for("app"), text);
  EXPECT_EQ(TieWriter(graph_.ties).text_for("remote1"), "");
}

TEST_F(HoldsTest, HoldsWhatArrivesAtAFenceTarget_ButNotItsStopsOrItsShutdown) {
  operation("stop", "app", "node3");
  shut_down("node3");
  const auto start = operation("start", "web", "remote1");
  graph_.synapses.back().action.router_node = "node4";
  const std::string task(kFencingInFlight);
  EXPECT_EQ(held({{"", task, "node3"}}), Ids{});
  EXPECT_EQ(held({{"", task, "remote1"}}), Ids{start});
  EXPECT_EQ(held({{"", task, "node4"}}), Ids{start});
}

TEST_F(HoldsTest, DetectsAChangeOfATiedUnit_ThatIsNotHeld) {
  graph_.ties.units[0].depends_on = {1};
  operation("stop", "web", "node1");
  const std::vector<UnfinishedWork> work = {{"app", "stop", "node2"}};
  EXPECT_TRUE(acts_on_tied_units(graph_, find_holds(graph_, {}), work));
  EXPECT_FALSE(acts_on_tied_units(graph_, find_holds(graph_, work), work));
  EXPECT_FALSE(acts_on_tied_units(graph_, find_holds(graph_, {}), {{"remote1", "stop", "node2"}}));
}

}  // namespace
}  // namespace systole::model
