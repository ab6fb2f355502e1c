#pragma once

#include <functional>
#include <string>

#include "agents/native/mirror/core/observation.h"
#include "lib/daemon/event_loop.h"
#include "lib/process/spawn.h"

namespace systole::mirror {

/// Runs `drbdsetup events2`, and starts it again if it ends.
class EventFeed {
 public:
  /// `wake` is called when events have arrived.
  EventFeed(daemon::EventLoop& loop, std::string mirror, std::function<void()> wake);
  ~EventFeed();
  EventFeed(const EventFeed&) = delete;
  EventFeed& operator=(const EventFeed&) = delete;

  /// All events since clear(), including those that are still in the pipe.
  DrbdEvents collect();
  void clear() { events_ = {}; }

 private:
  base::Result<void> spawn();
  void start();
  void end_child();
  void read_pipe();

  daemon::EventLoop& loop_;
  std::string mirror_;
  std::function<void()> wake_;
  pid_t child_ = 0;
  process::UniqueFd pipe_;
  daemon::Watch watch_;
  daemon::Timer restart_;
  std::string partial_line_;
  DrbdEvents events_;
};

}  // namespace systole::mirror
