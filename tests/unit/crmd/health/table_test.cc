// The status, `check`, the metrics, the alerts and the history agree on each row of the table. The
// page shows the status's JSON; a browser test covers that for each kind.
#include "crmd/health/table.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <nlohmann/json.hpp>

#include "crmd/admin/cli/check/report.h"
#include "crmd/dashboard/metrics/health_series.h"
#include "crmd/shell/problems/announcer.h"
#include "policy/render/view_json.h"
#include "policy/render/view_text.h"
#include "policy/view/build_view.h"
#include "policy/view/witness.h"
#include "tests/unit/crmd/admin/cli/check/example.h"
#include "tests/unit/crmd/health/judged.h"
#include "tests/unit/policy/cluster.h"

namespace systole::crmd::health {
namespace {

using namespace policy::view;
using base::cat;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using Change = std::function<void(View&)>;

/// "web" runs on the first of the nodes a and b.
View healthy_view() {
  const policy::Cluster cluster{
      .resources = policy::primitive("web"),
      .history_a = policy::history("web", policy::done("web", "start", 1))};
  return build_view(policy::plan_for(cluster).plan);
}

Change witness(const std::function<void(Witness&)>& change) {
  return [change](View& view) {
    const model::WitnessReport well{.id = "1", .hears_peer = true};
    Witness changed{.urls = {"https://w"}, .reports = {{"a", well}, {"b", well}}};
    change(changed);
    view.cluster.fencing_enabled = true;
    add_witness(changed, view);
  };
}

Change copy(const model::MirrorReport& report, const std::string& state = "current") {
  return [=](View& view) { view.mirror_copies = {{"web", "a", state, {}, report}}; };
}

Change web(Health health, const std::function<void(Resource&)>& change) {
  return [=](View& view) {
    view.resources[0].health = health;
    change(view.resources[0]);
  };
}

Change finding(Finding::Kind kind, const std::string& rule) {
  return [=](View& view) {
    view.findings = {{kind, "web", "b", rule, "it", "something is wrong"}};
  };
}

/// For each row of the status, a change that causes it.
std::map<std::string_view, Change> causes() {
  using enum Health;
  return {
      {"no-quorum", [](View& v) { v.cluster.quorate = false; }},
      {"no-dc", [](View& v) { v.cluster.dc.reset(); }},
      {"no-fence-device", [](View& v) { v.cluster.lacks_fence_device = true; }},
      {"cluster-maintenance", [](View& v) { v.cluster.maintenance = true; }},
      {"all-resources-stopped", [](View& v) { v.cluster.stop_all_resources = true; }},
      {"node-held", witness([](Witness& w) { w.reports["a"].is_held = true; })},
      {"witness-trouble", witness([](Witness& w) { w.reports["a"].trouble = "silent"; })},
      {"witness-no-report", witness([](Witness& w) { w.reports.erase("a"); })},
      {"witness-clone", witness([](Witness& w) { w.reports["a"].has_clone = true; })},
      {"witness-differs", witness([](Witness& w) { w.reports["a"].id = "2"; })},
      {"witness-peer-unheard", witness([](Witness& w) { w.reports["a"].hears_peer = false; })},
      {"witness-one-sided", witness([](Witness& w) { w.reports["a"].is_sole = true; })},
      {"witness-expiring", witness([](Witness& w) { w.reports["a"].expires = 1; })},
      {"witness-unused", witness([](Witness& w) { w.urls.clear(); })},
      {"witness-node-count", witness([](Witness& w) { w.node_count = 3; })},
      {"witness-uncovered", witness([](Witness& w) {
         w.uncovered = {{"web", "it is a guest"}};
       })},
      {"fencing-failed",
       [](View& v) {
         v.failed_fencings = {{"b", "off", "timeout", {}}};
       }},
      {"interlock-refusal",
       [](View& v) {
         v.refusals = {{"web", "a", {.operation = "start"}}};
       }},
      {"leftover-claim", [](View& v) { v.leftover_claims = {{.resource = "web", .node = "b"}}; }},
      {"node-unclean", [](View& v) { v.nodes[1].state = NodeState::kUnclean; }},
      {"node-pending", [](View& v) { v.nodes[1].state = NodeState::kPending; }},
      {"node-offline", [](View& v) { v.nodes[1].state = NodeState::kOffline; }},
      {"node-shutting-down", [](View& v) { v.nodes[1].shutting_down = true; }},
      {"node-not-fenceable", [](View& v) { v.nodes[1].fence_obstacle = "no device"; }},
      {"node-standby", [](View& v) { v.nodes[1].standby = true; }},
      {"node-maintenance", [](View& v) { v.nodes[1].maintenance = true; }},
      {"configuration-conflict", [](View& v) { v.nodes[1].conflict_files = {"/saved"}; }},
      {"disk-error", [](View& v) { v.nodes[1].disk_error = "full"; }},
      {"disk-low",
       [](View& v) {
         v.nodes[1].low_disk = {"/var", 32};
       }},
      {"node-impaired", [](View& v) { v.nodes[1].impairments = {"/run is full"}; }},
      {"stray-unit", [](View& v) { v.nodes[1].stray_units = {"nginx.service"}; }},
      {"clock-offset",
       [](View& v) {
         v.nodes[1].clock_offset = {"b", "a", 900};
       }},
      {"link-down",
       [](View& v) {
         v.lost_links = {{1, "a", {"b"}, {}}};
       }},
      {"mirror-writes-wait", copy({.peer = "b", .writes_wait = true})},
      {"mirror-stalled", copy({.is_stalled = true})},
      {"mirror-writes-blocked", copy({.is_frozen = true})},
      {"mirror-link-unfit", copy({.link_fault = std::string(model::link_fault::kPort)})},
      {"mirror-needs-consent", copy({.peer = "b", .needs_consent = true})},
      {"mirror-split-brain", copy({.has_split_brain = true})},
      {"mirror-not-current", copy({}, "diskless")},
      {"mirror-disk-unfit", copy({.disk_fault = std::string(model::disk_fault::kSectors)})},
      {"mirror-low-space", copy({.is_low_on_space = true})},
      {"mirror-file-system-errors", copy({.has_file_system_errors = true})},
      {"mirror-copies-differ", copy({.differing_kib = 4})},
      {"mirror-can-lose-writes",
       [](View& v) {
         v.resources.resize(3);
         v.resources[1].id = "db-mirror";
         v.resources[1].instances.emplace();
         v.resources[2].configured_id = "db-drbd";
         v.resources[2].agent = "ocf:linbit:drbd";
       }},
      {"no-real-server",
       [](View& v) {
         v.unserved_directors = {{"web", "a", "tcp/80", true}};
       }},
      {"address-conflict",
       [](View& v) {
         v.disputed_addresses = {{"web", "a", "192.0.2.100", "02:00:00:00:00:09"}};
       }},
      {"resource-down", web(kDown, [](Resource& r) { r.state = ResourceState::kFailed; })},
      {"not-promoted", web(kDown,
                           [](Resource& r) {
                             r.instances = {2, 2, 0, 1};
                           })},
      {"instances-missing", web(kDegraded,
                                [](Resource& r) {
                                  r.instances = {1, 2, 0, 0};
                                })},
      {"no-standby", web(kDegraded, [](Resource& r) { r.lacks_standby = true; })},
      {"multiple-active", web(kHealthy, [](Resource& r) { r.multiple_active = true; })},
      {"resource-blocked", web(kHealthy, [](Resource& r) { r.blocked = true; })},
      {"resource-unmanaged", web(kHealthy, [](Resource& r) { r.managed = false; })},
      {"member-disabled",
       [](View& v) {
         v.resources[0].kind = model::ResourceKind::kGroup;
         v.resources.resize(3);
         v.resources[1].id = v.resources[1].configured_id = "cache";
         v.resources[2].id = v.resources[2].configured_id = "front";
         v.resources[1].parent = v.resources[2].parent = 0;
         v.resources[1].stop_reason = StopReason::kDisabled;
         v.resources[2].stop_reason = StopReason::kDependency;
       }},
      {"resource-not-stopped", web(kHealthy, [](Resource& r) { r.stop_reason.emplace(); })},
      {"operation-failed", [](View& v) { v.failures.emplace_back().resource = "web"; }},
      {"threshold-reached",
       [](View& v) {
         v.fail_counts = {{"web", "b", base::Score(3), base::Score(3), {}}};
       }},
      {"awaits-repair",
       [](View& v) {
         v.fail_counts = {{"web", "b", base::Score(1), {}, {}, true}};
       }},
      {"no-failover", finding(Finding::Kind::kNoFailover, "no-failover")},
      {"order-cycle", finding(Finding::Kind::kOfService, "order-cycle")},
      {"managed-twice", finding(Finding::Kind::kOfService, "managed-twice")},
      {"standby-not-ready", finding(Finding::Kind::kOfService, "rule-of-a-later-release")},
      {"job-problem", finding(Finding::Kind::kOfNode, "job-of-a-later-release")},
      {"node-not-ready", finding(Finding::Kind::kOfNode, "rule-of-a-later-release")}};
}

check_command::Findings checked(const View& view) {
  check_command::Example example;
  example.problems = view.problems;
  return example.with_facts([](const auto& facts) { return check_command::run_rules(facts, {}); });
}

/// The alert agents and the history get the same news.
std::vector<problems::News> news_after(std::chrono::seconds time, const View& view) {
  problems::Announcer announcer;
  problems::Announcements announced;
  auto news = announcer.review(view, {}, announced);
  std::ranges::move(announcer.review(view, time, announced), std::back_inserter(news));
  return news;
}

void expect_alert(const Row& row, const View& view) {
  using std::chrono::seconds;
  EXPECT_EQ(news_after(seconds(0), view).size(), row.alert == Alert::kAtOnce ? 1 : 0);
  EXPECT_EQ(news_after(seconds(3), view).empty(),
            row.alert != Alert::kAtOnce && row.alert != Alert::kSoon);
  const auto news = news_after(seconds(30), view);
  ASSERT_EQ(news.size(), row.alert == Alert::kNever || row.alert == Alert::kAsEvent ? 0 : 1);
  if (news.empty()) return;
  EXPECT_EQ(news[0].task, row.id);
  EXPECT_EQ(news[0].text, view.problems[0].message);
}

void expect_check(const Row& row, const View& view) {
  const auto findings = checked(view);
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_EQ(findings[0].id, row.id);
  EXPECT_EQ(findings[0].problem, view.problems[0].text + ".");
  EXPECT_EQ(findings[0].severity, view.health == Health::kDown ? Severity::kError : row.severity);
  EXPECT_NE(findings[0].consequence, "");
  EXPECT_NE(findings[0].fix, "");
}

TEST(Table, EveryReaderAgrees_OnEachRowOfTheStatus) {
  const View healthy = judged(healthy_view());
  ASSERT_THAT(healthy.problems, IsEmpty());
  ASSERT_THAT(checked(healthy), IsEmpty());
  const auto all = causes();
  for (const Row& row : table()) {
    if (row.source != Row::Source::kStatus) continue;
    SCOPED_TRACE(row.id);
    ASSERT_TRUE(all.contains(row.id)) << "add a cause of this row to causes()";
    View view = healthy;
    all.at(row.id)(view);
    judge(view);
    ASSERT_EQ(view.problems.size(), 1U);
    const Problem& problem = view.problems[0];
    EXPECT_EQ(problem.id, row.id);
    EXPECT_NE(view.health, Health::kHealthy);
    EXPECT_THAT(policy::render::view_text(view), HasSubstr(problem.message));
    std::string kind(row.id);
    std::ranges::replace(kind, '-', '_');
    const auto json = nlohmann::json::parse(policy::render::view_json(view))["problems"][0];
    EXPECT_EQ(json["kind"], kind);
    EXPECT_EQ(json["shown"], problem.message);
    std::string metrics;
    dashboard::append_health_series(metrics, view);
    EXPECT_THAT(metrics, HasSubstr(cat("systole_problem{health=", json["severity"].dump(),
                                       ",kind=\"", kind, "\"")));
    EXPECT_THAT(metrics, HasSubstr("systole_health{state=\"healthy\"} 0"));
    expect_check(row, view);
    expect_alert(row, view);
  }
}

TEST(Table, TheStatusAndCheckAgree_OnEachRuleOfTheObserver) {
  for (const std::string_view rule : model::readiness_rule::kAll) {
    SCOPED_TRACE(rule);
    ASSERT_NE(find_row(rule), nullptr);
    const std::string report =
        model::readiness_value({.of_node = {{std::string(rule), "it", "something differs"}}});
    check_command::Example example;
    example.status = cat(
        "<node_state id='1' uname='a' in_ccm='100' crmd='online' join='member' expected='member'>"
        "<transient_attributes id='1'><instance_attributes id='s'>",
        policy::nvpair(std::string(model::kReadinessAttribute), report),
        "</instance_attributes></transient_attributes></node_state>");
    example.problems.reset();
    example.with_facts([&](const check_command::Facts& facts) {
      const char* kind = rule.starts_with("job-") ? "job-problem" : "node-not-ready";
      EXPECT_EQ(std::ranges::count(facts.problems, kind, &Problem::id), 1) << example.found();
      EXPECT_EQ(std::ranges::count(check_command::run_rules(facts, {}), rule,
                                   &check_command::Finding::id),
                1);
      return 0;
    });
  }
}

TEST(SparedNode, IsExplained_WithAWayOut) {
  View view = healthy_view();
  view.resources[0].blocked = true;
  view.nodes[0].attributes["systole-spared-stop-1-web"] = "failed-before";
  view.nodes[1].state = NodeState::kOffline;
  view.nodes[1].attributes["systole-kept-services-1"] = "db";
  judge(view);
  const std::string text = policy::render::view_text(view);
  EXPECT_THAT(text, HasSubstr("its stop has failed on a; the node was not fenced"));
  EXPECT_THAT(text, HasSubstr("then run systole cleanup web"));
  EXPECT_THAT(text, HasSubstr("Node b is offline, but may still run db"));
  EXPECT_TRUE(std::ranges::all_of(view.problems, &Problem::needs_person));
}

TEST(StalledDisk, DoesNotBlameTheFirewall) {
  View view = healthy_view();
  model::MirrorReport report{.is_stalled = true};
  report.link_fault = model::link_fault::kPort;
  copy(report)(view);
  judge(view);
  ASSERT_EQ(view.problems.size(), 1U);
  EXPECT_EQ(view.problems[0].id, "mirror-stalled");
}

TEST(HungWrite, DoesNotBlameTheNetwork_WhenBothDisksHaveFailed) {
  View view = healthy_view();
  copy({.peer = "b", .is_primary = true, .writes_hang = true}, "diskless")(view);
  view.mirror_copies.push_back({"web", "b", "diskless", {}, model::MirrorReport{.peer = "a"}});
  judge(view);
  const auto hang = std::ranges::find(view.problems, "mirror-writes-blocked", &Problem::id);
  ASSERT_NE(hang, view.problems.end());
  EXPECT_THAT(hang->advice, HasSubstr("repair its disks"));
}

TEST(Table, HasEachIdOnce) {
  for (const Row& row : table()) EXPECT_EQ(find_row(row.id), &row) << row.id;
}

View with_differing_files(int count) {
  View view = healthy_view();
  for (int i = 1; i <= count; ++i) {
    view.findings.push_back({.service = "web",
                             .node = "b",
                             .rule = "file-differs",
                             .subject = cat("/etc/", i),
                             .text = cat("/etc/", i, " differs"),
                             .repair = "systole sync web"});
  }
  return judged(view);
}

TEST(OneRepair, IsOneLineAndOneAlert_AndJsonKeepsEachProblem) {
  const View view = with_differing_files(9);
  const std::string message =
      "web is not ready for a failover: /etc/1 differs; /etc/2 differs; /etc/3 differs; systole "
      "check lists 6 more (to repair that, run systole sync web; to accept these 3, run systole "
      "set "
      "cluster check-ignore='file-differs:/etc/1 file-differs:/etc/2 file-differs:/etc/3')";
  EXPECT_THAT(policy::render::view_text(view), HasSubstr(cat("Problems:\n  * ", message, "\n\n")));
  EXPECT_THAT(policy::render::view_text(view), testing::Not(HasSubstr("more problem")));
  EXPECT_THAT(news_after(std::chrono::seconds(3), view),
              ElementsAre(testing::Field(&problems::News::text, message)));
  const auto json = nlohmann::json::parse(policy::render::view_json(view))["problems"];
  ASSERT_EQ(json.size(), 9U);
  EXPECT_EQ(json[8]["subject"], "/etc/9");
  EXPECT_TRUE(json[8]["shown"].is_null());
}

TEST(OneRepair, IsOneParagraphOfCheck) {
  check_command::Report report{};
  for (const char* path : {"/a", "/b", "/c"}) {
    report.findings.push_back(
        {path, cat(path, " differs."), "Risk.", "Run it.", {"systole sync web"}, "file-differs"});
  }
  report.findings[0].suppressed = true;
  EXPECT_THAT(
      report_text(report, {}),
      testing::StartsWith("warning file-differs:/b, file-differs:/c\n  /b differs.\n  /c differs.\n"
                          "  Risk: Risk.\n  Fix:  Run it.\n    systole sync web\n\nSuppressed"));
}

TEST(Check, ListsAProblemOnce_IfItsOwnRuleDescribesIt) {
  check_command::Example example;
  example.properties = "maintenance-mode=true";
  View view = healthy_view();
  view.cluster.maintenance = true;
  example.problems = judged(view).problems;
  EXPECT_EQ(example.found(), "maintenance");
  EXPECT_EQ(example.found("maintenance"), "");
}

}  // namespace
}  // namespace systole::crmd::health
