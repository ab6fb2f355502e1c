// The status shows why a planned action does not start.
#include "tests/unit/crmd/core/transition/waiting_cluster.h"

namespace systole::crmd {
namespace {

class ShownWait : public WaitingCluster {
 protected:
  static std::string cpu(const std::string& owner, const std::string& amount) {
    return attribute_set("utilization", owner, "cpu", amount);
  }

  /// `web` fails on node2 while the start of `slow` is in flight on `node`.
  void fail_behind_a_start(const std::string& limit, int node) {
    const std::string constraints =
        prefer("web", 2) + prefer("app", 1) + order("web", "app") + prefer("slow", node);
    const std::string others = primitive("web") + primitive("app");
    configure_with(limit, "1", others + primitive("slow", disabled("slow")), constraints);
    hold(base::cat("start slow node", node));
    configure_with(limit, "1", others + primitive("slow"), constraints);
    break_resource("web", 2);
  }
};

TEST_F(ShownWait, NamesTheNodeActionLimit_UntilItIsOver) {
  const std::string constraints = prefer("web", 2) + prefer("slow", 2);
  configure_with("node-action-limit", "1", primitive("web") + primitive("slow", disabled("slow")),
                 constraints);
  hold("start slow node2");
  configure_with("node-action-limit", "1", primitive("web") + primitive("slow"), constraints);
  break_resource("web", 2);
  EXPECT_FALSE(shows_waits()) << "a short wait is not written";
  const std::size_t plans = plans_;
  EXPECT_EQ(wait_of("web"), "other operations on node2 (node-action-limit is 1)");
  run();
  EXPECT_EQ(plans_, plans) << "the entry causes no plan";
  release("start slow node2");
  EXPECT_FALSE(shows_waits());
  expect_settled();
}

TEST_F(ShownWait, NamesTheBatchLimit_AlsoForWhatComesLater) {
  fail_behind_a_start("batch-limit", 3);
  EXPECT_EQ(wait_of("app"), "other operations (batch-limit is 1)");
  EXPECT_EQ(wait_of("web"), "other operations (batch-limit is 1)");
}

TEST_F(ShownWait, IsWrittenOnce_AndReplacedByTheNextDc) {
  fail_behind_a_start("batch-limit", 3);
  ASSERT_NE(wait_of("web"), "");
  const std::string before = group_.cib(2);
  ASSERT_NE(wait_of("web"), "");
  EXPECT_EQ(group_.cib(2), before);
  restart_controller(1);
  EXPECT_TRUE(cib_model::read_waits(group_[2].document().root()).empty());
  EXPECT_EQ(wait_of("web"), "other operations (batch-limit is 1)");
  restart_controller(2);
  release("start slow node3");
  EXPECT_FALSE(shows_waits());
}

TEST_F(ShownWait, NamesTheMigrationLimit) {
  const std::string machines =
      primitive("a", attribute_set("meta_attributes", "a", "allow-migrate", "true")) +
      primitive("b", attribute_set("meta_attributes", "b", "allow-migrate", "true"));
  configure_with("migration-limit", "1", machines, prefer("a", 1) + prefer("b", 1));
  hold("migrate_to a node1");
  configure_with("migration-limit", "1", machines, prefer("a", 2) + prefer("b", 3));
  EXPECT_EQ(wait_of("b"), "other migrations from or to node1 (migration-limit is 1)");
}

TEST_F(ShownWait, NamesANotification) {
  configure("<clone id='webs'>" + meta("notify") + primitive("web") + "</clone>", "");
  hold("pre-stop web node1");
  configure("<clone id='webs'>" + meta("notify") + primitive("web") + "</clone>",
            prefer("webs", 1, -1000000));
  EXPECT_EQ(wait_of("web:0") + wait_of("web:1") + wait_of("web:2"), "the notify of web on node1");
}

TEST_F(ShownWait, NamesTheFencingOfALostNode) {
  configure(primitive("web"), prefer("web", 3));
  holds_fencing_ = true;
  lose_node(3);
  EXPECT_EQ(wait_of("web"), "the fencing of node3");
  group_.handle(1, event::FenceFinished{FenceToken(1), false, "the device is unreachable"});
  run();
  group_.handle(1, event::FenceFinished{FenceToken(3), false, "the device is unreachable"});
  run();
  EXPECT_EQ(wait_of("web"), "another attempt to fence node3");
}

TEST_F(ShownWait, NamesTheTransitionDelay) {
  configure(primitive("web"), prefer("web", 3));
  configure_with("transition-delay", "1h", primitive("web"), prefer("web", 2));
  EXPECT_EQ(wait_of("web"), "the end of transition-delay");
}

TEST_F(ShownWait, NamesAnOperationThatMayFreeCapacity) {
  const std::string web = primitive("web", cpu("web", "1"));
  const std::string places = prefer("web", 2) + prefer("slow", 2);
  configure_with("placement-strategy", "utilization", web + primitive("slow", cpu("slow", "1")),
                 places);
  hold("stop slow node2");
  configure_with("placement-strategy", "utilization",
                 web + primitive("slow", cpu("slow", "1") + disabled("slow")), places);
  break_resource("web", 2);
  EXPECT_EQ(wait_of("web"), "the stop of slow on node2, which may change the free capacity");
}

/// `db` is restarted on node1. It would prefer node2, where `web` runs, if it were not sticky.
class Eviction : public ShownWait {
 protected:
  void apply(const std::string& disk, const std::string& web, const std::string& constraints) {
    const std::string db =
        primitive("db", cpu("db", "4") + attribute_set("meta_attributes", "db", "priority", "10") +
                            attribute_set("meta_attributes", "db", "resource-stickiness", "1000") +
                            attribute_set("instance_attributes", "db", "disk", disk));
    configure_with("placement-strategy", "utilization", db + web + slow_,
                   prefer("db", 1) + prefer("web", 2) + prefer("web", 1, -1000000) +
                       prefer("slow", 3) + constraints);
  }

  /// The end of an unrelated start causes a plan, for which `db` looks stopped.
  void plan_during_the_restart(const std::string& web) {
    apply("one", web_, "");
    apply("one", web_, prefer("db", 2, 200));
    hold("start slow node3");
    hold("stop db node1");
    slow_ = primitive("slow");
    finished_.clear();
    apply("two", web, prefer("db", 2, 200));
    release("start slow node3");
  }

  const std::string web_ = primitive("web", cpu("web", "4"));
  std::string slow_ = primitive("slow", disabled("slow"));
};

TEST_F(Eviction, DoesNotHappen_ForAStartThatIsHeld) {
  plan_during_the_restart(web_);
  EXPECT_EQ(wait_of("web"), "the stop of db on node1, which may change the free capacity");
  release("stop db node1");
  EXPECT_EQ(finished_, (Names{"start slow node3", "stop db node1", "start db node1"}));
  expect_settled();
}

TEST_F(Eviction, IsNotMistakenFor_TheStopOfADisabledResource) {
  plan_during_the_restart(web_);
  apply("two", primitive("web", cpu("web", "4") + disabled("web")), prefer("db", 2, 200));
  EXPECT_EQ(finished("web"), Names{"stop web node2"});
}

}  // namespace
}  // namespace systole::crmd
