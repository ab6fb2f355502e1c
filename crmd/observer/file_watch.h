#pragma once

#include <sys/types.h>

#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "crmd/observer/core/watch_budget.h"
#include "crmd/observer/open_events.h"
#include "crmd/survey/core/memory.h"
#include "lib/process/unique_fd.h"

namespace systole::observer {

/// A thread that notes which files the cluster's units and agents open. It must find the owner of
/// a process before that ends, so it cannot share a thread with the comparison.
class FileWatch {
 public:
  /// Fails if the kernel lacks fanotify, or does not permit it.
  static base::Result<std::unique_ptr<FileWatch>> start();
  ~FileWatch();
  FileWatch(const FileWatch&) = delete;
  FileWatch& operator=(const FileWatch&) = delete;

  /// Sets the file systems and the owners (see processes.h). A unit with a start condition or a
  /// permit is watched anyway, because a new service starts before the observer has read of it.
  /// Returns whether the kernel can watch all of these file systems.
  bool configure(WatchedMounts mounts, std::set<std::string> owners);

  /// What was seen since the last call.
  Usage take(const std::string& owner);
  /// The files that any watched owner or any container has created, written or renamed into place
  /// since the last call, whatever their names. Folders are not among them. At most kMostWrites.
  std::set<std::string> take_writes();
  static constexpr std::size_t kMostWrites = 20'000;

 private:
  struct KnownProcess {
    std::string owner;  ///< empty if it is not watched
    std::chrono::milliseconds until{};
  };

  explicit FileWatch(OpenEvents events) : events_(std::move(events)) {}
  void run();
  void pause(std::chrono::milliseconds now);
  bool has_new_permit();
  void read_events();
  std::string watched_owner(pid_t pid, std::chrono::milliseconds now);

  process::UniqueFd stop_;
  process::UniqueFd permits_;  ///< inotify; a new permit announces the start of a unit
  std::thread thread_;

  std::mutex mutex_;  ///< for all that follows
  OpenEvents events_;
  WatchedMounts mounts_;
  std::set<std::string> owners_;
  std::map<std::string, Usage> seen_;
  std::set<std::string> writes_;
  std::map<pid_t, KnownProcess> processes_;
  WatchBudget budget_;
  WatchBudget write_budget_;                  ///< for the writes during a pause
  std::chrono::microseconds spent_{};         ///< the thread's processor time at the last payment
  std::chrono::milliseconds paused_until_{};  ///< zero while it watches the reads
  bool is_complete_ = false;
};

}  // namespace systole::observer
