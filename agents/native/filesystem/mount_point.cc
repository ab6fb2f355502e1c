#include "agents/native/filesystem/mount_point.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <optional>

#include "agents/native/common/file_lock.h"
#include "agents/native/common/small_file.h"
#include "lib/base/fnv.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"

namespace systole::native::filesystem {
namespace {

constexpr std::string_view kMountPointHeading = "systole-mount-point 1";
/// Has a file for each process for which the mount points are open, named after its id.
constexpr const char* kOpenersFolder = "/run/systole-mount-points";
constexpr const char* kMountPointsLock = "/run/systole-mount-points.lock";
constexpr std::chrono::seconds kMountPointsWait{5};
constexpr int kDeepestLockedLevel = 64;

struct MountPoint {
  std::string device;
  std::string directory;

  std::string record_path() const {
    return base::cat(kMountPointFolder, "/", base::fnv1a(directory));
  }
  std::string record() const {
    return base::cat(kMountPointHeading, "\n", device, "\n", directory, "\n");
  }
};

std::vector<std::string> names_in_folder(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator each(folder, error), end; !error && each != end;
       each.increment(error))
    names.push_back(each->path().filename());
  return names;
}

/// Leaves out the records of a later release.
std::vector<MountPoint> read_mount_points() {
  std::vector<MountPoint> points;
  for (const std::string& name : names_in_folder(std::string(kMountPointFolder))) {
    const std::string text =
        process::read_file(base::cat(kMountPointFolder, "/", name)).value_or("");
    const std::vector<std::string_view> lines = base::split(text, "\n");
    if (lines.size() == 3 && lines[0] == kMountPointHeading)
      points.push_back({std::string(lines[1]), std::string(lines[2])});
  }
  return points;
}

bool are_mount_points_open() {
  return std::ranges::any_of(names_in_folder(kOpenersFolder), [](const std::string& pid) {
    return access(("/proc/" + pid).c_str(), F_OK) == 0;
  });
}

/// Opens a directory or a file whose flags belong to the mount point alone. For a mount, the flag
/// would lock the service's data. Descriptors keep a user from swapping a name for a link.
process::UniqueFd open_lockable(int parent, const std::string& name) {
  const process::UniqueFd path(openat(parent, name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  struct statx status {};
  if (!path || statx(path.get(), "", AT_EMPTY_PATH, STATX_TYPE | STATX_NLINK, &status) != 0 ||
      (status.stx_attributes_mask & STATX_ATTR_MOUNT_ROOT) == 0 ||
      (status.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0)
    return {};
  if (!S_ISDIR(status.stx_mode) && (!S_ISREG(status.stx_mode) || status.stx_nlink > 1)) return {};
  return process::UniqueFd(
      open(base::cat("/proc/self/fd/", path.get()).c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
}

std::vector<std::string> entries_of(int folder) {
  return names_in_folder(base::cat("/proc/self/fd/", folder));
}

enum class Access : std::uint8_t { kLocked, kOpen };

/// A tree is locked from the top and opened from the bottom, so that nobody can add to it unseen.
base::Result<void> set_access(int file, Access access, int level = 0) {
  int flags = 0;
  if (ioctl(file, FS_IOC_GETFLAGS, &flags) != 0) return system_error("read the flags", errno);
  const int wanted = access == Access::kLocked ? flags | FS_IMMUTABLE_FL : flags & ~FS_IMMUTABLE_FL;
  if (wanted == flags) return {};
  const auto change = [&]() -> base::Result<void> {
    if (ioctl(file, FS_IOC_SETFLAGS, &wanted) == 0) return {};
    return system_error("change the immutable flag", errno);
  };
  base::Result<void> done = access == Access::kLocked ? change() : base::Result<void>();
  for (const std::string& name : entries_of(file)) {
    if (!done || level == kDeepestLockedLevel) break;
    if (const process::UniqueFd entry = open_lockable(file, name))
      done = set_access(entry.get(), access, level + 1);
  }
  return done && access == Access::kOpen ? change() : done;
}

base::Result<void> set_access(const MountPoint& point, Access access) {
  // A package that is purged deletes its directory.
  std::error_code ignored;
  if (access == Access::kLocked) std::filesystem::create_directories(point.directory, ignored);
  const process::UniqueFd top = open_lockable(AT_FDCWD, point.directory);
  const base::Result<void> done = top ? set_access(top.get(), access) : base::Result<void>();
  if (done) return {};
  return {done.error().code, base::cat(point.directory, ": ", done.error().message)};
}

Access present_access() {
  return are_mount_points_open() ? Access::kOpen : Access::kLocked;
}

base::Result<void> lock_new_or_known(const MountPoint& point) {
  const auto lock = lock_file(kMountPointsLock, kMountPointsWait);
  if (!lock) return lock.error();
  // On a rebuilt node, a restore would otherwise create the directory.
  mkdir(point.directory.c_str(), 0755);
  const process::UniqueFd top = open_lockable(AT_FDCWD, point.directory);
  if (!top) return {};
  const auto recorded = process::read_file(point.record_path());
  // The node may use such files while it is the standby.
  if (!recorded && !entries_of(top.get()).empty()) return {};
  if (recorded.value_or("") != point.record()) {
    std::error_code ignored;
    std::filesystem::create_directories(kMountPointFolder, ignored);
    auto stored = process::replace_file(point.record_path(), point.record(), {.sync = true});
    if (!stored) return stored;
  }
  return set_access(point, present_access());
}

/// A device also stands for the further directories of its mirror.
bool is_named_by(const std::string& word, const MountPoint& point,
                 const std::vector<MountPoint>& all) {
  std::error_code ignored;
  return point.device == word ||
         std::filesystem::weakly_canonical(word + "/", ignored) / "" == point.directory + "/" ||
         std::ranges::any_of(all, [&](const MountPoint& first) {
           return first.device == word && point.device.starts_with(first.directory + "/");
         });
}

base::Result<void> release_mount_points(const std::vector<std::string>& words) {
  const std::vector<MountPoint> all = read_mount_points();
  for (const MountPoint& point : all) {
    const auto names_it = [&](const std::string& word) { return is_named_by(word, point, all); };
    if (!words.empty() && std::ranges::none_of(words, names_it)) continue;
    base::Result<void> done = set_access(point, Access::kOpen);
    if (done) done = remove_file(point.record_path());
    if (!done) return done;
  }
  // A record that came back after a power cut would lock the data that are put there next.
  const process::UniqueFd folder(
      open(std::string(kMountPointFolder).c_str(), O_RDONLY | O_CLOEXEC));
  if (folder && fsync(folder.get()) != 0) return system_error("sync the records", errno);
  return {};
}

base::Result<void> note_opener(const std::string& pid, Access access) {
  const std::string path = base::cat(kOpenersFolder, "/", pid);
  base::Result<void> result = access == Access::kOpen ? replace_file(path, "") : remove_file(path);
  const Access wanted = access == Access::kOpen ? access : present_access();
  for (const MountPoint& point : read_mount_points()) {
    if (auto done = set_access(point, wanted); !done) result = done;
  }
  return result;
}

base::Result<void> serve_mount_point_command(const std::vector<std::string>& words) {
  const std::string& verb = words.front();
  if (verb == "lock" && words.size() == 3) {
    std::error_code ignored;
    lock_mount_point(words[1], std::filesystem::weakly_canonical(words[2], ignored));
    return {};
  }
  const auto lock = lock_file(kMountPointsLock, kMountPointsWait);
  if (!lock) return lock.error();
  if (verb == "release") return release_mount_points({words.begin() + 1, words.end()});
  if ((verb == "open" || verb == "close") && words.size() == 2 &&
      base::parse_integer<unsigned>(words[1]))
    return note_opener(words[1], verb == "open" ? Access::kOpen : Access::kLocked);
  return {base::Errc::kUsage, "say 'mount-point release [DIRECTORY]...'"};
}

/// A dpkg that is killed, as by the end of an ssh session, runs no hook. A child outlives it.
void close_after_end_of(const std::string& pid) {
  if (fork() != 0) return;
  setsid();
  closefrom(0);
  const auto opener = syscall(SYS_pidfd_open, base::parse_integer<int>(pid).value_or(0), 0);
  pollfd ended{static_cast<int>(opener), POLLIN, 0};
  if (opener >= 0 && poll(&ended, 1, -1) == 1 &&
      access(base::cat(kOpenersFolder, "/", pid).c_str(), F_OK) == 0)
    static_cast<void>(serve_mount_point_command({"close", pid}));
  _exit(0);
}

}  // namespace

void lock_mount_point(const std::string& device, const std::string& directory) {
  const bool is_of_mirror =
      device.starts_with("/dev/drbd") || device.find("/systole_directories/") != std::string::npos;
  if (!is_of_mirror || !directory.starts_with('/') ||
      (device + directory).find('\n') != std::string::npos)
    return;
  if (const auto done = lock_new_or_known({device, directory}); !done) {
    base::log(base::LogLevel::kWarning, "Cannot lock the mount point: ", done.error().message,
              ", ignoring");
  }
}

int run_mount_point_command(const std::vector<std::string>& words) {
  const base::Result<void> done = serve_mount_point_command(words);
  if (done && words.front() == "open" && !read_mount_points().empty()) close_after_end_of(words[1]);
  if (!done) std::fprintf(stderr, "%s\n", done.error().message.c_str());
  return done ? 0 : 1;
}

}  // namespace systole::native::filesystem
