#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "agents/executor/shell/systemd_bus.h"
#include "agents/executor/shell/unit_files.h"
#include "agents/executor/shell/unit_manager.h"
#include "agents/executor/shell/unit_pauses.h"
#include "lib/daemon/event_loop.h"
#include "lib/model/start_condition.h"

namespace systole::executor {

/// What a unit in this ActiveState means for a monitor; nothing while it is on its way to another
/// state (org.freedesktop.systemd1, property ActiveState).
std::optional<AgentResult> unit_state_result(std::string_view active_state);

struct SystemdSettings {
  /// Opens a connection to the bus that systemd is on.
  std::function<base::Result<BusHandle>()> open{};
  /// Its name there; empty on a connection that leads to it directly.
  std::string bus_name = kSystemdBusName;
  /// Where units get settings that hold until the next boot.
  std::string drop_in_folder = "/run/systemd/system";
  std::vector<std::string> permit_folders{std::string(model::kClaimPermits),
                                          std::string(model::kSparePermits)};
  /// How long a service that does not tell when it is ready has to last to count as started.
  Milliseconds probation{500};
  /// How long a monitor or a stop waits for a job that somebody else has given to the unit. It is
  /// at most a quarter of the operation's timeout.
  Milliseconds job_patience{3000};
  PauseSettings pauses{};
};

/// Units of systemd as resources, over D-Bus. While the cluster runs a unit, systemd does not
/// restart it after a failure, and stops it at shutdown only after the cluster manager: a drop-in
/// says so. An operation ends with a look at the unit after its job, or at its timeout. A service
/// whose processes still run has not stopped, whatever its state is. A unit that somebody
/// else has stopped on request counts as running for a while (unit_pauses.h).
class SystemdUnits final : public UnitManager {
 public:
  SystemdUnits(daemon::EventLoop& loop, SystemdSettings settings);
  ~SystemdUnits() override;

  void run(const Agent& agent, const Operation& operation, Done done) override;

 private:
  using TaskId = std::uint64_t;
  struct Task {
    std::string unit{};
    std::string action{};
    bool is_probe = false;
    bool expects_stopped = false;       ///< a recurring monitor of the role Stopped
    std::vector<std::string> mounts{};  ///< the directories that it has yet to be compared with
    Done done{};
    std::chrono::steady_clock::time_point begun{};
    std::chrono::steady_clock::time_point yields_until{};  ///< to the jobs of others
    std::string path{};                                    ///< of the unit, once it is loaded
    std::string job{};                                     ///< once systemd has made one
    bool waits_for_state = false;
    bool holds_unit = false;     ///< it keeps the unit loaded
    std::uint32_t survivor = 0;  ///< a process for whose end the stop waits
    daemon::Timer timer{};
    daemon::Timer pause{};    ///< before the next question
    daemon::Timer overdue{};  ///< runs while a stop job may be waiting for the cluster manager
  };
  using Next = std::function<void(sd_bus_message*)>;

  base::Result<void> connect();
  void begin(TaskId id);
  void time_out(TaskId id);
  void look_at_unit(TaskId id);
  void start(TaskId id);
  void take_control(TaskId id, const std::string& own_restart);
  void hold_unit(TaskId id);
  void run_start_job(TaskId id);
  void reload(TaskId id, const std::function<void()>& next);
  void begin_again(TaskId id);
  bool yields(TaskId id) const;
  void run_stop_job(TaskId id);
  void unblock_stop_job(TaskId id);
  void reload_if_controlled(const std::string& path);
  void tell_manager(const char* method, const std::vector<std::string>& arguments);
  void run_job(TaskId id, const char* method);
  void job_ended(sd_bus_message* message);
  void conclude(TaskId id, std::string_view result);
  void confirm_service(TaskId id);
  void confirm(TaskId id);
  void stop(TaskId id, const std::string& load_state);
  void confirm_stop(TaskId id, const std::string& active_state);
  /// Gives `next` a process that shows that an inactive or failed unit still runs, or 0.
  void find_survivor(TaskId id, const std::string& active_state,
                     const std::function<void(std::uint32_t)>& next);
  void monitor(TaskId id);
  /// Ends a monitor with success if its unit only pauses, and returns whether it did.
  bool pass_if_paused(TaskId id);
  void confirm_daemon(TaskId id);
  void confirm_inactive(TaskId id, const std::string& state, const AgentResult& stopped);
  void state_changed(sd_bus_message* message);
  void report_if_down(const std::string& path, sd_bus_message* message);

  // unit_adoption.cc
  void start_or_replace(TaskId id);
  void adopt(TaskId id);
  /// Gives `next` the directory of a mount that is newer than the active unit, or an empty text.
  void find_newer_mount(TaskId id, const std::function<void(const std::string&)>& next);
  void compare_next_mount(TaskId id, std::uint64_t started,
                          const std::function<void(const std::string&)>& next);

  /// Calls a method of the manager; an error ends the task.
  void ask_manager(TaskId id, const char* method, const std::vector<std::string>& arguments,
                   const Next& next);
  void ask_property(TaskId id, const char* interface, const char* property,
                    const std::function<void(const std::string&)>& next);
  /// If systemd answers with an error, `on_refusal` gets it; without that, the task fails.
  void ask(TaskId id, const BusConnection::Method& method,
           const std::vector<std::string>& arguments, const Next& next,
           const std::function<void(const base::Error&)>& on_refusal = {});
  void finish(TaskId id, AgentResult result);
  void fail(TaskId id, std::string why);
  const char* destination() const;

  daemon::EventLoop& loop_;
  SystemdSettings settings_;
  UnitFiles files_;
  UnitPauses pauses_;
  TaskId last_ = 0;
  std::map<TaskId, Task> tasks_;
  /// The units that a monitor found active and that have not been reported as down since, by their
  /// object path. A unit with aliases has several names.
  std::map<std::string, std::set<std::string>> active_units_;
  /// The services of the type forking that a monitor has seen with a process since their start.
  std::set<std::string> daemons_;
  /// The units whose last start needed no reload. systemd forgets such a unit when it has stopped.
  std::set<std::string> forgotten_when_stopped_;
  std::unique_ptr<BusConnection> bus_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace systole::executor
