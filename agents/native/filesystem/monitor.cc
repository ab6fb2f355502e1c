#include "agents/native/filesystem/actions.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/btrfs.h>
#include <linux/btrfs_tree.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>
#include <sys/utsname.h>
#include <sys/xattr.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>
#include "agents/native/common/small_file.h"
#include "agents/native/filesystem/bounded.h"
#include "agents/native/filesystem/device.h"
#include "agents/native/filesystem/identity.h"
#include "agents/native/filesystem/mount_point.h"
#include "agents/native/filesystem/plan.h"
#include "lib/process/unique_fd.h"

namespace systole::native::filesystem {
namespace {

constexpr const char* kAbsentAttribute = "user.systole.absent";
constexpr int kReadDepth = 10;
constexpr int kWriteDepth = 20;
constexpr std::chrono::milliseconds kShutdownAnswerTime(1000);
constexpr std::array<std::string_view, 6> kReadOnlyTypes = {"cramfs", "erofs",    "iso9660",
                                                            "romfs",  "squashfs", "udf"};

/// Some mounts are read-only although their options do not ask for it.
bool should_be_writable(const Config& config, const Mount& mount, const Mounts& table) {
  if (config.read_only) return false;
  if (config.kind == Kind::kBind) {
    const Mount* origin = containing_mount(table, resolve_path(config.device));
    return origin != nullptr && !origin->read_only;
  }
  // A FUSE server, or an overlay without an upper directory, makes this choice itself.
  if (config.kind == Kind::kVirtual) return mount.type == "tmpfs";
  return std::ranges::find(kReadOnlyTypes, mount.type) == kReadOnlyTypes.end();
}

/// Btrfs goes on reading its metadata, but starts no transaction. This one would change nothing.
bool refuses_transactions(const char* path) {
  if (removexattr(path, kAbsentAttribute) == 0 || errno != EROFS) return false;
  const process::UniqueFd root(open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  btrfs_ioctl_get_subvol_info_args subvolume{};
  return root && ioctl(root.get(), BTRFS_IOC_GET_SUBVOL_INFO, &subvolume) == 0 &&
         (subvolume.flags & BTRFS_ROOT_SUBVOL_RDONLY) == 0;
}

bool answers_as_dead(const Mount& mount) {
  const char* path = mount.target.c_str();
  if (mount.type == "btrfs") return !mount.read_only && refuses_transactions(path);
  struct statfs figures {};
  if (mount.type.starts_with("fuse")) return statfs(path, &figures) != 0 && errno == ENOTCONN;
  // ext4 still answers stat() and statfs(), and opens directories.
  return getxattr(path, kAbsentAttribute, nullptr, 0) < 0 && errno == EIO;
}

/// Only ext4 of recent kernels shows this state in the mount table, so the file system is asked.
bool has_shut_down(const Call& call, const Mount& mount) {
  const bool is_on_disk = major(mount.number) != 0 && !is_remote_type(mount.type);
  if (!is_on_disk && mount.type != "btrfs" && !mount.type.starts_with("fuse")) return false;
  const auto limit = std::min(kShutdownAnswerTime, call.timeout() / 20);
  const base::Result<void> refused = run_bounded("check " + mount.target, limit, [&] {
    return answers_as_dead(mount) ? base::Result<void>() : base::Error{base::Errc::kIo, "it works"};
  });
  // A dead file system answers at once. Slow storage is a matter for the deeper checks.
  return refused.ok();
}

/// Whether all mounts of a Btrfs belong to other resources, or were there before this one.
bool is_left_to_others(const Call& call, const Record& record, const Mounts& table) {
  const base::Result<Namespaces> spaces = read_namespaces(Search::kQuick);
  if (!spaces) return false;
  Claim claim;
  claim.mount = record.mount;
  claim.owns_file_system = true;
  claim.spared = mounts_of_other_resources(call, table);
  claim.earlier = earlier_mounts(record, table);
  const Plan plan = make_plan(*spaces, claim);
  return plan.mounts.empty() && plan.sibling && !plan.stranger;
}

/// "Not running" would let the cluster mount the disk on another node without a stop.
Outcome report_absence(const Call& call, const Config& config, const Mounts& table) {
  const std::string absent =
      base::cat("Device ", config.device, " is not mounted on ", config.directory);
  const std::optional<Record> record = read_record(call, config);
  if (!record || is_cluster_type(record->mount.type)) return {Exit::kNotRunning, absent};
  if (!holds_disk(config, *record)) {
    // A later mount of the disk is not the resource's. Without the record, stop would take a later
    // mount of a Btrfs for an earlier one.
    if (record->disk != 0 && record->mount.type != "btrfs") (void)remove_record(call);
    return {Exit::kNotRunning, absent};
  }
  if (record->mount.type == "btrfs" && is_left_to_others(call, *record, table))
    return {Exit::kNotRunning, absent};
  return {Exit::kGeneric, absent + ", but this node still uses it"};
}

base::Result<void> check_reading(const Mount& mount) {
  if (block_number(mount.source)) {
    Block block;
    if (auto done = read_block(mount.source, 0, block); !done) return done;
  }
  // A network file system asks its server for these figures, whereas a listing may be cached.
  struct statfs figures {};
  if (statfs(mount.target.c_str(), &figures) != 0) {
    return system_error("read " + mount.target, errno);
  }
  const std::unique_ptr<DIR, int (*)(DIR*)> listing(opendir(mount.target.c_str()), closedir);
  // Permissions, as with root_squash, say nothing about the health of the storage.
  if (!listing && errno != EACCES) return system_error("read " + mount.target, errno);
  return {};
}

/// Opens the directory of the status file. It follows no symbolic link, because the users of the
/// file system could otherwise make root write anywhere.
base::Result<process::UniqueFd> open_folder(const std::string& top, std::string_view relative) {
  constexpr int kFlags = O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
  process::UniqueFd folder(open(top.c_str(), kFlags));
  if (!folder) return system_error("open " + top, errno);
  for (const std::string_view step : base::split(relative, "/")) {
    const std::string name(step);
    const std::string what = base::cat("write to ", top, "/", relative);
    if (mkdirat(folder.get(), name.c_str(), 0755) != 0 && errno != EEXIST) {
      return system_error(what, errno);
    }
    const int next = openat(folder.get(), name.c_str(), kFlags);
    if (next < 0) return system_error(what, errno);
    folder = process::UniqueFd(next);
  }
  return folder;
}

base::Result<void> check_writing(const Call& call, const Mount& mount) {
  const std::string_view prefix = call.text("statusfile_prefix");
  const size_t split = prefix.rfind('/') + 1;
  const auto folder = open_folder(mount.target, prefix.substr(0, split));
  if (!folder) return folder.error();
  utsname node{};
  uname(&node);
  const std::string name = base::cat(prefix.substr(split), call.instance(), "_", node.nodename);
  const std::string what = base::cat("write ", mount.target, "/", prefix.substr(0, split), name);
  unlinkat(folder->get(), name.c_str(), 0);
  const process::UniqueFd file(
      openat(folder->get(), name.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!file) return system_error(what, errno);
  // Without direct I/O, which some file systems lack, fsync() still reaches the storage.
  fcntl(file.get(), F_SETFL, O_DIRECT);
  Block written;
  written.bytes.fill('\n');
  const ssize_t size = pwrite(file.get(), &written, sizeof written, 0);
  if (size != sizeof written) return system_error(what, size < 0 ? errno : ENOSPC);
  Block found;
  if (fsync(file.get()) != 0 || pread(file.get(), &found, sizeof found, 0) < 0) {
    return system_error(what, errno);
  }
  if (found.bytes != written.bytes) return {base::Errc::kIo, "cannot " + what + ": data was lost"};
  return {};
}

}  // namespace

Outcome monitor(const Call& call) {
  const Config config = read_config(call);
  if (config.directory.empty()) return misconfigured(check_config(call, config).error());
  const base::Result<Mounts> table = read_mounts();
  if (!table) return failed(table.error());
  const Mount* own = find_own_mount(call, config, *table);
  // On a standby, the probe is the only action.
  if (own == nullptr) lock_mount_point(config.device, config.directory);
  if (own == nullptr) return report_absence(call, config, *table);
  remember(call, config, *own, *table);
  if (own->target != config.directory) {
    return {Exit::kGeneric,
            base::cat("The mount on ", config.directory, " has moved to ", own->target)};
  }
  const Mount* visible = containing_mount(*table, config.directory);
  if (visible != nullptr && (visible->number != own->number || visible->root != own->root)) {
    return {Exit::kGeneric, base::cat("The mount of ", visible->source, " on ", visible->target,
                                      " covers ", config.directory)};
  }
  if (own->read_only && should_be_writable(config, *own, *table)) {
    return {Exit::kGeneric, base::cat("The file system on ", config.directory, " is read-only")};
  }
  if (has_shut_down(call, *own)) {
    return {Exit::kGeneric, base::cat("The file system on ", config.directory, " has shut down")};
  }
  const int depth = call.check_level().value_or(0);
  if (depth < kReadDepth) return {};
  const bool writes = depth >= kWriteDepth && !config.read_only && check_config(call, config);
  return outcome_of(run_bounded("check " + config.directory, call.timeout() * 9 / 10, [&] {
    const base::Result<void> readable = check_reading(*own);
    return readable && writes ? check_writing(call, *own) : readable;
  }));
}

}  // namespace systole::native::filesystem
