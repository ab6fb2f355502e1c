#include <gtest/gtest.h>
#include <array>
#include <thread>

#include "fencing/witness/loop_waker.h"

namespace systole::witness {
namespace {

constexpr int kTimerCalls = 20000;

struct TimerChain {
  void call_again() {
    if (++calls == kTimerCalls) return loop.stop();
    timer = loop.call_after({}, [this] { call_again(); });
  }

  daemon::EventLoop loop;
  LoopWaker waker{loop, std::chrono::microseconds(500)};
  daemon::Timer timer;
  int calls = 0;
};

/// Without the waker, this test does not end.
TEST(LoopWaker, KeepsTheTimersOfSeveralThreadsGoing) {
  std::array<TimerChain, 4> chains;
  std::array<std::thread, 4> threads;
  for (std::size_t i = 0; i < chains.size(); ++i) {
    chains.at(i).call_again();
    threads.at(i) = std::thread([&chain = chains.at(i)] { chain.loop.run(); });
  }
  for (std::thread& thread : threads) thread.join();
  for (const TimerChain& chain : chains) EXPECT_EQ(chain.calls, kTimerCalls);
}

}  // namespace
}  // namespace systole::witness
