#include "agents/native/filesystem/identity.h"

#include <sys/sysmacros.h>
#include "agents/native/common/small_file.h"
#include "agents/native/filesystem/device.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"

namespace systole::native::filesystem {
namespace {

/// The state file has four lines: this version, the parameters, the mount, and "NUMBER PATH" of a
/// disk that the resource has for itself, or "-".
constexpr std::string_view kStateVersion = "systole-filesystem 1\n";

std::string state_path(const Call& call) {
  return call.state_file("filesystem");
}

std::string parameter_lines(const Config& config) {
  return base::cat(kStateVersion, config.device, " ", config.directory, "\n");
}

std::string mount_lines(const Config& config, const Mount& mount) {
  return base::cat(parameter_lines(config), mount.id, " ", mount.number, " ", mount.type, " ",
                   mount.root, " ", mount.source, "\n");
}

std::string_view without_end_slashes(std::string_view text) {
  while (text.ends_with('/')) text.remove_suffix(1);
  return text;
}

bool shows_disk(const Config& config, const Mount& mount) {
  const std::string device = find_device(config.device);
  if (device.empty()) return mount.source == config.device;
  const std::optional<dev_t> number = block_number(device);
  if (!number) {
    const auto image = read_file(base::cat("/sys/dev/block/", major(mount.number), ":",
                                           minor(mount.number), "/loop/backing_file"));
    return image && *image == device + "\n";
  }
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
  // The name of a tmpfs or an overlay means nothing.
  if (config.type == "tmpfs" || config.type == "overlay") return mount.type == config.type;
  return without_end_slashes(mount.source) == without_end_slashes(config.device);
}

}  // namespace

const Mount* find_own_mount(const Call& call, const Config& config, const Mounts& table) {
  const std::string state = read_file(state_path(call)).value_or("");
  const Mount* own = nullptr;
  for (const Mount& mount : table) {
    if (mount.target != config.directory || (own != nullptr && own->parent != mount.id)) continue;
    if (state.starts_with(mount_lines(config, mount)) || shows_device(config, mount, table)) {
      own = &mount;
    }
  }
  return own;
}

void remember(const Call& call, const Config& config, const Mount& mount) {
  const std::string lines = mount_lines(config, mount);
  if (read_file(state_path(call)).value_or("").starts_with(lines)) return;
  const bool exclusive =
      config.kind == Kind::kDisk && major(mount.number) != 0 && !is_cluster_type(mount.type);
  const std::string disk = exclusive ? base::cat(mount.number, " ", mount.source) : "-";
  if (const auto done = replace_file(state_path(call), base::cat(lines, disk, "\n")); !done) {
    base::log(base::LogLevel::kWarning, done.error().message, ", ignoring");
  }
}

base::Result<void> forget(const Call& call) {
  return remove_file(state_path(call));
}

std::optional<std::string> remembered_disk(const Call& call, const Config& config) {
  const std::string state = read_file(state_path(call)).value_or("");
  if (!state.starts_with(parameter_lines(config))) return std::nullopt;
  const std::string_view line = base::split(base::trim(state), "\n").back();
  const size_t space = line.find(' ');
  const auto number = base::parse_integer<dev_t>(line.substr(0, space));
  if (!number || space == std::string_view::npos) return std::nullopt;
  std::string path(line.substr(space + 1));
  if (block_number(path) != number) return std::nullopt;
  return path;
}

std::optional<std::string> disk_in_use(const Config& config) {
  if (config.kind != Kind::kDisk) return std::nullopt;
  std::string device = find_device(config.device);
  if (!block_number(device) || !is_claimed(device)) return std::nullopt;
  std::string type = probe_value(device, "TYPE");
  if (type.empty()) type = config.type;
  // DRBD, LVM, RAID and LUKS hold their backing disks, which no node can mount.
  const bool is_backing = type == "drbd" || type == "crypto_LUKS" || type.ends_with("_member");
  // Each subvolume of Btrfs may be a resource of its own.
  if (is_backing || type == "btrfs" || is_cluster_type(type)) return std::nullopt;
  return device;
}

}  // namespace systole::native::filesystem
