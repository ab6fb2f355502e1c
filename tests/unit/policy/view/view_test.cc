#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "policy/view/build_view.h"
#include "tests/unit/crmd/health/judged.h"
#include "tests/unit/policy/cluster.h"

namespace systole::policy::view {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using Fixture = policy::Cluster;

constexpr std::string_view kStateOfB = "uname='b' in_ccm='true' crmd='online' join='member'";
constexpr std::string_view kLostB = "uname='b' in_ccm='false' crmd='offline' join='down'";

/// The plan is destroyed before the view is used.
View view_of(const std::string& xml, const std::vector<NodeStorage>& storage = {}) {
  return judged(build_view(plan_for(xml).plan, storage));
}

std::string replaced(std::string text, std::string_view from, std::string_view to) {
  return text.replace(text.find(from), from.size(), to);
}

std::string at_time(const std::string& operation, const std::string& seconds) {
  return replaced(operation, "/>", " last-rc-change='" + seconds + "'/>");
}

std::string started(const std::string& id) {
  return history(id, done(id, "start", 1));
}

std::string clone_of_db(const std::string& settings = "") {
  return "<clone id='dbs'>" + settings + primitive("db") + "</clone>";
}

Fixture web_on_a() {
  return {.resources = primitive("web"), .history_a = started("web")};
}

std::vector<std::string_view> problem_kinds(const View& view) {
  std::vector<std::string_view> kinds(view.problems.size());
  std::ranges::transform(view.problems, kinds.begin(), &Problem::id);
  return kinds;
}

std::vector<std::string> resource_ids(const View& view) {
  std::vector<std::string> ids(view.resources.size());
  std::ranges::transform(view.resources, ids.begin(), &Resource::id);
  return ids;
}

TEST(View, IsHealthy_WhenEverythingRuns) {
  const View view = view_of(web_on_a().xml());
  EXPECT_EQ(view.health, Health::kHealthy);
  EXPECT_EQ(view.cluster.dc, "a");
  EXPECT_THAT(view.planned_actions, IsEmpty());
  EXPECT_EQ(view.resources.at(0).state, ResourceState::kRunning);
  EXPECT_EQ(view.resources.at(0).agent, "ocf:test:Agent");
  EXPECT_THAT(view.resources.at(0).nodes, ElementsAre("a"));
}

TEST(View, KeepsConfigurationOrder_WhateverThePrioritiesAndNames) {
  const Fixture cluster{.resources = primitive("z") + "<group id='g'>" + primitive("y") +
                                     "</group>" + primitive("first", meta("priority", "9"))};
  const View view = view_of(replaced(cluster.xml(), "<nodes>", "<nodes><node id='c' uname='c'/>"));
  EXPECT_THAT(resource_ids(view), ElementsAre("z", "g", "y", "first"));
  EXPECT_EQ(view.resources.at(2).parent, 1U);
  EXPECT_EQ(view.nodes.at(0).name, "c");
}

TEST(View, IsDown_WhenAResourceHasNotStarted) {
  const View view = view_of(Fixture{.resources = primitive("web")}.xml());
  EXPECT_EQ(view.health, Health::kDown);
  EXPECT_EQ(view.problems.at(0).since, std::nullopt);
  EXPECT_EQ(view.planned_actions.at(0).kind, ActionKind::kStart);
}

TEST(View, IsDown_WhileAResourceStarts) {
  Fixture cluster = web_on_a();
  cluster.history_a =
      history("web", replaced(done("web", "start", -1, 193), "op-status='4'", "op-status='-1'"));
  const View view = view_of(cluster.xml());
  EXPECT_EQ(view.health, Health::kDown);
  EXPECT_EQ(view.resources.at(0).state, ResourceState::kStarting);
  EXPECT_EQ(view.pending_operations.at(0).operation, "start");
}

TEST(View, IsHealthy_WhenResourcesAreStoppedOnPurpose) {
  const Fixture cluster{
      .resources = "<group id='g'>" + primitive("ip", meta("target-role", "Stopped")) +
                   primitive("web") + "</group>" + primitive("db") + primitive("app"),
      .constraints =
          "<rsc_ticket id='t' rsc='db' ticket='site'/>"
          "<rsc_colocation id='c' rsc='app' with-rsc='db' score='INFINITY'/>"};
  const View view = view_of(cluster.xml());
  EXPECT_EQ(view.health, Health::kHealthy);
  EXPECT_EQ(view.resources.at(1).stop_reason, StopReason::kDisabled);
  EXPECT_EQ(view.resources.at(2).stop_reason, StopReason::kDependency);
  EXPECT_EQ(view.resources.at(3).stop_reason, StopReason::kTicket);
  EXPECT_EQ(view.resources.at(4).stop_reason, StopReason::kDependency);
  EXPECT_FALSE(view.tickets.at(0).granted);
}

TEST(View, HasTheFailureAndItsTime) {
  Fixture cluster = web_on_a();
  cluster.history_a = history(
      "web", done("web", "start", 1) + at_time(done("web", "monitor", 2, 7, 0, 10000), "1000"));
  cluster.attributes_a = nvpair("fail-count-web#monitor_10000", "2");
  const View view = view_of(cluster.xml());
  EXPECT_THAT(problem_kinds(view), ElementsAre("resource-down", "operation-failed"));
  EXPECT_EQ(view.problems.at(0).since, Time(std::chrono::seconds(1000)));
  EXPECT_EQ(view.failures.at(0).exit_code, model::ExitCode::kNotRunning);
  EXPECT_EQ(view.failures.at(0).interval, std::chrono::seconds(10));
  EXPECT_EQ(view.fail_counts.at(0).count.value(), 2);
  EXPECT_FALSE(view.fail_counts.at(0).threshold_reached());
  EXPECT_EQ(view.planned_actions.at(0).kind, ActionKind::kRecover);
}

TEST(View, HasTheTimeOfAStop_OnlyIfNoLaterRunIsPossible) {
  Fixture cluster = web_on_a();
  cluster.history_a = history("web", at_time(done("web", "stop", 2), "1000"));
  EXPECT_EQ(view_of(cluster.xml()).resources.at(0).since, Time(std::chrono::seconds(1000)));
  EXPECT_EQ(view_of(replaced(cluster.xml(), kStateOfB, kLostB)).resources.at(0).since,
            std::nullopt);
  cluster.history_b = history("web", at_time(done("web", "monitor", 1, 7, 7), "2000"));
  EXPECT_EQ(view_of(cluster.xml()).resources.at(0).since, std::nullopt);
}

TEST(View, OmitsATime_ThatIsNotADate) {
  Fixture cluster = web_on_a();
  cluster.history_a = history("web", at_time(done("web", "stop", 2), "999999999999999"));
  EXPECT_EQ(view_of(cluster.xml()).resources.at(0).since, std::nullopt);
}

TEST(View, IsDown_WhenTheNodeOfAResourceIsUnclean) {
  const Fixture cluster{.resources = primitive("web"), .history_b = started("web")};
  const View view = view_of(
      replaced(replaced(cluster.xml(), kStateOfB, kLostB), "value='false'", "value='true'"));
  EXPECT_THAT(problem_kinds(view), ElementsAre("resource-down", "no-fence-device", "node-unclean"));
  EXPECT_EQ(view.resources.at(0).state, ResourceState::kUnknown);
  EXPECT_FALSE(view.nodes.at(1).can_be_fenced) << "there is no fence device";
}

TEST(View, ListsFencingFirst) {
  const Fixture cluster{.resources = "<primitive id='power' class='stonith' type='fence_x'/>"};
  const View view = view_of(
      replaced(replaced(cluster.xml(), kStateOfB, kLostB), "value='false'", "value='true'"));
  EXPECT_TRUE(view.nodes.at(1).can_be_fenced);
  EXPECT_EQ(view.planned_actions.at(0).kind, ActionKind::kFence);
  EXPECT_EQ(view.planned_actions.at(0).node, "b");
  EXPECT_EQ(view.planned_actions.at(0).fence_action, "reboot");
}

TEST(View, IsDegraded_WithoutQuorum) {
  Fixture cluster = web_on_a();
  cluster.quorate = false;
  const View view = view_of(cluster.xml());
  EXPECT_THAT(problem_kinds(view), ElementsAre("no-quorum"));
  EXPECT_EQ(view.planned_actions.at(0).kind, ActionKind::kStop);
}

TEST(View, IsDegraded_WhenANodeIsInStandby) {
  Fixture cluster = web_on_a();
  cluster.attributes_a = nvpair("standby", "on");
  const View view = view_of(cluster.xml());
  EXPECT_THAT(problem_kinds(view), ElementsAre("node-standby"));
  EXPECT_EQ(view.planned_actions.at(0).from_node, "a");
  EXPECT_EQ(view.planned_actions.at(0).node, "b");
}

TEST(View, ReportsMaintenanceOnce) {
  Fixture cluster = web_on_a();
  cluster.resources += primitive("stopped-by-hand");
  cluster.properties = nvpair("maintenance-mode", "true");
  EXPECT_THAT(problem_kinds(view_of(cluster.xml())), ElementsAre("cluster-maintenance"));
}

std::string with_fencing(const Fixture& cluster) {
  return replaced(cluster.xml(), nvpair("stonith-enabled", "false"), "");
}

TEST(View, ReportsThatNothingIsManaged_WhenFencingHasNoDevice) {
  const View view = view_of(with_fencing(web_on_a()));
  EXPECT_EQ(view.health, Health::kDegraded);
  EXPECT_THAT(problem_kinds(view), ElementsAre("no-fence-device"));
  EXPECT_FALSE(view.resources.at(0).managed);
}

TEST(View, IsDown_WhenAResourceCannotStartWithoutAFenceDevice) {
  EXPECT_THAT(problem_kinds(view_of(with_fencing({.resources = primitive("web")}))),
              ElementsAre("resource-down", "no-fence-device"));
}

TEST(View, NeedsNoFenceDevice_WithAWatchdog) {
  Fixture cluster = web_on_a();
  cluster.properties = nvpair("have-watchdog", "true");
  EXPECT_EQ(view_of(with_fencing(cluster)).health, Health::kHealthy);
}

TEST(View, ExpectsAFrozenResourceToKeepRunning_WhenItsTicketIsLost) {
  Fixture cluster = web_on_a();
  cluster.resources += primitive("stopped");
  cluster.constraints =
      "<rsc_ticket id='t' rsc='web' ticket='site' loss-policy='freeze'/>"
      "<rsc_ticket id='u' rsc='stopped' ticket='site' loss-policy='freeze'/>";
  const View view = view_of(cluster.xml());
  EXPECT_TRUE(view.resources.at(0).should_run());
  EXPECT_FALSE(view.resources.at(1).should_run());
  EXPECT_THAT(problem_kinds(view), ElementsAre("resource-blocked"));
}

TEST(View, ReportsANodeThatALostTicketFences) {
  Fixture cluster = web_on_a();
  cluster.properties = nvpair("have-watchdog", "true");
  cluster.constraints = "<rsc_ticket id='t' rsc='web' ticket='site' loss-policy='fence'/>";
  const View view = view_of(with_fencing(cluster));
  EXPECT_EQ(view.nodes.at(0).state, NodeState::kUnclean);
  EXPECT_THAT(problem_kinds(view), Contains("node-unclean"));
}

TEST(View, IsDown_WhenAFailedStopBlocksAResource) {
  Fixture cluster = web_on_a();
  cluster.history_a = history("web", done("web", "stop", 2, 1));
  const View view = view_of(cluster.xml());
  EXPECT_EQ(view.health, Health::kDown);
  EXPECT_THAT(problem_kinds(view), Contains("resource-blocked"));
}

TEST(View, ReportsAResourceOnTwoNodes) {
  Fixture cluster = web_on_a();
  cluster.history_b = started("web");
  EXPECT_THAT(problem_kinds(view_of(cluster.xml())), ElementsAre("multiple-active"));
}

TEST(View, IsDegraded_ByStorageNotices) {
  const std::vector<NodeStorage> storage = {{"b", {"/conflict-1"}, "No space left on device"}};
  const View view = view_of(web_on_a().xml(), storage);
  EXPECT_EQ(view.health, Health::kDegraded);
  EXPECT_THAT(problem_kinds(view), ElementsAre("configuration-conflict", "disk-error"));
  EXPECT_THAT(problem_kinds(view_of(replaced(web_on_a().xml(), kStateOfB, kLostB), storage)),
              ElementsAre("node-offline", "configuration-conflict"));
}

TEST(View, JudgesAnAnonymousCloneAsAWhole) {
  Fixture cluster{.resources = clone_of_db()};
  EXPECT_THAT(problem_kinds(view_of(cluster.xml())), ElementsAre("resource-down"));
  cluster.history_a = started("db");
  const View view = view_of(cluster.xml());
  EXPECT_EQ(view.health, Health::kDegraded);
  EXPECT_EQ(view.resources.at(0).state, ResourceState::kPartial);
  EXPECT_THAT(resource_ids(view), ElementsAre("dbs", "db:0", "db:1"));
  cluster.constraints = "<rsc_location id='l' rsc='dbs' node='b' score='-INFINITY'/>";
  EXPECT_EQ(view_of(cluster.xml()).health, Health::kHealthy);
}

TEST(View, IsDown_WhenAUniqueInstanceIsStopped) {
  const Fixture cluster{.resources = clone_of_db(meta("globally-unique", "true")),
                        .history_a = started("db:0")};
  const View view = view_of(cluster.xml());
  EXPECT_THAT(problem_kinds(view), ElementsAre("resource-down"));
  EXPECT_EQ(view.problems.at(0).resource, "db:1");
}

TEST(View, IsDown_UntilAnInstanceIsPromoted) {
  Fixture cluster{.resources = clone_of_db(meta("promotable", "true")),
                  .attributes_a = nvpair("master-db", "10"),
                  .history_a = started("db"),
                  .history_b = started("db")};
  EXPECT_EQ(view_of(cluster.xml()).health, Health::kDown);
  EXPECT_THAT(problem_kinds(view_of(cluster.xml())), ElementsAre("not-promoted"));
  Fixture demoted = cluster;
  demoted.resources = clone_of_db(meta("promotable", "true") + meta("target-role", "Unpromoted"));
  EXPECT_EQ(view_of(demoted.xml()).health, Health::kHealthy);
  cluster.history_a = history("db", done("db", "promote", 2));
  const View view = view_of(cluster.xml());
  // The instance on b has no promotion score.
  EXPECT_EQ(view.health, Health::kDegraded);
  EXPECT_THAT(problem_kinds(view), ElementsAre("no-standby"));
  EXPECT_EQ(view.resources.at(1).role, Role::kPromoted);
  EXPECT_EQ(view.resources.at(2).role, Role::kUnpromoted);
}

TEST(View, CountsTheReplicasOfABundle) {
  const Fixture cluster{.resources = "<bundle id='b'><podman image='i' replicas='2'/></bundle>",
                        .history_a = started("b-podman-0")};
  const View view = view_of(cluster.xml());
  EXPECT_THAT(resource_ids(view), ElementsAre("b", "b-podman-0", "b-podman-1"));
  EXPECT_THAT(problem_kinds(view), ElementsAre("instances-missing"));
  EXPECT_EQ(view.resources.at(2).instance, 1);
}

TEST(View, DoesNotMissTheGuestNodeOfADisabledMachine) {
  Fixture cluster{.resources = primitive("vm", meta("remote-node", "guest"))};
  EXPECT_THAT(problem_kinds(view_of(cluster.xml())), Contains("node-offline"));
  cluster.resources =
      primitive("vm", meta("remote-node", "guest") + meta("target-role", "Stopped"));
  const View view = view_of(cluster.xml());
  EXPECT_EQ(view.nodes.at(2).kind, NodeKind::kGuest);
  EXPECT_EQ(view.health, Health::kHealthy);
}

}  // namespace
}  // namespace systole::policy::view
