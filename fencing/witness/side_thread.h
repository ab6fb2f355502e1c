#pragma once

#include <thread>

#include "lib/daemon/event_loop.h"

namespace systole::witness {

/// An event loop for work that may block. The process exits without destroying it, because the
/// thread may be waiting for a disk.
class SideThread {
 public:
  SideThread() {
    std::thread([this] { loop_.run(); }).detach();
  }

  /// Other threads may call only its post().
  daemon::EventLoop& loop() { return loop_; }

 private:
  daemon::EventLoop loop_;
};

}  // namespace systole::witness
