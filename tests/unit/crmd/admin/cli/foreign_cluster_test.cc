#include <gmock/gmock.h>

#include "crmd/admin/cli/cluster/new_conf.h"
#include "crmd/admin/cli/cluster/votes.h"
#include "crmd/admin/machines/timeouts.h"
#include "crmd/facts/node_names.h"
#include "lib/base/strings.h"
#include "lib/corosync_conf/parse.h"

namespace systole::crmd::cluster_command {
namespace {

using namespace std::chrono_literals;

constexpr const char* kOwnDevice = "device {\nmodel: net\nvotes: 1\nsync_timeout: 40000\n}";

machines::ConfSection pair_with(std::string_view totem, std::string_view quorum = "") {
  return *machines::ConfSection::read(
      base::cat("totem {\n", totem, "\n}\nquorum {\n", quorum, "\n}\nnodelist {\n",
                "node {\nring0_addr: 192.0.2.1\nnodeid: 1\n}\n",
                "node {\nring0_addr: 192.0.2.2\nnodeid: 2\n}\n}\n"));
}

corosync_conf::Settings parsed(const machines::ConfSection& conf) {
  return *corosync_conf::parse(conf.text());
}

machines::ConfSection with_third_node(machines::ConfSection conf) {
  const corosync_conf::Settings before = parsed(conf);
  EXPECT_TRUE(append_node(conf, *parse_node("c=192.0.2.3")).ok());
  EXPECT_TRUE(machines::adapt_to_nodelist(conf, before).ok());
  return conf;
}

TEST(ThirdNode, ChangesOnlyTheNodelist_WhenTheTimeoutsFit) {
  for (const char* totem : {"", "token: 5000\nconsensus: 6000"}) {
    const machines::ConfSection pair = pair_with(totem, kOwnDevice);
    machines::ConfSection conf = with_third_node(pair);
    erase_node(conf, parsed(conf).nodes.back());
    EXPECT_EQ(conf.text(), pair.text());
  }
}

TEST(ThirdNode, DividesTheToleranceAgain_AndLeavesTheDevice) {
  const machines::ConfSection pair = pair_with("token: 2000\nconsensus: 1000", kOwnDevice);
  const corosync_conf::Settings three = parsed(with_third_node(pair));
  EXPECT_EQ(machines::tolerance_of(three), 3s);
  EXPECT_GE(5 * three.consensus, 6 * three.token);
  EXPECT_EQ(three.device, parsed(pair).device);
}

TEST(Tune, RespectsJoinAndPongCount_AndLeavesTheQuorum) {
  for (const char* totem : {"join: 750", "interface {\nlinknumber: 0\nknet_pong_count: 7\n}"}) {
    machines::ConfSection conf = pair_with(totem);
    EXPECT_FALSE(machines::set_timeouts(conf, 2s).ok());
    ASSERT_TRUE(machines::set_timeouts(conf, 3s).ok());
    EXPECT_EQ(parsed(conf).consensus, 1500ms);
    EXPECT_EQ(parsed(conf).token, 1500ms);
    EXPECT_FALSE(parsed(conf).two_node);
  }
}

TEST(WatchdogNeeded, OutlastsTheRealSyncTimeoutAndTolerance) {
  EXPECT_EQ(machines::watchdog_needed(parsed(pair_with("", kOwnDevice))), 45s);
  EXPECT_EQ(machines::watchdog_needed(parsed(pair_with("token: 30000", kOwnDevice))), 68s);
}

TEST(NodeNames, ComeFromTheCib_ByIdOrByTheIdOfTheAddress) {
  model::Snapshot snapshot;
  for (const auto& [id, name] : {std::pair("3221225986", "b"), std::pair("1", "a")}) {
    model::NodeConfig& entry = snapshot.nodes.emplace_back();
    entry.id = id;
    entry.name = name;
  }
  corosync_conf::Settings settings = parsed(pair_with(""));
  EXPECT_EQ(facts::with_cib_names(settings, snapshot).nodes[0].name, "a");
  EXPECT_EQ(facts::with_cib_names(settings, snapshot).nodes[1].name, "192.0.2.2");
  settings.nodes[0].name = "own";
  settings.nodes[1].id = 0;
  EXPECT_EQ(facts::with_cib_names(settings, snapshot).nodes[0].name, "own");
  EXPECT_EQ(facts::with_cib_names(settings, snapshot).nodes[1].name, "b");
}

TEST(Votes, AreReadFromQuorumtool) {
  const auto votes = parse_votes(
      "Nodes:            1\nQuorate:          No\n\nExpected votes:   3\nTotal votes:      1\n"
      "Quorum:           2 Activity blocked\n    Nodeid      Votes    Qdevice Name\n"
      "         7          1   A,NV,NMW 192.0.2.1 (local)\n"
      "         0          0            Qdevice (votes 1)\n");
  ASSERT_TRUE(votes.ok());
  EXPECT_FALSE(votes->quorate);
  EXPECT_EQ(votes->present, 1U);
  EXPECT_EQ(votes->needed, 2U);
  EXPECT_THAT(votes->members, ::testing::ElementsAre(7U));
  EXPECT_FALSE(parse_votes("Cannot initialize CMAP service\n").ok());
}

}  // namespace
}  // namespace systole::crmd::cluster_command
