#include <corosync/votequorum.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lib/cluster/cluster.h"
#include "lib/daemon/event_loop.h"
#include "tests/unit/lib/cluster/fake_corosync.h"

namespace systole::cluster::test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Not;
using testing::SizeIs;

constexpr std::chrono::seconds kPatience{30};

class Settings : public testing::Test {
 protected:
  void SetUp() override {
    corosync_ = {};
    corosync_.flags = VOTEQUORUM_INFO_TWONODE;
    corosync_.keys = {{"totem.cluster_name", "blue"},  {"nodelist.node.0.nodeid", "1"},
                      {"nodelist.node.0.name", "one"}, {"nodelist.node.1.nodeid", "2"},
                      {"nodelist.node.1.name", "two"}, {"nodelist.node.1.quorum_votes", "3"}};
  }

  void start() {
    auto connected = connect_corosync(loop_, std::chrono::milliseconds(0));
    ASSERT_TRUE(connected.ok()) << connected.error().message;
    cluster_ = std::move(*connected);
    const auto started =
        cluster_->start({.on_quorum = [this](const Quorum& quorum) { quorums_.push_back(quorum); },
                         .on_nodes = [this](const auto& nodes) { nodelists_.push_back(nodes); },
                         .may_stop = {},
                         .on_lost = [](const Error& error) { ADD_FAILURE() << error.message; }});
    ASSERT_TRUE(started.ok()) << started.error().message;
    ASSERT_TRUE(loop_.run_until([this] { return !quorums_.empty(); }, kPatience));
  }

  /// Changes the nodelist and waits for the report, after which no refresh is pending.
  void add_third_node() {
    change_key("nodelist.node.2.nodeid", "3");
    ASSERT_TRUE(loop_.run_until([this] { return !nodelists_.empty(); }, kPatience));
  }

  FakeCorosync& corosync_ = fake_corosync();
  daemon::EventLoop loop_;
  std::unique_ptr<Cluster> cluster_;
  std::vector<Quorum> quorums_;
  std::vector<std::vector<ConfiguredNode>> nodelists_;
};

TEST_F(Settings, AreComplete_WhenCorosyncIsBusyAtStartUp) {
  corosync_.busy = true;
  EXPECT_TRUE(permit_group(1, std::chrono::milliseconds(0)).ok());
  // Every refused read restarts the whole read after a growing pause, so refuse only one of a kind.
  corosync_.refused = {"nodelist.node.0.nodeid",     "nodelist.node.0.name",
                       "nodelist.node.0.ring0_addr", "nodelist.node.0.quorum_votes",
                       "nodelist.node.1.ring0_addr", "totem.cluster_name"};
  ASSERT_NO_FATAL_FAILURE(start());
  EXPECT_EQ(cluster_->name(), "blue");
  EXPECT_THAT(cluster_->nodes(), ElementsAre(ConfiguredNode{NodeNumber(1), "one", 1},
                                             ConfiguredNode{NodeNumber(2), "two", 3}));
  EXPECT_TRUE(cluster_->quorum().two_node);
}

TEST_F(Settings, AreComplete_WhenCorosyncIsBusyAfterAReload) {
  ASSERT_NO_FATAL_FAILURE(start());
  corosync_.busy = true;
  ASSERT_NO_FATAL_FAILURE(add_third_node());
  EXPECT_THAT(nodelists_, ElementsAre(SizeIs(3)));
  EXPECT_EQ(cluster_->name(), "blue");
}

TEST_F(Settings, OfQuorumAreReadAgain_WhenTheNodelistIsUnchanged) {
  ASSERT_NO_FATAL_FAILURE(start());
  ASSERT_NO_FATAL_FAILURE(add_third_node());
  corosync_.flags = 0;
  corosync_.expected_votes = 3;
  change_key("quorum.two_node", "0");
  ASSERT_TRUE(loop_.run_until([this] { return !quorums_.back().two_node; }, kPatience));
  EXPECT_EQ(quorums_.back().expected_votes, 3U);
}

TEST_F(Settings, SyncTimeoutOfTheQuorumDeviceIsRead) {
  using std::chrono::milliseconds;
  ASSERT_NO_FATAL_FAILURE(start());
  const auto becomes = [this](milliseconds timeout) {
    return loop_.run_until([&] { return quorums_.back().device_sync_timeout == timeout; },
                           kPatience);
  };
  EXPECT_TRUE(becomes(milliseconds(0)));
  change_key("quorum.device.model", "net");
  EXPECT_TRUE(becomes(milliseconds(30000)));
  change_key("quorum.device.sync_timeout", "6000");
  EXPECT_TRUE(becomes(milliseconds(6000)));
}

TEST_F(Settings, ClusterNameIsReadAgain) {
  ASSERT_NO_FATAL_FAILURE(start());
  ASSERT_NO_FATAL_FAILURE(add_third_node());
  change_key("totem.cluster_name", "green");
  EXPECT_TRUE(loop_.run_until([this] { return cluster_->name() == "green"; }, kPatience));
}

TEST_F(Settings, NodeWithOnlyAnAddressHasNoName_UnlessItIsLocal) {
  corosync_.keys = {
      {"nodelist.node.0.nodeid", "1"}, {"nodelist.node.0.ring0_addr", "192.0.2.1"},
      {"nodelist.node.1.nodeid", "2"}, {"nodelist.node.1.ring0_addr", "2001:db8::2"},
      {"nodelist.node.2.nodeid", "3"}, {"nodelist.node.2.ring0_addr", "three.example"}};
  ASSERT_NO_FATAL_FAILURE(start());
  const std::vector<ConfiguredNode> nodes = cluster_->nodes();
  ASSERT_THAT(nodes, SizeIs(3));
  EXPECT_THAT(cluster_->local_name(), Not(IsEmpty()));
  EXPECT_EQ(nodes[0].name, cluster_->local_name());
  EXPECT_EQ(nodes[1].name, "");
  EXPECT_EQ(nodes[2].name, "three.example");
}

}  // namespace
}  // namespace systole::cluster::test
