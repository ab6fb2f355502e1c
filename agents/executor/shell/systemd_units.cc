#include "agents/executor/shell/systemd_units.h"

#include <systemd/sd-bus.h>

#include <algorithm>
#include <utility>

#include "agents/executor/shell/agent_result.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/ocf/unit_name.h"

namespace systole::executor {
namespace {

using base::Errc;
using model::ExecutionStatus;
using model::ExitCode;

constexpr Milliseconds kBeforeAskingAgain{100};
/// The LoadState of a unit that can be started.
constexpr std::string_view kLoaded = "loaded";

/// Whether the start job of a service of this Type is done as soon as there is a process, which has
/// not even read its configuration then (systemd.service(5)).
bool starts_unconfirmed(std::string_view type) {
  return type == "simple" || type == "exec" || type == "idle";
}

AgentResult succeeded() {
  return {.code = ExitCode::kOk, .status = ExecutionStatus::kDone};
}

AgentResult not_loaded(const std::string& unit, const std::string& load_state) {
  return refused(ExitCode::kNotInstalled, ExecutionStatus::kNotInstalled,
                 base::cat("unit ", unit, " is ", load_state));
}

/// What remains of a service that is inactive or failed.
struct Remains {
  std::string active_state;
  std::vector<std::uint32_t> processes;  ///< never empty
  std::string load_state;
  std::string kill_mode;
  std::uint32_t main_process = 0;  ///< the last one, or 0 if systemd never knew one
};

/// A process that shows that the service still runs, or 0.
std::uint32_t surviving_process(const Remains& remains) {
  if (std::ranges::find(remains.processes, remains.main_process) != remains.processes.end()) {
    return remains.main_process;
  }
  const bool had_main = remains.main_process != 0;
  const bool stopped_cleanly = remains.active_state == "inactive";
  // A unit without a file has lost its mode. A stop that fails to kill does not end cleanly.
  if (remains.load_state != kLoaded && had_main && stopped_cleanly) return 0;
  // With these modes the unit asks for its children to outlive it, as cron's jobs do. A wrapped
  // init script has such a mode too, but no main process; only the result of its stop command is
  // known.
  const bool spares_children = remains.kill_mode == "process" || remains.kill_mode == "none";
  return spares_children && (had_main || stopped_cleanly) ? 0 : remains.processes.front();
}

}  // namespace

std::optional<AgentResult> unit_state_result(std::string_view active_state) {
  if (active_state == "active" || active_state == "reloading") return succeeded();
  if (active_state == "activating" || active_state == "deactivating") return std::nullopt;
  AgentResult result{.code = ExitCode::kNotRunning, .status = ExecutionStatus::kDone};
  if (active_state != "inactive") {
    result.exit_reason = base::cat("the unit is ", active_state.empty() ? "unknown" : active_state);
  }
  return result;
}

SystemdUnits::SystemdUnits(daemon::EventLoop& loop, SystemdSettings settings)
    : loop_(loop),
      settings_(std::move(settings)),
      files_(settings_.drop_in_folder, settings_.permit_folders),
      pauses_(loop, settings_.pauses, [this](const std::string& unit) { report_unit_down(unit); }) {
}

SystemdUnits::~SystemdUnits() = default;

const char* SystemdUnits::destination() const {
  return settings_.bus_name.empty() ? nullptr : settings_.bus_name.c_str();
}

void SystemdUnits::run(const Agent& agent, const Operation& operation, Done done) {
  const TaskId id = ++last_;
  Task& task = tasks_[id];
  task.unit = ocf::unit_name(agent.type);
  task.action = operation.action;
  if (task.action == "start" || task.action == "stop") {
    daemons_.erase(task.unit);
    if (!task.unit.empty()) pauses_.forget(task.unit);
  }
  task.is_probe = operation.action != "start" && !operation.recurring();
  for (const auto& [name, value] : operation.parameters) {
    if (name == "CRM_meta_op_target_rc")
      task.expects_stopped = operation.recurring() && value == "7";
    if (name != model::kMountsParameter) continue;
    for (const std::string_view each : base::split(value, model::kMountSeparator))
      task.mounts.emplace_back(each);
  }
  task.done = std::move(done);
  task.begun = std::chrono::steady_clock::now();
  task.yields_until = task.begun + std::min(settings_.job_patience, operation.timeout / 4);
  if (operation.timeout.count() > 0) {
    task.timer = loop_.call_after(operation.timeout, [this, id] { time_out(id); });
  }
  loop_.post([this, id, alive = std::weak_ptr<int>(alive_)] {
    if (!alive.expired()) begin(id);
  });
}

void SystemdUnits::time_out(TaskId id) {
  const Task& task = tasks_.at(id);
  std::string reason =
      base::cat("systemd did not complete the ", task.action, " of ", task.unit, " in time");
  if (task.survivor != 0) reason += base::cat(": its process ", task.survivor, " still runs");
  finish(id, refused(ExitCode::kGenericError, ExecutionStatus::kTimedOut, std::move(reason)));
}

base::Result<void> SystemdUnits::connect() {
  if (bus_) return {};
  base::Result<BusHandle> opened = settings_.open();
  if (!opened) return opened.error();
  base::Result<std::unique_ptr<BusConnection>> bus =
      BusConnection::attach(loop_, std::move(*opened), [this](const base::Error& why) {
        base::log(base::LogLevel::kWarning, why.message);
        bus_.reset();
        while (!tasks_.empty()) finish(tasks_.begin()->first, inconclusive(why.message));
      });
  if (!bus) return bus.error();
  bus_ = std::move(*bus);
  base::Result<void> jobs =
      bus_->watch_signal(destination(), kManager, "JobRemoved",
                         [this](sd_bus_message* message) { job_ended(message); });
  if (!jobs) return jobs;
  base::Result<void> states =
      bus_->watch_signal(destination(), kProperties, "PropertiesChanged",
                         [this](sd_bus_message* message) { state_changed(message); });
  if (!states) return states;
  // Without a subscriber systemd sends no signals.
  tell_manager("Subscribe", {});
  return {};
}

void SystemdUnits::begin(TaskId id) {
  const auto found = tasks_.find(id);
  if (found == tasks_.end()) return;
  if (found->second.unit.empty()) {
    finish(id, refused(ExitCode::kNotInstalled, ExecutionStatus::kNotInstalled,
                       "no unit can have this name"));
    return;
  }
  if (const base::Result<void> connected = connect(); !connected) {
    bus_.reset();
    finish(id, not_launched(connected.error()));
    return;
  }
  ask_manager(id, "LoadUnit", {found->second.unit}, [this, id](sd_bus_message* message) {
    tasks_.at(id).path = read_path(message);
    look_at_unit(id);
  });
}

void SystemdUnits::look_at_unit(TaskId id) {
  Task& task = tasks_.at(id);
  task.waits_for_state = false;
  if (!task.job.empty()) {
    confirm(id);
  } else if (task.action == "stop") {
    ask_property(id, kUnitInterface, "LoadState",
                 [this, id](const std::string& state) { stop(id, state); });
  } else if (task.action == "monitor" || task.action == "status") {
    monitor(id);
  } else if (task.action == "start") {
    start(id);
  } else if (task.action == "restart") {
    run_job(id, "RestartUnit");
  } else {
    finish(id, refused(ExitCode::kUnimplemented, ExecutionStatus::kNotSupported,
                       base::cat("a unit of systemd cannot ", task.action)));
  }
}

void SystemdUnits::start(TaskId id) {
  if (!tasks_.at(id).unit.ends_with(ocf::kServiceSuffix)) return take_control(id, "");
  ask_property(id, kServiceInterface, "Restart",
               [this, id](const std::string& restart) { take_control(id, restart); });
}

/// systemd forgets a stopped unit that nothing refers to, and reads its files again at the next
/// question. Only a unit that it has kept needs a reload, which takes long on a busy machine.
void SystemdUnits::take_control(TaskId id, const std::string& own_restart) {
  files_.permit(tasks_.at(id).unit);
  if (const base::Result<void> written = files_.write_drop_in(tasks_.at(id).unit, own_restart);
      !written) {
    base::log(base::LogLevel::kWarning, written.error().message, ", ignoring");
  }
  hold_unit(id);
  ask_property(id, kUnitInterface, "Description", [this, id](const std::string& description) {
    if (description.starts_with(kControlled)) {
      forgotten_when_stopped_.insert(tasks_.at(id).unit);
      return run_start_job(id);
    }
    forgotten_when_stopped_.erase(tasks_.at(id).unit);
    reload(id, [this, id] { run_start_job(id); });
  });
}

/// Each further question about an inactive unit would load it and its dependencies again.
void SystemdUnits::hold_unit(TaskId id) {
  Task& task = tasks_.at(id);
  if (!std::exchange(task.holds_unit, true)) tell_manager("RefUnit", {task.unit});
}

void SystemdUnits::run_start_job(TaskId id) {
  // Not before the reload: its file may have come just now, with a shared disk.
  ask_property(id, kUnitInterface, "LoadState", [this, id](const std::string& state) {
    if (state != kLoaded) return finish(id, not_loaded(tasks_.at(id).unit, state));
    // This resets the unit's start limit. The cluster has pauses of its own between attempts.
    tell_manager("ResetFailedUnit", {tasks_.at(id).unit});
    start_or_replace(id);
  });
}

/// A unit that systemd keeps needs a reload to lose its drop-in. That comes first, while the
/// service still works. For another unit, see unblock_stop_job().
void SystemdUnits::stop(TaskId id, const std::string& load_state) {
  const bool has_masked = files_.mask_packaged_order(tasks_.at(id).unit);
  const bool had_drop_in = files_.remove(tasks_.at(id).unit);
  const bool is_kept = !forgotten_when_stopped_.contains(tasks_.at(id).unit);
  if (has_masked || (had_drop_in && is_kept)) {
    // The unit may not be loaded any more after this.
    reload(id, [this, id] { look_at_unit(id); });
  } else if (load_state == kLoaded) {
    if (!is_kept) hold_unit(id);
    // Also when it is inactive: a start of it may be queued.
    run_stop_job(id);
  } else {
    // What runs goes on when its file is masked, removed or broken.
    ask_property(id, kUnitInterface, "ActiveState", [this, id](const std::string& state) {
      if (state == "inactive") {
        confirm_stop(id, state);  // systemd refuses a job for what it does not know.
      } else {
        run_stop_job(id);
      }
    });
  }
}

/// systemd refuses to reload when /run is nearly full. The unit also works without the drop-in.
void SystemdUnits::reload(TaskId id, const std::function<void()>& next) {
  ask(
      id, {destination(), kManagerPath, kManager, "Reload"}, {},
      [next](sd_bus_message*) { next(); },
      [next](const base::Error& error) {
        base::log(base::LogLevel::kWarning, "Cannot reload systemd: ", error.message, ", ignoring");
        next();
      });
}

void SystemdUnits::begin_again(TaskId id) {
  tasks_.at(id).pause = loop_.call_after(kBeforeAskingAgain, [this, id] { begin(id); });
}

bool SystemdUnits::yields(TaskId id) const {
  return std::chrono::steady_clock::now() < tasks_.at(id).yields_until;
}

/// In the mode "fail", systemd refuses a job that would cancel another, such as a script's start.
void SystemdUnits::run_stop_job(TaskId id) {
  tasks_.at(id).overdue =
      loop_.call_after(kBeforeAskingAgain, [this, id] { unblock_stop_job(id); });
  if (!yields(id)) return run_job(id, "StopUnit");
  ask(
      id, {destination(), kManagerPath, kManager, "StopUnit"}, {tasks_.at(id).unit, "fail"},
      [this, id](sd_bus_message* message) { tasks_.at(id).job = read_path(message); },
      [this, id](const base::Error&) { begin_again(id); });
}

/// The drop-in orders the stop after that of the cluster manager, which waits for this one when it
/// is stopped itself. A job that has not begun may be waiting for that, and a reload frees it.
void SystemdUnits::unblock_stop_job(TaskId id) {
  const std::string path = tasks_.at(id).path;
  bus_->call({destination(), path.c_str(), kProperties, "Get"}, {kUnitInterface, "ActiveState"},
             [this, path](const base::Result<sd_bus_message*>& state) {
               if (state && read_variant_string(*state) != "deactivating")
                 reload_if_controlled(path);
             });
}

/// Nobody waits for this. A drop-in that a later start has written is read again, which is
/// harmless.
void SystemdUnits::reload_if_controlled(const std::string& path) {
  bus_->call({destination(), path.c_str(), kProperties, "Get"}, {kUnitInterface, "Description"},
             [this](const base::Result<sd_bus_message*>& description) {
               if (description && read_variant_string(*description).starts_with(kControlled))
                 tell_manager("Reload", {});
             });
}

void SystemdUnits::run_job(TaskId id, const char* method) {
  ask_manager(id, method, {tasks_.at(id).unit, "replace"},
              [this, id](sd_bus_message* message) { tasks_.at(id).job = read_path(message); });
}

void SystemdUnits::job_ended(sd_bus_message* message) {
  std::uint32_t number = 0;
  const char* job = nullptr;
  const char* unit = nullptr;
  const char* result = nullptr;
  if (sd_bus_message_read(message, "uoss", &number, &job, &unit, &result) < 0) return;
  // Several resources may name one unit, whose jobs systemd merges.
  std::vector<TaskId> waiting;
  for (const auto& [id, task] : tasks_) {
    if (task.job == job) waiting.push_back(id);
  }
  for (const TaskId id : waiting) conclude(id, result);
}

void SystemdUnits::conclude(TaskId id, std::string_view result) {
  Task& task = tasks_.at(id);
  task.overdue.cancel();
  if (result == "canceled") {
    finish(id, inconclusive(
                   base::cat("another job has cancelled the ", task.action, " of ", task.unit)));
  } else if (result != "done" && result != "skipped") {
    finish(id, refused(ExitCode::kGenericError, ExecutionStatus::kDone,
                       base::cat("systemd's ", task.action, " job of ", task.unit,
                                 " ended: ", result)));
  } else if (task.action != "stop" && task.unit.ends_with(ocf::kServiceSuffix)) {
    confirm_service(id);
  } else {
    confirm(id);
  }
}

void SystemdUnits::confirm_service(TaskId id) {
  ask_property(id, kServiceInterface, "Type", [this, id](const std::string& type) {
    if (!starts_unconfirmed(type)) return confirm(id);
    tasks_.at(id).pause = loop_.call_after(settings_.probation, [this, id] { confirm(id); });
  });
}

/// A job is also "done" when a condition of the unit does not hold, or its process has ended. If
/// that were left to the monitor, the unit would be restarted on this node for ever; a start that
/// fails sends it to another.
void SystemdUnits::confirm(TaskId id) {
  ask_property(id, kUnitInterface, "ActiveState", [this, id](const std::string& state) {
    Task& task = tasks_.at(id);
    const std::optional<AgentResult> found = unit_state_result(state);
    const ExitCode wanted = task.action == "stop" ? ExitCode::kNotRunning : ExitCode::kOk;
    if (!found) {
      task.waits_for_state = true;
    } else if (found->code == wanted && task.action == "stop") {
      confirm_stop(id, state);
    } else if (found->code == wanted) {
      finish(id, succeeded());
    } else if (task.action == "stop") {
      finish(id, inconclusive(base::cat(task.unit, " is ", state, " after its stop")));
    } else {
      finish(id, refused(ExitCode::kGenericError, ExecutionStatus::kDone,
                         base::cat(task.unit, " is ", state, " after its ", task.action)));
    }
  });
}

/// systemd gives up on processes that it may not or cannot kill (systemd.kill(5)). They have the
/// rest of the operation's time to end, and systemd sends no signal when they do.
void SystemdUnits::confirm_stop(TaskId id, const std::string& active_state) {
  find_survivor(id, active_state, [this, id](std::uint32_t survivor) {
    if (survivor == 0) return finish(id, succeeded());
    tasks_.at(id).survivor = survivor;
    tasks_.at(id).pause = loop_.call_after(kBeforeAskingAgain, [this, id] { confirm(id); });
  });
}

void SystemdUnits::find_survivor(TaskId id, const std::string& active_state,
                                 const std::function<void(std::uint32_t)>& next) {
  if (!tasks_.at(id).unit.ends_with(ocf::kServiceSuffix)) return next(0);
  const std::string path = tasks_.at(id).path;
  const auto with_processes = [=, this](sd_bus_message* listed) {
    const std::vector<std::uint32_t> processes = read_processes(listed);
    if (processes.empty()) return next(0);
    ask_property(id, kUnitInterface, "LoadState", [=, this](const std::string& load_state) {
      ask_property(id, kServiceInterface, "KillMode", [=, this](const std::string& kill_mode) {
        ask(id, {destination(), path.c_str(), kProperties, "Get"},
            {kServiceInterface, "ExecMainPID"}, [=](sd_bus_message* main) {
              next(surviving_process(
                  {active_state, processes, load_state, kill_mode, read_variant_number(main)}));
            });
      });
    });
  };
  ask(id, {destination(), path.c_str(), kServiceInterface, "GetProcesses"}, {}, with_processes);
}

/// A unit without a file is "not running". "Not installed" would ban it from the node, where its
/// file may be by the time of its start.
void SystemdUnits::monitor(TaskId id) {
  ask_property(id, kUnitInterface, "ActiveState", [this, id](const std::string& state) {
    std::optional<AgentResult> result = unit_state_result(state);
    if ((!result || result->code != ExitCode::kOk) && pass_if_paused(id)) return;
    if (!result) {
      tasks_.at(id).waits_for_state = true;
    } else if (result->code == ExitCode::kOk) {
      const Task& task = tasks_.at(id);
      active_units_[task.path].insert(task.unit);
      if (!task.expects_stopped && state == "active") pauses_.watch(task.unit);
      confirm_daemon(id);
    } else {
      confirm_inactive(id, state, *result);
    }
  });
}

/// The monitor does not wait for the start, which can take longer than its timeout.
bool SystemdUnits::pass_if_paused(TaskId id) {
  const Task& task = tasks_.at(id);
  if (task.expects_stopped) return false;
  const UnitPauses::Verdict verdict = pauses_.judge(task.unit, task.is_probe);
  if (verdict == UnitPauses::Verdict::kNotPaused) return false;
  active_units_[task.path].insert(task.unit);
  if (verdict == UnitPauses::Verdict::kResume) {
    files_.permit(task.unit);
    tell_manager("ResetFailedUnit", {task.unit});
    tell_manager("StartUnit", {task.unit, "fail"});
  }
  finish(id, succeeded());
  return true;
}

/// The unit of an init script stays active after its daemon has died, because it has
/// RemainAfterExit=yes. A script that starts no daemon is in the same state from the beginning.
void SystemdUnits::confirm_daemon(TaskId id) {
  if (!tasks_.at(id).unit.ends_with(ocf::kServiceSuffix)) return adopt(id);
  const auto with_sub_state = [this, id](const std::string& state) {
    const std::string& unit = tasks_.at(id).unit;
    if (state == "running") daemons_.insert(unit);
    if (state != "exited" || !daemons_.contains(unit)) return adopt(id);
    finish(id, refused(ExitCode::kGenericError, ExecutionStatus::kDone,
                       "the unit is active, but all its processes have ended"));
  };
  ask_property(id, kServiceInterface, "Type", [this, id, with_sub_state](const std::string& type) {
    if (type != "forking") return adopt(id);
    ask_property(id, kUnitInterface, "SubState", with_sub_state);
  });
}

/// A unit is also inactive in the middle of a restart, while its start waits for other units.
void SystemdUnits::confirm_inactive(TaskId id, const std::string& state,
                                    const AgentResult& stopped) {
  const auto with_survivor = [this, id, state, stopped](std::uint32_t survivor) {
    // Such a probe ends the claim, as when the service was moved by hand.
    if (survivor == 0 && tasks_.at(id).is_probe && files_.remove(tasks_.at(id).unit))
      return reload(id, [this, id] { look_at_unit(id); });
    if (survivor == 0) return finish(id, stopped);
    // The process may belong to a start that has begun since the state was read.
    ask_property(id, kUnitInterface, "ActiveState",
                 [this, id, state, survivor](const std::string& later) {
                   if (later != state) return monitor(id);
                   finish(id, refused(ExitCode::kGenericError, ExecutionStatus::kDone,
                                      base::cat("the unit is ", state, ", but its process ",
                                                survivor, " still runs")));
                 });
  };
  const std::string path = tasks_.at(id).path;
  ask(id, {destination(), path.c_str(), kProperties, "Get"}, {kUnitInterface, "Job"},
      [this, id, state, with_survivor](sd_bus_message* message) {
        if (names_job(message) && yields(id)) return begin_again(id);
        find_survivor(id, state, with_survivor);
      });
}

void SystemdUnits::state_changed(sd_bus_message* message) {
  const char* path = sd_bus_message_get_path(message);
  if (path == nullptr || read_string(message) != kUnitInterface) return;
  std::vector<TaskId> waiting;
  for (const auto& [id, task] : tasks_) {
    if (task.waits_for_state && task.path == path) waiting.push_back(id);
  }
  for (const TaskId id : waiting) look_at_unit(id);
  report_if_down(path, message);
}

/// "deactivating" is not reported. A monitor would wait for the next state and could time out
/// during a slow `systemctl restart`, which leaves the unit active in the end.
void SystemdUnits::report_if_down(const std::string& path, sd_bus_message* message) {
  if (!active_units_.contains(path)) return;
  const auto [state, has_job] = read_unit_change(message);
  if (state.empty()) return;
  bool is_paused = false;
  for (const std::string& unit : active_units_.at(path))
    is_paused = pauses_.note_state(unit, state, has_job) || is_paused;
  if (is_paused || (state != "failed" && state != "inactive")) return;
  const auto names = active_units_.extract(path);
  for (const std::string& unit : names.mapped()) {
    pauses_.forget(unit);
    report_unit_down(unit);
  }
}

void SystemdUnits::ask_manager(TaskId id, const char* method,
                               const std::vector<std::string>& arguments, const Next& next) {
  ask(id, {destination(), kManagerPath, kManager, method}, arguments, next);
}

void SystemdUnits::tell_manager(const char* method, const std::vector<std::string>& arguments) {
  bus_->call({destination(), kManagerPath, kManager, method}, arguments,
             [](const base::Result<sd_bus_message*>&) {});
}

void SystemdUnits::ask_property(TaskId id, const char* interface, const char* property,
                                const std::function<void(const std::string&)>& next) {
  const std::string path = tasks_.at(id).path;
  ask(id, {destination(), path.c_str(), kProperties, "Get"}, {interface, property},
      [next](sd_bus_message* message) { next(read_variant_string(message)); });
}

void SystemdUnits::ask(TaskId id, const BusConnection::Method& method,
                       const std::vector<std::string>& arguments, const Next& next,
                       const std::function<void(const base::Error&)>& on_refusal) {
  bus_->call(method, arguments,
             [this, id, next, on_refusal](const base::Result<sd_bus_message*>& reply) {
               if (!tasks_.contains(id)) return;  // It ran out of time.
               if (reply) {
                 next(*reply);
               } else if (reply.error().code == Errc::kBusy) {
                 // systemd executes itself anew, as after each upgrade of libc: that says nothing
                 // of the unit.
                 begin_again(id);
               } else if (reply.error().code == Errc::kNotConnected) {
                 finish(id, inconclusive(reply.error().message));
               } else if (on_refusal) {
                 on_refusal(reply.error());
               } else {
                 fail(id, reply.error().message);
               }
             });
}

void SystemdUnits::fail(TaskId id, std::string why) {
  finish(id, refused(ExitCode::kGenericError, ExecutionStatus::kError, std::move(why)));
}

void SystemdUnits::finish(TaskId id, AgentResult result) {
  auto task = tasks_.extract(id);
  if (task.empty()) return;
  const Task& ended = task.mapped();
  if (bus_ && ended.holds_unit) tell_manager("UnrefUnit", {ended.unit});
  // systemd keeps the unit after all if it has failed, or if another unit refers to it by now.
  if (ended.action == "stop" && forgotten_when_stopped_.erase(ended.unit) > 0 && bus_)
    reload_if_controlled(ended.path);
  result.run_time = std::chrono::duration_cast<Milliseconds>(std::chrono::steady_clock::now() -
                                                             task.mapped().begun);
  task.mapped().done(std::move(result));
}

}  // namespace systole::executor
