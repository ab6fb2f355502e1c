#include "agents/native/filesystem/unmount.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <cerrno>
#include <chrono>
#include "agents/native/common/small_file.h"
#include "agents/native/filesystem/bounded.h"
#include "agents/native/filesystem/proc.h"
#include "lib/base/strings.h"

namespace systole::native::filesystem {
namespace {

// glibc has open_tree(), move_mount() and their flags only since version 2.36.
constexpr unsigned kOpenTreeClone = 0x1;
constexpr unsigned kMoveMountFromEmptyPath = 0x4;
constexpr unsigned kMoveMountSetGroup = 0x100;

base::Error covered(const std::string& path) {
  return {base::Errc::kBusy, "cannot unmount " + path + ": another mount covers it"};
}

/// The kernel takes paths, and the path of a covered or vanished mount leads to another mount.
base::Result<void> check_path(const Mount& mount, int flags) {
  if ((flags & MNT_FORCE) == 0 && mount_id_of(mount.target) == mount.id) return {};
  // A lookup can wait for a dead server, or fail on a broken file system.
  const Mounts table = read_mounts().value_or({});
  const Mount* visible = containing_mount(table, mount.target);
  if (visible != nullptr && visible->id == mount.id && visible->number == mount.number) return {};
  return covered(mount.target);
}

base::Result<void> make_slave(const Mount& target, unsigned long extent, int flags) {
  if (auto there = check_path(target, flags); !there) return there;
  if (mount(nullptr, target.target.c_str(), nullptr, MS_SLAVE | extent, nullptr) == 0) return {};
  return system_error("change the propagation of " + target.target, errno);
}

/// Makes a namespace in which the copy of `parent` is its only link to other mounts, uncovers the
/// copy of the mount on `path` there, and unmounts that. The process stays in this namespace.
base::Result<void> unmount_copy(const std::string& path, const std::string& parent, int flags) {
  const std::string what = "unmount the covered " + path;
  if (unshare(CLONE_NEWNS) != 0) return system_error(what, errno);
  const process::UniqueFd peer(static_cast<int>(
      syscall(SYS_open_tree, AT_FDCWD, parent.c_str(), kOpenTreeClone | O_CLOEXEC)));
  // Without this change, the covers would also be removed from the real namespace.
  if (!peer || mount(nullptr, parent.c_str(), nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) {
    return system_error(what, errno);
  }
  const int parent_id = mount_id_of(parent);
  for (;;) {
    const Mounts table = read_mounts().value_or({});
    const Mount* top = containing_mount(table, path);
    if (top == nullptr || parent_id < 0 || top->id == parent_id) return system_error(what, ENOENT);
    if (top->parent == parent_id && top->target == path) break;
    if (umount2(top->target.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) != 0)
      return system_error(what, errno);
  }
  if (syscall(SYS_move_mount, peer.get(), "", AT_FDCWD, parent.c_str(),
              kMoveMountSetGroup | kMoveMountFromEmptyPath) != 0 ||
      umount2(path.c_str(), flags | UMOUNT_NOFOLLOW) != 0) {
    return system_error(what, errno);
  }
  return {};
}

base::Result<void> unmount_through(const Mount& parent, const Step& step, int flags) {
  const std::string& path = step.mount.target;
  const auto is_mounted = [&] {
    const Mounts table = read_mounts().value_or({});
    const Mount* found = find_mount(table, step.mount.id);
    return found != nullptr && found->target == path && found->parent == parent.id;
  };
  if (!is_mounted()) return {};
  if (auto there = check_path(parent, flags); !there) return there;
  if (step.isolate) {
    if (auto done = make_slave(parent, 0, flags); !done) return done;
  }
  // This changes only a parent that is the resource's. All others are shared already.
  if (mount(nullptr, parent.target.c_str(), nullptr, MS_SHARED, nullptr) != 0) {
    return system_error("change the propagation of " + parent.target, errno);
  }
  // The caller's own limit is the one that counts.
  base::Result<void> done = run_bounded("unmount " + path, std::chrono::hours(1),
                                        [&] { return unmount_copy(path, parent.target, flags); });
  if (done && is_mounted()) return covered(path);
  return done;
}

base::Result<void> run_step(const Step& step, int flags) {
  if (step.through) return unmount_through(*step.through, step, flags);
  const std::string& path = step.mount.target;
  if (auto there = check_path(step.mount, flags); !there) return there;
  if (step.isolate) {
    if (auto done = make_slave(*step.isolate, 0, flags); !done) return done;
  }
  // A lazy unmount takes all submounts along, and each of them would propagate.
  if ((flags & MNT_DETACH) != 0) {
    if (auto done = make_slave(step.mount, MS_REC, flags); !done) return done;
  }
  // libmount also updates /run/mount/utab, which describes only the agent's namespace.
  if (step.space == 0) return detach(path, flags);
  if (umount2(path.c_str(), flags | UMOUNT_NOFOLLOW) == 0) return {};
  const int number = errno;
  const std::string what = base::cat("unmount ", path, " in another namespace");
  // The path is known to be a mount point, which leaves one cause for this error.
  if (number == EINVAL)
    return {base::Errc::kBusy, "cannot " + what + ": a user namespace has locked it"};
  return system_error(what, number);
}

}  // namespace

base::Result<void> run_steps(const Namespace& space, std::span<const Step> steps, int flags) {
  if (!space.path.empty()) {
    if (auto entered = enter_namespace(space); !entered) return entered;
  }
  base::Result<void> first_failure;
  for (const Step& step : steps) {
    base::Result<void> done = run_step(step, flags);
    if (first_failure) first_failure = std::move(done);
  }
  return first_failure;
}

}  // namespace systole::native::filesystem
