#include "crmd/admin/machines/running_cluster.h"
#include "lib/base/strings.h"
#include "tests/unit/crmd/admin/machines/fault_fixture.h"

namespace systole::crmd::fake {
namespace {

using base::cat;
using machines::kConfPath;
using machines::kKeyPath;

constexpr const char* kAddLink = "cluster link add node1=203.0.113.11 node2=203.0.113.12";
constexpr const char* kAddNode = "cluster add node3=192.0.2.13";
constexpr const char* kNewAddress = "cluster address node2=192.0.2.22";

class ClusterCommands : public FaultFixture {
 protected:
  /// A failure starts the node again that was being restarted. After a kill, the user has to.
  Expectations with_restarts() {
    return {.after_failure = [this](const Fault& fault, const Outcome&) {
      if (fault.kind == Fault::Kind::kCutOff) given("cluster start --all");
      EXPECT_TRUE(host("node1").runs("pacemaker") && host("node2").runs("pacemaker"));
    }};
  }

  void expect_refusal(const std::string& line, std::string_view reason) {
    const Outcome outcome = run(line);
    EXPECT_NE(outcome.code, 0) << line;
    EXPECT_TRUE(outcome.says(reason)) << outcome.err;
    EXPECT_EQ(outcome.changes, Words());
  }
};

TEST_F(ClusterCommands, Create) {
  expect_survives_faults(kCreate);
}

TEST_F(ClusterCommands, CreateSetsADefaultStickiness_OnlyInANewCluster) {
  const std::string pair = R"(name="resource-stickiness" value="1")";
  given(kCreate);
  ASSERT_TRUE(world().cib.contains(pair)) << world().cib;
  world().cib.replace(world().cib.find(pair), pair.size(),
                      R"(name="resource-stickiness" value="0")");
  expect_unchanged_by(kCreate);
}

TEST_F(ClusterCommands, CreateAvoidsRealTimePriority_ANodeHasOneProcessor) {
  host("node2").memory["one processor"] = "yes";
  given(kCreate);
  for (const char* node : {"node1", "node2"}) {
    const std::string conf = host(node).text("/etc/corosync/corosync.conf");
    EXPECT_NE(conf.find("sched_rr: no"), std::string::npos) << conf;
    EXPECT_NE(conf.find("priority: max"), std::string::npos) << conf;
  }
  expect_unchanged_by(kCreate);
}

TEST_F(ClusterCommands, CreateChoosesTenSeconds_ANodeIsAVirtualMachine) {
  host("node2").memory["virtual machine"] = "yes";
  const Outcome outcome = given(kCreate);
  EXPECT_TRUE(outcome.says("node2 is a virtual machine")) << outcome.out;
  EXPECT_TRUE(outcome.says("To choose another, use --tolerate.")) << outcome.out;
  for (const char* node : {"node1", "node2"})
    EXPECT_NE(host(node).text("/etc/corosync/corosync.conf").find("token: 6667"),
              std::string::npos);
  expect_unchanged_by(kCreate);
}

TEST_F(ClusterCommands, CreateKeepsAGivenTolerance_ANodeIsAVirtualMachine) {
  host("node2").memory["virtual machine"] = "yes";
  EXPECT_FALSE(given(cat(kCreate, " --tolerate 3s")).says("is a virtual machine"));
  EXPECT_NE(host("node1").text("/etc/corosync/corosync.conf").find("token: 2000"),
            std::string::npos);
  expect_unchanged_by(kCreate);
  EXPECT_FALSE(given(kCreate).says("is a virtual machine"));
}

TEST_F(ClusterCommands, CreateAndTuneWithAQuorumDevice) {
  expect_survives_faults(cat(kCreate, " --qdevice node3"));
  expect_survives_faults("cluster tune --tolerate 8s --yes");
}

TEST_F(ClusterCommands, CreateAndAddAcceptWhatLaterCommandsHaveChanged) {
  given(kCreate);
  for (const std::string& later : Words{"cluster tune --tolerate 10s --yes", kAddNode,
                                        cat(kAddLink, " node3=203.0.113.13"), "cluster rekey"}) {
    given(later);
    expect_unchanged_by(kCreate);
  }
  expect_unchanged_by(kAddNode);
  expect_refusal(cat(kCreate, " --name other"), "already belongs to a cluster");
  expect_refusal(cat(kCreate, " --qdevice node3"), "already belongs to a cluster");
}

TEST_F(ClusterCommands, ADryRunHasJson) {
  const Outcome outcome = given(cat(kCreate, " --dry-run"));
  EXPECT_TRUE(outcome.says(R"("corosync_conf": "totem {)")) << outcome.out;
  EXPECT_EQ(outcome.changes, Words());
}

TEST_F(ClusterCommands, AddAndRemove) {
  given_fenced_pair();
  given(cat("service add web --unit nginx", kConsent));
  host("node3").active = host("node3").enabled = {"nginx.service"};
  expect_survives_faults(kAddNode);
  expect_survives_faults(cat("cluster remove node3", kConsent));
}

TEST_F(ClusterCommands, AddKeepsAFileThatNamesItsNode) {
  given_fenced_pair();
  given(cat("service add web --unit nginx", kConsent));
  for (const char* node : {"node1", "node2", "node3"}) {
    host(node).put("/etc/mailname", cat(node, ".example.org\n"));
    host(node).memory["used paths"] = "/etc/mailname";
  }
  EXPECT_TRUE(given(kAddNode).says("/etc/mailname is not copied"));
  EXPECT_EQ(host("node3").text("/etc/mailname"), "node3.example.org\n");
}

TEST_F(ClusterCommands, AddKeepsAFileThatNamesItsNode_AlthoughALongerNameBeginsAlike) {
  given_fenced_pair();
  given(cat("service add web --unit nginx", kConsent));
  for (const char* node : {"node1", "node2", "node3"}) {
    host(node).put("/etc/mailname", cat(node, ".node10.node20.example\n"));
    host(node).memory["used paths"] = "/etc/mailname";
  }
  given(kAddNode);
  EXPECT_EQ(host("node3").text("/etc/mailname"), "node3.node10.node20.example\n");
}

TEST_F(ClusterCommands, AddAndBackupCarryWhatTheSurveyFinds) {
  constexpr const char* kCertificate = "/etc/ssl/web.pem";
  given_fenced_pair();
  given(cat("service add web --unit nginx", kConsent));
  for (const char* node : {"node1", "node2"}) {
    host(node).put(kCertificate, "certificate");
    host(node).memory["used paths"] = kCertificate;
  }
  given(kAddNode);
  EXPECT_EQ(host("node3").text(kCertificate), "certificate");
  host("node2").memory["no observer"] = "yes";
  const std::string backup = file_with(given("backup saved.tar.gz").saved_file);
  for (const char* node : {"node1", "node2"}) host(node).files.erase(kCertificate);
  given(cat("restore ", backup, kConsent));
  EXPECT_EQ(host("node1").text(kCertificate) + host("node2").text(kCertificate),
            "certificatecertificate");
  for (const char* node : {"node1", "node2"}) host(node).put(kCertificate, "renewed");
  given(cat("restore ", backup, kConsent));
  EXPECT_EQ(host("node1").text(kCertificate), "renewed");
}

TEST_F(ClusterCommands, Links) {
  given(kCreate);
  expect_survives_faults(kAddLink);
  expect_survives_faults("cluster link remove 0");
}

TEST_F(ClusterCommands, TuneLengthensTheFenceDelayOnce) {
  world().shared["sbd disk"] = "Timeout (watchdog) : 100\nTimeout (msgwait) : 200\n";
  given_fenced_pair();
  expect_survives_faults("cluster tune --tolerate 20s --yes");
}

TEST_F(ClusterCommands, StopStartAndRestart) {
  given(kCreate);
  for (const char* line :
       {"cluster stop node2", "cluster start node2", "cluster stop --all", "cluster start --all"})
    expect_survives_faults(line);
  expect_survives_faults("cluster restart --rolling", {.is_idempotent = false});
}

TEST_F(ClusterCommands, Unblock) {
  given(kCreate);
  world().shared["waits for all"] = "yes";
  given("cluster stop node2");
  expect_survives_faults("cluster unblock --confirm --yes");
}

TEST_F(ClusterCommands, UnblockWithNames_NeedsEveryAbsentNodeWithoutQuorum) {
  given(cat(kCreate, " node3=192.0.2.13"));
  EXPECT_TRUE(run("cluster unblock --confirm node3 --yes").says("so it is not off"));
  world().shared["waits for all"] = "yes";
  given("cluster stop node2 node3 --force");
  const World before = world();
  for (const auto& [words, error] : {std::pair{"node2", "only with --confirm"},
                                     {"--confirm node7", "no node 'node7'"},
                                     {"--confirm node1", "node1 is this node"},
                                     {"--confirm node2", "also waits for node3"}}) {
    const Outcome outcome = run(cat("cluster unblock --yes ", words));
    EXPECT_TRUE(outcome.code != 0 && outcome.says(error)) << outcome.out << outcome.err;
  }
  EXPECT_EQ(world(), before);
  EXPECT_TRUE(given("cluster unblock --confirm NODE2 node3 --yes --force")
                  .says("goes on without node2, node3"));
}

TEST_F(ClusterCommands, UnblockWithAName_ConfirmsANodeThatHasStoppedCleanly) {
  given(cat(kCreate, " node3=192.0.2.13"));
  given("cluster stop node3");
  EXPECT_TRUE(given("cluster unblock --confirm --yes").says("waits for no absent node"));
  EXPECT_TRUE(given("cluster unblock --confirm node3 --yes").says("Recording that node3 is off"));
}

TEST_F(ClusterCommands, SbdWithADisk) {
  given(kCreate);
  expect_survives_faults(cat("fence add sbd /dev/shared", kConsent), with_restarts());
}

TEST_F(ClusterCommands, SbdWithTheWatchdogAlone) {
  given(cat(kCreate, " node3=192.0.2.13"));
  for (const char* line :
       {"fence add sbd", "cluster tune --tolerate 20s", "cluster tune --tolerate 5s"})
    expect_survives_faults(cat(line, kConsent), with_restarts());
}

TEST_F(ClusterCommands, DestroyAndRestore) {
  given_fenced_pair();
  given(cat("service add web --unit nginx", kConsent));
  const std::string backup = file_with(given("backup saved.tar.gz").saved_file);
  expect_survives_faults("cluster destroy --yes");
  expect_survives_faults(cat("restore ", backup, kConsent));
}

TEST_F(ClusterCommands, RestoreKeepsANewerKey) {
  given(kCreate);
  const std::string restore =
      cat("restore ", file_with(given("backup saved.tar.gz").saved_file), kConsent);
  given("cluster rekey");
  expect_unchanged_by(restore);
  host("node2") = {.addresses = {"192.0.2.12"}};
  settle(world());
  given(restore);
  EXPECT_EQ(host("node2").recall("key"), host("node1").recall("key"));
}

TEST_F(ClusterCommands, Sync) {
  given(kCreate);
  host("node1").put("/srv/site/folder/new", "new");
  host("node1").put("/srv/site/edited", "new");
  host("node2").put("/srv/site/edited", "old");
  host("node2").put("/srv/site/gone", "old");
  expect_survives_faults("sync /srv/site --delete --yes");
}

TEST_F(ClusterCommands, SyncMakesCorosyncLoadItsKey) {
  given(kCreate);
  host("node1").put(kKeyPath, "another key");
  expect_survives_faults(cat("sync ", kKeyPath, " --yes"));
  EXPECT_EQ(host("node2").recall("key"), "another key");
}

TEST_F(ClusterCommands, Rekey) {
  given(kCreate);
  const std::string old = host("node2").recall("key");
  expect_survives_faults("cluster rekey", {.is_idempotent = false});
  EXPECT_NE(host("node2").recall("key"), old);
  EXPECT_EQ(host("node2").recall("key"), host("node1").text(kKeyPath));
  host("node2").addresses.clear();
  expect_refusal("cluster rekey", "no route to host");
}

TEST_F(ClusterCommands, RekeyFailsIfCorosyncRefusesTheReload) {
  given(kCreate);
  for (const char* node : {"node1", "node2"}) {
    std::string& loaded = host(node).memory["conf"];
    loaded.replace(loaded.find(".2.12"), 5, ".2.22");
  }
  const Outcome outcome = run("cluster rekey");
  EXPECT_NE(outcome.code, 0);
  EXPECT_TRUE(outcome.says("Could not reload")) << outcome.out << outcome.err;
}

TEST_F(ClusterCommands, NothingIsReloadedWhileTheKeysDiffer) {
  given(kCreate);
  run("cluster rekey", {Fault::Kind::kCutOff, 2});
  expect_refusal(kAddLink, "first run: systole cluster rekey");
}

TEST_F(ClusterCommands, AddressChangesNothingElseInTheFile) {
  given(kCreate);
  std::string conf = host("node1").text(kConfPath);
  host("node2").addresses.insert("192.0.2.22");
  expect_survives_faults(kNewAddress);
  EXPECT_EQ(host("node2").recall("conf"), conf.replace(conf.find(".2.12"), 5, ".2.22"));
  given(kAddLink);
  expect_survives_faults("cluster address node2=192.0.2.12,203.0.113.12");
}

TEST_F(ClusterCommands, AddressOfAStoppedNodeThatHasLostItsOldOne) {
  given(kCreate);
  given("cluster stop node2");
  host("node2").addresses = {"192.0.2.22"};
  expect_survives_faults(kNewAddress);
  given("cluster start node2");
}

TEST_F(ClusterCommands, AddressRefusesWhatCannotWork) {
  given(kCreate);
  expect_refusal(kNewAddress, "no interface has the address");
  expect_refusal("cluster address node9=192.0.2.22", "has no node");
  expect_refusal("cluster address node2=192.0.2.11", "two nodes have the address");
  expect_refusal("cluster address node2=2001:db8::2", "cannot mix");
  given(kAddLink);
  expect_refusal(kNewAddress, "one for each link");
  host("node2").addresses = {"192.0.2.12", "192.0.2.22"};
  expect_refusal(cat(kNewAddress, ",203.0.113.12"), "would split");
}

}  // namespace
}  // namespace systole::crmd::fake
