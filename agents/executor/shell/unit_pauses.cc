#include "agents/executor/shell/unit_pauses.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/model/start_condition.h"
#include "lib/process/boot_clock.h"
#include "lib/process/file.h"
#include "lib/process/fresh_marker.h"
#include "lib/process/process_group.h"
#include "lib/process/start_time.h"
#include "lib/process/unique_fd.h"

namespace systole::executor {
namespace {

/// systemd also uses a job to stop a unit that is bound to one that has crashed. Without a limit,
/// that could repeat for ever and never count as a failure.
constexpr std::size_t kMostResumes = 5;
constexpr std::chrono::minutes kResumesWindow{10};

/// The programs that use a file system would go on without it.
bool can_pause(std::string_view unit) {
  return !unit.ends_with(".mount") && !unit.ends_with(".automount");
}

/// The process that has locked the file. Its id is 0 if it is in another namespace.
std::optional<pid_t> lock_holder(const std::string& path) {
  const process::UniqueFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct flock lock = {};
  lock.l_type = F_RDLCK;
  if (!file || fcntl(file.get(), F_GETLK, &lock) != 0 || lock.l_type == F_UNLCK)
    return std::nullopt;
  return lock.l_pid;
}

/// Nothing if there is no such process.
std::optional<std::chrono::milliseconds> start_since_boot(pid_t pid) {
  return base::parse_integer<std::int64_t>(process::start_time_of(pid)).transform([](auto ticks) {
    return std::chrono::milliseconds(ticks * 1000 / sysconf(_SC_CLK_TCK));
  });
}

/// The leaders of the process groups that are waiting for a stop, with their starts. A command that
/// a person has typed leads a group of its own, and so ends with the stop.
std::map<pid_t, std::chrono::milliseconds> find_stopping_scripts(std::string_view program) {
  using namespace std::string_view_literals;
  std::map<pid_t, std::chrono::milliseconds> scripts;
  for (const process::Survivor& each : process::processes_named(program)) {
    const std::string path = base::cat("/proc/", each.pid, "/cmdline");
    struct stat status {};
    if (stat(path.c_str(), &status) != 0 || status.st_uid != geteuid() ||
        !process::read_file(path).value_or("").contains("\0stop\0"sv))
      continue;
    const pid_t leader = getpgid(each.pid);
    if (const auto start = leader > 1 ? start_since_boot(leader) : std::nullopt)
      scripts.emplace(leader, *start);
  }
  return scripts;
}

}  // namespace

UnitPauses::UnitPauses(daemon::EventLoop& loop, PauseSettings settings, Due due)
    : loop_(loop), settings_(std::move(settings)), due_(std::move(due)) {}

std::string UnitPauses::marker(const std::string& unit) const {
  return base::cat(settings_.folder, "/", unit);
}

std::string UnitPauses::link(const std::string& unit) const {
  return base::cat(settings_.wants_folder, "/", unit);
}

void UnitPauses::unmark(const std::string& unit) const {
  unlink(marker(unit).c_str());
  unlink(link(unit).c_str());
}

bool UnitPauses::is_left_to_people(const std::string& unit) const {
  return !settings_.maintenance_permits.empty() &&
         access(model::permit_path(settings_.maintenance_permits, unit).c_str(), F_OK) == 0;
}

/// apt also holds the locks while it downloads or waits for an answer, so it counts only between
/// two runs of dpkg.
bool UnitPauses::are_packages_changing() const {
  bool is_locked = false;
  for (const std::string& path : settings_.package_locks) {
    const std::optional<pid_t> holder = lock_holder(path);
    if (!holder) continue;
    is_locked = true;
    const std::string name = process::read_file(base::cat("/proc/", *holder, "/comm")).value_or("");
    if (name.starts_with("apt")) continue;
    last_package_work_ = Clock::now();
    return true;
  }
  return is_locked && Clock::now() - last_package_work_ <= settings_.grace;
}

bool UnitPauses::has_running_script(const Pause& pause) const {
  return std::ranges::any_of(pause.scripts, [this](const auto& each) {
    return start_since_boot(each.first) == each.second &&
           process::time_since_boot() - each.second < settings_.longest_script;
  });
}

bool UnitPauses::is_due(const Pause& pause) const {
  if (pause.activity == Activity::kStopped && has_running_script(pause)) return false;
  const Clock::time_point now = Clock::now();
  if (now - (pause.is_resumed ? pause.changed : pause.begun) >= settings_.longest) return true;
  return pause.activity == Activity::kStopped && now - pause.changed >= settings_.grace &&
         !are_packages_changing();
}

void UnitPauses::watch(const std::string& unit) {
  if (!can_pause(unit)) return;
  const auto [entry, is_new] = units_.try_emplace(unit);
  entry->second.is_active = true;
  // An earlier executor may have left the marker.
  if (is_new || entry->second.pause) end(unit, entry->second);
}

void UnitPauses::forget(const std::string& unit) {
  units_.erase(unit);
  unmark(unit);
}

void UnitPauses::begin(const std::string& name, Unit& unit) {
  // This comes first, because the caller is gone when the stop has ended.
  unit.pause = Pause{.scripts = find_stopping_scripts(settings_.stop_program)};
  if (are_packages_changing()) unit.pause->scripts.clear();
  base::log(base::LogLevel::kNotice, name,
            " is being stopped outside of the cluster; this counts as a pause");
  if (mkdir(settings_.folder.c_str(), 0755) == 0) chmod(settings_.folder.c_str(), 0755);
  process::renew_marker(marker(name));
  if (mkdir(settings_.wants_folder.c_str(), 0755) == 0) chmod(settings_.wants_folder.c_str(), 0755);
  // systemd reads only the name of the link. Without it, the unit stays down until dpkg has ended.
  std::ignore = symlink(base::cat("../", name).c_str(), link(name).c_str());
  review_ = loop_.call_after(settings_.review_interval, [this] { review(); });
}

void UnitPauses::end(const std::string& name, Unit& unit) {
  unit.pause.reset();
  unmark(name);
}

bool UnitPauses::note_state(const std::string& name, std::string_view state, bool has_job) {
  const auto found = units_.find(name);
  if (found == units_.end()) return false;
  Unit& unit = found->second;
  const bool was_active = std::exchange(unit.is_active, state == "active");
  Activity activity = Activity::kStarting;
  if (state == "deactivating") {
    activity = Activity::kStopping;
  } else if (state == "inactive" || state == "failed") {
    activity = Activity::kStopped;
  } else if (state != "activating") {
    if (unit.pause) end(name, unit);
    return false;
  }
  if (was_active && has_job && activity != Activity::kStarting && !is_left_to_people(name))
    begin(name, unit);
  if (!unit.pause) return false;
  const Activity before = std::exchange(unit.pause->activity, activity);
  if (before == activity) return true;
  unit.pause->changed = Clock::now();
  // The script has begun the start, which gets its own time.
  if (activity == Activity::kStarting && !std::exchange(unit.pause->scripts, {}).empty())
    unit.pause->begun = unit.pause->changed;
  // The start has failed. In the middle of an upgrade, a later one may still work.
  if (before == Activity::kStarting && (unit.pause->is_resumed || !are_packages_changing()))
    end(name, unit);
  return unit.pause.has_value();
}

UnitPauses::Verdict UnitPauses::judge(const std::string& name, bool is_probe) {
  // An earlier executor has ended during the pause.
  if (!units_.contains(name) && process::is_marker_fresh(marker(name), model::kPauseLifetime))
    begin(name, units_[name]);
  const auto found = units_.find(name);
  if (found == units_.end()) return Verdict::kNotPaused;
  Unit& unit = found->second;
  if (!unit.pause) return Verdict::kNotPaused;
  const bool is_managed = !is_left_to_people(name);
  const bool has_controller = !settings_.maintenance_permits.empty();
  if (is_managed && !is_due(*unit.pause) && (has_controller || !is_probe)) return Verdict::kWait;
  const Clock::time_point now = Clock::now();
  std::erase_if(unit.resumes, [now](Clock::time_point at) { return now - at >= kResumesWindow; });
  if (!is_managed || !has_controller || is_probe || unit.pause->is_resumed ||
      unit.pause->activity != Activity::kStopped || unit.resumes.size() >= kMostResumes) {
    end(name, unit);
    return Verdict::kNotPaused;
  }
  base::log(base::LogLevel::kNotice, "Starting ", name, " again after its pause");
  unit.resumes.push_back(now);
  unit.pause = Pause{.is_resumed = true};
  review_ = loop_.call_after(settings_.review_interval, [this] { review(); });
  return Verdict::kResume;
}

/// The start is left to a monitor, because no monitor runs in maintenance or without a lease.
void UnitPauses::review() {
  std::vector<std::string> due;
  bool waits = false;
  for (auto& [name, unit] : units_) {
    if (!unit.pause) continue;
    // This also notices a dpkg that runs before the grace has ended.
    static_cast<void>(are_packages_changing());
    if (is_left_to_people(name)) {
      end(name, unit);
      due.push_back(name);
    } else if (!is_due(*unit.pause)) {
      unit.pause->is_announced = false;
      process::renew_marker(marker(name));
    } else if (!std::exchange(unit.pause->is_announced, true)) {
      due.push_back(name);
    }
    waits = waits || unit.pause.has_value();
  }
  if (waits) review_ = loop_.call_after(settings_.review_interval, [this] { review(); });
  for (const std::string& name : due) due_(name);
}

}  // namespace systole::executor
