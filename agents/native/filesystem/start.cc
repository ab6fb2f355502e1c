#include "agents/native/filesystem/actions.h"

#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>
#include <chrono>
#include <filesystem>
#include <thread>
#include "agents/native/filesystem/device.h"
#include "agents/native/filesystem/ext_superblock.h"
#include "agents/native/filesystem/fsck.h"
#include "agents/native/filesystem/identity.h"
#include "agents/native/filesystem/mount_point.h"

namespace systole::native::filesystem {
namespace {

constexpr int kHostCheckLevel = 10;
/// udev creates the links of a device a moment after the resource that provides it has started.
constexpr int kDeviceLookups = 10;
constexpr std::chrono::milliseconds kLookupPause(100);

Outcome wrong_here(Exit exit, std::string_view parameter, std::string_view problem) {
  return {exit, bad_parameter(parameter, problem).message};
}

Outcome check_source(const Config& config) {
  if (config.kind != Kind::kDisk && config.kind != Kind::kBind) return {};
  struct stat status {};
  if (stat(find_device(config.device).c_str(), &status) != 0) {
    return wrong_here(Exit::kInstalled, "device",
                      base::cat("is ", config.device, ", which does not exist on this node"));
  }
  if (config.kind == Kind::kDisk && !S_ISBLK(status.st_mode) && !S_ISREG(status.st_mode)) {
    return wrong_here(Exit::kArgs, "device",
                      base::cat("is ", config.device, ", which is not a block device or an image"));
  }
  return {};
}

Outcome check_and_attach(const Config& disk, bool needs_fsck) {
  if (needs_fsck) {
    if (Outcome checked = run_fsck(disk); !checked.ok()) return checked;
  }
  return outcome_of(attach(disk));
}

/// Mounts a file system with a journal, and checks it only if it is flagged as damaged.
Outcome attach_repaired(const Call& call, const Config& disk, const ExtState& state) {
  const auto deadline = std::chrono::steady_clock::now() + call.timeout() * 2 / 3;
  if (!state.has_errors) {
    if (const auto attached = attach(disk); !attached) return outcome_of(attached);
    // After a crash the flag may be only in the journal, which the mount has replayed by now.
    const base::Result<ExtState> replayed = read_ext_state(disk.device);
    if (!replayed || !replayed->has_errors || umount(disk.directory.c_str()) != 0) return {};
  }
  // Without a deadline, a large file system that served a moment ago would start on no node.
  if (Outcome checked = run_fsck(disk, deadline); !checked.ok()) return checked;
  return outcome_of(attach(disk));
}

/// Fails if the MMP block shows that somebody has used the file system since `before` was read.
Outcome check_unused_since(const std::string& device, const MmpMark& before) {
  const base::Result<ExtState> now = read_ext_state(device);
  if (!now) return failed(now.error());
  const std::optional<MmpMark>& mark = now->mark;
  if (!mark || (!mark->by_fsck && mark->sequence == before.sequence)) return {};
  return {Exit::kGeneric,
          base::cat("Device ", device, " is in use by ", mark->by_fsck ? "fsck on " : "",
                    mark->node, ", as its multiple mount protection (MMP) shows")};
}

Outcome attach_ext(const Call& call, const Config& disk) {
  const base::Result<ExtState> state = read_ext_state(disk.device);
  if (!state) return failed(state.error());
  const std::string_view policy = call.text("run_fsck");
  const bool needs_fsck = policy == "force" || (policy == "auto" && !state->has_journal);
  const std::optional<MmpMark>& mark = state->mark;
  // The kernel and e2fsck watch the MMP block themselves, and watching it here too would delay
  // every failover. But the kernel skips this for a read-only mount, and still replays the journal.
  if (mark && disk.read_only) {
    if (!mark->by_fsck) std::this_thread::sleep_for(2 * mark->interval + std::chrono::seconds(1));
    if (Outcome unused = check_unused_since(disk.device, *mark); !unused.ok()) return unused;
  }
  const bool follows_flag = policy == "auto" && state->has_journal && !disk.read_only;
  Outcome attached =
      follows_flag ? attach_repaired(call, disk, *state) : check_and_attach(disk, needs_fsck);
  if (attached.ok()) remove_empty_lost_and_found(disk);
  if (attached.ok() || !mark) return attached;
  const Outcome unused = check_unused_since(disk.device, *mark);
  return unused.ok() ? attached : unused;
}

Outcome attach_disk(const Call& call, Config disk) {
  disk.device = find_device(disk.device);
  if (const auto usable = check_accessible(disk.device); !usable) return failed(usable.error());
  const std::string found = probe_value(disk.device, "TYPE");
  const bool is_ext = found == "ext2" || found == "ext3" || found == "ext4";
  if (found == "drbd") {
    return wrong_here(Exit::kArgs, "device",
                      base::cat("leads to ", disk.device, ", which is the backing disk of DRBD"));
  }
  if (disk.type == "auto") disk.type = found;
  if (disk.type.empty()) {
    return wrong_here(Exit::kArgs, "device", "has no file system that can be detected");
  }
  // Other drivers may have another name than libblkid's, so the kernel judges those.
  if (!found.empty() && is_ext != disk.type.starts_with("ext")) {
    return wrong_here(Exit::kArgs, "fstype",
                      base::cat("is ", disk.type, ", but ", disk.device, " contains ", found));
  }
  if (is_cluster_type(disk.type)) return outcome_of(attach(disk));
  // Each subvolume of Btrfs may be a resource of its own.
  if (disk.type != "btrfs" && claimed_device(disk)) {
    return {Exit::kGeneric,
            base::cat("Device ", disk.device, " is already mounted or in use on this node")};
  }
  if (is_ext) return attach_ext(call, disk);
  return check_and_attach(disk, call.text("run_fsck") == "force");
}

Outcome create_and_attach(const Call& call, const Config& config) {
  Outcome source = check_source(config);
  for (int i = 1; i < kDeviceLookups && source.exit == Exit::kInstalled; ++i) {
    std::this_thread::sleep_for(kLookupPause);
    source = check_source(config);
  }
  if (!source.ok()) return source;
  std::error_code error;
  // A bind mount can also put a file over a file.
  if (config.kind != Kind::kBind || access(config.directory.c_str(), F_OK) != 0) {
    std::filesystem::create_directories(config.directory, error);
  }
  if (error) {
    return wrong_here(
        Exit::kArgs, "directory",
        base::cat("is ", config.directory, ", which cannot be created: ", error.message()));
  }
  // The flag stays below the mount, and so is there after a crash.
  lock_mount_point(config.device, config.directory);
  return config.kind == Kind::kDisk ? attach_disk(call, config) : outcome_of(attach(config));
}

}  // namespace

Outcome validate(const Call& call) {
  const Config config = read_config(call);
  if (const auto valid = check_config(call, config); !valid) return misconfigured(valid.error());
  return call.check_level() == kHostCheckLevel ? check_source(config) : Outcome{};
}

Outcome start(const Call& call) {
  const Config config = read_config(call);
  if (const auto valid = check_config(call, config); !valid) return misconfigured(valid.error());
  const base::Result<Mounts> before = read_mounts();
  if (!before) return failed(before.error());
  if (find_own_mount(call, config, *before) != nullptr) return monitor(call);
  const Mount* other = containing_mount(*before, config.directory);
  if (other != nullptr && other->target == config.directory) {
    return {Exit::kGeneric, base::cat("Another file system, ", other->source,
                                      ", is already mounted on ", config.directory)};
  }
  // A hidden mount cannot be reached by any path, so its own stop would fail.
  for (const Mount& below : *before) {
    if (other == nullptr || below.parent != other->id) continue;
    if (!is_within(below.target, config.directory)) continue;
    return {Exit::kGeneric, base::cat("A mount on ", config.directory, " would hide the mount on ",
                                      below.target, "; that one must start later")};
  }
  if (Outcome attached = create_and_attach(call, config); !attached.ok()) return attached;

  const base::Result<Mounts> after = read_mounts();
  if (!after) return failed(after.error());
  const Mount* own = containing_mount(*after, config.directory);
  if (own == nullptr || own->target != config.directory) {
    return {Exit::kGeneric, "The kernel does not list a mount on " + config.directory};
  }
  remember(call, config, *own, *after);
  return {};
}

}  // namespace systole::native::filesystem
