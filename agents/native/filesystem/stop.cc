#include "agents/native/filesystem/actions.h"

#include <sys/mount.h>
#include <unistd.h>
#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <set>
#include <thread>
#include "agents/native/common/small_file.h"
#include "agents/native/filesystem/bounded.h"
#include "agents/native/filesystem/device.h"
#include "agents/native/filesystem/identity.h"
#include "agents/native/filesystem/users.h"
#include "lib/base/log.h"

namespace systole::native::filesystem {
namespace {

using Clock = std::chrono::steady_clock;
constexpr std::chrono::milliseconds kRetryPause(50);
constexpr size_t kMostNamedUsers = 8;

/// One run of the stop action.
class Stopper {
 public:
  explicit Stopper(const Call& call)
      : call_(call),
        config_(read_config(call)),
        // The agent gives up before the cluster does, so that it can say what blocks it.
        deadline_(Clock::now() + call.timeout() * 9 / 10) {}

  base::Result<void> run() {
    if (config_.directory.empty()) return {};
    if (auto done = unmount(); !done) return done;
    if (auto done = await_release(); !done) return done;
    return forget(call_);
  }

 private:
  std::chrono::milliseconds time_left() const {
    return std::chrono::duration_cast<std::chrono::milliseconds>(deadline_ - Clock::now());
  }

  base::Result<void> unmount() {
    std::string problem = "cannot unmount " + config_.directory;
    for (bool is_first = true;; is_first = false) {
      const base::Result<Mounts> table = read_mounts();
      if (!table) return table.error();
      const Mount* own = find_own_mount(call_, config_, *table);
      if (own == nullptr) return {};
      remember(call_, config_, *own);
      const Mounts mounts = subtree(*table, *own);
      if (!is_first && time_left() <= kRetryPause) {
        return {base::Errc::kBusy, problem + name_users(mounts)};
      }
      const base::Result<void> done = detach_all(mounts);
      if (done) continue;
      if (done.error().code != base::Errc::kTimeout || time_left() > kRetryPause || is_first) {
        problem = done.error().message;
      }
      signal_users(mounts);
      std::this_thread::sleep_for(kRetryPause);
    }
  }

  base::Result<void> detach_all(const Mounts& mounts) {
    // A dead server needs MNT_FORCE. That aborts pending writes, so it is only the second choice.
    const bool may_force = config_.kind == Kind::kNetwork && flags_ == 0;
    const auto limit = may_force ? time_left() / 2 : time_left();
    base::Result<void> done = run_bounded("unmount " + config_.directory, limit, [&] {
      base::Result<void> first_failure;
      for (const Mount& each : mounts) {
        base::Result<void> one = detach_one(each, mounts);
        if (first_failure) first_failure = std::move(one);
      }
      return first_failure;
    });
    if (may_force && ((!done && done.error().code == base::Errc::kTimeout) ||
                      time_left() < call_.timeout() / 3)) {
      flags_ = MNT_FORCE;
    }
    return done;
  }

  base::Result<void> detach_one(const Mount& each, const Mounts& mounts) const {
    // The kernel unmounts by path, and the path of a covered mount leads to another mount.
    // A forced unmount must not look the path up, because that can wait for the dead server.
    const int visible = flags_ == 0 ? mount_id_of(each.target) : -1;
    if (visible >= 0 && visible != each.id) {
      return {base::Errc::kBusy, "cannot unmount " + each.target + ": another mount covers it"};
    }
    // The submounts of a bind mount can be peers of those below its source. Unless this link is
    // cut first, the kernel unmounts the originals too.
    if (config_.kind == Kind::kBind && mounts.size() > 1 &&
        mount(nullptr, config_.directory.c_str(), nullptr, MS_REC | MS_SLAVE, nullptr) != 0) {
      return system_error("change the propagation of " + config_.directory, errno);
    }
    return detach(each.target, flags_);
  }

  void signal_users(const Mounts& mounts) {
    if (!base::parse_bool(call_.text("force_unmount")).value_or(true)) return;
    const auto grace = std::min(call_.duration("signal_delay"), call_.timeout() / 2);
    if (asked_.empty()) kill_time_ = Clock::now() + grace;
    const bool is_late = !asked_.empty() && Clock::now() >= kill_time_;
    for (const User& user : find_users(mounts)) {
      if (user.is_protected) continue;
      if ((is_late ? killed_ : asked_).insert(user.pid).second) {
        base::log(base::LogLevel::kNotice, "Sending ", is_late ? "SIGKILL" : "SIGTERM", " to ",
                  user.name, " (", user.pid, "), which uses ", config_.directory);
        kill(user.pid, is_late ? SIGKILL : SIGTERM);
      }
    }
  }

  static std::string name_users(const Mounts& mounts) {
    const std::vector<User> users = find_users(mounts);
    if (users.empty()) return "; no process has a file open there";
    std::vector<std::string> names;
    for (const User& user : users) {
      if (names.size() == kMostNamedUsers) {
        names.push_back(base::cat("and ", users.size() - kMostNamedUsers, " more"));
        break;
      }
      names.push_back(base::cat(user.name, " (", user.pid, ")"));
    }
    return "; it is used by " + base::join(names, ", ");
  }

  /// A file system stays active after its mount has gone if it is also mounted elsewhere, or if it
  /// was unmounted lazily. Another node would destroy it by mounting it then.
  base::Result<void> await_release() const {
    std::optional<std::string> disk = remembered_disk(call_, config_);
    // A start that refused the disk because it is mounted elsewhere has remembered nothing.
    if (!disk) disk = disk_in_use(config_);
    if (!disk) return {};
    const auto limit = std::max(time_left(), call_.timeout() / 20);
    base::Result<void> released = run_bounded("release " + *disk, limit, [&] {
      while (is_claimed(*disk)) std::this_thread::sleep_for(kRetryPause);
      return base::Result<void>();
    });
    if (released || released.error().code != base::Errc::kTimeout) return released;
    for (const Mount& other : read_mounts().value_or({})) {
      if (other.number != block_number(*disk)) continue;
      return {base::Errc::kBusy,
              base::cat("device ", *disk, " is still mounted on ", other.target)};
    }
    return {base::Errc::kBusy,
            base::cat("device ", *disk, " is still in use: by a mount in another namespace, ",
                      "by a lazy unmount, or by unfinished writes")};
  }

  const Call& call_;
  Config config_;
  Clock::time_point deadline_;
  Clock::time_point kill_time_;
  int flags_ = 0;
  std::set<pid_t> asked_;
  std::set<pid_t> killed_;
};

}  // namespace

Outcome stop(const Call& call) {
  // The agent must not keep the mount busy itself.
  if (chdir("/") != 0) return failed(system_error("change to /", errno));
  return outcome_of(Stopper(call).run());
}

}  // namespace systole::native::filesystem
