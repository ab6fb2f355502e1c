#include "agents/native/filesystem/actions.h"

#include <sys/mount.h>
#include <sys/sysmacros.h>
#include <unistd.h>
#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <map>
#include <set>
#include <thread>
#include "agents/native/common/small_file.h"
#include "agents/native/filesystem/bounded.h"
#include "agents/native/filesystem/device.h"
#include "agents/native/filesystem/identity.h"
#include "agents/native/filesystem/mount_point.h"
#include "agents/native/filesystem/plan.h"
#include "agents/native/filesystem/superblock.h"
#include "agents/native/filesystem/thaw.h"
#include "agents/native/filesystem/unmount.h"
#include "agents/native/filesystem/users.h"
#include "lib/base/log.h"

namespace systole::native::filesystem {
namespace {

using Clock = std::chrono::steady_clock;
constexpr std::chrono::milliseconds kRetryPause(50);
constexpr size_t kMostNamedUsers = 8;
/// After this many rounds of SIGKILL with new users, waiting for a gap between them is hopeless.
constexpr int kCrowdedRounds = 3;
/// A process can hand its files to a child while the search runs, so one empty search is no proof.
constexpr int kIdleRounds = 2;
/// After this many empty searches, every way to unmount has been tried.
constexpr int kHopelessRounds = kIdleRounds + 2;

std::string name_users(const std::vector<User>& users) {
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

bool is_listed(const Namespaces& spaces, int id) {
  return std::ranges::any_of(
      spaces, [&](const Namespace& space) { return find_mount(space.table, id) != nullptr; });
}

/// One run of the stop action. Each round reads all mount tables anew, unmounts what it can, and
/// signals the users of the rest.
class Stopper {
 public:
  explicit Stopper(const Call& call)
      : call_(call),
        config_(read_config(call)),
        // The agent gives up before the cluster does, so that it can say what blocks it.
        deadline_(Clock::now() + call.timeout() * 9 / 10) {}

  base::Result<void> run() {
    if (config_.directory.empty()) return {};
    const base::Result<Mounts> table = read_mounts();
    if (!table) return table.error();
    const Mount* own = find_own_mount(call_, config_, *table);
    if (own != nullptr) {
      record_ = remember(call_, config_, *own, *table);
      if (may_thaw(*own)) thaw_if_left_frozen(own->target, call_.timeout() / 4);
    } else if (!recall()) {
      return await_foreign_disk();
    }
    if (auto done = free_mounts(); !done) return done;
    return remove_record(call_);
  }

 private:
  /// A bind mount can be a part of the system disk, and a cluster file system serves other nodes.
  bool may_thaw(const Mount& own) const {
    return (config_.kind == Kind::kDisk || own.source.starts_with("/dev/drbd")) &&
           !is_cluster_type(own.type);
  }

  std::chrono::milliseconds time_left() const {
    return std::chrono::duration_cast<std::chrono::milliseconds>(deadline_ - Clock::now());
  }

  /// Even the last round needs a moment for its child processes.
  std::chrono::milliseconds work_limit() const {
    return std::max(time_left(), call_.timeout() / 40);
  }

  /// Takes up a mount that somebody else, or an earlier stop, has removed. It may live on.
  bool recall() {
    const std::optional<Record> last = read_record(call_, config_);
    if (!last) return false;
    record_ = *last;
    if (record_.disk != 0 && !is_disk_held()) return false;
    // Version 1 of the state file says too little about these.
    if (config_.kind == Kind::kDisk && record_.disk == 0) return false;
    if (has_ended() || has_doubtful_mount()) return false;
    detached_[record_.mount.id] = record_.mount.number;
    is_recalled_ = true;
    return true;
  }

  /// Whether the kernel has released the file system, so that its present mounts are new ones.
  bool has_ended() const {
    return record_.superblock != 0 &&
           record_.superblock != superblock_serial(record_.disk, record_.mount.type);
  }

  /// Whether the disk has a mount of which nothing tells if it stems from the resource's.
  bool has_doubtful_mount() const {
    if (record_.disk == 0 || record_.superblock != 0) return false;
    return std::ranges::any_of(
        read_namespaces(Search::kQuick).value_or({}), [&](const Namespace& space) {
          return std::ranges::find(space.table, record_.mount.number, &Mount::number) !=
                 space.table.end();
        });
  }

  base::Result<void> free_mounts() {
    for (bool is_first = true;; is_first = false) {
      if (auto done = survey(); !done) return done;
      const bool is_over = !is_first && time_left() <= kRetryPause;
      if (is_free() || (is_over && may_leave_copies())) break;
      if (is_over) return explain_failure();
      if (unmount_all()) continue;
      if (auto done = search_users(); !done) return done;
      signal_users();
      if (!is_free()) std::this_thread::sleep_for(kRetryPause);
    }
    if (!plan_.mounts.empty()) {
      base::log(base::LogLevel::kWarning, "A copy of the mount remains on ",
                plan_.mounts.front().target, ", ignoring");
    }
    return {};
  }

  base::Result<void> survey() {
    base::Result<Namespaces> spaces = read_namespaces(search_);
    if (!spaces) return spaces.error();
    spaces_ = std::move(*spaces);
    const Mounts& table = spaces_.front().table;
    const Mount* own = find_own_mount(call_, config_, table);
    if (own != nullptr) {
      record_ = remember(call_, config_, *own, table);
      watch_memory(*own, table);
    }
    claim_.mount = record_.mount;
    claim_.is_attached = own != nullptr;
    claim_.is_stuck = idle_rounds_ >= kIdleRounds;
    // The number of a file system that has ended can belong to another one at once. So this
    // question must come after the tables have been read.
    claim_.owns_file_system =
        record_.disk != 0 ? own != nullptr || is_disk_held() : watch_ && watch_->is_alive();
    std::erase_if(claim_.images, [&](dev_t number) { return !is_own_image(number); });
    claim_.spared = mounts_of_other_resources(call_, table);
    claim_.spared.insert(older_.begin(), older_.end());
    claim_.earlier = earlier_mounts(record_, table);
    plan_ = make_plan(spaces_, claim_);
    if (find_images()) plan_ = make_plan(spaces_, claim_);
    claim_.known = plan_.keys;
    std::erase_if(detached_, [&](const auto& mount) { return is_listed(spaces_, mount.first); });
    return {};
  }

  bool is_own_image(dev_t number) const {
    if (!claim_.is_attached || number == record_.mount.number || major(number) == 0) return false;
    const std::string image = backing_file(number);
    // Checking the file itself could wait for a dead server.
    return is_within(image, record_.mount.target) &&
           (is_remote_type(record_.mount.type) || is_loop_of(number, image));
  }

  /// Whether the plan has a submount from an image that is not in the claim yet.
  bool find_images() {
    const size_t before = claim_.images.size();
    for (const Mount& mount : plan_.mounts) {
      if (!claim_.images.contains(mount.number) && is_own_image(mount.number))
        claim_.images.insert(mount.number);
    }
    return claim_.images.size() > before;
  }

  /// A file system in memory has no device whose release could be seen.
  bool needs_watch() const {
    const Mount& own = record_.mount;
    return !watch_ && config_.kind == Kind::kVirtual && own.root == "/" &&
           (own.type == "tmpfs" || own.type == "ramfs" || own.type == "overlay");
  }

  void watch_memory(const Mount& own, const Mounts& table) {
    if (!needs_watch() || mount_id_of(own.target) != own.id) return;
    watch_ = SuperblockWatch::open(own.target);
    if (watch_ && watch_->number() != own.number) watch_.reset();
    // The directory could be a bind mount of the node's own /dev/shm. Originals come first.
    for (const Mount& other : table) {
      if (other.id == own.id) break;
      if (other.number == own.number) older_.insert(other.id);
    }
  }

  bool is_disk_held() const {
    const base::Result<void> released = run_bounded("release the disk", work_limit(), [&] {
      if (!holds_disk(config_, record_)) return base::Result<void>();
      return base::Result<void>(base::Errc::kBusy, "it is in use");
    });
    return !released;
  }

  /// Whether other mounts of the file system can have owners of their own.
  bool may_be_shared() const {
    return record_.disk == 0 || record_.mount.type == "btrfs" ||
           is_cluster_type(record_.mount.type);
  }

  /// Whether the file system itself must end. Another node would destroy it by mounting it before.
  bool awaits_release() const {
    return claim_.owns_file_system && !is_cluster_type(record_.mount.type) &&
           (!plan_.sibling || plan_.stranger || !may_be_shared());
  }

  /// The disk stays in use then, so only a search can show that the subvolume has no users.
  bool shares_btrfs() const { return plan_.sibling && record_.mount.type == "btrfs"; }

  /// Without a disk, a copy that cannot be removed endangers no data, and is not worth a fencing.
  bool may_leave_copies() const {
    const auto uses_own = [&](const User& user) { return user.mount_id == record_.mount.id; };
    return config_.kind != Kind::kDisk && !claim_.is_attached &&
           std::ranges::none_of(users_, uses_own);
  }

  bool is_free() const {
    if (may_leave_copies() && idle_rounds_ >= kHopelessRounds) return true;
    if (claim_.is_attached || awaits_release()) return false;
    if (claim_.owns_file_system ? !plan_.mounts.empty() : !plan_.steps.empty()) return false;
    return (detached_.empty() && !shares_btrfs()) || idle_rounds_ >= kIdleRounds;
  }

  /// Whether there was something to unmount, and all of it has worked.
  bool unmount_all() {
    const bool is_crowded = crowded_rounds_ >= kCrowdedRounds;
    const bool is_idle = idle_rounds_ >= kIdleRounds;
    std::vector<Step> steps = plan_.steps;
    std::erase_if(
        steps, [&](const Step& step) { return step.is_in_root && (step.space == 0 || !is_idle); });
    const auto is_cover = [&](const Step& step) {
      return step.space == 0 && step.mount.parent == record_.mount.id &&
             step.mount.target == record_.mount.target;
    };
    // The watch must be set between the removal of a cover and that of the mount.
    if (const auto cover = std::ranges::find_if(steps, is_cover); cover != steps.end()) {
      if (needs_watch()) steps.erase(cover + 1, steps.end());
    }
    std::string problem;
    for (auto first = steps.begin(); first != steps.end();) {
      const auto last = std::find_if(first, steps.end(),
                                     [&](const Step& step) { return step.space != first->space; });
      // A lazy unmount shuts out new users. It is also the only way to remove a root, or a tree
      // that a user namespace has locked together.
      const bool is_lazy = is_crowded || (is_idle && first->space != 0);
      const base::Result<void> done = unmount_in(spaces_[first->space], {first, last}, is_lazy);
      const bool is_news = !done && (done.error().code != base::Errc::kTimeout ||
                                     time_left() > kRetryPause || problem_.empty());
      if (!done && problem.empty()) problem = is_news ? done.error().message : problem_;
      first = last;
    }
    problem_ = problem;
    return !steps.empty() && problem.empty();
  }

  base::Result<void> unmount_in(const Namespace& space, std::span<const Step> steps, bool is_lazy) {
    if (is_lazy) {
      for (const Mount& mount : plan_.mounts) detached_[mount.id] = mount.number;
      if (crowded_rounds_ >= kCrowdedRounds) idle_rounds_ = 0;
    }
    // A dead server needs MNT_FORCE. That aborts pending writes, so it is only the second choice.
    const bool may_force = config_.kind == Kind::kNetwork && force_ == 0;
    const int flags = force_ | (is_lazy ? MNT_DETACH : 0);
    base::Result<void> done =
        run_bounded("unmount " + config_.directory, may_force ? work_limit() / 2 : work_limit(),
                    [&] { return run_steps(space, steps, flags); });
    if (may_force && ((!done && done.error().code == base::Errc::kTimeout) ||
                      time_left() < call_.timeout() / 3)) {
      force_ = MNT_FORCE;
    }
    return done;
  }

  /// Whether a mount that is in no table, as after a lazy unmount, is the resource's.
  bool is_detached_part(int id, const std::string& link) const {
    if (awaits_release() && !plan_.sibling && lies_on(link, record_.mount.number)) return true;
    if (shares_btrfs() && plan_.sibling && plan_.sibling->subvolume != record_.mount.subvolume) {
      const std::optional<Stamp> stamp = stamp_of(link, id);
      if (stamp && stamp->device == record_.stamp.device) return true;
    }
    const auto known = detached_.find(id);
    if (known == detached_.end() || !lies_on(link, known->second)) return false;
    if (!is_recalled_ || id != record_.mount.id || record_.stamp.unique_id == 0) return true;
    const std::optional<Stamp> stamp = stamp_of(link, id);
    return !stamp || stamp->unique_id == record_.stamp.unique_id;
  }

  base::Result<void> search_users() {
    if (auto done = survey(); !done) return done;
    Wanted wanted;
    std::set<int> unlisted;
    wanted.contains = [&](int id, const std::string& link) {
      if (find_mount(plan_.mounts, id) != nullptr) return true;
      if (is_listed(spaces_, id) || !is_detached_part(id, link)) return false;
      unlisted.insert(id);
      return true;
    };
    wanted.numbers.insert(record_.mount.number);
    for (const Mount& mount : plan_.mounts) wanted.numbers.insert(mount.number);
    for (const auto& [id, number] : detached_) wanted.numbers.insert(number);
    users_ = find_users(wanted);
    idle_rounds_ = users_.empty() ? idle_rounds_ + 1 : 0;
    if (users_.empty()) {
      search_ = Search::kThorough;
      return {};
    }
    // A mount can have gone during the search, and a stranger's mount can have got its id.
    if (auto done = survey(); !done) return done;
    std::erase_if(users_, [&](const User& user) {
      if (find_mount(plan_.mounts, user.mount_id) != nullptr) return false;
      return !unlisted.contains(user.mount_id) || is_listed(spaces_, user.mount_id);
    });
    return {};
  }

  void signal_users() {
    if (!base::parse_bool(call_.text("force_unmount")).value_or(true)) return;
    const auto grace = std::min(call_.duration("signal_delay"), call_.timeout() / 2);
    if (asked_.empty()) kill_time_ = Clock::now() + grace;
    const bool is_late = !asked_.empty() && Clock::now() >= kill_time_;
    const size_t killed_before = killed_.size();
    for (const User& user : users_) {
      if (user.is_protected) continue;
      if ((is_late ? killed_ : asked_).emplace(user.pid, user.start_time).second) {
        base::log(base::LogLevel::kNotice, "Sending ", is_late ? "SIGKILL" : "SIGTERM", " to ",
                  user.name, " (", user.pid, "), which uses ", config_.directory);
        send_signal(user, is_late ? SIGKILL : SIGTERM);
      }
    }
    if (killed_.size() > killed_before) ++crowded_rounds_;
    // This stop will fail, and the mount should stay visible then.
    if (std::ranges::any_of(users_, &User::is_protected)) crowded_rounds_ = 0;
  }

  base::Error explain_failure() const {
    const std::string users = name_users(users_);
    if (!problem_.empty()) return {base::Errc::kBusy, problem_ + users};
    if (!plan_.mounts.empty()) {
      return {base::Errc::kBusy, base::cat("cannot unmount ", plan_.mounts.front().target,
                                           ": another mount covers it", users)};
    }
    if (plan_.stranger) return still_mounted(record_.mount.source, *plan_.stranger);
    if (plan_.sibling && !may_be_shared())
      return still_mounted(record_.mount.source, *plan_.sibling);
    if (users_.empty()) return still_in_use(record_.mount.source);
    return {base::Errc::kBusy,
            base::cat("device ", record_.mount.source, " is still in use", users)};
  }

  static base::Error still_mounted(const std::string& disk, const Mount& other) {
    return {base::Errc::kBusy, base::cat("device ", disk, " is still mounted on ", other.target)};
  }

  static base::Error still_in_use(const std::string& disk) {
    return {
        base::Errc::kBusy,
        base::cat("device ", disk, " is still in use: by a mount in another namespace, ",
                  "by a lazy unmount, by an overlay or a loop device, or by unfinished writes")};
  }

  std::optional<std::string> foreign_disk() const {
    Mounts table = read_mounts().value_or({});
    // No mount is older than the resource's then, so only other resources may keep a Btrfs in use.
    if (has_ended()) {
      const std::set<int> owned = mounts_of_other_resources(call_, table);
      std::erase_if(table, [&](const Mount& mount) { return !owned.contains(mount.id); });
    }
    return disk_in_use(config_, table);
  }

  /// A start that refused the disk because it is mounted elsewhere has remembered nothing. That
  /// mount is not the resource's, but a success would let another node mount the disk too.
  base::Result<void> await_foreign_disk() const {
    const std::optional<std::string> disk = foreign_disk();
    if (!disk) return remove_record(call_);
    const base::Result<void> released = run_bounded("release " + *disk, work_limit(), [&] {
      while (foreign_disk()) std::this_thread::sleep_for(kRetryPause);
      return base::Result<void>();
    });
    if (released) return remove_record(call_);
    if (released.error().code != base::Errc::kTimeout) return released.error();
    for (const Mount& other : read_mounts().value_or({})) {
      if (other.number == block_number(*disk) || other.source == *disk)
        return still_mounted(*disk, other);
    }
    return still_in_use(*disk);
  }

  const Call& call_;
  Config config_;
  Clock::time_point deadline_;

  Record record_;
  bool is_recalled_ = false;  ///< the mount was gone before this stop began
  std::optional<SuperblockWatch> watch_;
  std::set<int> older_;  ///< the mounts of the watched file system that were there before
  Claim claim_;
  /// The resource's mounts that have left the tables and may still have users, with their numbers.
  std::map<int, dev_t> detached_;

  // What the last round has found.
  Search search_ = Search::kQuick;
  Namespaces spaces_;
  Plan plan_;
  std::vector<User> users_;
  std::string problem_;

  int force_ = 0;
  int idle_rounds_ = 0;     ///< consecutive searches without a user
  int crowded_rounds_ = 0;  ///< rounds in which a new user got SIGKILL
  Clock::time_point kill_time_;
  std::set<std::pair<pid_t, std::string>> asked_;
  std::set<std::pair<pid_t, std::string>> killed_;
};

}  // namespace

Outcome stop(const Call& call) {
  // The agent must not keep the mount busy itself.
  if (chdir("/") != 0) return failed(system_error("change to /", errno));
  const Config config = read_config(call);
  const base::Result<void> stopped = Stopper(call).run();
  if (stopped) lock_mount_point(config.device, config.directory);
  return outcome_of(stopped);
}

}  // namespace systole::native::filesystem
