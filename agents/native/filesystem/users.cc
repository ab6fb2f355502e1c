#include "agents/native/filesystem/users.h"

#include <dirent.h>
#include <fcntl.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <climits>
#include <fstream>
#include <map>
#include <memory>
#include <set>
#include "agents/native/common/small_file.h"
#include "lib/base/strings.h"
#include "lib/process/unique_fd.h"

namespace systole::native::filesystem {
namespace {

constexpr std::array<std::string_view, 5> kClusterDaemons = {"corosync", "pacemaker", "systole",
                                                             "sbd", "dlm_controld"};

std::vector<std::string> entries_of(const std::string& directory) {
  std::vector<std::string> names;
  const std::unique_ptr<DIR, int (*)(DIR*)> stream(opendir(directory.c_str()), closedir);
  while (const dirent* entry = stream ? readdir(stream.get()) : nullptr) {
    if (entry->d_name[0] != '.') names.emplace_back(entry->d_name);
  }
  return names;
}

std::string link_text(const std::string& path) {
  std::array<char, PATH_MAX> text{};
  const ssize_t size = readlink(path.c_str(), text.data(), text.size());
  return {text.data(), static_cast<size_t>(std::max<ssize_t>(size, 0))};
}

/// The number in a line "KEY: NUMBER" that is not the first of its file, or -1.
int number_in(const std::string& path, std::string_view key) {
  const std::string text = read_file(path).value_or("");
  const size_t found = text.find(base::cat("\n", key, ":"));
  if (found == std::string::npos) return -1;
  const std::string_view rest = std::string_view(text).substr(found + key.size() + 2);
  return base::parse_integer<int>(base::trim(rest.substr(0, rest.find('\n')))).value_or(-1);
}

/// A busy copy in another namespace, such as that of a systemd service, also blocks the unmount.
std::set<int> ids_of_copies(const std::string& pid, const Mounts& mounts) {
  std::set<int> ids;
  for (const Mount& other : read_mounts(pid).value_or({})) {
    const auto is_original = [&](const Mount& mount) {
      return mount.number == other.number && mount.root == other.root &&
             mount.target == other.target;
    };
    if (std::ranges::any_of(mounts, is_original)) ids.insert(other.id);
  }
  return ids;
}

/// The paths of bound Unix sockets, by the text of a descriptor's link: "socket:[INODE]".
using Sockets = std::map<std::string, std::string>;

/// The sockets below `top` in the network namespace of a process.
Sockets sockets_below(const std::string& pid, const std::string& top) {
  constexpr size_t kInodeColumn = 6;
  Sockets sockets;
  std::ifstream table(base::cat("/proc/", pid, "/net/unix"));
  for (std::string line; std::getline(table, line);) {
    const size_t gap = line.find(" /");
    if (gap == std::string::npos) continue;
    const auto columns = base::split(std::string_view(line).substr(0, gap), " ");
    const std::string path = line.substr(gap + 1);
    if (columns.size() != kInodeColumn + 1 || !is_within(path, top)) continue;
    sockets.emplace(base::cat("socket:[", columns[kInodeColumn], "]"), path);
  }
  return sockets;
}

bool uses_any(const std::string& pid, const std::set<int>& ids, const std::string& top,
              const Sockets& sockets) {
  const std::string process = base::cat("/proc/", pid, "/");
  std::vector<std::string> links = {"cwd", "root", "exe"};
  for (const char* folder : {"fd/", "map_files/"}) {
    for (const std::string& name : entries_of(process + folder)) links.push_back(folder + name);
  }
  return std::ranges::any_of(links, [&](const std::string& link) {
    const std::string text = link_text(process + link);
    if (const auto socket = sockets.find(text); socket != sockets.end()) {
      // The socket keeps the mount busy even after its file has been removed.
      const std::string folder = socket->second.substr(0, socket->second.rfind('/'));
      return ids.contains(mount_id_of(base::cat(process, "root", folder)));
    }
    // The text is only a quick filter, which keeps us away from unrelated file systems.
    return text.starts_with(top) && ids.contains(mount_id_of(process + link));
  });
}

std::set<pid_t> own_ancestry() {
  std::set<pid_t> pids = {1};
  pid_t pid = getpid();
  while (pid > 1 && pids.insert(pid).second) {
    pid = number_in(base::cat("/proc/", pid, "/status"), "PPid");
  }
  return pids;
}

}  // namespace

int mount_id_of(const std::string& path) {
  // statx() would fail on a file system that has shut down after an error.
  const process::UniqueFd file(open(path.c_str(), O_PATH | O_CLOEXEC));
  return file ? number_in(base::cat("/proc/self/fdinfo/", file.get()), "mnt_id") : -1;
}

std::vector<User> find_users(const Mounts& mounts) {
  std::vector<User> users;
  if (mounts.empty()) return users;
  const std::set<pid_t> ancestry = own_ancestry();
  std::map<std::string, std::set<int>> ids_by_namespace;
  std::map<std::string, Sockets> sockets_by_namespace;
  std::set<int>& own_ids = ids_by_namespace[link_text("/proc/self/ns/mnt")];
  std::string top = mounts.front().target;
  for (const Mount& mount : mounts) {
    own_ids.insert(mount.id);
    if (mount.target.size() < top.size()) top = mount.target;
  }
  for (const std::string& entry : entries_of("/proc")) {
    const auto pid = base::parse_integer<pid_t>(entry);
    if (!pid) continue;
    const auto [ids, is_new] =
        ids_by_namespace.try_emplace(link_text("/proc/" + entry + "/ns/mnt"));
    if (is_new) {
      ids->second = ids_of_copies(entry, mounts);
      ids->second.insert(own_ids.begin(), own_ids.end());
    }
    const auto [sockets, is_unread] =
        sockets_by_namespace.try_emplace(link_text("/proc/" + entry + "/ns/net"));
    if (is_unread) sockets->second = sockets_below(entry, top);
    if (!uses_any(entry, ids->second, top, sockets->second)) continue;
    const std::string name(base::trim(read_file("/proc/" + entry + "/comm").value_or("")));
    const auto is_prefix = [&](std::string_view daemon) { return name.starts_with(daemon); };
    users.push_back(
        {*pid, name, ancestry.contains(*pid) || std::ranges::any_of(kClusterDaemons, is_prefix)});
  }
  return users;
}

}  // namespace systole::native::filesystem
