#pragma once

#include <functional>
#include <optional>
#include <string>

#include "fencing/witness/core/memory.h"
#include "fencing/witness/side_thread.h"
#include "lib/witness/settings.h"

namespace systole::witness {

base::Result<Settings> read_settings(const std::string& path);

/// Without the file, there are none. kVersion for a file that cannot be understood.
base::Result<Promises> read_promises();

/// All that the running guard does on a disk. One job runs at a time.
class GuardFiles {
 public:
  /// Calls `changed` on `main` after each job.
  GuardFiles(daemon::EventLoop& main, Settings settings, Promises saved,
             std::function<void()> changed)
      : main_(main),
        changed_(std::move(changed)),
        settings_(std::move(settings)),
        saved_(std::move(saved)) {}

  /// Call it in each step. It saves the promises, and reads the settings each second. If the
  /// present record names a `successor`, the settings of that id replace the present ones.
  void follow(const Promises& promises, const std::string& successor);

  /// The last valid ones.
  const Settings& settings() const { return settings_; }
  /// The settings are gone, and the state folder has been deleted.
  bool is_removed() const { return is_removed_; }
  /// See Observation::saved.
  const std::optional<Promises>& saved() const { return saved_; }

 private:
  struct Succession {
    std::string from;
    std::string to;
  };
  struct Findings {
    std::optional<Promises> saved;
    std::optional<Settings> settings;
    bool is_removed = false;
    std::string error;
  };

  static Findings work(const std::optional<Promises>& promises, const Succession& succession);
  void take(const Findings& findings);

  daemon::EventLoop& main_;
  std::function<void()> changed_;
  Settings settings_;
  std::optional<Promises> saved_;
  Succession succession_;  ///< the last one; it is kept in case the settings cannot be written
  bool is_removed_ = false;
  bool is_busy_ = false;
  std::chrono::milliseconds next_job_{};
  std::string error_;
  SideThread thread_;
};

}  // namespace systole::witness
