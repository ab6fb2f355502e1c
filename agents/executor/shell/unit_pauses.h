#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lib/daemon/event_loop.h"
#include "lib/model/pauses.h"

namespace systole::executor {

struct PauseSettings {
  std::string folder{model::kPausesFolder};
  /// The folder in which the controller marks the units that it does not manage. A remote node has
  /// no controller. Without the folder, a pause that nobody ends is therefore reported as a
  /// failure.
  std::string maintenance_permits{};
  /// Has a link for each paused unit. Nothing starts this target, but systemd calls such a unit
  /// enabled. A package starts its unit again after an upgrade only if it is enabled.
  std::string wants_folder{"/run/systemd/system/systole-paused.target.wants"};
  /// A package manager holds a lock on one of these files while it works.
  std::vector<std::string> package_locks{"/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock",
                                         "/var/lib/rpm/.rpm.lock"};
  /// How long a unit stays stopped while no package manager works.
  std::chrono::milliseconds grace{15'000};
  std::chrono::milliseconds longest = std::chrono::minutes(15);
  /// A script that has stopped a unit, as for a cold backup, keeps it stopped until the script ends
  /// or has this age.
  std::chrono::milliseconds longest_script = std::chrono::hours(6);
  /// The name of the program with which scripts do that.
  std::string stop_program{"systemctl"};
  std::chrono::milliseconds review_interval{500};
};

/// Knows which of the running units somebody has stopped on request, and when the cluster should
/// start them again (decision 0073). A request is a job of systemd. The result of the unit would
/// not do, because it is also "success" when the process has been killed with SIGTERM.
class UnitPauses {
 public:
  enum class Verdict : std::uint8_t {
    kNotPaused,
    kWait,    ///< the unit counts as running
    kResume,  ///< the same, and the caller must start it
  };
  /// Is called from the loop when a pause needs a monitor, to which judge() then answers.
  using Due = std::function<void(const std::string& unit)>;

  /// `loop` outlives this.
  UnitPauses(daemon::EventLoop& loop, PauseSettings settings, Due due);

  /// A monitor has found the unit active. Only such a unit can pause.
  void watch(const std::string& unit);
  /// The cluster starts or stops the unit itself.
  void forget(const std::string& unit);
  /// Takes each ActiveState that systemd signals. Returns whether the unit is paused afterwards.
  bool note_state(const std::string& unit, std::string_view state, bool has_job);
  /// For a monitor that has found the unit in a state other than active.
  Verdict judge(const std::string& unit, bool is_probe);

 private:
  using Clock = std::chrono::steady_clock;
  enum class Activity : std::uint8_t { kStopping, kStopped, kStarting };
  struct Pause {
    Clock::time_point begun = Clock::now();
    Clock::time_point changed = begun;  ///< when the activity began, or the cluster's start
    Activity activity = Activity::kStopped;
    bool is_resumed = false;
    bool is_announced = false;  ///< `due_` has been called
    std::map<pid_t, std::chrono::milliseconds>
        scripts{};  ///< that may have asked, with their starts
  };
  struct Unit {
    bool is_active = false;  ///< and not reloading, which is a job too
    std::optional<Pause> pause{};
    std::deque<Clock::time_point> resumes{};  ///< the recent ones
  };

  std::string marker(const std::string& unit) const;
  std::string link(const std::string& unit) const;
  void unmark(const std::string& unit) const;
  bool is_left_to_people(const std::string& unit) const;
  bool are_packages_changing() const;
  bool has_running_script(const Pause& pause) const;
  bool is_due(const Pause& pause) const;
  void begin(const std::string& name, Unit& unit);
  void end(const std::string& name, Unit& unit);
  void review();

  daemon::EventLoop& loop_;
  PauseSettings settings_;
  Due due_;
  std::map<std::string, Unit> units_;
  mutable Clock::time_point last_package_work_{};
  daemon::Timer review_;
};

}  // namespace systole::executor
