#pragma once

#include <sys/timerfd.h>
#include <unistd.h>
#include <chrono>

#include "lib/base/check.h"
#include "lib/daemon/event_loop.h"
#include "lib/process/unique_fd.h"

namespace systole::witness {

/// Wakes a loop at an interval of less than a second.
///
/// libqb 2.0 counts the expired timers of all loops in one static variable. If another thread
/// resets it at the wrong moment, a loop goes to sleep without calling its timer, until a
/// descriptor wakes it.
class LoopWaker {
 public:
  LoopWaker(daemon::EventLoop& loop, std::chrono::nanoseconds interval)
      : timer_(timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC)) {
    const itimerspec times{{0, static_cast<long>(interval.count())},
                           {0, static_cast<long>(interval.count())}};
    auto watch = loop.watch(timer_.get(), {.readable = true}, [fd = timer_.get()](auto) {
      std::uint64_t count = 0;
      [[maybe_unused]] const ssize_t size = read(fd, &count, sizeof count);
    });
    const bool is_set = watch && timerfd_settime(timer_.get(), 0, &times, nullptr) == 0;
    CHECK(is_set);
    watch_ = *std::move(watch);
  }

 private:
  process::UniqueFd timer_;
  daemon::Watch watch_;
};

}  // namespace systole::witness
