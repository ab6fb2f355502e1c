#include <gmock/gmock.h>

#include <algorithm>

#include "agents/native/mirror/control/settings.h"
#include "crmd/admin/change/editing.h"
#include "crmd/admin/cli/emergency/local_tools.h"
#include "lib/base/strings.h"
#include "lib/model/emergency.h"
#include "lib/witness/board.h"
#include "lib/witness/settings.h"
#include "tests/unit/crmd/admin/machines/fault_fixture.h"

namespace systole::crmd::fake {
namespace {

using base::cat;

constexpr const char* kEmergencyStart = "emergency start web --yes";
constexpr const char* kEmergencyStop = "emergency stop --yes";
constexpr const char* kStoredCibPath = "/var/lib/pacemaker/cib/cib.xml";

// The output of `drbdadm get-gi`.
constexpr const char* kCopyOfPrimary = "1:0:0:0:1:1:1:0:0:0:0";
constexpr const char* kCopyOfStandby = "1:0:0:0:1:1:0:0:0:0:0";
constexpr const char* kNewestCopy = "1:0:0:0:1:1:0:0:0:1:0";
constexpr const char* kOutdatedCopy = "1:0:0:0:1:0:0:0:0:0:0";
constexpr const char* kHalfCopy = "1:0:0:0:0:0:0:0:0:0:0";

/// The agents of node1. A member runs while the host's memory has "runs AGENT".
class FakeAgents final : public emergency_command::LocalTools {
 public:
  std::string failing;  ///< such as "start ip"
  Words answering;

 private:
  base::Result<void> run_agent(const ocf::ManualAction& action, base::Milliseconds /*timeout*/,
                               const std::string& /*cib_file*/) override {
    auto& site = static_cast<FakeSite&>(machines::Site::current());
    Facts& memory = site.own().memory;
    const std::string label = cat(action.action, " ", action.agent.type);
    const std::string key = "runs " + action.agent.type;
    if (label == failing || (action.action == "monitor" && !memory.contains(key)))
      return {base::Errc::kIo, label + " has failed"};
    if (action.action == "monitor") return {};
    if (label == "stop mirror" && memory.contains("runs filesystem"))
      return {base::Errc::kBusy, "the device is in use"};
    return site.perform(label, site.own(), [&] {
      memory.erase(label == "stop mirror" ? "role" : key);
      if (action.action == "start") memory[key] = action.resource;
    });
  }
  bool answers(const std::string& host) override { return std::ranges::contains(answering, host); }

  Replacement replacement_{*this};
};

/// The cluster has run the service web. Now it runs nowhere, and node2 is off.
class EmergencyCommands : public FaultFixture {
 protected:
  void SetUp() override {
    given_fenced_pair();
    for (Host* node : {&host("node1"), &host("node2")}) {
      node->memory["disk size"] = "1024";
      for (const std::string& path :
           Words{"/usr/lib/ocf/resource.d/linbit/drbd", "/usr/lib/drbd/crm-fence-peer.sh",
                 std::string(mirror::kProgramPath)})
        node->put(path, "");
    }
    given(cat("service add web --mirror /dev/sdb,/srv/data --address 192.0.2.100 --unit nginx",
              kConsent));
    given(cat("service add cache --unit redis --after web", kConsent));
    given("cluster stop --all --yes");
    for (Host* node : {&host("node1"), &host("node2")}) {
      node->memory.erase("role");
      node->memory["generations"] = node == &host("node1") ? kCopyOfPrimary : kCopyOfStandby;
    }
    host("node2").addresses.clear();
  }

  void switch_node2_on() { host("node2").addresses = {"192.0.2.12"}; }

  void add_witness(const model::WitnessReport& report) {
    host("node1").put(std::string(witness::kSettingsPath), "");
    host("node1").memory["claim report"] = model::to_text(report);
  }

  bool is_blocked() { return !host("node1").tree(std::string(model::kEmergencyFolder)).empty(); }

  enum Refusal : bool { kWithoutForce, kDespiteForce };

  void expect_refusal(Refusal refusal, const std::string& reason) {
    const World before = world();
    const Outcome outcome = run(cat(kEmergencyStart, refusal == kDespiteForce ? " --force" : ""));
    EXPECT_TRUE(refusal == kDespiteForce ? outcome.code >= 64 : outcome.code == 3) << outcome.code;
    EXPECT_THAT(outcome.err, testing::HasSubstr(reason));
    EXPECT_EQ(world(), before);
  }

  /// The position of the first change that mentions each text.
  static std::vector<std::size_t> positions(const Outcome& outcome, const Words& texts) {
    std::vector<std::size_t> found;
    for (const std::string& text : texts) {
      const auto change = std::ranges::find_if(
          outcome.changes, [&](const std::string& each) { return each.contains(text); });
      EXPECT_NE(change, outcome.changes.end()) << text;
      found.push_back(static_cast<std::size_t>(change - outcome.changes.begin()));
    }
    return found;
  }

  FakeAgents& agents() { return agents_; }

 private:
  FakeAgents agents_;
};

TEST_F(EmergencyCommands, StartsInTheSchedulersOrder_AndStopsInReverse) {
  const Outcome started = given(kEmergencyStart);
  EXPECT_TRUE(started.says("Writes are lost only if node2 has served since then"));
  EXPECT_TRUE(std::ranges::is_sorted(positions(
      started, {"web.xml", "set-gi", "primary", "start filesystem", "start ip", "start nginx"})));
  EXPECT_FALSE(host("node1").runs("redis"));
  EXPECT_TRUE(run("cluster start node1").says("systole emergency stop"));
  const Outcome stopped = given(kEmergencyStop);
  EXPECT_TRUE(
      std::ranges::is_sorted(positions(stopped, {"stop nginx", "stop ip", "stop filesystem",
                                                 "stop mirror", "rm -rf", "start corosync"})));
  EXPECT_TRUE(host("node1").runs("pacemaker") && !is_blocked());
  EXPECT_EQ(host("node1").recall("generations"), kNewestCopy);
}

TEST_F(EmergencyCommands, StartSurvivesEachFault) {
  expect_survives_faults(kEmergencyStart, {.is_idempotent = false});
}

TEST_F(EmergencyCommands, StopSurvivesEachFault_AndNeverUnblocksARunningService) {
  given(kEmergencyStart);
  const World running = world();
  const std::size_t changes = given(kEmergencyStop).changes.size();
  for (std::size_t change = 1; change <= changes; ++change) {
    for (const auto kind : {Fault::Kind::kRefused, Fault::Kind::kCutOff}) {
      world() = running;
      run(kEmergencyStop, {kind, change});
      // A cluster that has started runs the mirror itself.
      const Host& node = host("node1");
      const bool is_left = node.memory.contains("runs filesystem") ||
                           (node.memory.contains("role") && !node.runs("pacemaker"));
      EXPECT_TRUE(is_blocked() || !is_left) << change;
      given(kEmergencyStop);
      EXPECT_FALSE(is_blocked() || host("node1").memory.contains("runs ip")) << change;
    }
  }
}

TEST_F(EmergencyCommands, TakesAFailedStartBack) {
  agents().failing = "start ip";
  const Outcome failed = run(kEmergencyStart);
  EXPECT_TRUE(failed.code != 0 && failed.says("may now count as the node with the newest data"));
  const Facts& memory = host("node1").memory;
  EXPECT_FALSE(is_blocked() || memory.contains("role") || memory.contains("runs filesystem"));
}

TEST_F(EmergencyCommands, KeepsTheClusterBlocked_WhileAMemberDoesNotStop) {
  given(kEmergencyStart);
  agents().failing = "stop filesystem";
  EXPECT_NE(run(kEmergencyStop).code, 0);
  EXPECT_TRUE(is_blocked() && !host("node1").runs("pacemaker"));
}

TEST_F(EmergencyCommands, StartsWhatAServiceNeeds_AndKeepsItForAnother) {
  EXPECT_TRUE(std::ranges::is_sorted(
      positions(given("emergency start cache --yes"), {"start nginx", "start redis"})));
  given(kEmergencyStart);
  given("emergency stop cache --yes");
  EXPECT_TRUE(host("node1").runs("nginx") && !host("node1").runs("redis") && is_blocked());
  EXPECT_TRUE(run("emergency stop cache --yes").says("has not started cache"));
}

TEST_F(EmergencyCommands, IgnoresADrainAndAStop) {
  const xml::Document cib = *xml::Document::parse(host("node1").text(kStoredCibPath));
  const xml::Element configuration = cib.root().first_child("configuration");
  for (const xml::Element each : configuration.first_child("nodes").children())
    change::set_value(each, change::kInstance, "standby", "on");
  for (const xml::Element each : configuration.first_child("resources").children())
    change::disable_resource(each);
  change::set_property(configuration, "maintenance-mode", "true");
  host("node1").put(kStoredCibPath, cib.compact());
  given(kEmergencyStart);
  EXPECT_TRUE(host("node1").runs("nginx"));
}

TEST_F(EmergencyCommands, TakesAnotherCib_IfTheStoredOneIsDamaged) {
  const std::string copy = file_with(host("node1").text(kStoredCibPath));
  host("node1").put(kStoredCibPath, "<cib");
  expect_refusal(kDespiteForce, "--xml-file");
  given(cat(kEmergencyStart, " --xml-file ", copy));
  EXPECT_TRUE(host("node1").runs("nginx"));
}

TEST_F(EmergencyCommands, ChangesNothing_WithoutConsentOrAService) {
  const World before = world();
  EXPECT_TRUE(given("emergency start web --dry-run").says("Starting the address 192.0.2.100."));
  EXPECT_TRUE(run("emergency start web").says("use --yes"));
  EXPECT_TRUE(run("emergency start mail --yes").says("no service 'mail'"));
  EXPECT_TRUE(run("emergency start web-nginx --yes").says("name the whole service"));
  EXPECT_TRUE(given(kEmergencyStop).says("No service runs without the cluster"));
  EXPECT_EQ(world(), before);
}

TEST_F(EmergencyCommands, Refuses_WhileTheClusterRunsHere) {
  given("cluster start node1");
  expect_refusal(kDespiteForce, "the cluster runs on this node");
}

TEST_F(EmergencyCommands, Refuses_WhileTheOtherNodeMayServe) {
  agents().answering = {"192.0.2.100"};
  expect_refusal(kWithoutForce, "another machine answers at 192.0.2.100");
  agents().answering = {"192.0.2.12"};
  expect_refusal(kWithoutForce, "node2 is not off");
  switch_node2_on();
  host("node2").memory["generations"] = kNewestCopy;
  expect_refusal(kWithoutForce, "node2 has the newer copy");
  host("node2").memory["role"] = "Primary";
  expect_refusal(kDespiteForce, "node2 still uses its copy");
  host("node2").put(cat(model::kEmergencyFolder, "/web.xml"), "");
  expect_refusal(kDespiteForce, "node2 already runs services");
  host("node2").active.insert("pacemaker.service");
  expect_refusal(kDespiteForce, "the cluster runs on node2");
}

TEST_F(EmergencyCommands, Refuses_ACopyThatIsNotCurrent) {
  host("node1").memory["role"] = "Primary";
  expect_refusal(kDespiteForce, "reboot this node");
  host("node1").memory.erase("role");
  host("node1").memory["generations"] = kHalfCopy;
  expect_refusal(kDespiteForce, "half copied");
  host("node1").memory["generations"] = kOutdatedCopy;
  expect_refusal(kWithoutForce, "is outdated");
  EXPECT_TRUE(given(cat(kEmergencyStart, " --force")).says("All writes since then are lost"));
}

TEST_F(EmergencyCommands, TellsTheWitness_BeforeTheFirstWrite) {
  add_witness({.id = "1"});
  const Outcome started = given(kEmergencyStart);
  EXPECT_TRUE(started.says("has every completed write"));
  EXPECT_TRUE(std::ranges::is_sorted(positions(started, {"take node1 web", "primary"})));
  const std::string board(witness::kBoardPath);
  EXPECT_FALSE(witness::parse_board(host("node1").text(board)).value_or({}).needs_lease("web"));
  given(kEmergencyStop);
  EXPECT_FALSE(host("node1").files.contains(board));
}

TEST_F(EmergencyCommands, OverrulesTheWitness_OnlyWithForce) {
  add_witness({.id = "1", .is_barred = true, .unlisted = "web"});
  expect_refusal(kWithoutForce, "was allowed to go on alone");
  given(cat(kEmergencyStart, " --force"));
  EXPECT_EQ(world().shared["claim"], "force node1 web");
}

TEST_F(EmergencyCommands, WarnsOfASilentWitness) {
  add_witness({.id = "1", .trouble = "silent"});
  EXPECT_TRUE(given(kEmergencyStart).says("could serve old data if it boots alone"));
  EXPECT_FALSE(world().shared.contains("claim"));
}

}  // namespace
}  // namespace systole::crmd::fake
