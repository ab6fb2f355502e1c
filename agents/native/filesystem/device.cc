#include "agents/native/filesystem/device.h"

#include <blkid/blkid.h>
#include <fcntl.h>
#include <libmount/libmount.h>
#include <linux/loop.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>
#include <cerrno>
#include <cstdlib>
#include <memory>
#include "agents/native/common/small_file.h"
#include "agents/native/filesystem/proc.h"
#include "lib/base/strings.h"
#include "lib/process/unique_fd.h"

namespace systole::native::filesystem {
namespace {

constexpr unsigned kDrbdMajor = 147;

std::string disk_attribute(dev_t number, std::string_view name) {
  return read_file(base::cat("/sys/dev/block/", major(number), ":", minor(number), "/", name))
      .value_or("");
}

}  // namespace

std::string find_device(const std::string& name) {
  const std::unique_ptr<char, void (*)(void*)> path(mnt_resolve_spec(name.c_str(), nullptr),
                                                    std::free);
  return path && access(path.get(), F_OK) == 0 ? path.get() : "";
}

std::optional<dev_t> block_number(const std::string& path) {
  struct stat status {};
  if (stat(path.c_str(), &status) != 0 || !S_ISBLK(status.st_mode)) return std::nullopt;
  return status.st_rdev;
}

std::string block_path(dev_t number, const std::string& hint) {
  if (block_number(hint) == number) return hint;
  constexpr std::string_view kKey = "DEVNAME=";
  const std::string event = disk_attribute(number, "uevent");
  for (const std::string_view line : base::split(event, "\n")) {
    if (!line.starts_with(kKey)) continue;
    std::string path = base::cat("/dev/", line.substr(kKey.size()));
    if (block_number(path) == number) return path;
  }
  return "";
}

uint64_t disk_sequence(dev_t number) {
  const bool is_partition = !disk_attribute(number, "partition").empty();
  const std::string text = disk_attribute(number, is_partition ? "../diskseq" : "diskseq");
  return base::parse_integer<uint64_t>(base::trim(text)).value_or(0);
}

uint64_t superblock_serial(dev_t number, const std::string& type) {
  const std::string link =
      link_text(base::cat("/sys/dev/block/", major(number), ":", minor(number)));
  if (link.empty()) return 0;
  const std::string name = link.substr(link.rfind('/') + 1);
  const std::string driver = base::cat("/sys/fs/", type.starts_with("ext") ? "ext4" : type, "/");
  std::string directory = driver + name;
  if (type == "btrfs") {
    for (const std::string& uuid : entries_of(driver)) {
      if (!link_text(base::cat(driver, uuid, "/devices/", name)).empty()) directory = driver + uuid;
    }
  }
  struct stat status {};
  return stat(directory.c_str(), &status) == 0 ? status.st_ino : 0;
}

std::string backing_file(dev_t number) {
  std::string path = disk_attribute(number, "loop/backing_file");
  if (path.ends_with('\n')) path.pop_back();
  return path;
}

bool is_loop_of(dev_t number, const std::string& image) {
  // The path only preselects, because another namespace can have another file there.
  if (!backing_file(number).ends_with(image.substr(image.rfind('/') + 1))) return false;
  const process::UniqueFd device(open(block_path(number, "").c_str(), O_RDONLY | O_CLOEXEC));
  loop_info64 loop{};
  struct stat status {};
  return device && ioctl(device.get(), LOOP_GET_STATUS64, &loop) == 0 &&
         stat(image.c_str(), &status) == 0 && loop.lo_device == status.st_dev &&
         loop.lo_inode == status.st_ino;
}

std::vector<std::string> loops_of(const std::string& image) {
  std::vector<std::string> paths;
  for (const std::string& name : entries_of("/sys/block")) {
    if (!name.starts_with("loop")) continue;
    std::string path = "/dev/" + name;
    if (is_loop_of(block_number(path).value_or(0), image)) paths.push_back(std::move(path));
  }
  return paths;
}

std::string probe_value(const std::string& path, const char* name) {
  const std::unique_ptr<blkid_struct_probe, decltype(&blkid_free_probe)> probe(
      blkid_new_probe_from_filename(path.c_str()), blkid_free_probe);
  const char* value = nullptr;
  if (!probe || blkid_do_safeprobe(probe.get()) != 0 ||
      blkid_probe_lookup_value(probe.get(), name, &value, nullptr) != 0) {
    return "";
  }
  return value;
}

base::Result<void> check_accessible(const std::string& path) {
  // Opening for writing would promote a device of DRBD 9.
  const process::UniqueFd device(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (device) return {};
  const int number = errno;
  if (major(block_number(path).value_or(0)) == kDrbdMajor &&
      (number == EMEDIUMTYPE || number == EROFS)) {
    return {base::Errc::kUnsafe,
            base::cat("DRBD device ", path, " is not primary on this node. Order and colocate ",
                      "this resource with the promoted DRBD instance")};
  }
  return system_error("open " + path, number);
}

bool is_claimed(const std::string& path) {
  const process::UniqueFd device(open(path.c_str(), O_RDONLY | O_EXCL | O_CLOEXEC));
  return !device && errno == EBUSY;
}

base::Result<void> read_block(const std::string& path, uint64_t index, Block& block) {
  process::UniqueFd device(open(path.c_str(), O_RDONLY | O_DIRECT | O_CLOEXEC));
  // An image file may lie on a file system without direct I/O.
  if (!device && errno == EINVAL) {
    device = process::UniqueFd(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  }
  if (!device) return system_error("open " + path, errno);
  const ssize_t size = pread(device.get(), block.bytes.data(), block.bytes.size(),
                             static_cast<off_t>(index * block.bytes.size()));
  if (size <= 0) return system_error("read " + path, size < 0 ? errno : ENODATA);
  return {};
}

}  // namespace systole::native::filesystem
