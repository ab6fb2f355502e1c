#pragma once

#include <chrono>
#include <functional>
#include <future>
#include <mutex>
#include <string>

#include "lib/base/result.h"

namespace systole::crmd::dashboard {

/// Reads a source on a thread of its own, so that a daemon that hangs cannot hang a scrape. At most
/// one read runs at a time, and concurrent scrapes share it. Any thread may call any function.
class Collector {
 public:
  using Read = std::function<base::Result<void>()>;

  /// A read that hangs outlives the collector, so `read` must own everything that it uses.
  Collector(std::string source, Read read) : source_(std::move(source)), read_(std::move(read)) {}

  /// Begins a read, unless one is running.
  void start();

  /// Whether the read that start() began or found has succeeded by `deadline`. The first failure
  /// in a row is logged.
  bool wait(std::chrono::steady_clock::time_point deadline);

 private:
  const std::string source_;
  const Read read_;
  std::mutex mutex_;
  std::shared_future<base::Result<void>> result_;
  bool failing_ = false;
};

}  // namespace systole::crmd::dashboard
