#include "crmd/prediction/prediction.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "lib/cib_model/snapshot_reader.h"
#include "lib/xml/document.h"
#include "policy/render/view_messages.h"
#include "tests/unit/policy/cluster.h"

namespace systole::crmd::prediction {
namespace {

using policy::Cluster;
using policy::done;
using policy::history;
using policy::meta;
using policy::nvpair;
using policy::primitive;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

Prediction predicted(const Cluster& cluster, const Assumptions& assumptions = {}) {
  return predict(*policy::plan_for(cluster).snapshot, assumptions);
}

/// Each step with its reason; "!" marks an interruption.
std::vector<std::string> steps_of(const Prediction& prediction) {
  std::vector<std::string> lines;
  for (const Step& step : prediction.steps) {
    policy::view::PlannedAction action = step.action;
    action.reason.reset();
    lines.push_back((step.interrupts ? "! " : "") + policy::render::action_message(action) + ": " +
                    step.reason);
  }
  return lines;
}

Cluster running_group() {
  Cluster cluster;
  cluster.resources = "<group id='g'>" + primitive("ip") + primitive("web") + "</group>";
  cluster.history_a =
      history("ip", done("ip", "start", 1)) + history("web", done("web", "start", 2));
  return cluster;
}

TEST(Prediction, HasNoSteps_WhenTheClusterHasSettled) {
  const Prediction prediction = predicted(running_group());
  EXPECT_THAT(prediction.steps, IsEmpty());
  EXPECT_THAT(prediction.outages, IsEmpty());
  EXPECT_TRUE(prediction.settled);
}

TEST(Prediction, MovesAGroupInOrder_AndNamesTheCause) {
  Cluster cluster = running_group();
  cluster.attributes_a = nvpair("standby", "on");
  const Prediction prediction = predicted(cluster);
  EXPECT_THAT(steps_of(prediction), ElementsAre("! Move ip from a to b: a is drained",
                                                "! Move web from a to b: a is drained"));
  EXPECT_THAT(prediction.before.resources.at(0).nodes, ElementsAre("a"));
  EXPECT_THAT(prediction.after.resources.at(0).nodes, ElementsAre("b"));
}

TEST(Prediction, StopsAGroupInReverse_AndExplainsTheOutage) {
  Cluster cluster = running_group();
  cluster.attributes_a = nvpair("standby", "on");
  cluster.constraints = "<rsc_location id='ban' rsc='ip' node='b' score='-INFINITY'/>";
  const Prediction prediction = predicted(cluster);
  EXPECT_THAT(steps_of(prediction),
              ElementsAre("! Stop web on a: a is drained", "! Stop ip on a: a is drained"));
  ASSERT_EQ(prediction.outages.size(), 2U);
  EXPECT_EQ(prediction.outages[0].reason, "a is drained; constraint ban bans it from b");
  EXPECT_EQ(prediction.outages[1].cause, OutageCause::kDependency);
  EXPECT_EQ(prediction.outages[1].reason, "it must run with ip");
}

TEST(Prediction, DoesNotCountALiveMigrationAsAnInterruption) {
  Cluster cluster;
  cluster.resources = primitive("vm", meta("allow-migrate", "true"));
  cluster.history_a = history("vm", done("vm", "start", 1));
  cluster.history_b = history("vm", done("vm", "monitor", 1, 7, 7));
  cluster.constraints = "<rsc_location id='l' rsc='vm' node='b' score='10'/>";
  const Prediction prediction = predicted(cluster);
  ASSERT_EQ(prediction.steps.size(), 1U);
  EXPECT_EQ(prediction.steps[0].action.kind, policy::view::ActionKind::kMigrate);
  EXPECT_FALSE(prediction.interrupts());
  EXPECT_THAT(prediction.after.resources.at(0).nodes, ElementsAre("b"));
}

TEST(Prediction, PromotesANewClone_AndSaysThatItGuessed) {
  Cluster cluster;
  cluster.resources = "<clone id='c'>" + meta("promotable", "true") + primitive("db") + "</clone>";
  const Prediction prediction = predicted(cluster);
  ASSERT_EQ(prediction.steps.size(), 3U);
  EXPECT_EQ(prediction.steps[2].action.kind, policy::view::ActionKind::kPromote);
  EXPECT_EQ(prediction.steps[2].configured_id, "db");
  EXPECT_EQ(prediction.steps[2].transition, 2);
  EXPECT_EQ(prediction.caveats.size(), 1U);
}

TEST(Prediction, StartsOnce_WhenAParameterHasAnOddName) {
  Cluster cluster;
  cluster.resources = primitive(
      "web", "<instance_attributes id='p'>" + nvpair("1", "x") + "</instance_attributes>");
  EXPECT_EQ(predicted(cluster).steps.size(), 1U);
}

TEST(Prediction, StopsASurplusInstanceOnce_WhenTheCloneWasGloballyUnique) {
  Cluster cluster;
  cluster.resources = "<clone id='c'>" + meta("clone-max", "1") + primitive("db") + "</clone>";
  cluster.history_a = history("db:0", done("db:0", "start", 1));
  cluster.history_b =
      history("db:1", done("db:1", "monitor", 1, 7, 7)) + history("db:2", done("db:2", "start", 2));
  const Prediction prediction = predicted(cluster);
  EXPECT_TRUE(prediction.settled);
  EXPECT_THAT(steps_of(prediction),
              ElementsAre("! Stop db:1 on b: its clone has too many instances"));
}

TEST(Prediction, NamesTheConstraintBehindAMove) {
  Cluster cluster = running_group();
  cluster.constraints = "<rsc_location id='likes-b' rsc='g' node='b' score='INFINITY'/>";
  EXPECT_EQ(predicted(cluster).steps.at(0).reason, "constraint likes-b prefers b");
}

TEST(Prediction, NamesANewAgentAsTheReasonOfARestart) {
  Cluster cluster;
  cluster.resources = "<primitive id='web' class='ocf' provider='test' type='Other'/>";
  cluster.history_a = history("web", done("web", "start", 1));
  cluster.constraints = "<rsc_location id='l' rsc='web' node='a' score='10'/>";
  EXPECT_THAT(steps_of(predicted(cluster)), ElementsAre("! Restart web on a: its agent changed"));
}

Assumptions start_fails_on_a() {
  return {.failure_of = [](const model::GraphAction& action) {
    return action.operation == "start" && action.node == "a" ? std::optional(1) : std::nullopt;
  }};
}

TEST(Prediction, GoesOnAfterAFailedAction) {
  Cluster cluster;
  cluster.resources = primitive("web");
  const Prediction prediction = predicted(cluster, start_fails_on_a());
  ASSERT_EQ(prediction.steps.size(), 2U);
  EXPECT_TRUE(prediction.steps[0].failed);
  EXPECT_THAT(prediction.after.resources.at(0).nodes, ElementsAre("b"));
}

TEST(Prediction, IsBounded_WhenTheClusterRetriesForever) {
  Cluster cluster;
  cluster.properties = nvpair("start-failure-is-fatal", "false");
  cluster.resources = primitive("web");
  const Prediction prediction = predicted(cluster, start_fails_on_a());
  EXPECT_FALSE(prediction.settled);
  EXPECT_EQ(prediction.transitions, Assumptions().max_transitions);
}

TEST(Prediction, BlamesTheQuorum) {
  Cluster cluster = running_group();
  cluster.quorate = false;
  const Prediction prediction = predicted(cluster);
  ASSERT_EQ(prediction.outages.size(), 2U);
  EXPECT_EQ(prediction.outages[0].cause, OutageCause::kNoQuorum);
}

std::string work_left(const ClusterModel& cluster) {
  std::string text;
  const policy::Plan plan = policy::plan(cluster.snapshot());
  for (const model::Synapse& synapse : plan.graph.synapses) {
    const model::GraphAction& action = synapse.action;
    if (action.kind == model::GraphActionKind::kPseudo) continue;
    text.append(" ").append(action.key).append("@").append(action.node);
  }
  return text;
}

/// PREDICTION_INPUTS names another folder of CIBs to try.
TEST(Prediction, Settles_InEveryScenario) {
  const char* other = std::getenv("PREDICTION_INPUTS");
  int tried = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(
           other != nullptr ? other : SYSTOLE_SOURCE_DIR "/tests/policy/scenarios")) {
    if (entry.path().extension() != ".xml") continue;
    std::ifstream file(entry.path());
    const auto document =
        xml::Document::parse(std::string(std::istreambuf_iterator<char>(file), {}));
    if (!document) continue;
    const auto snapshot =
        cib_model::read_snapshot(document->root(), {.now = 1700000000, .from_file = true});
    if (!snapshot) continue;
    ClusterModel cluster(*snapshot);
    cluster.complete_pending_operations();
    const Prediction prediction = settle(cluster);
    EXPECT_TRUE(prediction.settled) << entry.path() << " goes on with" << work_left(cluster);
    for (const Step& step : prediction.steps) EXPECT_NE(step.reason, "") << entry.path();
    ++tried;
  }
  EXPECT_GT(tried, 100);
}

}  // namespace
}  // namespace systole::crmd::prediction
