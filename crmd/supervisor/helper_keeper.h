#pragma once

#include <sys/types.h>

#include <chrono>
#include <optional>

#include "crmd/supervisor/child_command.h"
#include "lib/daemon/event_loop.h"

namespace systole::supervisor {

/// A daemon that the cluster can do without.
struct Helper {
  std::string_view name;  ///< its program is systole-NAME
  Child model;            ///< it has the user and the environment of this child
  std::string_view loss;  ///< what it means if the daemon gives up
};
inline constexpr Helper kRecorder{"recorder", Child::kController, "this node records no history"};
inline constexpr Helper kObserver{"observer", Child::kExecutor,
                                  "the readiness of standbys is unknown"};
inline constexpr Helper kTickler{"tickler", Child::kExecutor,
                                 "waiting clients are not told of a failover, and nothing watches "
                                 "the service addresses"};

/// Keeps a helper running. It is not one of the core's children, because the cluster must not
/// depend on it: it is never waited for or checked, and its failures never count against the node.
class HelperKeeper {
 public:
  /// Adopts a running helper, or starts one. `loop` outlives this.
  HelperKeeper(daemon::EventLoop& loop, Helper helper, ChildOptions options);
  /// Asks the helper to stop, and gives it a second to store its state.
  ~HelperKeeper();
  HelperKeeper(const HelperKeeper&) = delete;
  HelperKeeper& operator=(const HelperKeeper&) = delete;

 private:
  void start();
  base::Result<void> spawn(const process::Command& command);
  void restart_later(std::string_view why);

  daemon::EventLoop& loop_;
  Helper helper_;
  ChildOptions options_;
  std::optional<pid_t> pid_;
  daemon::Watch watch_;
  daemon::Timer restart_;
  std::chrono::steady_clock::time_point started_;
  std::chrono::milliseconds delay_{};  ///< before the last restart
};

}  // namespace systole::supervisor
