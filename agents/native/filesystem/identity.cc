#include "agents/native/filesystem/identity.h"

#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <algorithm>
#include "agents/native/filesystem/device.h"
#include "lib/base/strings.h"

namespace systole::native::filesystem {
namespace {

/// The block device of a mount, or 0. For Btrfs it is any one of its devices.
dev_t disk_of(const Mount& mount) {
  if (major(mount.number) != 0) return mount.number;
  return mount.source.starts_with('/') ? block_number(mount.source).value_or(0) : 0;
}

std::string_view without_end_slashes(std::string_view text) {
  while (text.ends_with('/')) text.remove_suffix(1);
  return text;
}

bool shows_disk(const Config& config, const Mount& mount) {
  const std::string device = find_device(config.device);
  if (device.empty()) return mount.source == config.device;
  const std::optional<dev_t> number = block_number(device);
  if (!number) return is_loop_of(disk_of(mount), device);
  if (major(mount.number) != 0) return mount.number == *number;
  // Btrfs has anonymous numbers, and the table names any one of its devices.
  if (block_number(mount.source) == number) return true;
  if (mount.type != "btrfs") return false;
  const std::string uuid = probe_value(device, "UUID");
  return !uuid.empty() && uuid == probe_value(mount.source, "UUID");
}

bool shows_directory(const Config& config, const Mount& mount, const Mounts& table) {
  if (!config.device.starts_with('/')) return false;
  const std::string source = resolve_path(config.device);
  const Mount* origin = containing_mount(table, source);
  if (origin == nullptr || origin->number != mount.number) return false;
  const std::string root = base::cat(without_end_slashes(origin->root),
                                     source.substr(without_end_slashes(origin->target).size()));
  return without_end_slashes(root) == without_end_slashes(mount.root);
}

bool shows_device(const Config& config, const Mount& mount, const Mounts& table) {
  if (config.device.empty()) return false;
  if (config.kind == Kind::kDisk) return shows_disk(config, mount);
  if (config.kind == Kind::kBind) return shows_directory(config, mount, table);
  // The name of a tmpfs or an overlay is free, so it could be that of another type.
  if ((config.type == "tmpfs" || config.type == "overlay") && mount.type != config.type)
    return false;
  return without_end_slashes(mount.source) == without_end_slashes(config.device);
}

/// Nothing if the mount is covered, or if the way to it could wait for a dead server.
std::optional<Stamp> stamp_of_mount(const Mount& mount, const Mounts& table) {
  const auto can_hang = [&](const Mount& each) {
    return is_remote_type(each.type) && is_within(mount.target, each.target);
  };
  if (std::ranges::any_of(table, can_hang)) return std::nullopt;
  return stamp_of(mount.target, mount.id);
}

/// The kernel gives the id and the device number of an unmounted file system to the next one.
bool is_remembered(const Config& config, const Record& record, const Mount& mount,
                   const Mounts& table) {
  const Mount& known = record.mount;
  if (mount.id != known.id || mount.number != known.number || mount.type != known.type)
    return false;
  if (record.sequence != 0 && record.sequence != disk_sequence(record.disk)) return false;
  const bool is_in_place = mount.target == config.directory;
  // Version 1 of the state file does not show where the root ends and the source begins.
  const bool has_same_names =
      base::cat(mount.root, " ", mount.source) == base::cat(known.root, " ", known.source);
  if (is_in_place && has_same_names) return true;
  const std::optional<Stamp> stamp = stamp_of_mount(mount, table);
  if (stamp && record.stamp.unique_id != 0) return stamp->unique_id == record.stamp.unique_id;
  if (!is_in_place) return record.sequence != 0 && has_same_names;
  // The root field follows the renaming of a directory, whose inode stays.
  if (stamp && record.stamp.inode != 0) return stamp->inode == record.stamp.inode;
  return config.kind == Kind::kBind || mount.source == known.source;
}

}  // namespace

const Mount* find_own_mount(const Call& call, const Config& config, const Mounts& table) {
  const std::optional<Record> record = read_record(call, config);
  const Mount* own = record ? find_mount(table, record->mount.id) : nullptr;
  if (record && own != nullptr && !is_remembered(config, *record, *own, table)) own = nullptr;
  // Down the stack of mounts on the directory, or on from the remembered mount.
  const Mount* layer =
      own != nullptr ? find_mount(table, own->parent) : containing_mount(table, config.directory);
  for (size_t depth = 0; depth < table.size(); ++depth) {
    if (layer == nullptr || layer->target != config.directory) break;
    if (shows_device(config, *layer, table)) own = layer;
    layer = find_mount(table, layer->parent);
  }
  // A hidden mount can be a mere copy, which matters only if it holds a disk.
  if (own != nullptr || config.kind != Kind::kDisk) return own;
  const auto hidden = std::ranges::find_if(table, [&](const Mount& mount) {
    return mount.target == config.directory && shows_device(config, mount, table);
  });
  return hidden == table.end() ? nullptr : &*hidden;
}

Record remember(const Call& call, const Config& config, const Mount& mount, const Mounts& table) {
  Record record;
  record.parameters = parameters_of(call, config);
  record.mount = mount;
  if (const std::optional<Stamp> stamp = stamp_of_mount(mount, table)) {
    record.stamp = *stamp;
  } else if (const auto last = read_record(call, config); last && last->mount.id == mount.id) {
    record.stamp = last->stamp;
  }
  if (config.kind == Kind::kDisk) record.disk = disk_of(mount);
  if (config.kind == Kind::kDisk && record.disk == 0 && mount.type == "btrfs") {
    // The table has the name by which the kernel last saw the device, which may be gone.
    record.disk = block_number(claimed_device(config).value_or("")).value_or(0);
  }
  if (record.disk != 0) {
    record.sequence = disk_sequence(record.disk);
    record.superblock = superblock_serial(record.disk, mount.type);
  }
  // The table lists the mounts in the order in which they were made.
  for (const Mount& other : table) {
    if (mount.type != "btrfs" || other.id == mount.id) break;
    if (other.number == mount.number) record.earlier[other.id] = other.subvolume;
  }
  write_record(call, record);
  return record;
}

bool holds_disk(const Config& config, const Record& record) {
  if (record.disk == 0 || !is_claimed(block_path(record.disk, record.mount.source))) return false;
  if (record.sequence != 0) return record.sequence == disk_sequence(record.disk);
  struct stat status {};
  const std::string device = find_device(config.device);
  const bool is_image = stat(device.c_str(), &status) == 0 && S_ISREG(status.st_mode);
  return !is_image || is_loop_of(record.disk, device);
}

std::optional<std::string> claimed_device(const Config& config) {
  const std::string device = find_device(config.device);
  std::vector<std::string> paths = {device};
  if (!block_number(device)) {
    // Other parts of the image may belong to other resources.
    if (device.empty() || config.is_part_of_image) return std::nullopt;
    paths = loops_of(device);
  }
  const auto claimed = std::ranges::find_if(paths, is_claimed);
  return claimed == paths.end() ? std::nullopt : std::optional(*claimed);
}

std::optional<std::string> disk_in_use(const Config& config, const Mounts& table) {
  if (config.kind != Kind::kDisk) return std::nullopt;
  std::optional<std::string> device = claimed_device(config);
  if (!device) return std::nullopt;
  std::string type = probe_value(*device, "TYPE");
  if (type.empty()) type = config.type;
  // DRBD, LVM, RAID and LUKS hold their backing disks, which no node can mount.
  const bool is_backing = type == "drbd" || type == "crypto_LUKS" || type.ends_with("_member");
  if (is_backing || is_cluster_type(type)) return std::nullopt;
  // Each subvolume of Btrfs may be a resource of its own.
  const auto is_subvolume = [&](const Mount& mount) {
    return mount.type == "btrfs" && shows_disk(config, mount);
  };
  if (std::ranges::any_of(table, is_subvolume)) return std::nullopt;
  return device;
}

}  // namespace systole::native::filesystem
