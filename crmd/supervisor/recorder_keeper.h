#pragma once

#include <sys/types.h>

#include <chrono>
#include <optional>

#include "crmd/supervisor/child_command.h"
#include "lib/daemon/event_loop.h"

namespace systole::supervisor {

/// Keeps the recorder running. It is not one of the core's children, because the cluster must not
/// depend on it: it is never waited for or checked, and its failures never count against the node.
class RecorderKeeper {
 public:
  /// Adopts a running recorder, or starts one. `loop` outlives this.
  RecorderKeeper(daemon::EventLoop& loop, ChildOptions options);
  /// Asks the recorder to stop, and gives it a second to store the last events.
  ~RecorderKeeper();
  RecorderKeeper(const RecorderKeeper&) = delete;
  RecorderKeeper& operator=(const RecorderKeeper&) = delete;

 private:
  void start();
  base::Result<void> spawn(const process::Command& command);
  void restart_later(std::string_view why);

  daemon::EventLoop& loop_;
  ChildOptions options_;
  std::optional<pid_t> pid_;
  daemon::Watch watch_;
  daemon::Timer restart_;
  std::chrono::steady_clock::time_point started_;
  std::chrono::milliseconds delay_{};  ///< before the last restart
};

}  // namespace systole::supervisor
