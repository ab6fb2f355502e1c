#include "agents/native/filesystem/proc.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <climits>
#include <memory>
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::native::filesystem {
namespace {

/// STATX_MNT_ID_UNIQUE, which older headers lack.
constexpr unsigned kUniqueMountId = 0x4000;

}  // namespace

process::UniqueFd open_in_proc(const std::string& path) {
  static const process::UniqueFd proc(open("/proc", O_PATH | O_DIRECTORY | O_CLOEXEC));
  return process::UniqueFd(openat(proc.get(), path.c_str(), O_RDONLY | O_CLOEXEC));
}

std::string read_in_proc(const std::string& path) {
  const process::UniqueFd file = open_in_proc(path);
  return file ? process::read_all(file.get(), path).value_or("") : "";
}

std::vector<std::string> entries_of(const std::string& directory) {
  std::vector<std::string> names;
  const std::unique_ptr<DIR, int (*)(DIR*)> stream(opendir(directory.c_str()), closedir);
  while (const dirent* entry = stream ? readdir(stream.get()) : nullptr) {
    if (entry->d_name[0] != '.') names.emplace_back(entry->d_name);
  }
  return names;
}

std::vector<int> ids_in(const std::string& directory) {
  std::vector<int> ids;
  for (const std::string& name : entries_of(directory)) {
    if (const auto id = base::parse_integer<int>(name)) ids.push_back(*id);
  }
  return ids;
}

std::string link_text(const std::string& path) {
  std::array<char, PATH_MAX> text{};
  const ssize_t size = readlink(path.c_str(), text.data(), text.size());
  return {text.data(), static_cast<size_t>(std::max<ssize_t>(size, 0))};
}

int number_in(std::string_view text, std::string_view key) {
  const size_t found = text.find(base::cat("\n", key, ":"));
  if (found == std::string_view::npos) return -1;
  const std::string_view rest = text.substr(found + key.size() + 2);
  return base::parse_integer<int>(base::trim(rest.substr(0, rest.find('\n')))).value_or(-1);
}

int mount_id_of(int file) {
  // statx() would fail on a file system that has shut down after an error.
  return file < 0 ? -1 : number_in(read_in_proc(base::cat("self/fdinfo/", file)), "mnt_id");
}

int mount_id_of(const std::string& path) {
  return mount_id_of(process::UniqueFd(open(path.c_str(), O_PATH | O_CLOEXEC)).get());
}

std::optional<Stamp> stamp_of(const std::string& path, int mount_id) {
  const process::UniqueFd file(open(path.c_str(), O_PATH | O_CLOEXEC));
  struct statx status {};
  if (mount_id_of(file.get()) != mount_id ||
      statx(file.get(), "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_INO | kUniqueMountId,
            &status) != 0) {
    return std::nullopt;
  }
  return Stamp{(status.stx_mask & kUniqueMountId) != 0 ? status.stx_mnt_id : 0, status.stx_ino,
               makedev(status.stx_dev_major, status.stx_dev_minor)};
}

}  // namespace systole::native::filesystem
