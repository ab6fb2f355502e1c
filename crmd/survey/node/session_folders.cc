#include "crmd/survey/node/session_folders.h"

#include <sys/stat.h>

#include <algorithm>

namespace systole::observer {
namespace {

constexpr std::size_t kMostSessionEntries = 200;

/// The entries of a folder that may be entered.
std::vector<std::string> safe_entries(Disk& disk, const std::string& path, mode_t with_mode = 0) {
  const auto status = disk.status_of(path);
  if (!status || !S_ISDIR(status->st_mode) || (status->st_mode & with_mode) != with_mode) return {};
  return list_folder(path, kMostSessionEntries);
}

}  // namespace

std::vector<std::string> find_session_folders(Disk& disk, const std::set<std::uint32_t>& users) {
  const auto is_session = [&](const std::string& path) {
    const auto status = disk.status_of(path);
    return status && S_ISREG(status->st_mode) && status->st_size > 0 && status->st_uid != 0 &&
           users.contains(status->st_uid);
  };
  std::vector<std::string> folders;
  for (const std::string& program : safe_entries(disk, "/var/lib")) {
    for (const std::string& each : safe_entries(disk, program)) {
      // The original of a folder that has moved to a mirror stays beside it.
      if (!each.contains(".before-mirror") &&
          std::ranges::any_of(safe_entries(disk, each, S_ISVTX | S_IWOTH), is_session))
        folders.push_back(each);
    }
  }
  return folders;
}

}  // namespace systole::observer
