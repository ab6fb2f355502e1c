#include <gtest/gtest.h>

#include <gmock/gmock.h>

#include "crmd/admin/cli/check/fixes.h"
#include "lib/base/shell_quote.h"
#include "tests/unit/crmd/admin/cli/check/example.h"

namespace systole::crmd::check_command {
namespace {

class Rules : public testing::Test, public Example {};

TEST_F(Rules, FencingDisabled) {
  EXPECT_EQ(found(), "");
  properties = "stonith-enabled=false";
  EXPECT_EQ(found(), "fencing-disabled");
}

TEST_F(Rules, NodeWithoutFencing_NoDeviceOrOnlyItsOwn) {
  constraints = "<rsc_location id='l' rsc='fb' node='b' score='-INFINITY'/>";
  EXPECT_EQ(found(), "");
  constraints = "<rsc_location id='l' rsc='fb' node='a' score='-INFINITY'/>";
  EXPECT_EQ(found(), "node-without-fencing:b");
  constraints = "";
  devices = device("fa", "pcmk_host_map=A:1");
  EXPECT_EQ(found(), "node-without-fencing:b");
  devices = device("any", "pcmk_delay_max=5");
  EXPECT_EQ(found(), "");
}

TEST_F(Rules, NodeWithoutFencing_LevelsAndRemoteNodes) {
  const std::string level = "<fencing-level id='l1' index='1' target='b' devices='fb,gone'/>";
  sections = cat("<fencing-topology>", level, "</fencing-topology>");
  EXPECT_EQ(found(), "node-without-fencing:b");
  sections = cat("<fencing-topology>", level,
                 "<fencing-level id='l2' index='2' target='b' devices='fb'/></fencing-topology>");
  EXPECT_EQ(found(), "");
  resources = primitive("far", "ocf:pacemaker:remote") +
              primitive("vm", "ocf:test:vm", "", kMonitor, "remote-node=guest");
  EXPECT_EQ(found(), "node-without-fencing:far");
}

TEST_F(Rules, TicketWait_MustExceedTheStopTimeouts) {
  resources = cat("<group id='site'>",
                  primitive("web", "ocf:test:web", "port=80",
                            cat(kMonitor, "<op id='%-s' name='stop' interval='0' timeout='90s'/>")),
                  "</group>");
  constraints = "<rsc_ticket id='t' rsc='site' ticket='web' loss-policy='stop'/>";
  const auto with = [this](std::string_view booth_conf) {
    ticket_waits = read_ticket_waits(booth_conf);
    return found();
  };
  EXPECT_EQ(with("ticket = web\n  expire = 60\n"), "ticket-wait-short:web");
  EXPECT_EQ(with("ticket=\"web\"\r\n acquire-after=90000ms # short\r\n"), "ticket-wait-short:web");
  EXPECT_EQ(with("ticket = web\nacquire-after = 120\nticket = other\nacquire-after = 1"), "");
  EXPECT_EQ(with("ticket = __defaults__\nacquire-after = 120\nticket = web"), "");
  EXPECT_EQ(with(""), "");
}

TEST_F(Rules, FenceRace_UnlessADelayDecides) {
  const auto with = [this](std::string_view parameters) {
    devices = device("f", cat("pcmk_host_list=a,b ", parameters));
    return found();
  };
  EXPECT_EQ(with(""), "") << "the nodes take turns by default";
  properties = "two-node-fencing-delay=0";
  EXPECT_EQ(with(""), "fence-race");
  EXPECT_EQ(with("pcmk_delay_base=5"), "fence-race");
  EXPECT_EQ(with("pcmk_delay_base=9 pcmk_delay_max=5"), "fence-race");
  EXPECT_EQ(with("pcmk_delay_base=a:5"), "fence-delay-short");
  EXPECT_EQ(with("pcmk_delay_base=a:15"), "");
  EXPECT_EQ(with("pcmk_delay_max=10"), "");
  properties = "two-node-fencing-delay=1";
  EXPECT_EQ(with(""), "fence-delay-short");
  properties = "two-node-fencing-delay=5";
  EXPECT_EQ(with(""), "");
  properties = "two-node-fencing-delay=0 priority-fencing-delay=15";
  EXPECT_EQ(with(""), "fence-race");
  resources = primitive("web", "ocf:test:web", "port=80", kMonitor, "priority=1");
  EXPECT_EQ(with(""), "");
  properties = "";
  corosync.two_node = false;
  corosync.device = {.model = "net", .host = {}, .votes = 1, .tie_breaker = {}};
  EXPECT_EQ(with(""), "vote-ignores-service");
  corosync.device = {.model = "net", .host = {}, .votes = 1, .tie_breaker = {}, .heuristics = true};
  EXPECT_EQ(with(""), "");
}

TEST_F(Rules, QuorumIgnored_AndTwoNodesWithoutQuorum) {
  properties = "no-quorum-policy=freeze";
  EXPECT_EQ(found(), "");
  corosync.two_node = false;
  EXPECT_EQ(found(), "two-node-quorum");
  properties = "no-quorum-policy=ignore";
  EXPECT_EQ(found(), "quorum-ignored");
}

TEST_F(Rules, SingleLink) {
  corosync.nodes[1].links.erase(1);
  EXPECT_EQ(found(), "single-link");
  corosync.nodes.erase(corosync.nodes.begin());
  EXPECT_EQ(found(), "");
}

TEST_F(Rules, ConsensusShort_DependsOnTheNumberOfNodes) {
  corosync.token = 2800ms;
  corosync.consensus = 200ms;
  EXPECT_EQ(found(), "consensus-short");
  EXPECT_EQ(with_facts(find_short_consensus).at(0).commands.at(0),
            "systole cluster tune --tolerate 3s");
  corosync.consensus = 1000ms;
  EXPECT_EQ(found(), "");
  corosync.nodes.push_back({3, "c", 1, {{0, "c0"}, {1, "c1"}}});
  EXPECT_EQ(with_facts(find_short_consensus).size(), 1U);
  corosync.consensus = 3360ms;
  EXPECT_EQ(with_facts(find_short_consensus).size(), 0U);
}

TEST_F(Rules, NearMiss_FromHalfOfThePresentLimit) {
  silence = facts::SurvivedSilence{{}, {history::NearMiss::Kind::kTokenDelay, "a", 3200ms, 2200ms}};
  EXPECT_EQ(found(), "");
  silence->miss.silence = 3300ms;
  EXPECT_EQ(found(), "near-miss");
}

class SilenceAboveTolerance : public Rules {
 protected:
  using Change = history::NodeChange;

  SilenceAboveTolerance() {
    properties = "fence-witness=https://192.0.2.30";
    corosync.token = 2s;
    corosync.consensus = 1s;
    record(100s,
           Change{.kind = Change::Kind::kLost, .node = "a", .detection = 3s, .members = {"b"}});
  }

  /// The command of the finding, or nothing.
  std::string advice() const {
    const Findings findings = with_facts(find_silence_above_tolerance);
    return findings.empty() ? "" : findings.front().commands.front();
  }
};

TEST_F(SilenceAboveTolerance, IsFound_UntilTheToleranceCoversIt) {
  record(104s, Change{.kind = Change::Kind::kJoined, .node = "a"});
  EXPECT_EQ(advice(), "systole cluster tune --tolerate 9s");
  corosync.token = 8s;
  EXPECT_EQ(advice(), "");
}

TEST_F(SilenceAboveTolerance, IsFound_IfOnlyARollCallShowsTheReturn) {
  record(101s, history::RollCall{true, {"b"}});
  record(104s, history::RollCall{true, {"a", "b"}});
  EXPECT_EQ(advice(), "systole cluster tune --tolerate 9s");
}

TEST_F(SilenceAboveTolerance, IsNotFound_WithoutAWitness) {
  record(104s, Change{.kind = Change::Kind::kJoined, .node = "a"});
  properties.clear();
  EXPECT_EQ(advice(), "");
}

TEST_F(SilenceAboveTolerance, IsNotFound_IfEitherNodeWasFenced) {
  record(101s, history::Fencing{"b", "reboot", "a", "a", "c", true});
  record(104s, Change{.kind = Change::Kind::kJoined, .node = "a"});
  EXPECT_EQ(advice(), "");
}

TEST_F(SilenceAboveTolerance, IsNotFound_AfterALongOutage) {
  record(160s, Change{.kind = Change::Kind::kJoined, .node = "a"});
  EXPECT_EQ(advice(), "");
}

TEST_F(Rules, NoStickiness_OnlyForServicesThatCanBeBalanced) {
  sticky = false;
  EXPECT_EQ(found(), "");
  resources += primitive("mail", "ocf:test:web", "port=25");
  EXPECT_EQ(found(), "no-stickiness");
  constraints = "<rsc_colocation id='c' rsc='mail' with-rsc='web' score='INFINITY'/>";
  EXPECT_EQ(found(), "");
  constraints =
      "<rsc_location id='l' rsc='mail' node='a' score='5'/>"
      "<rsc_location id='m' rsc='web' node='b' score='5'/>";
  EXPECT_EQ(found(), "");
  constraints = "";
  sections = cat("<rsc_defaults>", pairs("meta_attributes", "d", "resource-stickiness=0"),
                 "</rsc_defaults>");
  EXPECT_EQ(found(), "");
}

TEST_F(Rules, WatchdogTimeouts) {
  use_watchdog("70", 35s);
  EXPECT_EQ(found(), "");
  use_watchdog("-1", 35s);
  EXPECT_EQ(found(), "");
  use_watchdog("69", 35s);
  EXPECT_EQ(found(), "watchdog-timeout-short");
  use_watchdog("70", 30s);
  EXPECT_EQ(found(), "");
  use_watchdog("70", 29s);
  EXPECT_EQ(found(), "sbd-qdevice-timeout");
}

TEST_F(Rules, WatchdogUnusable) {
  const std::string unusable = "node-without-fencing:a node-without-fencing:b watchdog-unusable";
  use_watchdog("70", 35s);
  corosync = two_nodes();
  EXPECT_EQ(found(), unusable);
  use_watchdog("70", 35s);
  sbd.emplace().devices = {"/dev/disk"};
  EXPECT_EQ(found(), unusable);
  use_watchdog("70", 35s);
  properties = "have-watchdog=false stonith-watchdog-timeout=70";
  EXPECT_EQ(found(), unusable);
  properties = "stonith-watchdog-timeout=70";
  EXPECT_EQ(found(), "");
  sbd = facts::SbdSettings{{}, "/dev/null", 35s, {}};
  EXPECT_EQ(found(), unusable);
  sbd = facts::parse_sbd_settings("SBD_WATCHDOG_TIMEOUT=35\nSBD_PACEMAKER=no").value();
  EXPECT_EQ(found(), unusable);
}

TEST_F(Rules, WatchdogUnusable_OnlyWhereTheFencerDistrustsTheQuorum) {
  using testing::HasSubstr;
  use_watchdog("70", 35s);
  corosync_conf::Settings settings = two_nodes();
  settings.auto_tie_breaker.emplace();
  corosync = settings;
  EXPECT_THAT(found(), testing::Not(HasSubstr("watchdog-unusable"))) << "Corosync drops two_node";
  settings.last_man_standing = true;
  corosync = settings;
  EXPECT_THAT(found(), HasSubstr("node-without-fencing:a node-without-fencing:b"));
  EXPECT_THAT(found(), HasSubstr("watchdog-unusable"));
}

TEST_F(Rules, SbdDisks_MsgwaitAndFenceTimeout) {
  devices = device("sbd", "pcmk_delay_max=10", "fence_sbd");
  const auto with = [this](Milliseconds watchdog, Milliseconds msgwait) {
    sbd = facts::SbdSettings{{"/dev/d"}, "/dev/watchdog", 5s, {{"/dev/d", watchdog, msgwait}}};
    return found();
  };
  EXPECT_EQ(with(25s, 50s), "");
  EXPECT_EQ(with(25s, 49s), "sbd-msgwait-short:/dev/d");
  EXPECT_EQ(with(25s, 51s), "fence-timeout-short:sbd");
  devices = device("sbd", "pcmk_delay_max=10 pcmk_reboot_timeout=120", "fence_sbd");
  EXPECT_EQ(with(25s, 51s), "");
}

TEST_F(Rules, FenceTimeoutShort_TheAgentsOwnWaits) {
  devices =
      device("fa", "pcmk_host_list=a delay=30 power_wait=30") + device("fb", "pcmk_host_list=b");
  EXPECT_EQ(found(), "fence-timeout-short:fa");
  properties = "stonith-timeout=90";
  EXPECT_EQ(found(), "");
}

TEST_F(Rules, NoMonitor) {
  for (const char* op : {"", "<op id='m' name='monitor' interval='0'/>",
                         "<op id='m' name='monitor' interval='5s' enabled='false'/>",
                         "<op id='m' name='monitor' interval='5s' role='Stopped'/>"}) {
    resources = cat("<clone id='c'>", primitive("web", "ocf:test:web", "port=80", op), "</clone>");
    EXPECT_EQ(found(), "no-monitor:web") << op;
  }
  resources = cat("<clone id='c'>", primitive("web", "ocf:test:web", "port=80"), "</clone>");
  EXPECT_EQ(found(), "");
}

TEST_F(Rules, NoRoleMonitor) {
  const auto with = [this](std::string_view operations) {
    resources = promotable("c", primitive("db", "ocf:test:db", "", operations));
    return found();
  };
  EXPECT_EQ(with(kRoleMonitors), "");
  EXPECT_EQ(with(kMonitor), "no-role-monitor:db");
  EXPECT_EQ(with("<op id='p' name='monitor' interval='9s' role='Master'/>"), "no-role-monitor:db");
  EXPECT_EQ(with(cat(kMonitor, "<op id='p' name='monitor' interval='10s' role='Promoted'/>")),
            "no-role-monitor:db");
}

TEST_F(Rules, TimeoutBelowAdvice_OnlyOperationsThatRun) {
  agent.actions = {{.name = "promote", .timeout = 90s}, {.name = "migrate_to", .timeout = 90s}};
  EXPECT_EQ(found(), "");
  agent.actions.push_back({.name = "stop", .timeout = 60s});
  EXPECT_EQ(found(), "timeout-below-advice:web");
  sections = cat("<op_defaults>", pairs("meta_attributes", "od", "timeout=1min"), "</op_defaults>");
  EXPECT_EQ(found(), "");
}

TEST_F(Rules, TimeoutNearDuration_InTheHistory) {
  record(1s, history::Action{"a", "web", "stop", 0s, 14900ms});
  record(2s, history::Action{"a", "web", "stop", 0s, 20s, 1, 2, true});
  EXPECT_EQ(found(), "");
  record(3s, history::Action{"a", "web", "stop", 0s, 15s});
  record(4s, history::Action{"a", "web", "stop", 0s, 1s});
  EXPECT_EQ(found(), "timeout-near-duration:web");
}

TEST_F(Rules, Parameters_UnknownAndMissing) {
  resources = primitive("web", "ocf:test:web", "port=80 trace_ra=1 config_file=x");
  EXPECT_EQ(found(), "");
  resources = primitive("web", "ocf:test:web", "prot=80");
  EXPECT_EQ(found(), "missing-parameter:web unknown-parameter:web");
  resources = cat("<group id='g'>", pairs("instance_attributes", "gp", "port=80 other=1"),
                  primitive("web", "ocf:test:web"), "</group>");
  EXPECT_EQ(found(), "");
}

TEST_F(Rules, Parameters_OfFenceAgents) {
  resources = "";
  agent.parameters = {{.name = "plug", .required = true},
                      {.name = "ip", .short_description = "Address", .required = true},
                      {.name = "ipaddr", .short_description = "Address", .deprecated = true},
                      {.name = "ssl_insecure"}};
  devices =
      device("f", "ipaddr=x ssl-insecure=1 pcmk_delay_max=5 pcmk_off_retries=3", "fence_described");
  EXPECT_EQ(found(), "");
  devices = device("f", "pcmk_delay_max=5 pcmk_hostlist=a", "fence_described");
  EXPECT_EQ(found(), "missing-parameter:f unknown-parameter:f");
}

TEST_F(Rules, MisspelledMeta_ButNotInventedNames) {
  for (const char* name : {"resource_stickiness", "Target-Role", "migration-treshold", "notfiy"}) {
    resources = primitive("web", "ocf:test:web", "port=80", kMonitor, cat(name, "=1"));
    EXPECT_EQ(found(), "misspelled-meta:web") << name;
  }
  resources = primitive("web", "ocf:test:web", "port=80", kMonitor, "owner=x team=y critical=true");
  EXPECT_EQ(found(), "");
  sections = cat("<op_defaults>", pairs("meta_attributes", "od", "timout=60"), "</op_defaults>");
  EXPECT_EQ(found(), "misspelled-meta:op_defaults");
}

TEST_F(Rules, LeftoverConstraint_UnlessItExpires) {
  constraints =
      "<rsc_location id='cli-ban-web-on-a' rsc='web' node='a' score='-INFINITY'/>"
      "<rsc_location id='mine' rsc='web' node='b' score='INFINITY'/>";
  EXPECT_EQ(found(), "leftover-constraint:cli-ban-web-on-a");
  constraints =
      "<rsc_location id='cli-prefer-web' rsc='web'><rule id='r' score='INFINITY'>"
      "<date_expression id='d' operation='lt' end='2030-01-01'/></rule></rsc_location>";
  EXPECT_EQ(found(), "");
}

class DrbdRule : public Rules {
 protected:
  std::string with(const std::string& all, std::string_view path = "/dev/drbd0") {
    resources =
        promotable("c", primitive("r0", "ocf:linbit:drbd", "drbd_resource=r0", kRoleMonitors)) +
        cat("<group id='g'>", primitive("ip", "ocf:test:ip"),
            primitive("fs", "ocf:heartbeat:Filesystem", cat("device=", path)), "</group>") +
        primitive("other", "ocf:test:other");
    constraints = all;
    return found();
  }
  static std::string order(std::string_view then,
                           std::string_view more = "first-action='promote'") {
    return cat("<rsc_order id='o' first='c' then-action='start' then='", then, "' ", more, "/>");
  }
  static std::string colocation(std::string_view rsc, std::string_view score = "INFINITY") {
    return cat("<rsc_colocation id='w' with-rsc='c' with-rsc-role='Promoted' rsc='", rsc,
               "' score='", score, "'/>");
  }
};

TEST_F(DrbdRule, Triggers_MissingOrWeakConstraints) {
  for (const std::string& all :
       {std::string(), order("g"), colocation("g"), order("g", "") + colocation("g"),
        order("g", "first-action='promote' kind='Optional'") + colocation("g"),
        order("g") + colocation("g", "1000"), order("other") + colocation("g")}) {
    EXPECT_EQ(with(all), "drbd-constraints:fs") << all;
  }
  EXPECT_EQ(with("", "/dev/drbd/by-res/r0/0"), "drbd-constraints:fs");
}

TEST_F(DrbdRule, IsSilent_DirectIndirectOrNoDrbd) {
  EXPECT_EQ(with(order("g") + colocation("g")), "");
  EXPECT_EQ(with(order("ip") + colocation("ip")), "");
  EXPECT_EQ(with(order("other") + colocation("other") +
                 "<rsc_order id='o2' first='other' then='g'/>"
                 "<rsc_colocation id='w2' rsc='g' with-rsc='other' score='INFINITY'/>"),
            "");
  EXPECT_EQ(
      with(
          colocation("g") +
          "<rsc_order id='o'><resource_set id='s1' action='promote'><resource_ref id='c'/>"
          "</resource_set><resource_set id='s2'><resource_ref id='g'/></resource_set></rsc_order>"),
      "");
  EXPECT_EQ(with("", "/dev/sdb1"), "");
  EXPECT_EQ(with("", "/dev/drbd/by-res/outside/0"), "");
}

TEST_F(Rules, UntestedDriver) {
  resources = promotable("c", primitive("r0", "ocf:systole:mirror", "resource=r0", kRoleMonitors));
  const auto with = [this](std::string_view report) {
    nodes =
        cat("<node id='1' uname='a'><instance_attributes id='n'><nvpair id='v' "
            "name='systole-copy-r0' value='",
            report, "'/></instance_attributes></node><node id='2' uname='b'/>");
    return found();
  };
  EXPECT_EQ(with("1 peer=b"), "");
  EXPECT_EQ(with("1 peer=b untested-driver=9.3.1"), "untested-drbd-driver:a");
}

class CyrusRule : public Rules {
 protected:
  /// The findings for a group of one mount and one unit.
  std::string with(std::string_view mount, std::string_view unit = "systemd:cyrus-imapd") {
    resources = cat("<group id='mail'>", primitive("fs", "ocf:systole:filesystem", mount),
                    primitive("imap", unit), "</group>");
    return found();
  }
  std::vector<std::string> commands() const {
    return with_facts(
        [](const Facts& facts) { return find_cyrus_without_journal(facts).at(0).commands; });
  }
};

TEST_F(CyrusRule, Triggers_AndTheFixKeepsOtherOptions) {
  EXPECT_EQ(with("fstype=ext4"), "cyrus-without-journal:fs");
  EXPECT_THAT(commands(), testing::ElementsAre(set_parameter("fs", "options", "data=journal")));
  EXPECT_EQ(with("fstype=ext4 options=data=ordered,noatime", "systemd:cyrus-imapd.service"),
            "cyrus-without-journal:fs");
  EXPECT_THAT(commands(),
              testing::ElementsAre(set_parameter("fs", "options", "noatime,data=journal")));
  EXPECT_EQ(with("fstype=xfs"), "cyrus-without-journal:fs");
  EXPECT_THAT(commands(), testing::IsEmpty());
}

TEST_F(CyrusRule, IsSilent_WithTheOptionOrForOtherMounts) {
  EXPECT_EQ(with("fstype=ext4 options=noatime,data=journal"), "");
  EXPECT_EQ(with("fstype=none options=bind"), "");
  EXPECT_EQ(with("fstype=ext4", "systemd:dovecot"), "");
  resources += primitive("elsewhere", "systemd:cyrus-imapd");
  EXPECT_EQ(found(), "");
}

TEST_F(Rules, EnabledAtBoot) {
  resources = primitive("web", "lsb:nginx");
  EXPECT_EQ(found(), "");
  enabled_units = {{"web", "nginx.service"}};
  EXPECT_EQ(found(), "enabled-at-boot:web");
  resources = primitive("web", "systemd:nginx");
  EXPECT_EQ(found(), "") << "its start condition holds at boot too";
}

TEST_F(Rules, ClusterNotEnabled_OnOneNode) {
  const Findings findings = with_facts([](Facts& facts) {
    facts.standby = {{"a", {}}, {"b", {.is_cluster_disabled = true}}};
    return run_rules(facts, {});
  });
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_EQ(cat(findings.front().id, ":", findings.front().subject), "cluster-not-enabled:b");
}

TEST_F(Rules, Maintenance_OfClusterNodeAndResource) {
  const auto with = [this](std::string_view on, std::string_view off) {
    properties = cat("maintenance-mode=", on);
    nodes =
        cat("<node id='1' uname='a'>", pairs("instance_attributes", "n", cat("maintenance=", on)),
            "</node><node id='2' uname='b'/>");
    resources = primitive("web", "ocf:test:web", "port=80", kMonitor, cat("is-managed=", off));
    return found();
  };
  EXPECT_EQ(with("true", "false"), "maintenance maintenance:a maintenance:web");
  EXPECT_EQ(with("false", "true"), "");
}

TEST_F(Rules, Suppression_ByRuleOrSubject) {
  resources = primitive("x", "ocf:test:x", "", "") + primitive("y", "ocf:test:x", "", "");
  EXPECT_EQ(found("maintenance"), "no-monitor:x no-monitor:y");
  EXPECT_EQ(found("no-monitor:x"), "no-monitor:y");
  EXPECT_EQ(found("maintenance, no-monitor"), "");
  EXPECT_FALSE(parse_suppressions("no-monitr").ok());
}

TEST_F(Rules, Readiness_EveryRuleOfTheObserverIsReportedAndCanBeAccepted) {
  for (const std::string_view rule : model::readiness_rule::kAll) {
    const model::ReadinessReport report{
        .services = {{"web", "a", true, {{std::string(rule), "/srv/a b", "It differs"}}}}};
    status = cat(
        "<node_state id='2' uname='b' in_ccm='100' crmd='online' join='member' expected='member'>"
        "<transient_attributes id='2'><instance_attributes id='s'><nvpair id='r' name='",
        model::kReadinessAttribute, "' value='", model::readiness_value(report),
        "'/></instance_attributes></transient_attributes></node_state>");
    EXPECT_EQ(found(cat(rule, ":/srv/a")), cat(rule, ":/srv/a b"));
    EXPECT_EQ(found(cat(rule, ":/srv")), "");
    EXPECT_EQ(found(model::acceptance_of(rule, "/srv/a b")), "");
  }
  EXPECT_TRUE(parse_suppressions("no-failover:web").ok());
}

TEST_F(Rules, ConcludeNothingFromAbsence_PartlyHiddenCib) {
  devices = "";
  properties = "maintenance-mode=true";
  whole_cib = false;
  EXPECT_EQ(found(), "maintenance");
}

TEST(Fixes, QuoteForTheShell) {
  EXPECT_EQ(base::shell_quote("node-1.example"), "node-1.example");
  EXPECT_EQ(base::shell_quote("a b;$(c)'d"), "'a b;$(c)'\\''d'");
  EXPECT_EQ(xml_element("e", {{"v", "<\"&"}}), "<e v=\"&#60;&#34;&#38;\"/>");
}

}  // namespace
}  // namespace systole::crmd::check_command
