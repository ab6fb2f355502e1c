#include "crmd/survey/node/disk.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/process/unique_fd.h"

namespace systole::observer {
namespace {

constexpr unsigned kDrbdMajor = 147;
constexpr int kMostLinks = 12;

bool has_type(const mounts::Mount& mount, std::string_view types) {
  return std::ranges::count(base::split(types, " "), mount.type) > 0;
}

std::string path_below(const std::string& folder, std::string_view name) {
  return base::cat(folder, folder == "/" ? "" : "/", name);
}

}  // namespace

Disk::Disk(const std::vector<std::string>& cluster_mounts)
    : cluster_mounts_(cluster_mounts), table_(read_mounts("/proc/self/mountinfo")) {
  for (const mounts::Mount& mount : table_) places_[mount.target] = classify_mount(mount);
  // The configuration may name a directory through a link, or be a link itself.
  for (const std::string& path : cluster_mounts) {
    const Resolved folder = resolve(std::string(folder_of(path)));
    if (!folder.is_readable()) continue;
    const std::string real = path_below(folder.path, name_of(path));
    cluster_mounts_.push_back(real);
    const std::string target = places_.contains(real) ? "" : read_link(real);
    if (!target.empty())
      cluster_mounts_.push_back(
          normal_path(target[0] == '/' ? target : path_below(folder.path, target)));
  }
  // The kernel may report a file on a bind mount under the path of the mount's source.
  for (const mounts::Mount& bound : table_) {
    if (bound.root == "/" || !lies_in_any(bound.target, cluster_mounts_)) continue;
    for (const mounts::Mount& whole : table_) {
      if (whole.number == bound.number && whole.root == "/")
        cluster_mounts_.push_back(normal_path(whole.target + bound.root));
    }
  }
  folders_.clear();
}

Disk::Place Disk::classify_mount(const mounts::Mount& mount) const {
  if (mount.target == "/") return Place::kOwn;
  if (major(mount.number) == kDrbdMajor || lies_in_any(mount.target, "/dev /proc /sys"))
    return Place::kClosed;
  if (has_type(mount, "erofs hostfs overlay ramfs squashfs tmpfs vfat")) return Place::kBorrowed;
  if (!has_type(mount, "bcachefs btrfs ext2 ext3 ext4 f2fs jfs xfs zfs")) return Place::kNetwork;
  Place place = Place::kBorrowed;
  for (const mounts::Mount& each : table_) {
    if (each.number != mount.number) continue;
    if (each.target == "/") return Place::kOwn;
    if (each.root != "/" && each.subvolume == 0) continue;
    if (lies_in_any(each.target, cluster_mounts_)) return Place::kClosed;
    place = Place::kOwn;
  }
  return place;
}

Disk::Place Disk::place_of(const std::string& path) const {
  if (!path.starts_with('/') || lies_in_any(path, cluster_mounts_)) return Place::kClosed;
  for (std::string_view each = path; each != "/"; each = folder_of(each)) {
    if (const auto found = places_.find(each); found != places_.end()) return found->second;
  }
  return Place::kOwn;
}

Disk::Resolved Disk::resolve(const std::string& path, int depth) {
  if (path == "/") return {};
  if (!path.starts_with('/') || path.size() >= PATH_MAX || depth > kMostLinks)
    return {path, Place::kClosed};
  const std::string folder(folder_of(path));
  auto known = folders_.find(folder);
  if (known == folders_.end()) known = folders_.emplace(folder, resolve(folder, depth)).first;
  Resolved result = known->second;
  const std::string_view name = name_of(path);
  if (!result.is_readable() || name.empty() || name == ".") return result;
  const std::string parent = result.path;
  result.path = name == ".." ? std::string(folder_of(parent)) : path_below(parent, name);
  result.place = place_of(result.path);
  const std::string target = result.is_readable() ? read_link(result.path) : "";
  if (target.empty()) return result;
  Resolved further = resolve(target[0] == '/' ? target : path_below(parent, target), depth + 1);
  further.links.push_back(result.path);
  further.links.insert(further.links.end(), result.links.begin(), result.links.end());
  return further;
}

std::optional<struct stat> Disk::status_of(const std::string& path) {
  const Resolved folder = resolve(base::cat(folder_of(path), "/."));
  const std::string real = path_below(folder.path, name_of(path));
  struct stat status {};
  if (!folder.is_readable() || place_of(real) > Place::kBorrowed ||
      lstat(real.c_str(), &status) != 0)
    return std::nullopt;
  return status;
}

bool Disk::is_scratch(const std::string& path) {
  const std::string original(original_of_chroot_copy(path));
  if (!original.empty() && status_of(original)) return true;
  const auto folder =
      lies_in(path, "/var/lib") ? status_of(std::string(folder_of(path))) : std::nullopt;
  constexpr mode_t kLikeTmp = S_ISVTX | S_IWOTH;
  return folder && (folder->st_mode & kLikeTmp) == kLikeTmp;
}

std::string Disk::source_of(const mounts::Mount& foreign) const {
  for (const mounts::Mount& each : table_) {
    if (each.number == foreign.number && lies_in(foreign.root, each.root))
      return normal_path(base::cat(each.target, "/", foreign.root.substr(each.root.size())));
  }
  return "";
}

std::vector<std::string> Disk::own_mounts() const {
  std::vector<std::string> targets = {"/"};
  for (const mounts::Mount& each : table_) {
    if (each.target != "/" && each.root == "/" && place_of(each.target) == Place::kOwn &&
        !lies_in_any(each.target, "/boot /run /tmp /var/cache /var/lib/docker /var/tmp"))
      targets.push_back(each.target);
  }
  return targets;
}

std::set<std::string> Disk::foreign_mounts() const {
  std::set<std::string> targets(cluster_mounts_.begin(), cluster_mounts_.end());
  for (const auto& [target, place] : places_) {
    if (place != Place::kOwn) targets.insert(target);
  }
  return targets;
}

bool Disk::is_root_lent() const {
  const auto root = std::ranges::find(table_, "/", &mounts::Mount::target);
  return root != table_.end() && std::ranges::any_of(table_, [&](const mounts::Mount& each) {
           return each.number == root->number && lies_in_any(each.target, cluster_mounts_);
         });
}

std::vector<mounts::Mount> read_mounts(const std::string& path) {
  const process::UniqueFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  return mounts::read_table(file.get(), path, mounts::BadLines::kSkip).value_or({});
}

std::vector<std::string> list_folder(const std::string& folder, std::size_t most) {
  std::vector<std::string> paths;
  DIR* const stream = opendir(folder.c_str());
  if (stream == nullptr) return paths;
  for (const dirent* entry = readdir(stream); entry != nullptr && paths.size() < most;
       entry = readdir(stream)) {
    const std::string_view name = entry->d_name;
    if (name != "." && name != "..") paths.push_back(path_below(folder, name));
  }
  closedir(stream);
  std::ranges::sort(paths);
  return paths;
}

std::string read_link(const std::string& path) {
  std::array<char, PATH_MAX> target;
  const ssize_t size = readlink(path.c_str(), target.data(), target.size());
  return {target.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
}

std::string read_text(const std::string& path) {
  constexpr std::size_t kLargestText = std::size_t{16} << 20U;
  auto text = process::read_file(path, kLargestText, O_NONBLOCK | O_NOCTTY);
  return text ? *std::move(text) : "";
}

}  // namespace systole::observer
