#include "tests/unit/agents/executor/core/core_bench.h"

namespace systole::executor {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class EarlyMonitor : public ::testing::Test {
 protected:
  void SetUp() override {
    bench_.connect(CoreBench::kClient);
    bench_.add_resource("web");
  }

  /// Asks for a monitor and lets its first run succeed.
  void add_monitor(Milliseconds interval, std::vector<Parameter> parameters = {}) {
    bench_.execute({.resource = "web",
                    .action = "monitor",
                    .interval = interval,
                    .parameters = std::move(parameters),
                    .only_changes = true});
    finish_runs();
  }

  /// Lets all monitors succeed that run or are queued, and returns their number.
  int finish_runs() {
    int runs = 0;
    for (; !bench_.state.runs.empty(); ++runs) bench_.finish(bench_.state.runs.begin()->first);
    return runs;
  }

  /// Sends an event every 10 ms for this long, and returns how often a monitor ran.
  int storm(Milliseconds length) {
    int runs = 0;
    for (Milliseconds passed{0}; passed < length; passed += 10ms) {
      bench_.feed(ResourceChanged{"web"});
      runs += finish_runs();
      bench_.pass(10ms);
      runs += finish_runs();
    }
    return runs;
  }

  CoreBench bench_;
};

TEST_F(EarlyMonitor, ReportsNothing_WhenTheMonitorStillSucceeds) {
  add_monitor(10s);
  bench_.feed(ResourceChanged{"web"});
  EXPECT_THAT(bench_.all<Deliver>(), IsEmpty());
  bench_.finish(bench_.only<StartAgent>().run);
  EXPECT_THAT(bench_.all<Deliver>(), IsEmpty());
  EXPECT_EQ(next_deadline(bench_.state), bench_.now.steady + 10s);
}

TEST_F(EarlyMonitor, SecondEventIsDelayedButNotLost) {
  add_monitor(10s);
  bench_.feed(ResourceChanged{"web"});
  EXPECT_EQ(finish_runs(), 1);
  bench_.pass(30ms);
  bench_.feed(ResourceChanged{"web"});
  EXPECT_THAT(bench_.started(), IsEmpty());
  bench_.pass(70ms);
  EXPECT_THAT(bench_.started(), ElementsAre("web monitor"));
}

TEST_F(EarlyMonitor, StormSlowsDownToOneEarlyRunPerInterval) {
  add_monitor(10s);
  EXPECT_EQ(storm(10s), 5) << "at 0, 0.1, 0.5, 2.1 and 8.5 s";
  EXPECT_EQ(storm(200s), 40) << "one regular and one early run in each interval";
}

TEST_F(EarlyMonitor, PauseIsReset_AfterAQuietMinute) {
  add_monitor(1h);
  storm(10s);
  bench_.pass(5min);
  finish_runs();
  bench_.pass(5min);
  EXPECT_EQ(storm(1s), 3) << "at 0, 0.1 and 0.5 s";
}

TEST_F(EarlyMonitor, OnlyTheMostFrequentMonitorRuns) {
  add_monitor(60s);
  add_monitor(10s);
  bench_.feed(ResourceChanged{"web"});
  EXPECT_EQ(bench_.only<StartAgent>().operation.interval, 10s);
  EXPECT_EQ(finish_runs(), 1);
}

TEST_F(EarlyMonitor, MonitorIsSkipped_WhenItIsNotEventDriven) {
  add_monitor(10s, {{"CRM_meta_event_driven", "false"}});
  bench_.feed(ResourceChanged{"web"});
  EXPECT_THAT(bench_.effects, IsEmpty());
  add_monitor(60s);
  bench_.feed(ResourceChanged{"web"});
  EXPECT_EQ(bench_.only<StartAgent>().operation.interval, 60s);
}

TEST_F(EarlyMonitor, StartDelayIsKept) {
  bench_.execute({.resource = "web", .action = "monitor", .interval = 10s, .start_delay = 30s});
  bench_.feed(ResourceChanged{"web"});
  EXPECT_THAT(bench_.started(), IsEmpty());
  EXPECT_EQ(next_deadline(bench_.state), bench_.now.steady + 30s);
}

TEST_F(EarlyMonitor, NothingRuns_WhileTheResourceStops) {
  add_monitor(10s);
  bench_.execute({.resource = "web", .action = "stop"});
  bench_.feed(ResourceChanged{"web"});
  EXPECT_EQ(finish_runs(), 1) << "only the stop";
}

}  // namespace
}  // namespace systole::executor
