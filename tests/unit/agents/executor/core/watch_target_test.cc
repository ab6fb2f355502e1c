#include "agents/executor/core/watch_target.h"

#include "tests/unit/agents/executor/core/core_bench.h"

namespace systole::executor {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using TargetKind = WatchTarget::Kind;
using MonitorOutcome = WatchUpdate::Monitor;

Operation monitor_with(std::vector<Parameter> parameters = {}) {
  return {.resource = "web",
          .action = "monitor",
          .interval = 10s,
          .parameters = std::move(parameters),
          .only_changes = true};
}

TEST(WatchTarget, FollowsFromAgentAndParameters) {
  struct Row {
    Agent agent;
    std::vector<Parameter> parameters;
    std::optional<WatchTarget> expected;
  };
  const auto debian = [](const char* type) { return Agent{"ocf", "heartbeat", type}; };
  const std::vector<Row> rows = {
      {debian("IPaddr2"), {{"ip", "10.0.0.1"}}, {{TargetKind::kAddress, "10.0.0.1"}}},
      {debian("IPv6addr"), {{"ipv6addr", "fd00::1"}}, {{TargetKind::kAddress, "fd00::1"}}},
      {{"ocf", "systole", "ip"}, {{"ip", "fd00::1"}}, {{TargetKind::kAddress, "fd00::1"}}},
      {debian("Filesystem"), {{"directory", "/srv"}}, {{TargetKind::kMount, "/srv"}}},
      {{"ocf", "systole", "filesystem"}, {{"directory", "/a"}}, {{TargetKind::kMount, "/a"}}},
      {debian("nginx"), {{"configfile", ""}}, {{TargetKind::kNginx, "/etc/nginx/nginx.conf"}}},
      {debian("apache"),
       {{"configfile", "/a.conf"}},
       {{TargetKind::kApache, "/a.conf", "/etc/apache2/envvars"}}},
      {debian("mysql"), {{"pid", "/run/db.pid"}}, std::nullopt},
      {debian("mariadb"), {{"binary", "/usr/bin/mariadbd-safe"}}, std::nullopt},
      {debian("mysql"),
       {{"binary", "mysqld"}},
       {{TargetKind::kPidFile, "/var/run/mysqld/mysqld.pid"}}},
      {debian("mysql"),
       {{"binary", "mysqld"}, {"pid", "/run/db.pid"}},
       {{TargetKind::kPidFile, "/run/db.pid"}}},
      {debian("anything"), {{"pidfile", "/run/a.pid"}}, {{TargetKind::kPidFile, "/run/a.pid"}}},
      {debian("anything"), {{"pidfile", "lrm://"}}, {{TargetKind::kProcesses}}},
      {debian("IPsrcaddr"), {{"ip", "10.0.0.1"}}, {{TargetKind::kProcesses}}},
      {{"systemd", "", "web"}, {}, {{TargetKind::kUnit, "web"}}},
      {{"service", "", "web"}, {}, {{TargetKind::kUnit, "web"}}},
      {{"lsb", "", "nginx"}, {}, std::nullopt},
      {{"stonith", "", "fence_ipmilan"}, {{"ip", "10.0.0.1"}}, std::nullopt},
  };
  for (const Row& row : rows) {
    EXPECT_EQ(watch_target(row.agent, monitor_with(row.parameters)), row.expected)
        << row.agent.type;
  }
}

TEST(WatchTarget, InvalidMetaAttributeIsNamedAndIgnored) {
  const Operation wrong = monitor_with({{"CRM_meta_event_driven", "never"}});
  EXPECT_TRUE(is_event_driven(wrong));
  EXPECT_EQ(invalid_event_driven(wrong), "never");
  const Operation off = monitor_with({{"CRM_meta_event_driven", "Off"}});
  EXPECT_FALSE(is_event_driven(off));
  EXPECT_EQ(invalid_event_driven(off), std::nullopt);
}

class WatchUpdates : public ::testing::Test {
 protected:
  void SetUp() override {
    bench_.connect(CoreBench::kClient);
    bench_.add_resource("web");
  }
  void finish(ExitCode code) { bench_.finish(bench_.state.runs.begin()->first, code); }
  std::vector<WatchUpdate> updates() const { return watch_updates(bench_.state, bench_.effects); }
  static WatchUpdate watched(MonitorOutcome outcome) { return {"web", WatchTarget{}, outcome}; }

  const WatchUpdate unwatched_{.resource = "web"};
  CoreBench bench_;
};

TEST_F(WatchUpdates, FollowEveryRunOfTheMonitor_EvenUnreportedOnes) {
  bench_.execute(monitor_with());
  EXPECT_THAT(updates(), ElementsAre(watched(MonitorOutcome::kNoResult)));
  finish(ExitCode::kOk);
  EXPECT_THAT(updates(), ElementsAre(watched(MonitorOutcome::kActive)));
  bench_.pass(10s);
  EXPECT_THAT(updates(), ElementsAre(watched(MonitorOutcome::kNoResult)));
  finish(ExitCode::kOk);
  EXPECT_THAT(updates(), ElementsAre(watched(MonitorOutcome::kActive)));
  bench_.pass(10s);
  finish(ExitCode::kNotRunning);
  EXPECT_THAT(updates(), ElementsAre(watched(MonitorOutcome::kNotHealthy)));
}

TEST_F(WatchUpdates, WatchEndsBeforeTheStopRuns) {
  bench_.execute(monitor_with());
  finish(ExitCode::kOk);
  bench_.execute({.resource = "web", .action = "stop"});
  EXPECT_THAT(updates(), ElementsAre(unwatched_));
}

TEST_F(WatchUpdates, WatchEnds_WhenTheResourceIsUnregistered) {
  bench_.execute(monitor_with());
  finish(ExitCode::kOk);
  bench_.feed(UnregisterResource{CoreBench::kClient, bench_.call(), "web"});
  EXPECT_THAT(updates(), ElementsAre(unwatched_));
}

TEST_F(WatchUpdates, WatchEnds_WhenTheMonitorIsReplacedByOneThatIsNotEventDriven) {
  bench_.execute(monitor_with());
  finish(ExitCode::kOk);
  bench_.execute(monitor_with({{"CRM_meta_event_driven", "false"}}));
  EXPECT_THAT(updates(), ElementsAre(unwatched_));
}

TEST_F(WatchUpdates, ProbeAloneWatchesNothing) {
  bench_.execute({.resource = "web", .action = "monitor"});
  finish(ExitCode::kOk);
  EXPECT_THAT(updates(), IsEmpty());
}

TEST_F(WatchUpdates, WatchReturns_AfterARestartFromTheJournal) {
  bench_.execute(monitor_with());
  finish(ExitCode::kOk);
  bench_.state = {};
  restore(bench_.state, bench_.records(), bench_.now);
  bench_.pass(0ms);
  finish(ExitCode::kOk);
  EXPECT_THAT(updates(), ElementsAre(watched(MonitorOutcome::kActive)));
}

}  // namespace
}  // namespace systole::executor
