#include <gmock/gmock.h>

#include "fencing/core/power_on.h"
#include "fencing/core/trust.h"
#include "fencing/core/turn_needs.h"
#include "fencing/core/watchdog.h"
#include "lib/base/strings.h"
#include "tests/unit/fencing/core/fake_cluster.h"

namespace systole::fencing::test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

AgentBehaviour says_off() {
  return {.result = {ExecutionStatus::kError, 2, "off", ""}};
}
AgentBehaviour says(const std::string& error) {
  return {.result = failure(ExecutionStatus::kError, error)};
}
AgentBehaviour says_nothing() {
  return {.duration = 1h};
}

Device network_device(const std::string& agent, const std::string& hosts = "n2") {
  Device device = make_device(agent, hosts);
  device.agent = "fence_" + agent;
  device.parameters.insert({{"ip", "198.51.100.7"}, {"username", "fence"}, {"password", "old"}});
  return device;
}

/// Nodes whose devices are tried in the given order. Two of them take turns.
class DeviceLab {
 public:
  explicit DeviceLab(const std::vector<Device>& devices, unsigned nodes = 2,
                     milliseconds watchdog = 0s)
      : configuration(make_configuration(nodes, devices)) {
    configuration.watchdog_timeout.twice = watchdog > 0s;
    configure_watchdog(configuration, watchdog);
    for (const Device& device : configuration.devices) {
      Level& level = configuration.levels.emplace_back();
      level.target = {.kind = LevelTarget::Kind::kPattern, .name = ".*", .value = {}};
      level.index = static_cast<int>(configuration.levels.size());
      level.devices = {device.id};
    }
    configuration.turn = 15s;
    configuration.needs = turn_needs(configuration, devices);
    cluster.client = "pacemaker-controld.1";
    for (unsigned node = 1; node <= nodes; ++node) {
      cluster.start(node, configuration);
      cluster.state(node).self.incarnation = {.id = name_of(node), .watchdog = watchdog};
      all_.insert(node);
    }
    heal();
    cluster.behave = [this](unsigned node, const RunAgent& run) {
      if (changes_power(run.action))
        shots.push_back(base::cat(name_of(node), " ", run.device, " ", to_string(run.action)));
      return answer(run);
    };
  }

  void pass(milliseconds time) {
    const auto is_over = std::make_shared<bool>(false);
    for (const unsigned node : all_) {
      if (cluster.up(node)) cluster.later(node, time, [is_over] { *is_over = true; });
    }
    while (!*is_over && cluster.step_once()) {
    }
  }

  void split(const std::vector<std::set<unsigned>>& sides) {
    cluster.partition(sides);
    for (const std::set<unsigned>& side : sides) {
      QuorumChanged quorum{2 * side.size() >= all_.size(), all_.size() == 2, {}};
      for (const unsigned node : side) quorum.members.insert(NodeNumber(node));
      for (const unsigned node : side) {
        if (cluster.up(node)) cluster.post(node, quorum);
      }
    }
    pass(0s);
  }

  void heal() { split({all_}); }

  ActionResult monitor(unsigned node = 1) {
    cluster.give(
        node,
        ExecRequested{.token = Token(99), .device = configuration.devices[0].id, .target = {}});
    pass(1s);
    return cluster.exec_replies.empty() ? ActionResult() : cluster.exec_replies.back().result;
  }

  void fence_from(unsigned node, Standing standing = Standing::kServing) {
    cluster.give(node, StandingRead{standing});
    cluster.fence(node, node == 2 ? "n1" : "n2", Action::kReboot, {.lost_contact = true});
  }

  /// The result of the last fencing that has ended after this time.
  ActionResult result_after(milliseconds time) {
    pass(time);
    return cluster.replies.empty() ? ActionResult() : cluster.replies.back().entry.result;
  }

  FakeCluster cluster{1};
  Configuration configuration;
  std::function<AgentBehaviour(const RunAgent&)> answer = [](const RunAgent&) {
    return AgentBehaviour();
  };
  std::vector<std::string> shots;

 private:
  std::set<unsigned> all_;
};

AgentBehaviour status_is_off(const RunAgent& run) {
  return run.action == Action::kStatus ? says_off() : AgentBehaviour();
}

TEST(Trust, NoNodeUsesTheDevice_ItHasCalledAMemberOff) {
  DeviceLab lab({network_device("virsh")}, 3);
  lab.answer = status_is_off;
  lab.monitor(3);
  EXPECT_THAT(lab.monitor(3).reason, HasSubstr("as off while it was running"));
  lab.split({{1, 3}, {2}});
  lab.fence_from(1);
  EXPECT_THAT(lab.result_after(100s).reason, HasSubstr("as off while it was running"));
  EXPECT_THAT(lab.shots, IsEmpty());
  lab.answer = [](const RunAgent&) { return AgentBehaviour(); };
  lab.pass(31s);
  EXPECT_THAT(known_faults(lab.cluster.state(1)), IsEmpty());
}

TEST(Trust, Holds_TheNodeHasLostPowerButIsNotMissedYet) {
  DeviceLab lab({network_device("redfish")});
  lab.answer = status_is_off;
  lab.cluster.hanging = {2};
  EXPECT_TRUE(lab.monitor().ok());
  lab.cluster.crash(2);
  lab.split({{1}});
  lab.fence_from(1);
  EXPECT_TRUE(lab.result_after(1s).ok());
  EXPECT_THAT(lab.shots, ElementsAre("n1 redfish off", "n1 redfish on"));
}

TEST(Trust, TheStatusIsTheProof_AManagementControllerSaysOffInWords) {
  DeviceLab lab({network_device("ipmilan")});
  lab.answer = [](const RunAgent& run) {
    AgentBehaviour behaviour = status_is_off(run);
    behaviour.result.output = "Status: OFF\n";
    return behaviour;
  };
  lab.split({{1}, {2}});
  lab.fence_from(1);
  EXPECT_TRUE(lab.result_after(1s).ok());
  EXPECT_THAT(lab.shots, ElementsAre("n1 ipmilan on"));
}

TEST(Monitor, PassesWithoutAFault_OnlyTheActionStatusIsBroken) {
  DeviceLab lab({network_device("home_made")});
  lab.answer = [](const RunAgent& run) {
    return run.action == Action::kStatus ? says("what?") : AgentBehaviour();
  };
  EXPECT_TRUE(lab.monitor().ok());
  EXPECT_TRUE(lab.monitor().ok());
  EXPECT_THAT(known_faults(lab.cluster.state(1)), IsEmpty());
}

TEST(Monitor, AsksForTheStatusAgain_ItHasFailedOnce) {
  DeviceLab lab({network_device("virsh")});
  lab.answer = [&](const RunAgent& run) {
    return lab.cluster.runs.size() == 1 ? says("busy") : status_is_off(run);
  };
  lab.monitor();
  lab.monitor();
  EXPECT_THAT(faults_value(known_faults(lab.cluster.state(1))), HasSubstr("wrong virsh n2"));
}

TEST(Monitor, Passes_OneLoginFails) {
  DeviceLab lab({network_device("vmware_rest")});
  lab.answer = [&](const RunAgent&) {
    return lab.cluster.runs.size() == 2 ? says("Unable to login") : AgentBehaviour();
  };
  lab.monitor();
  lab.monitor();
  lab.pass(10s);
  ASSERT_THAT(lab.cluster.exec_replies, SizeIs(2));
  EXPECT_TRUE(lab.cluster.exec_replies[1].result.ok());
}

TEST(Trust, NoOutletIsSwitched_TheSecondOfTheLevelIsDistrusted) {
  DeviceLab lab({network_device("apc_snmp"), network_device("eaton_snmp")});
  lab.configuration.levels.pop_back();
  lab.configuration.levels[0].devices = {"eaton_snmp", "apc_snmp"};
  lab.cluster.give(1, ConfigurationChanged{lab.configuration});
  lab.answer = [](const RunAgent& run) {
    return run.device == "apc_snmp" ? status_is_off(run) : AgentBehaviour();
  };
  lab.monitor();
  lab.split({{1}, {2}});
  lab.fence_from(1);
  EXPECT_THAT(lab.result_after(100s).reason, HasSubstr("as off while it was running"));
  EXPECT_THAT(lab.shots, IsEmpty());
}

TEST(Survey, FindsThatThisNodeCannotReachASharedDevice) {
  DeviceLab lab({network_device("pve", "n1 n2")});
  lab.answer = [](const RunAgent&) { return says("No route to host"); };
  lab.cluster.give(2, TimerFired{{.kind = TimerKey::Kind::kSurvey, .operation = {}}});
  lab.pass(1s);
  EXPECT_EQ(faults_value(known_faults(lab.cluster.state(2))), "failing pve n1 No route to host");
}

TEST(Monitor, RecordsAFault_TheDeviceDoesNotKnowTheTarget) {
  DeviceLab lab({network_device("virsh")});
  lab.answer = [](const RunAgent& run) {
    return run.action == Action::kStatus ? says("plug is not available") : AgentBehaviour();
  };
  lab.monitor();
  EXPECT_EQ(faults_value(known_faults(lab.cluster.state(1))),
            "unusable virsh n2 plug is not available");
}

TEST(SuspendedGuest, StaysOff_AndResetsItselfIfSomebodyResumesIt) {
  for (const unsigned nodes : {2U, 3U}) {
    DeviceLab lab({network_device("vmware_rest")}, nodes);
    lab.answer = status_is_off;
    int ends = 0;
    lab.cluster.on_power_off = [&](unsigned) { ++ends; };
    lab.split({nodes == 2 ? std::set{1U} : std::set{1U, 3U}, {2}});
    lab.fence_from(1);
    EXPECT_TRUE(lab.result_after(60s).ok());
    EXPECT_THAT(lab.shots, ElementsAre("n1 vmware_rest off"));
    ends = 0;
    lab.heal();
    lab.pass(1s);
    EXPECT_GT(ends, 0);
  }
}

/// Each node's guest has a libvirt host of its own. The host of n2 calls that guest off.
ActionResult fence_guest_found_off(unsigned nodes, Action action, const AgentBehaviour& other_host,
                                   const std::string& guest_of_n1 = "vm1") {
  Device own = network_device("virsh");
  own.parameters["plug"] = "vm2";
  Device other = network_device("virsh", "n1");
  other.id = "other";
  other.parameters["ip"] = "198.51.100.8";
  other.parameters["plug"] = guest_of_n1;
  DeviceLab lab({own}, nodes);
  for (unsigned node = 1; node <= nodes; ++node)
    lab.cluster.state(node).configuration.libvirt_hosts = {own, other};
  lab.answer = [&](const RunAgent& run) {
    if (run.input.at("ip") == "198.51.100.7") return status_is_off(run);
    EXPECT_EQ(run.action, Action::kStatus);
    EXPECT_EQ(run.input.at("plug"), "vm2");
    return other_host;
  };
  lab.split({nodes == 2 ? std::set{1U} : std::set{1U, 3U}, {2}});
  lab.cluster.fence(1, "n2", action, {.lost_contact = true});
  return lab.result_after(120s);
}

TEST(MigratedGuest, CountsAsOff_OnlyIfEveryKnownHostSaysSo) {
  for (const unsigned nodes : {2U, 3U}) {
    for (const Action action : {Action::kReboot, Action::kOff}) {
      EXPECT_THAT(fence_guest_found_off(nodes, action, {}).reason,
                  HasSubstr("it runs on the host 198.51.100.8"));
      EXPECT_THAT(fence_guest_found_off(nodes, action, says("no route")).reason,
                  HasSubstr("may have moved to the host 198.51.100.8"));
      EXPECT_TRUE(fence_guest_found_off(nodes, action, says_off()).ok());
    }
  }
}

TEST(MigratedGuest, IsNotConfusedWithAnotherNodeOfTheSameName) {
  EXPECT_TRUE(fence_guest_found_off(2, Action::kReboot, {}, "vm2").ok());
}

TEST(FencedBoot, IsLeftAlone_TheNodeHasBootedOrOnlyLostItsStorage) {
  for (const bool has_booted : {true, false}) {
    DeviceLab lab({network_device(has_booted ? "redfish" : "brocade")});
    lab.cluster.on_power_off = [](unsigned) {};
    lab.split({{1}, {2}});
    lab.fence_from(1);
    EXPECT_TRUE(lab.result_after(60s).ok());
    if (has_booted) lab.cluster.state(2).self.incarnation.id = "next";
    lab.cluster.on_power_off = [](unsigned) { ADD_FAILURE(); };
    lab.heal();
    lab.pass(1s);
  }
}

TEST(Logins, StayWithinTheBudget_ThePasswordHasChanged) {
  for (const bool is_fencing : {false, true}) {
    DeviceLab lab({network_device("vmware_rest", "n1 n2")});
    std::vector<milliseconds> failed;
    lab.answer = [&](const RunAgent& run) {
      if (run.input.at("password") == "new") return AgentBehaviour();
      failed.push_back(lab.cluster.now);
      return says("Unable to connect/login to fencing device");
    };
    // The fencer cannot count a login whose monitor it interrupts, so the first one comes earlier.
    lab.monitor();
    if (is_fencing) lab.split({{1}, {2}});
    for (int i = 0; i < 600; ++i) {
      if (is_fencing && lab.cluster.state(1).operations.empty()) lab.fence_from(1);
      lab.monitor(is_fencing ? 1 : 1 + i % 2);
    }
    ASSERT_GT(failed.size(), 4U);
    for (std::size_t i = 4; i < failed.size(); ++i) EXPECT_GT(failed[i] - failed[i - 4], 180s);
    lab.heal();
    lab.monitor();
    lab.configuration.devices[0].parameters["password"] = "new";
    lab.cluster.give(1, ConfigurationChanged{lab.configuration});
    EXPECT_TRUE(lab.monitor().ok());
  }
}

TEST(Logins, TheNodeKeepsItsTurn_OnePollFails) {
  DeviceLab lab({network_device("vmware_rest")});
  lab.answer = [&](const RunAgent&) {
    return lab.cluster.runs.size() == 2 ? says("Unable to login") : AgentBehaviour();
  };
  lab.split({{1}, {2}});
  lab.fence_from(1);
  EXPECT_TRUE(lab.result_after(8s).ok());
}

TEST(OneSession, TheServingNodeFencesInItsFirstTurn) {
  for (const unsigned serving : {1U, 2U}) {
    DeviceLab lab({network_device("apc", "n1 n2")});
    milliseconds busy_until{};
    lab.answer = [&](const RunAgent&) {
      if (lab.cluster.now < busy_until) return says("Unable to connect/login to fencing device");
      busy_until = lab.cluster.now + 4s;
      return AgentBehaviour{.duration = 4s};
    };
    lab.split({{1}, {2}});
    lab.fence_from(3 - serving, Standing::kIdle);
    lab.fence_from(serving);
    EXPECT_TRUE(
        lab.result_after(lab.configuration.schedule().begins(static_cast<int>(serving)) - 1s).ok());
    EXPECT_THAT(lab.shots,
                ElementsAre(name_of(serving) + " apc off", name_of(serving) + " apc on"));
    EXPECT_THAT(lab.cluster.runs, SizeIs(5));
  }
}

TEST(OneSession, IsUsed_ItsMonitorWasRefusedJustBeforeTheSplit) {
  DeviceLab lab({network_device("apc"), network_device("ipmilan")});
  lab.answer = [&](const RunAgent&) {
    return lab.cluster.runs.size() == 1 ? says("Unable to login") : AgentBehaviour();
  };
  lab.monitor();
  lab.split({{1}, {2}});
  lab.fence_from(1);
  lab.pass(30s);
  EXPECT_THAT(lab.shots, ElementsAre("n1 apc off", "n1 apc on"));
}

TEST(OneSession, IsSeldomAsked_ItHasAFault) {
  DeviceLab lab({network_device("apc")});
  lab.answer = status_is_off;
  for (int i = 0; i < 3; ++i) {
    lab.monitor();
    lab.pass(59s);
  }
  EXPECT_EQ(std::ranges::count(lab.cluster.runs, "n1 apc status n2"), 3);
  EXPECT_LE(std::ranges::count(lab.cluster.runs, "n2 apc status n2"), 2);
}

TEST(Levels, KeepTheOrderOfTheTurns_AfterAnyWaitForKdump) {
  for (int wait = 5; wait < 60; wait += 5) {
    Device kdump = network_device("kdump", "n1 n2");
    kdump.parameters.insert({{"timeout", base::cat(wait)}, {"pcmk_reboot_retries", "1"}});
    DeviceLab lab({kdump, network_device("redfish", "n1 n2")});
    lab.answer = [&](const RunAgent& run) {
      return run.device == "kdump" ? AgentBehaviour{wait * 1s, says("no dump").result}
                                   : AgentBehaviour();
    };
    lab.split({{1}, {2}});
    lab.fence_from(1);
    lab.fence_from(2, Standing::kDrained);
    lab.pass(300s);
    EXPECT_TRUE(lab.cluster.up(1) && !lab.cluster.up(2)) << wait;
  }
}

TEST(Levels, TheLastOneActsInTheFirstTurn_TwoOthersAreSilent) {
  DeviceLab lab({network_device("redfish"), network_device("ipmilan"), network_device("apc_snmp")});
  lab.answer = [](const RunAgent& run) {
    return run.device == "apc_snmp" ? AgentBehaviour() : says_nothing();
  };
  lab.monitor();
  lab.split({{1}, {2}});
  lab.fence_from(1);
  EXPECT_TRUE(lab.result_after(17s).ok());
  EXPECT_THAT(lab.shots, ElementsAre("n1 apc_snmp off", "n1 apc_snmp on"));
}

TEST(Levels, TheLimitOfALaterDevice_CountsFromTheSplit) {
  DeviceLab lab({network_device("ipmilan"), network_device("redfish"), network_device("apc_snmp")});
  lab.answer = [](const RunAgent& run) {
    return run.device == "apc_snmp" ? AgentBehaviour() : says_nothing();
  };
  lab.split({{1}, {2}});
  lab.fence_from(1);
  EXPECT_TRUE(lab.result_after(17s).ok());
}

TEST(Levels, ASlowDeviceGetsItsTimeout_TheFallbackHasFailedToo) {
  DeviceLab lab({network_device("ipmilan"), network_device("apc_snmp")}, 3);
  lab.answer = [](const RunAgent& run) {
    return run.device == "ipmilan" ? AgentBehaviour{25s} : says("no route");
  };
  lab.split({{1, 3}, {2}});
  lab.fence_from(1);
  EXPECT_EQ(lab.result_after(17s).reason, "no route");
  lab.fence_from(1);
  EXPECT_TRUE(lab.result_after(26s).ok());
}

TEST(WatchdogRace, EndsTheFencing_TheDeviceHangs) {
  DeviceLab lab({network_device("ipmilan")}, 3, 10s);
  lab.answer = [](const RunAgent&) { return says_nothing(); };
  lab.split({{1, 3}, {2}});
  lab.fence_from(1);
  EXPECT_FALSE(lab.result_after(19s).ok());
  ASSERT_TRUE(lab.result_after(2s).ok());
  EXPECT_EQ(lab.cluster.replies[0].entry.delegate, "n1");
  EXPECT_EQ(lab.cluster.state(3).history, lab.cluster.state(1).history);
}

TEST(WatchdogRace, LetsARebootGoOn_UntilTheTargetRejoins) {
  DeviceLab lab({network_device("ipmilan")}, 3, 10s);
  lab.answer = [](const RunAgent&) { return AgentBehaviour{30s}; };
  lab.split({{1, 3}, {2}});
  lab.fence_from(1);
  EXPECT_TRUE(lab.result_after(21s).ok());
  EXPECT_THAT(lab.cluster.state(1).runs, SizeIs(1));
  lab.heal();
  EXPECT_THAT(lab.cluster.state(1).runs, IsEmpty());
}

TEST(WatchdogRace, SwitchesTheTargetOn_OnlyWhenItsSlowPowerOffHasEnded) {
  for (const char* agent : {"ipmilan", "virsh"}) {
    Device device = network_device(agent);
    device.parameters["pcmk_action_limit"] = "-1";
    DeviceLab lab({device}, 3, 10s);
    lab.answer = [](const RunAgent& run) {
      return run.action == Action::kOff ? AgentBehaviour{30s} : AgentBehaviour();
    };
    lab.split({{1, 3}, {2}});
    lab.fence_from(1);
    EXPECT_TRUE(lab.result_after(21s).ok());
    EXPECT_THAT(lab.shots, SizeIs(1));
    lab.pass(15s);
    EXPECT_THAT(lab.shots, ElementsAre(EndsWith(" off"), EndsWith(" on")));
  }
}

AgentBehaviour slow_power_on(const RunAgent& run) {
  return run.action == Action::kOn ? AgentBehaviour{40s} : AgentBehaviour();
}

TEST(PowerOn, IsNotAwaited_TheControllerRebootsALiveNode) {
  DeviceLab lab({network_device("ipmilan")}, 3);
  lab.answer = slow_power_on;
  lab.split({{1, 3}, {2}});
  lab.fence_from(1);
  ASSERT_TRUE(lab.result_after(5s).ok());
  EXPECT_EQ(lab.cluster.replies[0].entry.action, Action::kReboot);
  EXPECT_THAT(lab.shots, ElementsAre("n1 ipmilan off", "n1 ipmilan on"));
  EXPECT_TRUE(owes_power_on(lab.cluster.state(1)));
  lab.pass(40s);
  EXPECT_FALSE(owes_power_on(lab.cluster.state(1)));
}

TEST(PowerOn, IsNotAwaited_ALevelHasTwoSupplies) {
  DeviceLab lab({network_device("apc_snmp"), network_device("eaton_snmp")}, 3);
  lab.configuration.levels.resize(1);
  lab.configuration.levels[0].devices = {"apc_snmp", "eaton_snmp"};
  for (unsigned node = 1; node <= 3; ++node)
    lab.cluster.give(node, ConfigurationChanged{lab.configuration});
  lab.answer = slow_power_on;
  lab.split({{1, 3}, {2}});
  lab.fence_from(1);
  EXPECT_TRUE(lab.result_after(5s).ok());
  EXPECT_THAT(lab.shots, ElementsAre("n1 apc_snmp off", "n1 eaton_snmp off", "n1 apc_snmp on",
                                     "n1 eaton_snmp on"));
}

TEST(PowerOn, IsLeftOut_ThePowerOffHasFailed) {
  DeviceLab lab({network_device("ipmilan")}, 3);
  lab.answer = [](const RunAgent& run) {
    return run.action == Action::kOff ? says("it stays on") : AgentBehaviour();
  };
  lab.split({{1, 3}, {2}});
  lab.fence_from(1);
  EXPECT_EQ(lab.result_after(60s).reason, "it stays on");
  EXPECT_THAT(lab.shots, testing::Each(EndsWith(" off")));
}

TEST(PowerOn, StaysPartOfTheReboot_ThatIsMoreThanOffAndOn) {
  using Setting = std::pair<std::string, std::string>;
  const std::vector<std::pair<std::string, Setting>> cases = {
      {"ipmilan", {"method", "cycle"}},
      {"ipmilan", {"pcmk_reboot_action", "diag"}},
      {"ipmilan", {"pcmk_off_action", "reboot"}},
      {"virt", {}},
      {"brocade", {}}};
  for (const auto& [agent, setting] : cases) {
    Device device = network_device(agent);
    device.parameters.insert(setting);
    DeviceLab lab({device}, 3);
    lab.split({{1, 3}, {2}});
    lab.fence_from(1);
    EXPECT_TRUE(lab.result_after(5s).ok());
    EXPECT_THAT(lab.shots, ElementsAre("n1 " + agent + " reboot"));
  }
}

TEST(PowerOn, StaysPartOfTheReboot_APersonAsksOrTheTargetFencesItself) {
  DeviceLab person({network_device("ipmilan")}, 3);
  person.cluster.client = "stonith_admin.1";
  person.cluster.fence(1, "n2", Action::kReboot);
  person.pass(5s);
  EXPECT_THAT(person.shots, ElementsAre("n1 ipmilan reboot"));

  DeviceLab alone({network_device("ipmilan", "n1")}, 1);
  alone.cluster.fence(1, "n1", Action::kReboot, {.allow_self = true});
  alone.pass(5s);
  EXPECT_THAT(alone.shots, ElementsAre("n1 ipmilan reboot"));
}

TEST(PowerOn, GivesWay_APersonSwitchesTheTargetOffMeanwhile) {
  for (const milliseconds after : {1s, 3s}) {
    DeviceLab lab({network_device("ipmilan")}, 3);
    lab.answer = [](const RunAgent& run) {
      return run.action == Action::kOff ? AgentBehaviour{2s} : slow_power_on(run);
    };
    lab.split({{1, 3}, {2}});
    lab.fence_from(1);
    lab.pass(after);
    lab.cluster.client = "stonith_admin.1";
    lab.cluster.fence(3, "n2", Action::kOff);
    EXPECT_TRUE(lab.result_after(5s).ok());
    EXPECT_THAT(lab.cluster.replies, SizeIs(2));
    EXPECT_FALSE(owes_power_on(lab.cluster.state(1)));
  }
}

TEST(WatchdogRace, ProvesNothing_TheTargetRejoinsOrQuorumIsLost) {
  using Sides = std::vector<std::set<unsigned>>;
  for (const Sides& sides : {Sides{{1, 2, 3}}, Sides{{1}, {2, 3}}}) {
    DeviceLab lab({network_device("ipmilan")}, 3, 10s);
    lab.answer = [](const RunAgent&) { return says_nothing(); };
    lab.split({{1, 3}, {2}});
    lab.fence_from(1);
    lab.pass(15s);
    lab.split(sides);
    EXPECT_FALSE(lab.result_after(300s).ok());
    EXPECT_TRUE(lab.cluster.up(2));
  }
}

TEST(LateNodes, AreFencedOnlyIfTheyStayAway_QuorumHasJustReturned) {
  for (const unsigned executor : {1U, 3U}) {
    for (const bool returns : {true, false}) {
      DeviceLab lab({network_device("ipmilan")}, 3);
      lab.monitor(executor);
      lab.split({{1}, {2}, {3}});
      lab.pass(10s);
      lab.split({{1, 3}, {2}});
      lab.fence_from(1);
      lab.pass(15s);
      if (returns) lab.heal();
      EXPECT_EQ(lab.result_after(10s).status,
                returns ? ExecutionStatus::kCancelled : ExecutionStatus::kDone);
      EXPECT_EQ(lab.cluster.up(2), returns);
    }
  }
}

}  // namespace

}  // namespace systole::fencing::test
