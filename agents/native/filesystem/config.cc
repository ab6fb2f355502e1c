#include "agents/native/filesystem/config.h"

#include <libmount/libmount.h>
#include <algorithm>
#include <array>
#include "agents/native/common/outcome.h"
#include "agents/native/filesystem/mounts.h"

namespace systole::native::filesystem {
namespace {

constexpr std::array kParameters = {
    Parameter{.name = "device",
              .required = true,
              .summary = "What to mount",
              .description = "A block device, UUID=..., LABEL=..., an image file, an export such "
                             "as server:/path, or the source directory of a bind mount."},
    Parameter{.name = "directory",
              .required = true,
              .unique_group = "directory",
              .summary = "Mount point",
              .description = "An absolute path. Start creates the directory if it is missing."},
    Parameter{.name = "fstype",
              .required = true,
              .summary = "Type of the file system",
              .description = "A type such as ext4, xfs or nfs. Use auto to detect the type of a "
                             "block device, and none for a bind mount."},
    Parameter{.name = "options",
              .summary = "Mount options",
              .description = "Options as for mount -o. A bind mount needs bind or rbind."},
    Parameter{.name = "run_fsck",
              .type = Type::kSelect,
              .default_value = "auto",
              .choices = "auto force no",
              .reloadable = true,
              .summary = "When to run fsck",
              .description = "With auto, start checks an ext2, ext3 or ext4 file system that has "
                             "no journal or is flagged as damaged. With "
                             "force, it runs fsck on every local file system."},
    Parameter{.name = "force_unmount",
              .default_value = "true",
              .reloadable = true,
              .summary = "End the users of the mount",
              .description = "With true or safe, stop sends SIGTERM and then SIGKILL to the "
                             "processes that use the mount. With false, it only waits for them."},
    Parameter{.name = "signal_delay",
              .type = Type::kDuration,
              .default_value = "2s",
              .reloadable = true,
              .summary = "Time between SIGTERM and SIGKILL",
              .description = "Stop waits this long, but at most for half of its timeout."},
    Parameter{.name = "force_clones",
              .type = Type::kBoolean,
              .default_value = "false",
              .summary = "Allow a clone of a local file system",
              .description = "Set this only if every node has a disk of its own. A local file "
                             "system is destroyed if two nodes mount the same disk."},
    Parameter{.name = "statusfile_prefix",
              .default_value = ".Filesystem_status/",
              .reloadable = true,
              .summary = "File for the write check",
              .description = "The start of the name of the file that a monitor of depth 20 "
                             "writes, relative to the mount point."},
};

bool is_one_of(std::string_view word, std::string_view words) {
  const auto list = base::split(words, " ");
  return std::ranges::find(list, word) != list.end();
}

bool has_option(const std::string& options, const char* name) {
  return mnt_optstr_get_option(options.c_str(), name, nullptr, nullptr) == 0;
}

/// Resolving a path can wait for a dead server, and a path in the mount table needs no resolving.
std::string mount_point_of(std::string_view directory) {
  while (directory.size() > 1 && directory.ends_with('/')) directory.remove_suffix(1);
  const Mounts table = read_mounts().value_or({});
  const Mount* mount = containing_mount(table, directory);
  if (mount != nullptr && mount->target == directory) return mount->target;
  return resolve_path(std::string(directory));
}

Kind kind_of(const Config& config) {
  if (has_option(config.options, "bind") || has_option(config.options, "rbind")) return Kind::kBind;
  if (is_one_of(config.type, "nfs nfs4 cifs smb3 ceph glusterfs lustre")) return Kind::kNetwork;
  if (is_one_of(config.type, "tmpfs ramfs overlay fuse") || config.type.starts_with("fuse.")) {
    return Kind::kVirtual;
  }
  const bool names_disk = config.device.starts_with('/') || mnt_tag_is_valid(config.device.c_str());
  return names_disk ? Kind::kDisk : Kind::kVirtual;
}

base::Result<void> check_device(const Config& config) {
  if (config.kind == Kind::kBind) {
    if (config.device.starts_with('/')) return {};
    return bad_parameter("device", "must be an absolute path for a bind mount");
  }
  if (config.type == "none") return bad_parameter("options", "needs bind if fstype is none");
  if (config.type.starts_with("nfs") && config.device.find(':') == std::string::npos) {
    return bad_parameter("device", "must have the form server:/path for NFS");
  }
  if (config.kind != Kind::kDisk &&
      is_one_of(config.type, "auto ext2 ext3 ext4 xfs btrfs vfat gfs2 ocfs2")) {
    return bad_parameter("device", "must be an absolute path, UUID=... or LABEL=...");
  }
  return {};
}

}  // namespace

std::span<const Parameter> parameters() {
  return kParameters;
}

bool is_cluster_type(std::string_view type) {
  return is_one_of(type, "gfs2 ocfs2");
}

Config read_config(const Call& call) {
  Config config;
  config.device = call.text("device");
  if (config.device.starts_with("-U") || config.device.starts_with("-L")) {
    config.device = base::cat(config.device[1] == 'U' ? "UUID=" : "LABEL=",
                              base::trim(call.text("device").substr(2)));
  }
  if (call.text("directory").starts_with('/')) {
    config.directory = mount_point_of(call.text("directory"));
  }
  if (config.directory == "/") config.directory.clear();
  config.type = call.text("fstype");
  config.options = call.text("options");
  config.kind = kind_of(config);
  config.is_part_of_image =
      has_option(config.options, "offset") || has_option(config.options, "sizelimit");
  unsigned long flags = 0;
  mnt_optstr_get_flags(config.options.c_str(), &flags, mnt_get_builtin_optmap(MNT_LINUX_MAP));
  config.read_only = (flags & MS_RDONLY) != 0;
  return config;
}

base::Result<void> check_config(const Call& call, const Config& config) {
  if (config.directory.empty()) {
    return bad_parameter("directory", "must be an absolute path other than /");
  }
  if (config.type.find_first_of("/, ") != std::string::npos) {
    return bad_parameter("fstype", "must be the name of one type of file system");
  }
  if (has_option(config.options, "remount") || has_option(config.options, "move")) {
    return bad_parameter("options", "must not contain remount or move");
  }
  if (call.text("force_unmount") != "safe" && !base::parse_bool(call.text("force_unmount"))) {
    return bad_parameter("force_unmount", "must be true, safe or false");
  }
  const auto steps = base::split(call.text("statusfile_prefix"), "/");
  if (std::ranges::find(steps, "..") != steps.end()) {
    return bad_parameter("statusfile_prefix", "must not lead out of the mount point");
  }
  if (config.kind == Kind::kDisk && !call.meta("clone_max").empty() &&
      !is_cluster_type(config.type) && !call.flag("force_clones")) {
    return bad_parameter("fstype", base::cat("is ", config.type,
                                             ", which only one node may mount. Remove the clone, "
                                             "or set force_clones if every node has its own disk"));
  }
  return check_device(config);
}

}  // namespace systole::native::filesystem
