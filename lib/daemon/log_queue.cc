#include "lib/daemon/log_queue.h"

#include <condition_variable>
#include <csignal>
#include <deque>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

#include "lib/daemon/threads.h"

namespace systole::daemon {

struct LogQueue::Shared {
  using Clock = std::chrono::steady_clock;
  struct Entry {
    Line line;
    std::size_t dropped_after = 0;
  };

  Destination destination;
  std::size_t bytes_max = 0;
  std::size_t unreported = 0;  ///< lost lines; only the writing thread uses it

  std::mutex mutex;  ///< guards the rest, and is never held during a write
  std::condition_variable changed;
  std::deque<Entry> entries;
  std::size_t bytes = 0;
  std::optional<Clock::time_point> writing_since;
  bool has_thread = false;
  bool closed = false;

  void report_loss() {
    if (unreported > 0 && destination.write(destination.describe_loss(unreported))) unreported = 0;
  }

  void write(const Entry& entry) {
    report_loss();
    if (!destination.write(entry.line)) ++unreported;
    unreported += entry.dropped_after;
    if (entry.dropped_after > 0) report_loss();
  }

  void run() {
    std::unique_lock lock(mutex);
    while (true) {
      changed.wait(lock, [this] { return closed || !entries.empty(); });
      if (entries.empty()) return;
      const Entry entry = std::move(entries.front());
      entries.pop_front();
      bytes -= entry.line.text.size();
      writing_since = Clock::now();
      lock.unlock();
      write(entry);
      lock.lock();
      writing_since.reset();
      if (entries.empty()) changed.notify_all();
    }
  }
};

LogQueue::LogQueue(Destination destination, std::size_t bytes_max)
    : shared_(std::make_shared<Shared>()) {
  shared_->destination = std::move(destination);
  shared_->bytes_max = bytes_max;
  // Now, because the first message may be that the node has run out of processes.
  start_thread();
}

LogQueue::~LogQueue() {
  const std::lock_guard lock(shared_->mutex);
  shared_->closed = true;
  shared_->changed.notify_all();
}

void LogQueue::start_thread() {
  // The signals of the process must not go to a thread that may be blocked.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  const auto start = [this] { std::thread(&Shared::run, shared_).detach(); };
  shared_->has_thread = try_to_start_thread(start).ok();
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

void LogQueue::push(Line line) {
  {
    const std::lock_guard lock(shared_->mutex);
    if (!shared_->has_thread) start_thread();
    if (shared_->bytes >= shared_->bytes_max && !shared_->entries.empty()) {
      ++shared_->entries.back().dropped_after;
      return;
    }
    shared_->bytes += line.text.size();
    shared_->entries.push_back({std::move(line)});
  }
  shared_->changed.notify_all();
}

bool LogQueue::flush(std::chrono::milliseconds limit) {
  std::unique_lock lock(shared_->mutex);
  const auto deadline = shared_->writing_since.value_or(Shared::Clock::now()) + limit;
  return shared_->changed.wait_until(
      lock, deadline, [this] { return shared_->entries.empty() && !shared_->writing_since; });
}

std::chrono::milliseconds LogQueue::blocked_for() const {
  const std::lock_guard lock(shared_->mutex);
  const auto now = Shared::Clock::now();
  return std::chrono::floor<std::chrono::milliseconds>(now - shared_->writing_since.value_or(now));
}

}  // namespace systole::daemon
