#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "lib/base/log.h"

namespace systole::daemon {

/// Hands log lines to a thread that writes them to one destination, so that a stalled disk or
/// syslog blocks only that thread. Any thread may call the members.
class LogQueue {
 public:
  struct Line {
    base::LogLevel level = base::LogLevel::kInfo;
    std::string text;
  };
  /// The writing thread calls these. It can outlive the queue, so they must own what they use.
  struct Destination {
    /// May block. Returns false if the line was lost.
    std::function<bool(const Line&)> write;
    /// The line that is written in the place of `count` lost ones.
    std::function<Line(std::size_t count)> describe_loss;
  };

  LogQueue(Destination destination, std::size_t bytes_max);
  /// Does not wait: the thread ends when it has written the remaining lines.
  ~LogQueue();
  LogQueue(const LogQueue&) = delete;
  LogQueue& operator=(const LogQueue&) = delete;

  /// Drops and counts the line if `bytes_max` are waiting. If no thread can be created, the line
  /// waits and the next call tries again.
  void push(Line line);

  /// Waits until all lines are written, but at most for `limit`, less the time for which the
  /// current write has been blocked already. Returns whether they are written.
  bool flush(std::chrono::milliseconds limit);

  /// For how long the current write has been blocked; zero if there is none.
  std::chrono::milliseconds blocked_for() const;

 private:
  struct Shared;
  void start_thread();

  std::shared_ptr<Shared> shared_;
};

}  // namespace systole::daemon
