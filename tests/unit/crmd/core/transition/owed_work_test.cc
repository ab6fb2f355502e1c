// Work that an interrupted transition owes is done by a later one, once.
#include "crmd/core/transition/owed_work.h"

#include "crmd/core/state.h"
#include "tests/unit/crmd/core/running_cluster.h"

namespace systole::crmd {
namespace {

/// network <- app <- front. The network's node is lost and the network starts elsewhere, while the
/// stop of `front` holds up the restart of `app`.
class OwedRestart : public RunningCluster {
 protected:
  void begin() {
    constraints_ += prefer("network", 3) + prefer("network", 2, 50) + prefer("front", 2) +
                    order(dependent_, "front");
    // With an operation in flight the node is fenced in a transition of its own.
    hold("start front node2");
    reconfigure();
    lose_node(3);
    hold("stop front node2");
    finished_.clear();
    release("start front node2");
    std::erase(finished_, "start front node2");
    ASSERT_EQ(finished("network"), Names{"start network node2"});
    ASSERT_TRUE(owes_work());
  }

  void reconfigure() {
    configure(primitive("network") + app_ + primitive("front"), constraints_ + order_);
  }

  void expect_operations(const Names& of_app) {
    release("stop front node2");
    EXPECT_EQ(finished(" app node2"), of_app);
    EXPECT_FALSE(owes_work());
    expect_settled();
  }

  void expect_one_restart() {
    expect_operations({"stop app node2", "start app node2"});
    EXPECT_EQ(finished("front"), (Names{"stop front node2", "start front node2"}));
    EXPECT_EQ(finished_.back(), "start front node2");
    EXPECT_EQ(finished("network").size(), 1U);
  }

  void use_collective(const std::string& xml) {
    app_ = xml;
    dependent_ = "all";
    order_ = order("network", "all");
    constraints_ = prefer("all", 2);
  }

  void interrupt() { set_attribute("node2", "load", "1"); }

  std::string app_ = primitive("app");
  std::string dependent_ = "app";
  std::string order_ = order("network", "app");
  std::string constraints_ = prefer("app", 2);
};

TEST_F(OwedRestart, CostsNoFurtherPlan_WithoutAnInterruption) {
  begin();
  plans_ = 0;
  release("stop front node2");
  EXPECT_EQ(plans_, 0U);
  expect_one_restart();
}

TEST_F(OwedRestart, Survives_AnAttributeChange) {
  begin();
  interrupt();
  expect_one_restart();
}

TEST_F(OwedRestart, Survives_AConfigurationChange) {
  begin();
  group_.ask(1, Group::option("cluster-name", "other"));
  expect_one_restart();
}

TEST_F(OwedRestart, Survives_AFailure) {
  begin();
  event::ResourceCall call;
  call.request.task = ResourceRequest::Task::kFail;
  call.request.resource = "front";
  call.request.node = "node2";
  group_.handle(2, call);
  expect_one_restart();
}

TEST_F(OwedRestart, Survives_AMembershipChange) {
  begin();
  group_.start(3, "second");
  members_.push_back(3);
  group_.view(members_, {3}, {}, true);
  constraints_ =
      prefer("app", 2) + prefer("network", 2) + prefer("front", 2) + order("app", "front");
  reconfigure();
  expect_one_restart();
}

TEST_F(OwedRestart, Survives_ARoundThatEndsWithAStatusWithoutIt) {
  begin();
  // The erasure stands for the other status: it is applied before what the members send.
  group_.hold_messages();
  CibRequest erasure;
  erasure.operation = "cib_delete";
  erasure.section = "status";
  erasure.input = "<owed_work/>";
  group_.ask(1, erasure);
  group_.view(members_, {}, {}, true);
  group_.release_messages();
  EXPECT_TRUE(owes_work());
  expect_one_restart();
}

TEST_F(OwedRestart, Survives_AChangeOfCoordinator) {
  begin();
  restart_controller(1);
  ASSERT_EQ(group_[2].coordinator(), NodeNumber(2));
  expect_one_restart();
}

TEST_F(OwedRestart, Survives_ACleanupOfTheResource) {
  begin();
  event::ResourceCall call;
  call.request.task = ResourceRequest::Task::kForget;
  call.request.resource = "app";
  call.request.node = "node2";
  group_.handle(2, call);
  expect_operations({"stop app node2", "start app node2"});
}

TEST_F(OwedRestart, IsNotRepeated_WhenItIsInterruptedItself) {
  begin();
  interrupt();
  hold("stop app node2");
  hold("start app node2");
  release("stop front node2");
  restart_controller(1);
  release("stop app node2");
  set_attribute("node2", "load", "2");
  release("start app node2");
  expect_one_restart();
}

TEST_F(OwedRestart, CoversAllMembers_OfAGroup) {
  use_collective("<group id='all'>" + primitive("base") + primitive("app") + "</group>");
  begin();
  interrupt();
  expect_one_restart();
  EXPECT_EQ(finished("base"), (Names{"stop base node2", "start base node2"}));
}

TEST_F(OwedRestart, CoversAllInstances_OfAClone) {
  use_collective("<clone id='all'>" + primitive("app") + "</clone>");
  begin();
  interrupt();
  expect_one_restart();
  EXPECT_EQ(finished("app node1"), (Names{"stop app node1", "start app node1"}));
}

TEST_F(OwedRestart, EndsPromoted_ForAPromotedInstance) {
  use_collective("<clone id='all'>" + meta("promotable") + primitive("app") + "</clone>");
  set_attribute("node2", "master-app", "10");
  begin();
  interrupt();
  expect_operations({"demote app node2", "stop app node2", "start app node2", "promote app node2"});
}

TEST_F(OwedRestart, OfAnInterleavedClone_StaysOnTheNodeOfItsCause) {
  const std::string first = "<clone id='first'>" + primitive("network") + "</clone>";
  const std::string rest =
      "<clone id='all'>" + meta("interleave") + primitive("app") + "</clone>" + primitive("front");
  const std::string constraints = order("all", "front") + prefer("front", 2);
  configure(first + rest, constraints + prefer("first", 2, -1));
  finished_.clear();
  hold("stop front node2");
  configure(first + rest, constraints + order("first", "all"));
  ASSERT_EQ(finished_, Names{"start network node2"});
  interrupt();
  expect_one_restart();
  EXPECT_EQ(finished(" app ").size(), 2U);
}

TEST_F(OwedRestart, IsAPromotion_WhenTheOrderNamesThat) {
  const std::string clone = "<clone id='all'>" + meta("promotable") + primitive("app") + "</clone>";
  set_attribute("node2", "master-app", "10");
  configure(clone, "");
  finished_.clear();
  hold("start network node2");
  configure(clone + primitive("network"),
            prefer("network", 2) + order("network", "all", "then-action='promote'"));
  interrupt();
  release("start network node2");
  expect_operations({"promote app node2"});
}

TEST_F(OwedRestart, FollowsAnOrderedSet) {
  order_ =
      "<rsc_order id='set'><resource_set id='members'><resource_ref id='network'/>"
      "<resource_ref id='app'/></resource_set></rsc_order>";
  begin();
  interrupt();
  expect_one_restart();
}

TEST_F(OwedRestart, IsDropped_WithItsConstraint) {
  begin();
  order_.clear();
  reconfigure();
  expect_operations({});
}

TEST_F(OwedRestart, IsDropped_WhenTheOrderBecomesOptional) {
  begin();
  order_ = order("network", "app", "kind='Optional'");
  reconfigure();
  expect_operations({});
}

TEST_F(OwedRestart, IsDropped_WithItsResource) {
  begin();
  configure(primitive("network") + primitive("front"), prefer("network", 2));
  expect_operations({"stop app node2"});
}

TEST_F(OwedRestart, IsDropped_WhenTheResourceIsStopped) {
  begin();
  app_ = primitive("app", meta("target-role", "Stopped"));
  reconfigure();
  expect_operations({"stop app node2"});
}

TEST_F(OwedRestart, IsDropped_WhenTheResourceIsUnmanaged) {
  begin();
  app_ = primitive("app", meta("is-managed", "false"));
  reconfigure();
  expect_operations({});
  app_ = primitive("app");
  reconfigure();
  expect_operations({});
}

TEST_F(OwedRestart, IsNotOwed_BeforeTheFirstResourceStarts) {
  constraints_ += prefer("front", 2) + order("app", "front");
  const std::string rest = constraints_;
  constraints_ = rest + prefer("network", 1);
  reconfigure();
  hold("stop front node2");
  constraints_ = rest + prefer("network", 3);
  reconfigure();
  constraints_ = rest + prefer("network", 1);
  reconfigure();
  finished_.clear();
  expect_operations({});
}

TEST_F(OwedRestart, IgnoresEntries_ThatNameNothingKnown) {
  reconfigure();
  finished_.clear();
  CibRequest request = Group::option("", "");
  request.section = "status";
  request.input =
      "<status><owed_work><owed_action id='a'/>"
      "<owed_action id='b' operation='notify' resource='app' on_node='node2'/>"
      "<owed_action id='c' operation='stop' resource='app' on_node='node2'/>"
      "<owed_action id='d' operation='notify' resource='app' on_node='node1' "
      "cause-operation='stop'/>"
      "<owed_action id='e' operation='start' resource='app' on_node='node9'/></owed_work></status>";
  group_.ask(1, request);
  ASSERT_TRUE(owes_work());
  expect_operations({});
}

/// The parameter says whether the transitions are interrupted. The operations are the same.
class OwedChain : public RunningCluster, public testing::WithParamInterface<bool> {};

TEST_P(OwedChain, OfAGroupAndAClone_RestartsEachResourceOnce) {
  const std::string resources =
      base::cat(primitive("network"), "<group id='storage'>", primitive("disk"), primitive("files"),
                "</group><clone id='all'>", meta("notify"), meta("promotable"), meta("ordered"),
                primitive("db"), "</clone>", primitive("front"));
  set_attribute("node2", "master-db", "10");
  configure(resources, order("network", "storage") + order("storage", "all") +
                           order("all", "front", "first-action='promote' then-action='start'") +
                           prefer("network", 3) + prefer("network", 1, 50) + prefer("storage", 1) +
                           prefer("front", 2));
  finished_.clear();
  interrupts_always_ = GetParam();
  lose_node(3);
  interrupts_always_ = false;
  EXPECT_EQ(finished("network"), Names{"start network node1"});
  EXPECT_EQ(finished("disk"), (Names{"stop disk node1", "start disk node1"}));
  EXPECT_EQ(finished("files"), (Names{"stop files node1", "start files node1"}));
  EXPECT_EQ(finished("front"), (Names{"stop front node2", "start front node2"}));
  for (const char* name :
       {"demote db node2", "stop db node1", "stop db node2", "start db node1", "start db node2",
        "promote db node2", "post-promote db node1", "post-promote db node2"}) {
    EXPECT_EQ(std::ranges::count(finished_, name), 1) << name;
  }
  EXPECT_EQ(finished_.back(), "start front node2");
  expect_settled();
}

INSTANTIATE_TEST_SUITE_P(Interrupted, OwedChain, testing::Bool());

/// A clone with notifications and an instance on each node.
class OwedNotification : public RunningCluster {
 protected:
  void configure_clone(const std::string& attributes, const std::string& constraints = "") {
    configure(base::cat("<clone id='all'>", meta("notify"), attributes, primitive("db"), "</clone>",
                        others_),
              constraints);
  }

  std::size_t position(const std::string& name) const {
    return static_cast<std::size_t>(std::ranges::find(finished_, name) - finished_.begin());
  }

  std::string others_;
};

TEST_F(OwedNotification, IsSentOnce_WhenTheTransitionWindsDown) {
  hold("start db node2");
  configure_clone("");
  set_attribute("node2", "load", "1");
  release("start db node2");
  EXPECT_EQ(finished("post-start").size(), 3U);
  expect_settled();
}

TEST_F(OwedNotification, NamesOnlyTheStartsThatSucceeded) {
  fail_once("start db node3");
  configure_clone("");
  EXPECT_EQ(finished("post-start"), (Names{"post-start db node1", "post-start db node2"}));
  const Operation& notification = latest_["post-start db node1"];
  EXPECT_EQ(parameter(notification, "notify_start_uname").size(), std::size("node1 node2") - 1);
  EXPECT_EQ(parameter(notification, "notify_start_uname").find("node3"), std::string::npos);
  EXPECT_EQ(parameter(notification, "notify_stop_uname"), " ");
  EXPECT_LT(position("post-start db node1"), position("pre-stop db node1"));
  expect_settled();
}

TEST_F(OwedNotification, OfAPromotion_ReachesTheNextCoordinator_AndPrecedesDependents) {
  others_ = primitive("files");
  set_attribute("node2", "master-db", "10");
  hold("promote db node2");
  configure_clone(
      meta("promotable"),
      order("all", "files", "first-action='promote' then-action='start'") + prefer("files", 2));
  restart_controller(1);
  hold("post-promote db node3");
  release("promote db node2");
  EXPECT_EQ(finished("files"), Names{});
  release("post-promote db node3");
  EXPECT_EQ(finished("post-promote").size(), 3U);
  EXPECT_EQ(finished_.back(), "start files node2");
  const Operation& notification = latest_["post-promote db node3"];
  EXPECT_EQ(parameter(notification, "notify_promote_uname"), "node2");
  EXPECT_EQ(parameter(notification, "notify_promoted_uname"), " ");
  expect_settled();
}

TEST_F(OwedNotification, OfAStart_SurvivesTheLossOfAnotherNode) {
  hold("start db node2");
  configure_clone("");
  lose_node(3);
  release("start db node2");
  EXPECT_EQ(finished("post-start"), (Names{"post-start db node1", "post-start db node2"}));
  expect_settled();
}

TEST_F(OwedNotification, OfAStopByFencing_IsSent_WhenAnotherOperationWasInFlight) {
  configure_clone("");
  others_ = primitive("slow");
  hold("start slow node2");
  configure_clone("", prefer("slow", 2));
  lose_node(3);
  release("start slow node2");
  EXPECT_EQ(finished("post-stop"), (Names{"post-stop db node1", "post-stop db node2"}));
  EXPECT_EQ(parameter(latest_["post-stop db node1"], "notify_stop_uname"), "node3");
  expect_settled();
}

TEST_F(OwedNotification, IsDropped_WhenTheCloneIsUnmanaged) {
  hold("start db node2");
  configure_clone("");
  configure_clone(meta("is-managed", "false"));
  restart_controller(1);
  release("start db node2");
  EXPECT_EQ(finished("post-start"), Names{});
  expect_settled();
}

}  // namespace
}  // namespace systole::crmd
