#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "crmd/what_if/analysis.h"
#include "crmd/what_if/failures.h"
#include "crmd/what_if/lean_snapshot.h"
#include "crmd/what_if/report_json.h"
#include "lib/base/strings.h"
#include "lib/cib_model/snapshot_reader.h"
#include "lib/corosync_conf/parse.h"
#include "lib/xml/document.h"
#include "tests/unit/crmd/tool_run.h"
#include "tests/unit/policy/cluster.h"

namespace systole::crmd::what_if_command {
cli::Command command();
}

namespace systole::crmd::what_if {
namespace {

using base::cat;
using policy::meta;
using policy::nvpair;
using policy::primitive;
using ::testing::HasSubstr;

constexpr const char* kMonitor =
    "<operations><op id='m' name='monitor' interval='10s'/></operations>";

std::string device(const std::string& id, const std::string& hosts, const std::string& more = "") {
  return cat("<primitive id='", id, "' class='stonith' type='fence_test'><instance_attributes id='",
             id, "-p'>", nvpair("pcmk_host_list", hosts), more,
             "</instance_attributes></primitive>");
}

std::string location(const std::string& rsc, const std::string& node, const std::string& score) {
  return cat("<rsc_location id='", rsc, "-", node, "' rsc='", rsc, "' node='", node, "' score='",
             score, "'/>");
}

/// A configuration without a status. By default, the resource "web" runs on n1.
struct Site {
  int nodes = 3;
  std::string quorum{};  ///< lines of corosync.conf's quorum section
  std::string properties{};
  std::string devices = device("power", "n1 n2 n3 n4 n5");
  std::string resources = primitive("web", kMonitor);
  std::string constraints = location("web", "n1", "10");
  std::string topology{};
  int votes_of_n1 = 1;

  std::string cib() const {
    std::string list;
    for (int i = 1; i <= nodes; ++i) list += cat("<node id='", i, "' uname='n", i, "'/>");
    return cat("<cib><configuration><crm_config><cluster_property_set id='o'>", properties,
               "</cluster_property_set></crm_config><nodes>", list, "</nodes><resources>", devices,
               resources, "</resources><constraints>", constraints, "</constraints>", topology,
               "</configuration><status/></cib>");
  }

  std::string corosync() const {
    std::string text =
        cat("quorum {\nprovider: corosync_votequorum\n", quorum, "\n}\nnodelist {\n");
    for (int i = 1; i <= nodes; ++i) {
      text += cat("node {\nname: n", i, "\nnodeid: ", i, "\nring0_addr: 192.0.2.", i,
                  "\nquorum_votes: ", i == 1 ? votes_of_n1 : 1, "\n}\n");
    }
    return text + "}\n";
  }

  Report report() const {
    const auto document = xml::Document::parse(cib());
    const auto snapshot = cib_model::read_snapshot(document->root(), {.now = 1700000000});
    Options options;
    options.kinds.insert(FailureKind::kNodePair);
    options.threads = 2;
    return *analyze(*snapshot,
                    facts::FenceRoutes(document->root(), facts::cluster_nodes(*snapshot), {}),
                    *corosync_conf::parse(corosync()), options);
  }

  /// The outcomes of a failure for the first resource, separated by " / ".
  std::string after(const std::string& failure) const {
    std::vector<std::string> outcomes;
    for (const Scenario& scenario : report().scenarios) {
      if (describe(scenario.failure) != failure) continue;
      for (const Outcome& outcome : scenario.outcomes) {
        const bool stays = outcome.changes.empty() || outcome.changes.front().service != 0;
        const Change change = stays ? Change() : outcome.changes.front();
        outcomes.push_back(
            cat(name_of(change.effect), stays ? "" : ": ",
                change.is_outage() ? change.reason : base::join(change.place.nodes, " ")));
      }
    }
    return base::join(outcomes, " / ");
  }
};

constexpr const char* kSplit = "partition n1 | n2";
constexpr const char* kNoQuorum = "stops: the partition has no quorum";

TEST(WhatIfNodes, MovesAResource_UnlessItIsBanned) {
  Site site;
  site.constraints += location("web", "n2", "5");
  EXPECT_EQ(site.after("n1 fails"), "moves: n2");
  EXPECT_EQ(site.after("n2 fails"), "stays");
  EXPECT_EQ(site.after("n2 and n3 fail"), kNoQuorum);
  site.constraints = location("web", "n2", "-INFINITY") + location("web", "n3", "-INFINITY");
  EXPECT_EQ(
      site.after("n1 fails"),
      "stops: n1 is offline; constraint web-n2 bans it from n2; constraint web-n3 bans it from n3");
}

TEST(WhatIfNodes, ShrinksAClone_AndMovesItsPromotedRole) {
  const Site site{
      .resources = "<clone id='c'>" + meta("promotable", "true") + primitive("db") + "</clone>",
      .constraints = "<rsc_location id='l' rsc='c' role='Promoted' node='n1' score='9'/>"};
  EXPECT_EQ(site.after("n3 fails"), "shrinks: n1 n2");
  EXPECT_EQ(site.after("n1 fails"), "moves: n2 n3");
  EXPECT_THAT(site.after("db:1 cannot run on n1") + site.after("db:0 cannot run on n1") +
                  site.after("db:2 cannot run on n1"),
              HasSubstr("no monitor for the promoted role"));
}

TEST(WhatIfNodes, RecoversTheResourcesOfARemoteNode) {
  Site site{.devices = device("power", "n1 n2 n3 far"),
            .constraints = location("web", "far", "10")};
  site.resources += "<primitive id='far' class='ocf' provider='pacemaker' type='remote'>" +
                    std::string(kMonitor) + "</primitive>";
  EXPECT_THAT(site.after("far fails"), testing::StartsWith("moves: n"));
  site.devices = device("power", "n1 n2 n3");
  EXPECT_EQ(site.after("far fails"), "blocked: far cannot be fenced: no fence device covers it");
}

TEST(WhatIfResources, DependsOnTheRecoverySettings) {
  const std::string failure = "web cannot run on n1";
  const auto on_fail = [](const std::string& value) {
    return primitive("web", "<operations><op id='m' name='monitor' interval='10s' on-fail='" +
                                value + "'/></operations>");
  };
  EXPECT_THAT(Site().after(failure), HasSubstr("moves"));
  EXPECT_THAT(Site{.resources = primitive("web")}.after(failure), HasSubstr("web has no monitor"));
  EXPECT_THAT(Site{.resources = on_fail("ignore")}.after(failure),
              HasSubstr("blocked: its on-fail"));
  EXPECT_THAT(Site{.resources = on_fail("block")}.after(failure), HasSubstr("blocked"));
  EXPECT_THAT(Site{.resources = on_fail("stop")}.after(failure), HasSubstr("stops"));
  EXPECT_THAT(Site{.resources = on_fail("fence")}.after(failure), HasSubstr("moves"));
  Site retrying{.properties = nvpair("start-failure-is-fatal", "false")};
  EXPECT_THAT(retrying.after(failure), HasSubstr("retries on the same node forever"));
  retrying.resources = primitive("web", kMonitor + meta("migration-threshold", "50"));
  EXPECT_THAT(retrying.after(failure), HasSubstr("moves"));
}

TEST(WhatIfResources, CountsTheLossOfQuorum_WhenAFailureFencesItsNode) {
  const Site site{
      .nodes = 2,
      .resources = primitive(
          "web",
          "<operations><op id='m' name='monitor' interval='10s' on-fail='fence'/></operations>")};
  EXPECT_EQ(site.after("web cannot run on n1"), kNoQuorum);
}

TEST(WhatIfFencing, NeedsAWorkingDeviceOnASurvivingNode) {
  Site site;
  EXPECT_EQ(site.after("n1 and device power fail"),
            "blocked: n1 cannot be fenced: device power does not work");
  site.devices += device("spare", "n1");
  EXPECT_THAT(site.after("n1 and device power fail"), HasSubstr("moves"));
  site.topology =
      "<fencing-topology><fencing-level id='1' index='1' target='n1' "
      "devices='power,spare'/></fencing-topology>";
  EXPECT_THAT(site.after("n1 and device spare fail"), HasSubstr("blocked"));
  site.constraints += location("spare", "n2", "-INFINITY") + location("spare", "n3", "-INFINITY");
  EXPECT_THAT(site.after("n1 fails"), HasSubstr("no remaining node may use device spare"));
}

TEST(WhatIfFencing, TrustsNoPlugThatTwoNodesHave) {
  Site site;
  site.devices =
      device("one", "n1", nvpair("plug", "1")) + device("two", "n2", nvpair("plug", "2"));
  EXPECT_THAT(site.after("n1 fails"), HasSubstr("moves"));
  site.devices =
      device("one", "n1", nvpair("plug", "2")) + device("two", "n2", nvpair("plug", "2"));
  EXPECT_THAT(site.after("n1 fails"),
              HasSubstr("the same address and plug for n1 as are set for n2"));
  site.devices = device("both", "n1 n2", nvpair("pcmk_host_map", "n1:7;n2:7"));
  EXPECT_THAT(site.after("n1 fails"), HasSubstr("the same address and plug"));
}

TEST(WhatIfFencing, CountsAWatchdog_ExceptWithTwoNode) {
  Site site{.properties =
                nvpair("have-watchdog", "true") + nvpair("stonith-watchdog-timeout", "10s")};
  EXPECT_THAT(site.after("n1 and device power fail"), HasSubstr("moves"));
  site.nodes = 2;
  site.quorum = "two_node: 1";
  EXPECT_THAT(site.after("n1 and device power fail"), HasSubstr("a watchdog proves nothing"));
}

TEST(WhatIfRaces, AreDecidedByDelays) {
  const auto with = [](const std::string& parameters) {
    return Site{
        .nodes = 2, .quorum = "two_node: 1", .devices = device("power", "n1 n2", parameters)};
  };
  EXPECT_EQ(with("").after(kSplit), "stays") << "the nodes take turns by default";
  for (Site race : {with(""), with(nvpair("pcmk_delay_base", "5s"))}) {
    race.properties = nvpair("two-node-fencing-delay", "0");
    EXPECT_THAT(race.after(kSplit),
                HasSubstr("stays / moves: n2 / stops: the nodes fence each other"));
  }
  EXPECT_EQ(with(nvpair("pcmk_delay_base", "n1:5s")).after(kSplit), "stays");
  EXPECT_EQ(with(nvpair("pcmk_delay_base", "n2:5s")).after(kSplit), "moves: n2");
  EXPECT_EQ(with(nvpair("pcmk_delay_max", "15s")).after(kSplit), "stays / moves: n2");
  Site turns = with(nvpair("pcmk_delay_base", "n2:5s"));
  turns.properties = nvpair("two-node-fencing-delay", "15s");
  EXPECT_EQ(turns.after(kSplit), "stays");
  Site site = with(nvpair("pcmk_delay_max", "5s"));
  site.properties = nvpair("priority-fencing-delay", "15s");
  site.resources = primitive("web", meta("priority", "1"));
  EXPECT_EQ(site.after(kSplit), "stays");
}

TEST(WhatIfPartitions, DuplicateAResource_WithoutFencing) {
  Site site{.nodes = 2, .quorum = "two_node: 1", .properties = nvpair("stonith-enabled", "false")};
  EXPECT_THAT(site.after(kSplit), HasSubstr("duplicated: it runs on n1 and n2 at once"));
}

TEST(WhatIfPartitions, FollowTheNoQuorumPolicy) {
  const auto with = [](const std::string& policy) {
    return Site{.properties = nvpair("no-quorum-policy", policy)}.after("partition n1 | n2 | n3");
  };
  EXPECT_EQ(with("stop"), kNoQuorum);
  EXPECT_EQ(with("freeze"), "stays");
  EXPECT_EQ(with("suicide"), "stops: the nodes without quorum fence themselves");
  EXPECT_THAT(with("ignore"), HasSubstr("fence each other"));
}

TEST(WhatIfPartitions, AreAllTried_UpToFiveNodes) {
  EXPECT_EQ(partitions_of({"a"}).size(), 0U);
  EXPECT_EQ(partitions_of({"a", "b", "c"}).size(), 4U);
  EXPECT_EQ(partitions_of({"a", "b", "c", "d", "e"}).size(), 51U);
  EXPECT_EQ(partitions_of({"a", "b", "c", "d", "e", "f"}).size(), 7U);
}

TEST(WhatIfQuorum, FollowsCorosync) {
  const auto two = [](const std::string& quorum) { return Site{.nodes = 2, .quorum = quorum}; };
  EXPECT_EQ(two("").after("n2 fails"), kNoQuorum);
  EXPECT_EQ(two("two_node: 1").after("n1 fails"), "moves: n2");
  EXPECT_EQ(two("auto_tie_breaker: 1").after("n2 fails"), "stays");
  EXPECT_EQ(two("auto_tie_breaker: 1").after("n1 fails"), kNoQuorum);
  EXPECT_EQ(two("auto_tie_breaker: 1\nauto_tie_breaker_node: 7 2").after(kSplit), "moves: n2");
  const Site device = two("device {\nmodel: net\nvotes: 1\nnet {\ntie_breaker: highest\n}\n}");
  EXPECT_EQ(device.after(kSplit), "moves: n2");
  EXPECT_EQ(device.after("n2 fails"), "stays");
  EXPECT_EQ(device.after("the quorum device fails"), "stays");
  EXPECT_EQ(
      Site{.quorum = "device {\nmodel: net\nnet {\nalgorithm: lms\n}\n}"}.after("n2 and n3 fail"),
      "stays");
  EXPECT_EQ(Site{.votes_of_n1 = 3}.after("n2 and n3 fail"), "stays");
  EXPECT_EQ(Site{.votes_of_n1 = 3}.after("n1 fails"), kNoQuorum);
}

TEST(WhatIfQuorum, NotesWhatLastManStandingSaves) {
  const Report report = Site{.nodes = 4, .quorum = "last_man_standing: 1"}.report();
  EXPECT_TRUE(report.scenarios.back().has_outage());
  EXPECT_THAT(report.scenarios.back().notes,
              testing::ElementsAre(HasSubstr("last_man_standing keeps")));
}

/// PREDICTION_INPUTS names another folder of CIBs to try.
TEST(WhatIf, GivesTheSameReportWithALeanSnapshot_InEveryScenario) {
  const char* other = std::getenv("PREDICTION_INPUTS");
  int analyzed = 0;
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
    const facts::FenceRoutes fencing(document->root(), facts::cluster_nodes(*snapshot), {});
    const auto lean = analyze(*snapshot, fencing, std::nullopt, {});
    if (!lean) continue;
    const auto whole = analyze(*snapshot, fencing, std::nullopt, {.lean = false});
    EXPECT_EQ(report_json(*lean), report_json(*whole)) << entry.path();
    ++analyzed;
  }
  EXPECT_GT(analyzed, 100);
}

// A later failure can interrupt a migration, and only a probe then tells the state of its target.
TEST(WhatIf, KeepsTheProbesOfAResourceThatMayMigrateInALeanSnapshot) {
  const Site site{.resources =
                      primitive("web", kMonitor) + primitive("vm", meta("allow-migrate", "true"))};
  const auto document = xml::Document::parse(site.cib());
  prediction::ClusterModel cluster(
      cib_model::read_snapshot(document->root(), {.now = 1700000000}).value());
  for (const char* node : {"n1", "n2", "n3"}) cluster.bring_up(node);
  cluster.set_quorum(true);
  (void)settle(cluster);
  const model::Snapshot lean = lean_snapshot(policy::read_status(cluster.snapshot()));
  const auto nodes_with_history = [&](std::string_view id) {
    return std::ranges::count_if(lean.states, [&](const model::NodeState& state) {
      return std::ranges::count(state.history, id, &model::HistoryResource::id) > 0;
    });
  };
  EXPECT_EQ(nodes_with_history("web"), 1);
  EXPECT_EQ(nodes_with_history("vm"), 3);
}

policy::ToolRun run_on(const std::string& cib, const std::string& corosync,
                       std::vector<std::string> words = {}) {
  const std::string path = cat(testing::TempDir(), "/what_if_test_", getpid());
  std::ofstream(path + ".xml") << cib;
  std::ofstream(path + ".conf") << corosync;
  words.insert(words.end(), {"-x", path + ".xml"});
  if (!corosync.empty()) words.insert(words.end(), {"--corosync-conf", path + ".conf"});
  policy::ToolRun run = policy::run_command(what_if_command::command(), words);
  std::filesystem::remove(path + ".xml");
  std::filesystem::remove(path + ".conf");
  return run;
}

TEST(WhatIfCommand, PrintsTheMatrixAndExitsWithTheVerdict) {
  const Site site{.nodes = 2,
                  .devices = device("power", "n1 n2", nvpair("pcmk_delay_base", "n1:5s"))};
  const policy::ToolRun run = run_on(site.cib(), "");
  EXPECT_EQ(run.code, 1);
  EXPECT_THAT(run.out, HasSubstr("Quorum: 1 of 2 votes, two_node, wait_for_all (assumed)\n"));
  EXPECT_THAT(run.out, HasSubstr("\nn1 fails                  -> n2\n"));
  EXPECT_THAT(run.out, HasSubstr("web (blocked): n1 cannot be fenced: device power does not work"));
  EXPECT_EQ(run_on(site.cib(), "", {"--failures", "node,resource,partition"}).code, 0);
  EXPECT_EQ(run_on(site.cib(), "", {"--failures", "node", "--pairs"}).code, 0);
  EXPECT_EQ(run_on(site.cib(), site.corosync(), {"--failures", "node"}).code, 1);
  EXPECT_EQ(run_on(site.cib(), "", {"--ignore", "web"}).code, 0);
}

TEST(WhatIfCommand, Fails_WhenAResourceIsDownAlready) {
  const policy::ToolRun run = run_on(Site{.devices = ""}.cib(), "");
  EXPECT_EQ(run.code, 1);
  EXPECT_THAT(run.out, HasSubstr("web: fencing is enabled, but no fence device is configured"));
}

TEST(WhatIfCommand, TakesMissingNodesFromCorosync) {
  const std::string cib = Site{.nodes = 0}.cib();
  EXPECT_THAT(run_on(cib, Site().corosync()).out, HasSubstr("n3 fails"));
  EXPECT_THAT(run_on(cib, "").err, HasSubstr("the CIB has no nodes"));
}

TEST(WhatIfCommand, KeepsErrorsApartFromVerdicts) {
  const std::string cib = Site().cib();
  EXPECT_EQ(run_on("<cib", "").code, 65);
  EXPECT_EQ(run_on("<html/>", "").code, 65);
  EXPECT_EQ(run_on(cib, "quorum {").code, 65);
  EXPECT_EQ(run_on(cib, "", {"--failures", "disk"}).code, 64);
  EXPECT_EQ(run_on(cib, "", {"--ignore", "wbe"}).code, 105);
  EXPECT_EQ(run_on(cib, "", {"--corosync-conf", "/nonexistent"}).code, 105);
  EXPECT_THAT(run_on(cib, Site{.nodes = 2}.corosync()).err,
              HasSubstr("n3 is not in Corosync's nodelist"));
}

}  // namespace
}  // namespace systole::crmd::what_if
