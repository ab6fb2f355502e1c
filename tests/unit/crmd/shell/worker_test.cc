#include "crmd/shell/worker.h"

#include <gtest/gtest.h>

#include <future>
#include <vector>

#include "crmd/shell/worker_watch.h"

namespace systole::crmd {
namespace {

TEST(Worker, DoesJobsInOrder_AndFinishesThemBeforeItEnds) {
  std::vector<int> done;
  std::promise<void> begin;
  {
    Worker worker;
    worker.submit([&] { begin.get_future().wait(); });
    for (int i = 0; i < 100; ++i) worker.submit([&done, i] { done.push_back(i); });
    EXPECT_TRUE(done.empty());
    begin.set_value();
  }
  ASSERT_EQ(done.size(), 100u);
  for (int i = 0; i < 100; ++i) EXPECT_EQ(done[static_cast<std::size_t>(i)], i);
}

TEST(Worker, JobMaySubmitAnother) {
  std::promise<void> done;
  Worker worker;
  worker.submit([&] { worker.submit([&] { done.set_value(); }); });
  EXPECT_EQ(done.get_future().wait_for(std::chrono::seconds(10)), std::future_status::ready);
}

TEST(WorkerWatch, ReportsABlockedJob_ButNotAnIdleWorker) {
  using namespace std::chrono_literals;
  daemon::EventLoop loop;
  std::promise<void> released;
  Worker worker;
  bool hangs = false;
  WorkerWatch watch(loop, worker, {10ms, 1min}, [&] { hangs = true; });
  watch.expect_progress();
  EXPECT_FALSE(loop.run_until([&] { return hangs; }, 100ms));
  worker.submit([&] { released.get_future().wait(); });
  watch.expect_progress();
  EXPECT_TRUE(loop.run_until([&] { return hangs; }, 1min));
  released.set_value();
}

}  // namespace
}  // namespace systole::crmd
