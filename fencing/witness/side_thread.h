#pragma once

#include <sched.h>
#include <cstdint>
#include <thread>

#include "lib/daemon/event_loop.h"

namespace systole::witness {

/// An event loop for work that may block. The process exits without destroying it, because the
/// thread may be waiting for a disk. At real-time priority, a client of Corosync could keep
/// Corosync itself from running, so only the witness's client inherits that.
class SideThread {
 public:
  enum class Priority : std::uint8_t { kInherited, kOrdinary };

  explicit SideThread(Priority priority = Priority::kOrdinary) {
    std::thread([this, priority] {
      const sched_param ordinary{};
      if (priority == Priority::kOrdinary) sched_setscheduler(0, SCHED_OTHER, &ordinary);
      loop_.run();
    }).detach();
  }

  /// Other threads may call only its post().
  daemon::EventLoop& loop() { return loop_; }

 private:
  daemon::EventLoop loop_;
};

}  // namespace systole::witness
