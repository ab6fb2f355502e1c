#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "crmd/observer/follow/core/findings.h"
#include "lib/base/strings.h"
#include "tests/unit/crmd/observer/follow/world.h"

namespace systole::observer::follow::sim {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr const char* kConf = "/etc/app.conf";

class Following : public testing::Test {
 protected:
  Following() {
    one.facts.serves = true;
    on_both(kConf, "first");
  }

  void on_both(const std::string& key, const std::string& content, const Version& traits = {}) {
    for (Node* node : {&one, &two}) node->write(key, content, traits);
  }
  void start() {
    world.boot_all();
    world.run(10s);
  }
  /// The report of node2 on a service of node1.
  model::ReadinessReport report(model::ReadinessFindings of_service = {}) {
    model::ReadinessReport all{{}, {{"web", "node1", true, std::move(of_service)}}};
    amend_report(*two.replica, true, world.now, all);
    return all;
  }
  /// The change stays on node1, and the status names both repairs.
  void expect_held(const std::string& key, Reason reason, const std::string& advised) {
    const std::string before = two.content(key);
    world.run(2min);
    EXPECT_EQ(two.content(key), before);
    EXPECT_EQ(two.reason(key), reason);
    EXPECT_EQ(one.reason(key), reason);
    const model::ReadinessFindings findings = report().of_node;
    const auto found = std::ranges::find(findings, key, &model::ReadinessFinding::subject);
    ASSERT_NE(found, findings.end());
    EXPECT_EQ(found->repair, base::cat("systole files keep --from ", advised, " ", key));
    EXPECT_THAT(found->text,
                HasSubstr(base::cat("keep --from ", advised == "node1" ? "node2" : "node1")));
  }

  World world{2, 7};
  Node& one = world[0];
  Node& two = world[1];
};

TEST_F(Following, ChangeFollowsInBothDirections_AfterTheQuietTime) {
  start();
  one.write(kConf, "second");
  world.run(40s);
  EXPECT_EQ(two.content(kConf), "first");
  EXPECT_THAT(report().services[0].gap, HasSubstr("/etc/app.conf on node1 has not followed yet"));
  world.run(10s);
  EXPECT_EQ(two.content(kConf), "second");
  EXPECT_TRUE(report().services[0].is_complete);
  two.write(kConf, "third");
  world.run(50s);
  EXPECT_EQ(one.content(kConf), "third");
  one.write(kConf, "");
  world.run(50s);
  EXPECT_EQ(two.content(kConf), "");
  EXPECT_THAT(world.violations, IsEmpty());
}

TEST_F(Following, StandbyThatOnlyLosesFiles_DeletesNothingOnTheServingNode) {
  on_both("/opt/app/index", "page");
  start();
  two.write("/opt/app", "");
  world.run(2min);
  EXPECT_EQ(one.content("/opt/app/index"), "page");
  const model::ReadinessFindings findings = report().of_node;
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_EQ(findings[0].repair, "systole files keep --from node1 /opt/app");
  // A failover does not make the deletion any better.
  one.change([](NodeFacts& facts) { facts.serves = false; });
  two.change([](NodeFacts& facts) { facts.serves = true; });
  world.run(2min);
  EXPECT_EQ(one.content("/opt/app/index"), "page");
  one.keep({"/opt/app"});
  world.run(1s);
  EXPECT_EQ(two.content("/opt/app/index"), "page");
}

TEST_F(Following, DeploymentOnTheStandby_AlsoDeletesTheOldRelease) {
  on_both("/opt/app/old", "page");
  start();
  two.write("/opt/app/new", "page");
  two.write("/opt/app/old", "");
  world.run(2min);
  EXPECT_THAT(one.installed, ElementsAre("/opt/app/new", "/opt/app/old"));
}

TEST_F(Following, Deployment_ArrivesWholeAndDeletesLast) {
  on_both("/opt/app/old/index", "old");
  start();
  one.write("/opt/app/old", "");
  world.run(30s);
  one.write("/opt/app/new/cache", std::string(kFolder));
  one.write("/opt/app/new/index", std::string(200'000, 'x'));
  world.run(30s);
  EXPECT_THAT(two.installed, IsEmpty());
  world.run(30s);
  EXPECT_THAT(two.installed, ElementsAre("/opt/app/new", "/opt/app/new/cache", "/opt/app/new/index",
                                         "/opt/app/old/index", "/opt/app/old"));
  EXPECT_THAT(world.violations, IsEmpty());
}

TEST_F(Following, ChangeOnBothNodes_IsReportedAndEitherRepairWorks) {
  start();
  one.write(kConf, "mine");
  two.write(kConf, "yours");
  expect_held(kConf, Reason::kConflict, "node1");
  two.keep({kConf});
  world.run(1s);
  EXPECT_EQ(one.content(kConf), "yours");
  EXPECT_THAT(report().of_node, IsEmpty());
}

TEST_F(Following, DifferenceThatANodeHasJustChangedAgain_IsNotReported) {
  start();
  one.write("/etc/sudoers", "for a moment");
  expect_held("/etc/sudoers", Reason::kOwnBehaviour, "node1");
  one.write("/etc/sudoers", "");
  world.run(1s);
  EXPECT_THAT(report().of_node, IsEmpty());
  EXPECT_THAT(one.replica->choose({}), IsEmpty());
}

TEST_F(Following, ConflictOfAnAccount_IsReported) {
  start();
  one.write("user:eve", "1003");
  two.write("user:eve", "1002");
  world.run(2min);
  const model::ReadinessFindings findings = report().of_node;
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_EQ(findings[0].rule, "account-differs");
  EXPECT_EQ(findings[0].repair, "systole files keep --from node1 user:eve");
}

TEST_F(Following, DeletedFileThatComesBackWithItsOldTime_IsReported) {
  start();
  const File file = one.disk.files[kConf];
  one.write(kConf, "");
  world.run(5min);
  one.put_back(kConf, file);
  expect_held(kConf, Reason::kOlder, "node1");
}

TEST_F(Following, KeyOfTheSecondNode_DoesNotReplaceThatOfTheFirst) {
  start();
  one.write("/etc/agent.key", "of node1");
  world.run(2min);
  two.write("/etc/agent.key", "of node2");
  expect_held("/etc/agent.key", Reason::kOwnKey, "node1");
  EXPECT_EQ(one.content("/etc/agent.key"), "of node1");
}

TEST_F(Following, EditThatIsNotRecordedYet_DoesNotUndoALaterRevert) {
  start();
  world.move_to(two, 1);
  for (const char* content : {"second", "first"}) {
    one.write(kConf, content);
    world.run(1min);
  }
  two.write(kConf, "of node2");
  world.move_to(two, 0);
  world.run(2min);
  EXPECT_EQ(one.content(kConf), "first");
  EXPECT_EQ(one.reason(kConf), Reason::kConflict);
}

TEST_F(Following, SameChangeOnBothNodes_IsAnAgreement) {
  start();
  on_both(kConf, "by Ansible");
  world.run(1min);
  two.write(kConf, "by hand");
  world.run(1min);
  EXPECT_EQ(one.content(kConf), "by hand");
}

TEST_F(Following, DeletedFileOfAPackage_AdviceKeepsTheLastCopy) {
  on_both(kConf, "shipped", {.flags = Version::kOwned});
  start();
  one.write(kConf, "");
  expect_held(kConf, Reason::kPackageFileDeleted, "node2");
  one.keep({});
  two.keep({});
  world.run(1s);
  EXPECT_EQ(one.content(kConf), "shipped");
}

TEST_F(Following, MachinesBehaviour_IsCopiedOnlyOnRequest_AndItsIdentityNever) {
  start();
  one.write("/etc/sudoers", "typing error");
  one.write("/etc/hostname", "node1");
  expect_held("/etc/sudoers", Reason::kOwnBehaviour, "node1");
  one.keep({"/"});
  world.run(1s);
  EXPECT_THAT(two.installed, ElementsAre("/etc/sudoers"));
}

TEST_F(Following, FileThatNamesItsNode_IsReportedUntilTheOtherHasItsOwn) {
  start();
  one.write(kConf, "listen node1", {.neutral = "listen", .named_nodes = "node1"});
  expect_held(kConf, Reason::kNamesNode, "node1");
  two.write(kConf, "listen node2", {.neutral = "listen", .named_nodes = "node2"});
  one.write("/etc/peers", "node1 node2", {.named_nodes = "node1 node2"});
  world.run(1min);
  EXPECT_THAT(two.replica->differences(), IsEmpty());
  EXPECT_THAT(two.installed, ElementsAre("/etc/peers"));
}

TEST_F(Following, FileThatIsChangedBackAndForth_StopsFollowing) {
  start();
  for (int round = 0; round < 3; ++round) {
    one.write(kConf, "as node1 wants it");
    world.run(30min);
    two.write(kConf, "first");
    world.run(30min);
  }
  EXPECT_GE(two.reason(kConf), Reason::kRestless);
  EXPECT_LE(one.installed.size() + two.installed.size(), 3U);
}

TEST_F(Following, FileThatNeverRests_DoesNotHoldOthersBack) {
  start();
  one.write(kConf, "second");
  for (int each = 0; each < 32; ++each) {
    one.write("/etc/counter", base::cat(each));
    world.run(10s);
  }
  EXPECT_EQ(two.content(kConf), "second");
}

TEST_F(Following, ChangeWaits_WhileANodeIsFailingOrPaused) {
  start();
  int number = 0;
  const auto expect_wait = [&](Node& node, const std::function<void(NodeFacts&)>& condition) {
    const NodeFacts before = node.facts;
    node.change(condition);
    one.write(kConf, base::cat(++number));
    world.run(2min);
    EXPECT_NE(two.content(kConf), one.content(kConf));
    EXPECT_THAT(report().services[0].gap, HasSubstr("waits because"));
    node.change([&](NodeFacts& facts) { facts = before; });
    world.run(1s);
    EXPECT_EQ(two.content(kConf), one.content(kConf));
  };
  expect_wait(one, [](NodeFacts& facts) { facts.is_failing = true; });
  expect_wait(one, [](NodeFacts& facts) { facts.pause = "is drained"; });
  expect_wait(two, [](NodeFacts& facts) { facts.pause = "is in maintenance"; });
}

TEST_F(Following, ChangeBeforeAFailure_NeverFollows_EvenAfterAFencing) {
  start();
  one.write(kConf, "typing error");
  world.run(5s);
  one.replica->recorder().note_failure();
  world.run(1s);
  one.flushed = one.disk.ledger;
  world.cut_power(one);
  world.boot(one);
  expect_held(kConf, Reason::kSuspect, "node2");
}

TEST_F(Following, BackupDuringAFailure_IsNeverAdvisedAway_AndFollowsAfterTheRecovery) {
  start();
  one.write("/opt/dump", "all orders");
  one.write("/etc/new.conf", "harmless");
  world.run(5s);
  one.replica->recorder().note_failure();
  expect_held("/opt/dump", Reason::kSuspect, "node1");
  expect_held("/etc/new.conf", Reason::kSuspect, "node2");
  one.replica->recorder().note_recovery(world.now);
  world.run(10s);
  EXPECT_THAT(two.installed, ElementsAre("/etc/new.conf", "/opt/dump"));
  EXPECT_THAT(world.violations, IsEmpty());
}

TEST_F(Following, SettingOfAServiceElsewhere_FollowsOnlyAfterThatServiceHasWorkedHere) {
  const std::set<std::string> settings = {kConf, "/etc/app.d/"};
  const auto note = [&](const ServiceSettings::Use& use) {
    one.replica->recorder().note_settings(use, world.now);
  };
  start();
  for (const char* key : {kConf, "/etc/app.d/new.conf", "/etc/other.conf"}) one.write(key, "typo");
  // A node that has just booted learns of the service only after the change.
  world.run(20s);
  note({.here = {}, .elsewhere = settings});
  expect_held(kConf, Reason::kUntested, "node2");
  expect_held("/etc/app.d/new.conf", Reason::kUntested, "node2");
  EXPECT_EQ(two.content("/etc/other.conf"), "typo");
  // The service starts and fails.
  note({.here = settings, .elsewhere = {}});
  world.run(30s);
  note({});
  world.run(2min);
  note({.here = settings, .elsewhere = {}});
  expect_held(kConf, Reason::kUntested, "node2");
  note({.here = settings, .elsewhere = {}});
  world.run(10s);
  EXPECT_EQ(two.content(kConf), "typo");
  EXPECT_EQ(two.content("/etc/app.d/new.conf"), "typo");
  EXPECT_THAT(world.violations, IsEmpty());
}

TEST_F(Following, UntestedSetting_IsNotAdvised_WhateverElseHoldsIt) {
  const std::set<std::string> settings = {"/etc/sudoers"};
  start();
  one.replica->recorder().note_settings({.here = {}, .elsewhere = settings}, world.now);
  one.write("/etc/sudoers", "typo");
  expect_held("/etc/sudoers", Reason::kOwnBehaviour, "node2");
  one.replica->recorder().note_settings({.here = settings, .elsewhere = {}}, world.now);
  world.run(2min);
  one.replica->recorder().note_settings({.here = settings, .elsewhere = {}}, world.now);
  expect_held("/etc/sudoers", Reason::kOwnBehaviour, "node1");
}

TEST_F(Following, Setting_IsHeldAfterABoot_BeforeTheOtherNodeHasDescribedItsService) {
  start();
  one.replica->recorder().note_settings({.here = {kConf}, .elsewhere = {}}, world.now);
  one.flushed = one.disk.ledger;
  world.cut_power(one);
  world.boot(one);
  world.run(10s);
  one.replica->recorder().note_settings({}, world.now);
  one.write(kConf, "typo");
  expect_held(kConf, Reason::kUntested, "node2");
}

TEST_F(Following, Setting_Follows_IfItsServiceLeavesAfterTheChange) {
  start();
  one.replica->recorder().note_settings({.here = {kConf}, .elsewhere = {}}, world.now);
  one.write(kConf, "second");
  world.run(5s);
  one.replica->recorder().note_settings({.here = {}, .elsewhere = {kConf}}, world.now);
  world.run(1min);
  EXPECT_EQ(two.content(kConf), "second");
}

TEST_F(Following, CompiledProgram_FollowsOnlyToTheSameProcessor) {
  on_both("/opt/tool", "for arm", {.flags = Version::kMachineCode});
  two.facts.processor = "aarch64";
  start();
  one.write("/opt/tool", "for x86", {.flags = Version::kMachineCode});
  one.write("/opt/script", "for all");
  world.run(2min);
  one.keep({"/"});
  world.run(2min);
  EXPECT_THAT(two.installed, ElementsAre("/opt/script"));
  one.change([](NodeFacts& facts) { facts.processor = "aarch64"; });
  world.run(1s);
  EXPECT_EQ(two.content("/opt/tool"), "for x86");
}

TEST_F(Following, ClusterThatIsDisabledOnOneNode_AdviceEnablesItAgain) {
  const std::string link = "/etc/systemd/system/multi-user.target.wants/pacemaker.service";
  world.lists.behaviour.emplace_back("/etc/systemd/*.wants");
  on_both(link, "enabled");
  start();
  one.write(link, "");
  expect_held(link, Reason::kOwnBehaviour, "node2");
}

TEST_F(Following, FileOfAPackage_WaitsForTheSameVersion) {
  on_both("/etc/shipped", "1", {.flags = Version::kDefault, .package = "app"});
  one.facts.packages = two.facts.packages = {{"app", "1"}};
  start();
  one.change([](NodeFacts& facts) { facts.packages["app"] = "2"; });
  one.write("/etc/shipped", "2", {.flags = Version::kDefault, .package = "app"});
  world.run(1h);
  EXPECT_EQ(two.content("/etc/shipped"), "1");
  EXPECT_EQ(report(), (model::ReadinessReport{{}, {{"web", "node1", true}}}));
  one.write(kConf, "needs version 2", {.package = "app"});
  world.run(10min);
  expect_held(kConf, Reason::kOtherPackage, "node1");
  two.change([](NodeFacts& facts) { facts.packages["app"] = "2"; });
  world.run(1s);
  EXPECT_EQ(two.content(kConf), "needs version 2");
}

TEST_F(Following, FilesFromABackup_DoNotSpread_NorDoItsDeletions) {
  start();
  const File backup = one.disk.files[kConf];
  world.run(1min);
  one.write(kConf, "second");
  one.write("/etc/new", "new");
  world.run(1min);
  one.put_back(kConf, backup);
  one.put_back("/etc/new", {});
  // On the serving node, this is more likely a rollback.
  expect_held(kConf, Reason::kOlder, "node1");
  one.change([](NodeFacts& facts) { facts.serves = false; });
  expect_held(kConf, Reason::kOlder, "node2");
  expect_held("/etc/new", Reason::kOlder, "node2");
}

TEST_F(Following, NodeThatReturnsToASnapshot_GetsTheLaterVersions) {
  start();
  const Disk snapshot = one.disk;
  for (const char* content : {"second", "third"}) {
    one.write(kConf, content);
    world.run(1min);
  }
  world.cut_power(one);
  one.disk = snapshot;
  start();
  EXPECT_EQ(one.content(kConf), "third");
}

TEST_F(Following, NodeThatHasMissedManyChanges_CatchesUp) {
  start();
  world.move_to(two, 1);
  for (int each = 0; each < 60; ++each) {
    one.write(kConf, base::cat(each));
    world.run(1min);
  }
  world.move_to(two, 0);
  world.run(1s);
  EXPECT_EQ(two.content(kConf), "59");
}

TEST_F(Following, WithoutTheProperty_NodesOnlyReport_AndAcceptedPathsStayQuiet) {
  one.facts.is_on = two.facts.is_on = false;
  one.scope.accepted = two.scope.accepted = "file-differs:/etc/local";
  one.write("/etc/local/own", "mine");
  one.write("/etc/older", "mine");
  start();
  one.write(kConf, "second");
  expect_held(kConf, Reason::kOff, "node1");
  expect_held("/etc/older", Reason::kNeverAgreed, "node1");
  EXPECT_EQ(report().of_node.size(), 2U);
  for (Node* node : {&one, &two}) node->change([](NodeFacts& facts) { facts.is_on = true; });
  world.run(1s);
  EXPECT_THAT(two.installed, ElementsAre(kConf));
}

TEST_F(Following, DataAndUngatedJobs_DoNotFollow) {
  start();
  one.data = {"/opt/upload"};
  one.write("/opt/upload", "picture");
  one.write("/etc/job", "* * * * *", {.flags = Version::kJob});
  world.run(1min);
  one.data.clear();
  one.write("/opt/upload", "a write that the watch has missed");
  world.run(1min);
  one.keep({"/"});
  world.run(1min);
  EXPECT_THAT(two.installed, IsEmpty());
  EXPECT_THAT(report().of_node, IsEmpty());
  // The service's own survey decides whether it matters.
  EXPECT_EQ(report({{"file-differs", "/opt/upload"}, {"file-differs", kConf}})
                .services[0]
                .findings.size(),
            1U);
}

TEST_F(Following, FolderThatReturnsFromAMirror_IsNotDeleted) {
  on_both("/opt/data/table", "rows");
  start();
  for (Node* node : {&one, &two})
    node->replica->recorder().scan({usual_roots(), {}, {"/opt/data"}});
  world.run(1s);
  two.write("/opt/data/table", "");
  for (Node* node : {&one, &two}) node->replica->recorder().scan(node->scope);
  world.run(2min);
  EXPECT_EQ(one.content("/opt/data/table"), "rows");
}

TEST_F(Following, Alignment_MakesTheNewNodeLikeTheOld_ButSparesWhatIsItsOwn) {
  one.write(kConf, "tuned");
  two.write(kConf, "shipped", {.flags = Version::kDefault});
  one.write("/etc/vpn.key", "one");
  two.write("/etc/vpn.key", "two");
  one.write("/opt/app/main", "program");
  one.write("/etc/sudoers", "old rules");
  one.write("/etc/other.conf", "shipped", {.flags = Version::kDefault});
  two.write("/etc/other.conf", "edited");
  two.write("/etc/default-site", "shipped", {.flags = Version::kDefault});
  two.write("/opt/other", "another application");
  start();
  one.replica->align(Alignment::kFill, world.now);
  world.run(1s);
  EXPECT_THAT(two.installed, ElementsAre("/opt/app", kConf, "/opt/app/main"));
  one.replica->align(Alignment::kReplace, world.now);
  world.run(1s);
  EXPECT_THAT(two.installed, ElementsAre("/opt/app", kConf, "/opt/app/main", "/etc/default-site"));
  EXPECT_THAT(one.installed, IsEmpty());
}

}  // namespace
}  // namespace systole::observer::follow::sim
