// Nothing starts or is promoted on a node while its fencing is in flight.
#include "tests/unit/crmd/core/transition/waiting_cluster.h"

namespace systole::crmd {
namespace {

/// `db` prefers node3 to node2.
class FenceTarget : public WaitingCluster {
 protected:
  /// What each node's fencer reports.
  void report_fencings(const Names& targets) {
    for (const std::uint32_t node : members_) group_.handle(node, event::FencingsInFlight{targets});
    run();
  }

  /// node3 runs `db` and is lost, and it returns while its fencing is in flight.
  void return_while_being_fenced() {
    configure(primitive("db"), places_);
    holds_fencing_ = true;
    lose_node(3);
    finished_.clear();
    group_.start(3);
    members_.push_back(3);
    group_.view(members_, {3}, {}, true);
    run();
  }

  bool is_idle() {
    group_.handle(1, event::PingCall{CallToken(1000), ""});
    return group_.effects<effect::ReplyPing>(1).back().answer.state == "S_IDLE";
  }

  const std::string places_ = prefer("db", 3) + prefer("db", 2, 50);
};

TEST_F(FenceTarget, GetsNoStart_UntilItsFencingHasFailed) {
  return_while_being_fenced();
  EXPECT_EQ(finished_, Names{});
  EXPECT_EQ(wait_of("db"), "the fencing of node3");
  EXPECT_FALSE(is_idle());
  group_.handle(1, event::FenceFinished{FenceToken(1), false, "the device is unreachable"});
  run();
  EXPECT_EQ(finished_, Names{"start db node3"});
  EXPECT_TRUE(is_idle());
  expect_settled();
}

TEST_F(FenceTarget, LosesItsServices_WhenItsFencingSucceeds) {
  return_while_being_fenced();
  lose_node(3);
  group_.handle(1, event::FenceFinished{FenceToken(1), true, ""});
  run();
  EXPECT_EQ(finished_, Names{}) << "that fencing began before the node returned";
  group_.handle(1, event::FenceFinished{FenceToken(2), true, ""});
  run();
  EXPECT_EQ(finished_, Names{"start db node2"});
}

TEST_F(FenceTarget, GetsNoStart_FromTheNextDc) {
  return_while_being_fenced();
  report_fencings({"node3"});
  restart_controller(1);
  ASSERT_EQ(group_[2].coordinator(), NodeNumber(2));
  EXPECT_EQ(finished_, Names{});
  report_fencings({});
  EXPECT_EQ(finished_, Names{"start db node3"});
}

TEST_F(FenceTarget, OfAnotherClient_AttractsNoService_AndDelaysNoOther) {
  configure(primitive("db"), prefer("db", 2));
  report_fencings({"NODE3"});
  finished_.clear();
  configure(primitive("db") + primitive("web"), places_ + prefer("web", 1));
  EXPECT_EQ(finished_, Names{"start web node1"});
  report_fencings({});
  EXPECT_EQ(finished("db"), (Names{"stop db node2", "start db node3"}));
  expect_settled();
}

TEST_F(FenceTarget, GetsNoStart_FromATransitionThatIsAlreadyRunning) {
  configure(group_of(primitive("fs") + primitive("db")), prefer("stack", 2));
  hold("stop db node2");
  configure(group_of(primitive("fs") + primitive("db")), prefer("stack", 3));
  finished_.clear();
  report_fencings({"node3"});
  release("stop db node2");
  EXPECT_EQ(finished_, Names{"stop db node2"});
  report_fencings({});
  EXPECT_EQ(nodes_of("db"), std::vector<std::uint32_t>{3});
}

TEST_F(FenceTarget, GetsNoPromotion) {
  configure("<clone id='dbs'>" + meta("promotable") + primitive("db") + "</clone>", "");
  report_fencings({"node3"});
  set_attribute("node3", "master-db", "100");
  EXPECT_EQ(finished("promote"), Names{});
  report_fencings({});
  EXPECT_EQ(finished("promote"), Names{"promote db node3"});
}

TEST_F(FenceTarget, IsLeftByMigrations_ButNotEntered) {
  const std::string vm = primitive("vm", meta("allow-migrate"));
  configure(vm, prefer("vm", 3));
  report_fencings({"node3"});
  configure(vm, prefer("vm", 2));
  EXPECT_EQ(nodes_of("vm"), std::vector<std::uint32_t>{2});
  finished_.clear();
  configure(vm, prefer("vm", 3));
  EXPECT_EQ(finished_, Names{});
}

}  // namespace
}  // namespace systole::crmd
