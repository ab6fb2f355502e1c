// failure-policy=retry over time: the planner against a model of the cluster.
#include <gmock/gmock.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>

#include "crmd/prediction/new_outages.h"
#include "crmd/prediction/prediction.h"
#include "lib/model/carrier.h"
#include "lib/model/failure_policy.h"
#include "tests/unit/crmd/health/judged.h"
#include "tests/unit/policy/cluster.h"

namespace systole::crmd::prediction {
namespace {

using policy::meta;
using policy::primitive;
using policy::view::Health;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

/// The resource "web" is the one that fails. The service "top" prefers node a.
class RetryPolicy : public ::testing::Test {
 protected:
  void configure(const std::string& tag, const std::string& content) {
    use({.resources = base::cat("<", tag, " id='top'>", meta("failure-policy", "retry"), content,
                                "</", tag, ">"),
         .constraints = "<rsc_location id='l' rsc='top' node='a' score='10'/>"});
  }
  void configure_group(const std::string& of_web = "") {
    configure("group", meta("resource-stickiness", "100") +
                           "<primitive id='ip' class='ocf' provider='systole' type='ip'/>" +
                           primitive("web", of_web));
  }
  void use(const policy::Cluster& cluster) {
    model_ = std::make_unique<ClusterModel>(*policy::plan_for(cluster).snapshot);
    wait(0);
  }

  void crash(const std::string& node, const std::string& id = "web",
             const model::Agent& agent = {"ocf", "test", "Agent"}) {
    model_->fail({.node = node,
                  .resource = id,
                  .agent = agent,
                  .operation = "asyncmon",
                  .rc = policy::rc::kGeneric},
                 false);
    count(node, id);
    react();
  }
  void wait(std::int64_t seconds) {
    model::Snapshot later = model_->snapshot();
    later.now += seconds;
    earlier_.push_back(std::exchange(model_, std::make_unique<ClusterModel>(later)));
    react();
  }
  std::int64_t pause() const {
    return (find("top").next_attempt.value_or(view_.time) - view_.time).count();
  }
  policy::view::Resource find(const std::string& id) const {
    return *std::ranges::find(view_.resources, id, &policy::view::Resource::id);
  }
  std::vector<std::string> promoted_on() const {
    for (const auto& each : view_.resources) {
      if (each.agent && each.role == policy::Role::kPromoted) return each.nodes;
    }
    return {};
  }

  std::set<std::string> broken_;  ///< "start a"
  int exit_code_ = policy::rc::kGeneric;
  std::map<std::string, int> streaks_;
  std::set<std::string> touched_;  ///< the resources that had an action
  std::unique_ptr<ClusterModel> model_;
  policy::view::View view_;

 private:
  void count(const std::string& node, const std::string& id) {
    model_->set_attribute(node, model::streak_attribute(id), base::cat(++streaks_[node]));
  }
  void react() {
    Assumptions assumptions;
    assumptions.max_transitions = 20;
    assumptions.failure_of = [&](const model::GraphAction& action) -> std::optional<int> {
      if (action.resource->id != "web" ||
          !broken_.contains(base::cat(action.operation, " ", action.node))) {
        return std::nullopt;
      }
      count(std::string(action.node), "web");
      return exit_code_;
    };
    const Prediction prediction = settle(*model_, assumptions);
    EXPECT_TRUE(prediction.settled);
    view_ = judged(prediction.after);
    for (const Step& step : prediction.steps) touched_.insert(step.configured_id);
  }

  std::vector<std::unique_ptr<ClusterModel>> earlier_;  ///< they own text of the snapshot
};

TEST_F(RetryPolicy, RestartsTwiceAndThenMoves) {
  configure_group();
  for (const char* expected : {"a", "a", "b"}) {
    crash("a");
    EXPECT_THAT(find("top").nodes, ElementsAre(expected));
  }
  wait(59);
  EXPECT_EQ(view_.health, Health::kDegraded);
  wait(240);
  EXPECT_EQ(view_.health, Health::kHealthy);
  EXPECT_THAT(view_.fail_counts, ::testing::SizeIs(1));
  wait(1);
  EXPECT_THAT(view_.fail_counts, IsEmpty());
  EXPECT_THAT(find("web").nodes, ElementsAre("b"));
}

TEST_F(RetryPolicy, IsNotNeeded_ForTheEndOfARecoveredFailure) {
  use({.resources = primitive("web")});
  crash(find("web").nodes.front());
  EXPECT_EQ(view_.health, Health::kDegraded);
  wait(60);
  EXPECT_EQ(view_.health, Health::kHealthy);
  EXPECT_THAT(view_.failures, ::testing::SizeIs(1));
}

TEST_F(RetryPolicy, RestartsTheLastProgramFirst_WhateverTheCheckNames) {
  for (const std::string& named :
       {std::string(), meta("container", "db"), meta("container", "x")}) {
    configure("group", primitive("db") + primitive("web") +
                           "<primitive id='check' class='ocf' provider='systole' type='url'>" +
                           named + "</primitive>");
    touched_.clear();
    crash("a", "check", {"ocf", "systole", "url"});
    EXPECT_THAT(touched_, ElementsAre("check", "web")) << named;
    crash("a", "check", {"ocf", "systole", "url"});
    EXPECT_THAT(touched_, ElementsAre("check", "db", "web")) << named;
    EXPECT_THAT(find("top").nodes, ElementsAre("a"));
    crash("a", "check", {"ocf", "systole", "url"});
    EXPECT_THAT(find("top").nodes, ElementsAre("b"));
    streaks_.clear();
  }
}

TEST(DoubtedCheck, IsProbed_AsAfterAMaintenance) {
  const std::string agent = " id='check' class='ocf' provider='systole' type='url'";
  const policy::Planned planned = policy::plan_for(policy::Cluster{
      .resources = "<group id='top'>" + primitive("web") + "<primitive" + agent + "/></group>",
      .history_b = "<lrm_resource" + agent + " was-active='true'/>"});
  EXPECT_TRUE(planned.does("check_monitor_0", "b"));
  EXPECT_FALSE(planned.does("check_stop_0", "b"));
}

TEST_F(RetryPolicy, TriesAnOptionalMemberWithPauses_AndLeavesTheOthersAlone) {
  broken_ = {"start a", "stop a"};
  configure("group", primitive("db") +
                         primitive("web", meta("optional", "true") + meta("critical", "false") +
                                              "<operations><op id='o' name='stop' "
                                              "interval='0' on-fail='ignore'/></operations>"));
  touched_.clear();
  for (int i = 0; i < 5; ++i) wait(pause());
  EXPECT_GT(pause(), 0);
  broken_.clear();
  wait(pause());
  EXPECT_THAT(find("web").nodes, ElementsAre("a"));
  EXPECT_THAT(touched_, ElementsAre("web"));
}

TEST_F(RetryPolicy, Moves_AfterFailuresOfACheck) {
  configure("group", primitive("web") + primitive("check", meta("container", "web")));
  for (int i = 0; i < 3; ++i) crash("a", "check");
  EXPECT_THAT(find("top").nodes, ElementsAre("b"));
  wait(1000);
  EXPECT_THAT(find("top").nodes, ElementsAre("b"));
}

TEST_F(RetryPolicy, ObeysAnExplicitThresholdAndTimeout) {
  configure_group(meta("migration-threshold", "1") + meta("failure-timeout", "0"));
  crash("a");
  EXPECT_THAT(find("web").nodes, ElementsAre("b"));
  wait(1000);
  EXPECT_EQ(view_.fail_counts.size(), 1U);
}

TEST_F(RetryPolicy, PausesGrowToAMinute_ButStayBelowTheOutage) {
  broken_ = {"start a", "start b"};
  configure_group();
  for (std::int64_t outage = 0; outage < 900;) {
    ASSERT_GE(pause(), 1);
    ASSERT_LE(pause(), std::min<std::int64_t>(60, 1 + outage / 2));
    outage += pause();
    wait(pause());
  }
  EXPECT_EQ(pause(), 60);
  EXPECT_NEAR(streaks_["a"], streaks_["b"], 1);
}

TEST_F(RetryPolicy, FindsTheRepairedNodeAndStays_WhateverTheExitCode) {
  for (const int code : {1, 2, 5, 6}) {
    exit_code_ = code;
    streaks_.clear();
    broken_ = {"start a", "start b"};
    configure_group();
    broken_ = {"start a"};
    wait(1);
    for (const int seconds : {1, 100, 400}) {
      wait(seconds);
      EXPECT_THAT(find("web").nodes, ElementsAre("b")) << code;
      EXPECT_EQ(view_.health, seconds < 400 ? Health::kDegraded : Health::kHealthy) << code;
    }
    EXPECT_THAT(view_.fail_counts, IsEmpty());
  }
}

TEST_F(RetryPolicy, ReturnsToAPreferredNodeWhereTheStartFailed_OnlyAfterACleanup) {
  broken_ = {"start a"};
  configure("group", primitive("web"));
  EXPECT_THAT(view_.problems,
              ::testing::Contains(::testing::Field(&policy::view::Problem::id, "awaits-repair")));
  for (int i = 0; i < 4; ++i) wait(400);
  EXPECT_EQ(streaks_["a"], 1);
  EXPECT_THAT(view_.problems, IsEmpty());
  broken_.clear();
  model_->set_attribute("a", "fail-count-web#start_0", "0");
  wait(0);
  EXPECT_THAT(find("web").nodes, ElementsAre("a"));
}

TEST_F(RetryPolicy, MovesNoWorkingService_WhateverTheColocation) {
  for (const char* colocation :
       {"rsc='web' with-rsc='db' score='INFINITY'", "rsc='web' with-rsc='db' score='500'",
        "rsc='db' with-rsc='web' score='500'", "rsc='db' with-rsc='web' score='-500'",
        "rsc='db' with-rsc='web' score='-INFINITY'", "rsc='db' with-rsc='web' score='0'"}) {
    streaks_.clear();
    broken_ = {"start a", "start b"};
    use({.resources = primitive("db") + primitive("web", meta("failure-policy", "retry")),
         .constraints = base::cat("<rsc_colocation id='c' ", colocation, "/>")});
    touched_.clear();
    for (int i = 0; i < 20; ++i) wait(60);
    EXPECT_THAT(touched_, ElementsAre("web")) << colocation;
  }
}

TEST_F(RetryPolicy, MovesNoWorkingService_ThatPrefersADependentOfTheBrokenOne) {
  use({.resources = primitive("web", meta("failure-policy", "retry")) +
                    primitive("app", meta("resource-stickiness", "1")) +
                    primitive("db", meta("resource-stickiness", "1")),
       .constraints = "<rsc_order id='o' first='web' then='app'/>"
                      "<rsc_colocation id='c' rsc='app' with-rsc='web' score='-INFINITY'/>"
                      "<rsc_colocation id='d' rsc='db' with-rsc='app' score='5000'/>"});
  for (int i = 0; i < 16; ++i) {
    if (i == 8) touched_.clear();
    crash(find("web").nodes.at(0));
    wait(20);
  }
  EXPECT_THAT(touched_, ElementsAre("app", "web"));
}

TEST_F(RetryPolicy, MovesNoWorkingService_AfterOneThatOnlyPrefersIt) {
  use({.resources = primitive("db") + "<group id='top'>" + meta("failure-policy", "retry") +
                    primitive("web") + "</group>",
       .constraints = "<rsc_location id='l' rsc='top' node='a' score='3000'/>"
                      "<rsc_colocation id='c' rsc='top' with-rsc='db' score='5000'/>"});
  touched_.clear();
  for (int i = 0; i < 3; ++i) crash("a");
  wait(1000);
  EXPECT_THAT(find("web").nodes, ElementsAre("b"));
  EXPECT_THAT(touched_, ElementsAre("web"));
}

TEST_F(RetryPolicy, TriesEachNode_IfThePauseExceedsTheFailureTimeout) {
  broken_ = {"start a", "start b"};
  configure("group", primitive("web", meta("failure-timeout", "10s")));
  model::Snapshot later = model_->snapshot();
  later.now += 100;
  later.failure_times["web"] = {{"a", later.now - 20}, {"b", later.now - 40}};
  ClusterModel model(later);
  const Prediction prediction = settle(model, {});
  const auto& resources = prediction.after.resources;
  EXPECT_THAT(std::ranges::find(resources, "web", &policy::view::Resource::id)->nodes,
              ElementsAre("b"));
}

TEST_F(RetryPolicy, DoesNotMoveThePromotedRoleOfAWorkingService) {
  broken_ = {"start a", "start b"};
  use({.resources = "<clone id='all'>" + meta("promotable", "true") + primitive("db") +
                    "</clone><group id='top'>" + meta("failure-policy", "retry") +
                    "<primitive id='ip' class='ocf' provider='systole' type='ip'/>" +
                    primitive("web") + "</group>",
       .constraints = "<rsc_location id='l' rsc='top' node='a' score='3000'/>"
                      "<rsc_colocation id='c' rsc='top' with-rsc='all' with-rsc-role='Promoted' "
                      "score='INFINITY'/>"});
  touched_.clear();
  for (int i = 0; i < 10; ++i) wait(60);
  EXPECT_TRUE(touched_.contains("web"));
  EXPECT_FALSE(touched_.contains("db"));
}

TEST_F(RetryPolicy, Pauses_IgnoreAFailureTimeFromAWrongClock) {
  broken_ = {"start a", "start b"};
  configure_group();
  for (int i = 0; i < 20; ++i) wait(60);
  model::Snapshot ahead = model_->snapshot();
  ahead.now += 3600;
  EXPECT_FALSE(predict(ahead).steps.empty());
  ahead.failure_times["web"] = {{"a", ahead.now}, {"b", ahead.now}};
  EXPECT_TRUE(predict(ahead).steps.empty());
}

TEST_F(RetryPolicy, TriesAtOnce_WhenTheFailCountIsCleared) {
  broken_ = {"start a", "start b"};
  exit_code_ = policy::rc::kNotInstalled;
  configure_group();
  broken_.clear();
  model_->set_attribute("b", "fail-count-web#start_0", "0");
  wait(0);
  EXPECT_THAT(find("web").nodes, ElementsAre("b"));
}

TEST_F(RetryPolicy, NeverForgetsAFailedStop) {
  configure_group();
  broken_ = {"stop a"};
  crash("a");
  broken_.clear();
  wait(10000);
  EXPECT_TRUE(find("web").blocked);
  EXPECT_THAT(find("web").nodes, ElementsAre("a"));
  EXPECT_EQ(pause(), 0);
}

TEST_F(RetryPolicy, ObeysOnFailStop) {
  broken_ = {"start a"};
  configure_group("<operations><op id='s' name='start' interval='0' on-fail='stop'/></operations>");
  EXPECT_EQ(pause(), 0);
  broken_.clear();
  wait(10000);
  EXPECT_THAT(find("web").nodes, IsEmpty());
}

TEST_F(RetryPolicy, DoesNotMoveAnotherServiceForEachAttempt) {
  broken_ = {"start a", "start b"};
  use({.resources = primitive("db", meta("resource-stickiness", "100")) +
                    primitive("web", meta("failure-policy", "retry")),
       .constraints = "<rsc_colocation id='c' rsc='web' with-rsc='db' score='INFINITY'/>"});
  for (int i = 0; i < 4; ++i) wait(10);
  EXPECT_EQ(streaks_["a"], 1);
  EXPECT_EQ(streaks_["b"], 5);
}

TEST_F(RetryPolicy, DoesNotMoveAWorkingMemberForEachAttempt) {
  broken_ = {"start a", "start b"};
  configure("group", meta("resource-stickiness", "100") + primitive("db") + primitive("web"));
  for (int i = 0; i < 4; ++i) wait(10);
  EXPECT_THAT(find("db").nodes, ElementsAre("b"));
  EXPECT_EQ(streaks_["a"], 1);
  EXPECT_EQ(streaks_["b"], 5);
}

TEST_F(RetryPolicy, BringsBackAnInstanceOfAClone) {
  broken_ = {"start b"};
  configure("clone", primitive("web"));
  EXPECT_THAT(find("top").nodes, ElementsAre("a"));
  broken_.clear();
  wait(pause());
  EXPECT_THAT(find("top").nodes, ElementsAre("a", "b"));
}

TEST_F(RetryPolicy, PromotesAFailingInstance_OnlyIfThereIsNoOther) {
  broken_ = {"promote a"};
  configure("clone", meta("promotable", "true") + primitive("web"));
  model_->set_attribute("a", "master-web", "1000");
  broken_.clear();
  wait(10);
  EXPECT_THAT(find("top").nodes, ElementsAre("a", "b"));
  EXPECT_THAT(promoted_on(), ElementsAre("b"));
  model_->set_attribute("b", "standby", "on");
  wait(1);
  EXPECT_THAT(promoted_on(), ElementsAre("a"));
}

TEST_F(RetryPolicy, AwaitsTheCarrier_IfTheStartNeedsNoFencing) {
  broken_ = {"start a", "start b"};
  configure_group();
  broken_.clear();
  for (const char* node : {"a", "b"})
    model_->set_attribute(node, model::kNoCarrierAttribute, "web");
  wait(10);
  EXPECT_THAT(find("web").nodes, IsEmpty());
  model_->set_attribute("a", model::kNoCarrierAttribute, "other");
  wait(0);
  EXPECT_THAT(find("web").nodes, ElementsAre("a"));
}

TEST_F(RetryPolicy, AddressWithoutACarrier_IsDown) {
  configure_group();
  model_->set_attribute("b", model::kNoCarrierAttribute, "ip");
  wait(0);
  EXPECT_EQ(view_.health, Health::kHealthy);
  model_->set_attribute("a", model::kNoCarrierAttribute, "other ip");
  wait(0);
  EXPECT_EQ(view_.health, Health::kDown);
  EXPECT_EQ(view_.problems.at(0).resource, "ip");
}

TEST_F(RetryPolicy, IsNoNewOutage_AlthoughAnAttemptIsDueWithoutTheChange) {
  configure_group();
  broken_ = {"start a", "start b"};
  crash("a");
  const Prediction outcome = predict(model_->snapshot());
  ASSERT_FALSE(outcome.outages.empty());
  model::Snapshot due = model_->snapshot();
  due.now += pause();
  ASSERT_THAT(predict(due).outages, IsEmpty());
  EXPECT_THAT(new_outages(outcome, due), IsEmpty());
}

TEST(NewOutages, LeaveOutAFailedResourceThatEntersMaintenance) {
  const auto objections = [](const std::string& operations) {
    policy::Cluster cluster{.resources = primitive("web"),
                            .history_a = policy::history("web", operations)};
    const auto unchanged = policy::plan_for(cluster);
    cluster.properties = policy::nvpair("maintenance-mode", "true");
    return new_outages(predict(*policy::plan_for(cluster).snapshot), *unchanged.snapshot);
  };
  EXPECT_THAT(objections(policy::done("web", "start", 1, 1)), IsEmpty());
  EXPECT_EQ(objections(policy::done("web", "stop", 1)).size(), 1U);
}

TEST(ServiceHealth, IsNotDown_ForAStoppedFenceDevice) {
  policy::Cluster cluster{
      .resources = primitive("web") + "<primitive id='f' class='stonith' type='fence_x'/>",
      .constraints = "<rsc_location id='l' rsc='f' node='b' score='-INFINITY'/>",
      .attributes_a = policy::nvpair("standby", "on")};
  const auto drained = judged(predict(*policy::plan_for(cluster).snapshot).after);
  EXPECT_EQ(drained.health, Health::kDegraded);
  EXPECT_EQ(drained.problems.size(), 1U);
  cluster.attributes_a = policy::nvpair("fail-count-f#start_0", "INFINITY");
  const auto failed = judged(predict(*policy::plan_for(cluster).snapshot).after);
  EXPECT_EQ(failed.health, Health::kDegraded);
  EXPECT_EQ(failed.problems.at(0).id, "resource-down");
}

}  // namespace
}  // namespace systole::crmd::prediction
