#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "crmd/shell/warnings/impairment_watch.h"
#include "crmd/shell/warnings/link_watch.h"
#include "crmd/shell/warnings/silence_watch.h"
#include "lib/base/result.h"
#include "lib/model/node_warnings.h"
#include "lib/process/unique_fd.h"

namespace systole::crmd {

/// A thread that watches Corosync's statistics, the machine's resources and jumps of the clock. Any
/// of these calls can block, and the controller must not wait for them. On an idle node it wakes
/// once in five seconds, and wakes no other thread or process.
class Observer {
 public:
  /// The thread calls these, and only when it has news.
  struct Handlers {
    std::function<void(std::vector<LinkState>)> links;
    std::function<void(Silence)> silence;
    std::function<void(std::optional<model::LowDisk>)> disk;
    std::function<void(ImpairmentNews)> impairments;
    /// The report of systole-observer; empty if that has none, or has stopped renewing it.
    std::function<void(std::string)> readiness;
    /// A sentence of systole-observer for the history.
    std::function<void(std::string)> followed;
    std::function<void()> clock_jumped;
    /// The statistics have not been readable for a minute. Called once until they are again.
    std::function<void(base::Error)> failed;
  };

  /// `folders` are those whose free space matters, and `shown` is the last warning about them.
  /// `run` is the daemons' folder in /run.
  static base::Result<std::unique_ptr<Observer>> start(std::vector<std::string> folders,
                                                       std::string run,
                                                       std::optional<model::LowDisk> shown,
                                                       Handlers handlers);
  /// Waits for the thread.
  ~Observer();
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;

 private:
  Observer() = default;

  process::UniqueFd stop_;
  std::thread thread_;
};

}  // namespace systole::crmd
