#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <cstdlib>
#include <filesystem>

#include "crmd/dashboard/metrics/collector.h"
#include "crmd/dashboard/metrics/exposition.h"
#include "crmd/dashboard/metrics/health_series.h"
#include "crmd/dashboard/metrics/history_series.h"
#include "lib/base/strings.h"
#include "lib/history/database_source.h"
#include "lib/history/event_table.h"
#include "policy/view/witness.h"

namespace systole::crmd::dashboard {
namespace {

using namespace std::chrono_literals;
using history::Milliseconds;
using testing::HasSubstr;

TEST(Exposition, EscapesLabelsAndDropsDuplicates) {
  std::string out;
  Family family(out, "m", MetricType::kGauge, "Help.");
  EXPECT_EQ(out, "");
  family.add({{"a", "x\"} 1\n\\"}, {"b", ""}}, 2);
  family.add({{"a", "x\"} 1\n\\"}, {"b", ""}}, 3);
  EXPECT_EQ(out, "# HELP m Help.\n# TYPE m gauge\nm{a=\"x\\\"} 1\\n\\\\\",b=\"\"} 2\n");
}

TEST(Exposition, BucketsAreCumulativeAndInclusive) {
  constexpr std::array<std::int64_t, 2> kBounds = {10, 1000};
  Histogram histogram(kBounds);
  for (const Milliseconds duration : {-5ms, 10ms, 11ms, 2000ms}) histogram.observe(duration);
  std::string out;
  Family(out, "m", MetricType::kHistogram, "Help.").add({}, histogram);
  EXPECT_THAT(out, testing::EndsWith("m_bucket{le=\"0.01\"} 2\nm_bucket{le=\"1\"} 3\n"
                                     "m_bucket{le=\"+Inf\"} 4\nm_sum 2.021\nm_count 4\n"));
}

TEST(HealthSeries, HasTheNumbersThatACopyReports) {
  policy::view::View view;
  view.mirror_copies = {
      {"db", "a", "current", {}, model::MirrorReport{.free_percent = 7, .differing_kib = 4}},
      {"old", "a", "current", {}}};
  std::string out;
  append_health_series(out, view);
  EXPECT_THAT(out, HasSubstr("systole_mirror_free_ratio{mirror=\"db\",node=\"a\"} 0.07\n#"));
  EXPECT_THAT(out, HasSubstr("systole_mirror_differing_bytes{mirror=\"db\",node=\"a\"} 4096\n"));
  EXPECT_THAT(out, HasSubstr("systole_mirror_current{mirror=\"old\",node=\"a\"} 1\n"));
  EXPECT_THAT(out, testing::Not(HasSubstr("systole_mirror_verify")));
}

TEST(HealthSeries, HasTheStandbyOfEachRunningService) {
  policy::view::View view;
  view.services = {{.name = "web", .standby = policy::view::Readiness::kNotReady}, {.name = "off"}};
  std::string out;
  append_health_series(out, view);
  EXPECT_THAT(out, HasSubstr("systole_service_standby{service=\"web\",state=\"not_ready\"} 1\n"));
  EXPECT_THAT(out, HasSubstr("systole_service_standby{service=\"web\",state=\"ready\"} 0\n"));
  EXPECT_THAT(out, testing::Not(HasSubstr("service=\"off\"")));
}

TEST(HealthSeries, HasTheWitnessOfEachNode_AndTheFirstExpiry) {
  policy::view::View view;
  add_witness({.reports = {{"a", {.expires = 90}}, {"b", {.trouble = "silent", .expires = 70}}}},
              view);
  std::string out;
  append_health_series(out, view);
  EXPECT_THAT(out, HasSubstr("usable{node=\"a\"} 1\nsystole_witness_usable{node=\"b\"} 0\n"));
  EXPECT_THAT(out, HasSubstr("systole_witness_certificate_expiry_timestamp_seconds 70\n"));
}

TEST(Collector, FailsWithoutMoreReads_SourceHangs) {
  std::promise<void> release;
  const auto reads = std::make_shared<std::atomic<int>>(0);
  Collector collector("the test", [reads, released = release.get_future().share()] {
    ++*reads;
    released.wait();
    return base::Result<void>();
  });
  for (int scrape = 0; scrape < 3; ++scrape) {
    collector.start();
    EXPECT_FALSE(collector.wait(std::chrono::steady_clock::now()));
  }
  release.set_value();
  EXPECT_TRUE(collector.wait(std::chrono::steady_clock::now() + 1min));
  EXPECT_EQ(*reads, 1);
}

constexpr history::Time kStart{std::chrono::days(20000)};

/// A real database whose recorder has recorded until a time that the test sets.
class RecordedSource : public history::DatabaseSource {
 public:
  RecordedSource(history::Database& database, Milliseconds until)
      : DatabaseSource(database, false), until_(kStart + until) {}
  base::Result<history::Coverage> coverage() override {
    return history::Coverage{{history::kEarliest, until_}};
  }

 private:
  history::Time until_;
};

class HistoryCounters : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NE(mkdtemp(folder_.data()), nullptr);
    auto opened = history::Database::open(folder_ + "/history.db", history::Database::Mode::kWrite);
    ASSERT_TRUE(opened);
    database_ = std::move(*opened);
  }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  history::EventId record(Milliseconds at, history::Details details, history::EventId cause = {},
                          history::EventId previous = {}, Milliseconds elapsed = {}) {
    const history::Event event{history::event_id(std::to_string(++events_)),
                               kStart + at,
                               cause,
                               std::move(details),
                               previous,
                               elapsed};
    EXPECT_TRUE(database_->transaction([&] { store_record(*database_, to_record(event, true)); }));
    return event.id;
  }

  static history::Action action(const std::string& operation, bool active = false) {
    return {.node = "node1",
            .resource = "web",
            .operation = operation,
            .duration = 200ms,
            .presence = {.active = active}};
  }

  /// node2 is lost with web at 10 s, and is fenced. Returns the decision.
  history::EventId lose_node() {
    const auto lost = record(10s, history::NodeChange{.kind = history::NodeChange::Kind::kLost,
                                                      .node = "node2",
                                                      .quorate = true,
                                                      .detection = 2s,
                                                      .resources = {{"web", {.active = true}}}});
    const auto decision =
        record(10010ms, history::Decision{.dc = "node1", .duration = 4ms, .recovery = true}, lost);
    record(10510ms, history::Fencing{"node2", "reboot", "node1", "node1", "test", true}, decision);
    return decision;
  }

  bool read(Milliseconds now, Milliseconds recorded_until) {
    RecordedSource source(*database_, recorded_until);
    return series_.read(source, kStart + now).ok();
  }
  void scrape(Milliseconds now) { EXPECT_TRUE(read(now, now)); }
  void expect(std::string_view line) {
    EXPECT_THAT(series_.text(), HasSubstr(base::cat("\nsystole_", line, "\n")));
  }
  history::Database& database() { return *database_; }

 private:
  std::string folder_ = testing::TempDir() + "metrics-XXXXXX";
  std::unique_ptr<history::Database> database_;
  HistorySeries series_{kStart};
  int events_ = 0;
};

TEST_F(HistoryCounters, LastFenceTestSuccess_SurvivesAFailureAndARestart) {
  record(-20s, history::FenceTest{"node2", "node1", "working", true});
  record(-10s, history::FenceTest{"node2", "node1", "degraded", true});
  record(5s, history::FenceTest{"node2", "node1", "no-path", false});
  record(5s, history::FenceTest{"node3", "node1", "unsafe", false});
  scrape(6s);
  expect("fence_test_last_success_timestamp_seconds{node=\"node2\"} 1727999990");
  expect("fence_test_last_success_timestamp_seconds{node=\"node3\"} 0");
  expect("fence_test_succeeded{node=\"node2\"} 0");
}

TEST_F(HistoryCounters, FailoverIsCountedOnceWithItsPhases) {
  const auto decision = lose_node();
  scrape(11s);
  expect("failover_seconds_count 0");
  record(12s, action("start"), decision);
  for (const Milliseconds now : {13s, 60s, 600s, 2111s, 7200s}) {
    record(now, action("monitor"));
    scrape(now);
    expect("failover_seconds_count 1");
  }
  expect("failover_seconds_sum 4");
  expect("failover_phase_seconds_sum{phase=\"detect\"} 2");
  expect("failover_phase_seconds_sum{phase=\"decide\"} 0.01");
  expect("failover_phase_seconds_sum{phase=\"fence\"} 0.5");
  expect("failover_phase_seconds_sum{phase=\"start\"} 1.49");
  expect("planning_duration_seconds_sum 0.004");
  expect("fencing_total{action=\"reboot\",outcome=\"succeeded\"} 1");
  expect("fencing_total{action=\"reboot\",outcome=\"failed\"} 0");
}

TEST_F(HistoryCounters, FailoverIsCounted_OutageLastsForHours) {
  const auto decision = lose_node();
  scrape(1h);
  scrape(4h);
  record(5h, action("start"), decision);
  scrape(6h);
  expect("failover_seconds_sum 17992");
}

TEST_F(HistoryCounters, FailoverKeepsItsLengthAndIsCountedOnce_ClocksDiffer) {
  history::Action failure = action("monitor", true);
  failure.failed = true;
  failure.exit_code = 7;
  failure.duration = {};
  const auto failed = record(100s, failure);
  const auto started = record(10s, action("start"), failed, failed, 3s);
  scrape(101s);
  record(102s, history::DcChange{"node2"}, {}, started, 1s);
  scrape(103s);
  expect("failover_seconds_count 1");
  expect("failover_seconds_sum 3");
}

TEST_F(HistoryCounters, DeletingAFailedResourceIsNoFailover) {
  lose_node();
  const history::DiffHunk deletion{"/cib/configuration/resources/primitive[@id='web']",
                                   {"- (deleted)"}};
  record(20s, history::ConfigurationChange{"node1", "root", "cibadmin", "0.2.0", {deletion}});
  scrape(21s);
  expect("failover_seconds_count 0");
}

TEST_F(HistoryCounters, PlannedMoveIsNoFailover) {
  const auto decision = record(1s, history::Decision{.dc = "node1"});
  record(2s, action("stop", true), decision);
  record(3s, action("start"), decision);
  scrape(4s);
  expect("operation_duration_seconds_sum{operation=\"stop\"} 0.2");
  expect("failover_seconds_count 0");
}

TEST_F(HistoryCounters, LateEventIsCounted_ButNoneBeforeTheStart) {
  record(-1s, action("start"));
  record(60s, action("start"));
  scrape(61s);
  record(30s, action("start"));
  scrape(62s);
  expect("operation_duration_seconds_count{operation=\"start\"} 2");
}

TEST_F(HistoryCounters, CountsStay_HistoryIsTrimmedOrClockGoesBack) {
  history::Action failure = action("start");
  failure.failed = true;
  record(1s, failure);
  scrape(1h);
  scrape(2s);
  expect("operation_failures_total{operation=\"start\"} 1");
  ASSERT_TRUE(database().transaction([&] { delete_events_before(database(), kStart + 1h); }));
  scrape(2h);
  expect("operation_failures_total{operation=\"start\"} 1");
}

TEST_F(HistoryCounters, CatchesUp_RecorderWasStopped) {
  EXPECT_FALSE(read(1h, 1s));
  record(10min, action("start"));
  scrape(61min);
  expect("operation_duration_seconds_count{operation=\"start\"} 1");
}

TEST_F(HistoryCounters, ReadsSeveralPages) {
  for (int i = 0; i < 2500; ++i) record(1s, action("monitor"));
  scrape(2s);
  scrape(3s);
  expect("operation_duration_seconds_count{operation=\"monitor\"} 2500");
}

}  // namespace
}  // namespace systole::crmd::dashboard
