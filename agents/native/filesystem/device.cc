#include "agents/native/filesystem/device.h"

#include <blkid/blkid.h>
#include <fcntl.h>
#include <libmount/libmount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>
#include <cerrno>
#include <cstdlib>
#include <memory>
#include "agents/native/common/small_file.h"
#include "lib/base/strings.h"
#include "lib/process/unique_fd.h"

namespace systole::native::filesystem {
namespace {

constexpr unsigned kDrbdMajor = 147;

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
