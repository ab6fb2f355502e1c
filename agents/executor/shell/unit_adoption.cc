// The part of SystemdUnits that deals with a unit that somebody else has started. If the unit is
// older than a mount that it needs, its processes use the directory below that mount.

#include "agents/executor/shell/agent_result.h"
#include "agents/executor/shell/systemd_units.h"
#include "lib/base/strings.h"
#include "lib/ocf/unit_name.h"

namespace systole::executor {

void SystemdUnits::start_or_replace(TaskId id) {
  if (tasks_.at(id).mounts.empty()) return run_job(id, "StartUnit");
  ask_property(id, kUnitInterface, "ActiveState", [this, id](const std::string& state) {
    if (state == "inactive" || state == "failed") return run_job(id, "StartUnit");
    find_newer_mount(id, [this, id](const std::string& directory) {
      run_job(id, directory.empty() ? "StartUnit" : "RestartUnit");
    });
  });
}

void SystemdUnits::adopt(TaskId id) {
  const auto answer = [this, id](const std::string& directory) {
    const Task& task = tasks_.at(id);
    if (!directory.empty()) {
      return finish(
          id, refused(model::ExitCode::kGenericError, model::ExecutionStatus::kDone,
                      base::cat(task.unit, " was started before ", directory, " was mounted")));
    }
    if (!task.expects_stopped) files_.permit(task.unit);
    finish(id, {.code = model::ExitCode::kOk, .status = model::ExecutionStatus::kDone});
  };
  if (tasks_.at(id).mounts.empty()) return answer("");
  find_newer_mount(id, answer);
}

void SystemdUnits::find_newer_mount(TaskId id,
                                    const std::function<void(const std::string&)>& next) {
  // systemd reads the mount table at most five times a second, and then pauses for a second. It can
  // therefore date a mount after the unit that the cluster has started right behind it.
  constexpr std::uint64_t kLongestDelayUs = 2'000'000;
  const Task& task = tasks_.at(id);
  const std::uint64_t delay = task.is_probe && files_.has_drop_in(task.unit) ? kLongestDelayUs : 0;
  const std::string path = task.path;
  ask(id, {destination(), path.c_str(), kProperties, "Get"},
      {kUnitInterface, "InactiveExitTimestampMonotonic"},
      [this, id, delay, next](sd_bus_message* message) {
        compare_next_mount(id, read_variant_time(message) + delay, next);
      });
}

void SystemdUnits::compare_next_mount(TaskId id, std::uint64_t started,
                                      const std::function<void(const std::string&)>& next) {
  if (tasks_.at(id).mounts.empty()) return next("");
  const std::string directory = tasks_.at(id).mounts.back();
  const auto compare = [=, this](bool is_mounted, std::uint64_t since) {
    Task& task = tasks_.at(id);
    // A start follows its mounts, so systemd has yet to notice this one. After a probe, the start
    // of a missing mount restarts the unit anyway.
    if (is_mounted ? since > started : !task.is_probe) return next(directory);
    task.mounts.pop_back();
    compare_next_mount(id, started, next);
  };
  const auto ask_mount = [=, this](sd_bus_message* loaded) {
    const std::string path = read_path(loaded);
    ask(id, {destination(), path.c_str(), kProperties, "Get"}, {kUnitInterface, "ActiveState"},
        [=, this](sd_bus_message* state) {
          if (read_variant_string(state) != "active") return compare(false, 0);
          ask(id, {destination(), path.c_str(), kProperties, "Get"},
              {kUnitInterface, "InactiveExitTimestampMonotonic"},
              [=](sd_bus_message* time) { compare(true, read_variant_time(time)); });
        });
  };
  ask(id, {destination(), kManagerPath, kManager, "LoadUnit"}, {ocf::mount_unit(directory)},
      ask_mount, [=](const base::Error&) { compare(false, 0); });
}

}  // namespace systole::executor
