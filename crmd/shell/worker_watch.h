#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>

#include "crmd/shell/worker.h"
#include "lib/base/hang_detector.h"
#include "lib/daemon/event_loop.h"

namespace systole::crmd {

/// Notices a worker that hangs. The supervisor and the peers cannot, because the event loop still
/// answers them. It does not wake the loop while the worker is idle.
class WorkerWatch {
 public:
  struct Limits {
    base::Milliseconds interval;          ///< between two checks
    base::Milliseconds processor_budget;  ///< see base::HangDetector
  };

  /// `loop` and `worker` outlive this. `on_hang` is called from the loop.
  WorkerWatch(daemon::EventLoop& loop, Worker& worker, Limits limits,
              std::function<void()> on_hang);

  /// Watches until the worker has done the jobs that were submitted so far.
  void expect_progress();

 private:
  struct Progress {
    std::atomic<pid_t> thread = 0;
    std::atomic<std::uint64_t> done = 0;
  };
  void check();

  daemon::EventLoop& loop_;
  Worker& worker_;
  Limits limits_;
  std::function<void()> on_hang_;
  std::shared_ptr<Progress> progress_ = std::make_shared<Progress>();
  std::uint64_t expected_ = 0;
  std::uint64_t seen_ = 0;
  base::HangDetector detector_;
  daemon::Timer timer_;
};

}  // namespace systole::crmd
