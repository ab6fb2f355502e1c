// An action waits for the operations in flight that it depends on, and for no others.
#include "lib/cib_model/snapshot_reader.h"
#include "policy/view/build_view.h"
#include "tests/unit/crmd/core/running_cluster.h"

namespace systole::crmd {
namespace {

/// `web` runs on node2. Tests add `slow` on node3, and keep one of its operations in flight.
class SlowOperation : public RunningCluster {
 protected:
  static std::string colocation(const std::string& dependent, const std::string& primary,
                                const std::string& score = "INFINITY") {
    return base::cat("<rsc_colocation id='", dependent, "-with-", primary, "' rsc='", dependent,
                     "' with-rsc='", primary, "' score='", score, "'/>");
  }
  static std::string load(const std::string& id) {
    return base::cat("<utilization id='", id, "-load'><nvpair id='", id,
                     "-cpu' name='cpu' value='1'/></utilization>");
  }

  void apply(const std::string& slow) {
    configure(web_ + others_ + slow, prefer("web", 2) + constraints_);
  }

  void begin_start() {
    constraints_ += prefer("slow", 3);
    apply(primitive("slow", meta("target-role", "Stopped")));
    hold("start slow node3");
    apply(primitive("slow"));
    finished_.clear();
  }

  void begin_stop() {
    constraints_ += prefer("slow", 3);
    apply(primitive("slow"));
    hold("stop slow node3");
    apply(primitive("slow", meta("target-role", "Stopped")));
    finished_.clear();
  }

  void fail(const std::string& resource, std::uint32_t node) {
    event::ResourceCall call;
    call.request.task = ResourceRequest::Task::kFail;
    call.request.resource = resource;
    call.request.node = base::cat("node", node);
    group_.handle(node, call);
    run();
  }

  std::vector<policy::view::PlannedAction> planned_actions() {
    const auto snapshot =
        cib_model::read_snapshot(group_[1].document().root(), {.now = 1795200000});
    return policy::view::build_view(policy::plan(*snapshot)).planned_actions;
  }

  const Names restart_{"stop web node2", "start web node2"};
  std::string web_ = primitive("web");
  std::string others_;
  std::string constraints_;
};

TEST_F(SlowOperation, DoesNotDelay_TheRecoveryOfAnUnrelatedResource) {
  begin_start();
  fail("web", 2);
  EXPECT_EQ(finished_, restart_);
  release("start slow node3");
  EXPECT_EQ(finished("slow"), Names{"start slow node3"});
  expect_settled();
}

TEST_F(SlowOperation, DoesNotDelay_TheRecoveryFromALostNode) {
  constraints_ = prefer("web", 1, 50);
  begin_start();
  lose_node(2);
  EXPECT_EQ(finished_, Names{"start web node1"});
  release("start slow node3");
  expect_settled();
}

TEST_F(SlowOperation, DoesNotDelay_ANewCoordinator) {
  begin_start();
  restart_controller(1);
  ASSERT_EQ(group_[2].coordinator(), NodeNumber(2));
  fail("web", 2);
  EXPECT_EQ(finished_, restart_);
  release("start slow node3");
  EXPECT_EQ(finished("slow"), Names{"start slow node3"});
  expect_settled();
}

TEST_F(SlowOperation, DoesNotDelay_AResourceOnTheSameSharedBase) {
  others_ = "<clone id='storage'>" + primitive("disk") + "</clone>";
  constraints_ = order("storage", "web") + order("storage", "slow") + colocation("web", "storage") +
                 colocation("slow", "storage") + prefer("web", 1, 50);
  begin_start();
  fail("web", 2);
  EXPECT_EQ(finished_, restart_);
  lose_node(2);
  EXPECT_EQ(finished_.back(), "start web node1");
}

TEST_F(SlowOperation, DoesNotDelay_ASibling_WhenTheirSharedCloneGrows) {
  others_ = "<clone id='storage'>" + primitive("disk") + "</clone>";
  const std::string ties = order("storage", "web") + order("storage", "slow") +
                           colocation("web", "storage") + colocation("slow", "storage");
  constraints_ = ties + prefer("storage", 1, -1000000);
  begin_start();
  constraints_ = ties + prefer("slow", 3);
  apply(primitive("slow"));
  fail("web", 2);
  EXPECT_EQ(finished_, (Names{"start disk node1", "stop web node2", "start web node2"}));
}

TEST_F(SlowOperation, DoesNotDelay_AnotherPrerequisiteOfItsDependent) {
  others_ = primitive("app");
  constraints_ = order("slow", "app") + order("web", "app");
  begin_start();
  fail("web", 2);
  EXPECT_EQ(finished_, restart_);
}

TEST_F(SlowOperation, DoesNotDelay_ARecovery_WhileARemoteNodeIsBeingConnected) {
  apply("");
  hold("start far node3");
  constraints_ = prefer("far", 3);
  apply("<primitive id='far' class='ocf' provider='pacemaker' type='remote'/>");
  finished_.clear();
  fail("web", 2);
  EXPECT_EQ(finished_, restart_);
}

TEST_F(SlowOperation, Delays_TheSameServiceUnderANewName) {
  begin_start();
  constraints_ = prefer("renamed", 1);
  apply(primitive("renamed"));
  EXPECT_EQ(finished_, Names{});
  release("start slow node3");
  EXPECT_EQ(finished("renamed"), Names{"start renamed node1"});
}

TEST_F(SlowOperation, Delays_WhatItDependedOn_AfterItIsDeleted) {
  constraints_ = order("web", "slow");
  begin_stop();
  constraints_ = prefer("web", 1, 500);
  apply("");
  EXPECT_EQ(finished_, Names{});
  release("stop slow node3");
  EXPECT_EQ(finished_, (Names{"stop slow node3", "stop web node2", "start web node1"}));
}

TEST_F(SlowOperation, Delays_AStartThatIsSerializedWithIt) {
  constraints_ = order("web", "slow", "kind='Serialize'");
  begin_start();
  fail("web", 2);
  EXPECT_EQ(finished_, Names{});
}

TEST_F(SlowOperation, DoesNotDelay_TheNextStepOfAnInterruptedChain) {
  others_ = primitive("first") + primitive("second");
  constraints_ = order("first", "second") + prefer("first", 1) + prefer("second", 1);
  hold("start first node1");
  begin_start();
  set_attribute("node1", "load", "1");
  release("start first node1");
  EXPECT_EQ(finished_, (Names{"start first node1", "start second node1"}));
}

TEST_F(SlowOperation, IsNotDisturbed_ByTheEndOfAnEarlierTransitionsOperation) {
  web_ = "<clone id='webs'>" + meta("notify") + primitive("web") + "</clone>";
  begin_start();
  hold("pre-stop web node1");
  fail("web", 2);
  release("start slow node3");
  release("pre-stop web node1");
  EXPECT_EQ(finished("pre-stop web node1").size(), 1U);
  EXPECT_EQ(finished("post-start web node1").size(), 1U);
  expect_settled();
}

TEST_F(SlowOperation, Delays_TheResourceItself) {
  begin_stop();
  constraints_ = prefer("slow", 1);
  apply(primitive("slow"));
  EXPECT_EQ(finished_, Names{});
  release("stop slow node3");
  EXPECT_EQ(finished_, (Names{"stop slow node3", "start slow node1"}));
}

TEST_F(SlowOperation, Delays_TheStopOfWhatItIsOrderedAfter) {
  constraints_ = order("web", "slow");
  begin_stop();
  fail("web", 2);
  EXPECT_EQ(finished_, Names{});
  release("stop slow node3");
  EXPECT_EQ(finished_, (Names{"stop slow node3", "stop web node2", "start web node2"}));
}

TEST_F(SlowOperation, Delays_AResourceThatMustNotShareItsNode) {
  constraints_ = colocation("slow", "web", "-INFINITY");
  begin_stop();
  constraints_ += prefer("web", 3, 500);
  apply(primitive("slow", meta("target-role", "Stopped")));
  EXPECT_EQ(finished_, Names{}) << "web is not even stopped, because its start has to wait";
  release("stop slow node3");
  EXPECT_EQ(finished_, (Names{"stop slow node3", "stop web node2", "start web node3"}));
}

TEST_F(SlowOperation, Delays_ASibling_WhenTheirBaseMustRestart) {
  others_ = primitive("base");
  constraints_ = order("base", "web") + order("base", "slow") + prefer("base", 1);
  begin_start();
  fail("base", 1);
  EXPECT_EQ(finished_, Names{});
  release("start slow node3");
  EXPECT_EQ(finished("web"), restart_);
  EXPECT_EQ(finished("slow"), (Names{"start slow node3", "stop slow node3", "start slow node3"}));
  expect_settled();
}

TEST_F(SlowOperation, Delays_TheOtherInstancesOfAClone) {
  const std::string clone =
      "<clone id='all'>" + meta("clone-max", "1") + primitive("one") + "</clone>";
  configure(clone, prefer("all", 3));
  hold("stop one node3");
  configure(clone, prefer("all", 1));
  set_attribute("node1", "load", "1");
  EXPECT_EQ(finished("node1"), Names{});
  release("stop one node3");
  EXPECT_EQ(finished_.back(), "start one node1");
}

TEST_F(SlowOperation, Delays_AStartThatNeedsItsCapacity) {
  const auto configure_with = [&](const std::string& resources) {
    CibRequest request;
    request.operation = "cib_replace";
    request.section = "configuration";
    request.input = base::cat(
        "<configuration><crm_config><cluster_property_set id='p'><nvpair id='s' "
        "name='placement-strategy' value='utilization'/></cluster_property_set></crm_config>"
        "<nodes><node id='1' uname='node1'/><node id='2' uname='node2'/><node id='3' "
        "uname='node3'>",
        load("node3"), "</node></nodes><resources><primitive id='fencing' class='stonith' ",
        "type='fence_test'/>", resources, "</resources><constraints/></configuration>");
    group_.ask(1, request);
    run();
  };
  configure_with(primitive("slow", load("slow")));
  hold("stop slow node3");
  const std::string stopped = primitive("slow", load("slow") + meta("target-role", "Stopped"));
  configure_with(stopped);
  finished_.clear();
  configure_with(stopped + primitive("web", load("web")) + primitive("light"));
  EXPECT_EQ(finished("web"), Names{});
  EXPECT_EQ(finished("light").size(), 1U);
  release("stop slow node3");
  EXPECT_EQ(finished("web"), Names{"start web node3"});
}

TEST_F(SlowOperation, PlansItsDependentsAgain_WhenItFails) {
  others_ = primitive("app");
  constraints_ = order("slow", "app") + colocation("app", "slow") + prefer("slow", 1, 50);
  begin_start();
  fail("web", 2);
  fail_once("start slow node3");
  release("start slow node3");
  EXPECT_EQ(finished("app"), Names{"start app node1"});
  expect_settled();
}

TEST_F(SlowOperation, KeepsAnOwedRestart_WhileOtherPlansRun) {
  others_ = primitive("app");
  constraints_ = prefer("app", 1);
  apply(primitive("slow", meta("target-role", "Stopped")));
  constraints_ += order("slow", "app", "symmetrical='true'") + prefer("slow", 3);
  hold("stop app node1");
  hold("start slow node3");
  apply(primitive("slow"));
  finished_.clear();
  fail("web", 2);
  EXPECT_EQ(finished_, restart_);
  release("start slow node3");
  release("stop app node1");
  EXPECT_EQ(finished("app"), (Names{"stop app node1", "start app node1"}));
  expect_settled();
}

TEST_F(SlowOperation, IsNamedByTheStatus_ForTheActionsThatWait) {
  others_ = primitive("app");
  constraints_ = order("slow", "app");
  begin_start();
  const auto actions = planned_actions();
  const auto app =
      std::ranges::find_if(actions, [](const auto& each) { return each.resource == "app"; });
  ASSERT_NE(app, actions.end());
  ASSERT_TRUE(app->waits_for);
  EXPECT_EQ(app->waits_for->resource, "slow");
  EXPECT_EQ(app->waits_for->operation, "start");
  EXPECT_EQ(app->waits_for->node, "node3");
}

}  // namespace
}  // namespace systole::crmd
