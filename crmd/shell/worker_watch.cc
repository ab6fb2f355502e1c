#include "crmd/shell/worker_watch.h"

#include <unistd.h>

#include <utility>

#include "lib/process/thread_activity.h"

namespace systole::crmd {

WorkerWatch::WorkerWatch(daemon::EventLoop& loop, Worker& worker, Limits limits,
                         std::function<void()> on_hang)
    : loop_(loop),
      worker_(worker),
      limits_(limits),
      on_hang_(std::move(on_hang)),
      detector_(limits.processor_budget) {
  worker_.submit([progress = progress_] { progress->thread = gettid(); });
}

void WorkerWatch::expect_progress() {
  ++expected_;
  worker_.submit([progress = progress_] { ++progress->done; });
  if (!timer_.pending()) timer_ = loop_.call_after(limits_.interval, [this] { check(); });
}

void WorkerWatch::check() {
  const std::uint64_t done = progress_->done;
  if (std::exchange(seen_, done) != done) detector_ = base::HangDetector(limits_.processor_budget);
  if (done == expected_) return;
  const auto now =
      std::chrono::floor<base::Milliseconds>(std::chrono::steady_clock::now().time_since_epoch());
  const pid_t thread = progress_->thread;
  if (thread != 0 && detector_.hangs(process::thread_activity(thread), now)) return on_hang_();
  timer_ = loop_.call_after(limits_.interval, [this] { check(); });
}

}  // namespace systole::crmd
