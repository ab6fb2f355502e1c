#include "crmd/admin/mirrors/request.h"

#include <algorithm>
#include <filesystem>

#include "agents/native/mirror/control/settings.h"
#include "crmd/admin/machines/files.h"
#include "crmd/admin/mirrors/further_directories.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

using base::cat;
using base::Errc;
using base::Result;

/// A node cannot do without these or the folders above them.
constexpr std::string_view kSystemFolders =
    "/boot /dev /etc/corosync /etc/drbd.d /proc /root /run /sys /tmp /usr/bin /usr/lib /usr/sbin "
    "/var/lib/corosync /var/lib/pacemaker /var/lib/systole /var/log/pacemaker";

/// `drbdadm adjust` cannot read the state of a resource with such a name.
constexpr std::string_view kDrbdKeywords =
    "address ask common device disk fencing floating global handlers include inside ipv4 ipv6 "
    "memlimit minor net no on options outside plugin proxy sdp skip ssocks startup syncer volume "
    "yes";

/// Reads the disks from the first parts, and removes those. False if they are malformed.
bool take_disks(std::vector<std::string_view>& parts, MirrorRequest& request) {
  if (parts.size() < 2) return false;
  if (parts[0].starts_with("/dev/")) {
    request.disks = parts[0];
    parts.erase(parts.begin());
    return true;
  }
  for (const std::string_view part : {parts[0], parts[1]}) {
    const std::string_view node = part.substr(0, part.find_first_of("=/"));
    if (node.empty() || !part.substr(node.size()).starts_with("=/dev/")) return false;
    request.nodes.emplace_back(node);
  }
  request.disks = cat(parts[0], ",", parts[1]);
  parts.erase(parts.begin(), parts.begin() + 2);
  return !base::equal_ignoring_case(request.nodes[0], request.nodes[1]);
}

constexpr std::string_view kForbidden = " \t\n\"\\#;{}*?[";

Result<std::string> parse_directory(std::string_view text) {
  std::string directory = std::filesystem::path(text).lexically_normal();
  if (directory.size() > 1 && directory.ends_with('/')) directory.pop_back();
  for (const std::string_view folder : base::split(kSystemFolders, " ")) {
    if (!machines::lies_in(folder, directory)) continue;
    return {Errc::kUsage, cat("each node needs its own ", folder, "; choose another directory")};
  }
  return directory;
}

bool is_further_directory(const std::string& word) {
  return word.starts_with('/') && !word.starts_with("/dev/") &&
         word.find_first_of(cat(kForbidden, ",")) == std::string::npos;
}

Result<void> add_further(const std::string& word, MirrorRequest& request) {
  const auto directory = parse_directory(word);
  if (!directory) return directory.error();
  for (const std::string& other : request.directories()) {
    if (other == *directory) return {};
    if (machines::lies_in(other, *directory) || machines::lies_in(*directory, other))
      return {Errc::kUsage, cat(*directory, " and ", other, " cannot both be directories of a ",
                                "mirror, because one contains the other")};
    if (other != request.directory && folder_for("", other) == folder_for("", *directory))
      return {Errc::kUsage,
              cat(*directory, " and ", other, " would get the same name on the mirror")};
  }
  request.further.push_back(*directory);
  return {};
}

}  // namespace

std::vector<std::string> MirrorRequest::directories() const {
  std::vector<std::string> all = {directory};
  all.insert(all.end(), further.begin(), further.end());
  return all;
}

std::string MirrorRequest::disk_on(std::string_view node) const {
  if (!names_each_disk()) return disks;
  for (const std::string_view part : base::split(disks, ",")) {
    if (base::equal_ignoring_case(part.substr(0, part.find('=')), node))
      return std::string(part.substr(node.size() + 1));
  }
  return "";
}

std::string disks_in(std::string_view text, const std::vector<std::string>& nodes) {
  if (nodes.size() != 2) return "";
  const std::string first = disk_in(text, nodes[0]);
  const std::string second = disk_in(text, nodes[1]);
  if (first.empty() || second.empty()) return "";
  return first == second ? first : cat(nodes[0], "=", first, ",", nodes[1], "=", second);
}

std::string volume_name_for(const std::string& mirror) {
  // A label of xfs has at most 12 bytes.
  if (mirror.size() <= 8) return cat(kVolumeNamePrefix, mirror);
  return cat(kVolumeNamePrefix, mirror.substr(0, 3), "~", base::md5_hex(mirror).substr(0, 4));
}

std::vector<std::string> mkfs_command(const MirrorRequest& request, const std::string& uuid) {
  const std::string label = volume_name_for(request.name);
  // The other disk, or a later one, may have sectors of 4 KiB.
  if (request.type == "ext4")
    return {"mkfs.ext4", "-q", "-F", "-b", "4096", "-E", "nodiscard", "-U", uuid, "-L", label};
  if (request.type == "xfs")
    return {"mkfs.xfs", "-q", "-f", "-K", "-s", "size=4096", "-m", "uuid=" + uuid, "-L", label};
  return {};
}

Result<MirrorRequest> parse_mirror(const std::string& name, const std::string& text) {
  std::vector<std::string_view> parts = base::split(text, ",");
  MirrorRequest request{name, "", ""};
  if (!take_disks(parts, request) || parts.empty() || parts.size() > 2 ||
      !parts[0].starts_with('/') || parts[0].starts_with("/dev/") ||
      text.find_first_of(kForbidden) != std::string::npos) {
    return {Errc::kUsage,
            "--mirror takes DISK,DIRECTORY[,TYPE], such as /dev/sdb,/srv/data; for disks with "
            "different names, write node1=/dev/sdb,node2=/dev/vda,/srv/data"};
  }
  if (!mirror::is_mirror_name(name) ||
      std::ranges::count(base::split(kDrbdKeywords, " "), name) > 0) {
    return {Errc::kUsage, cat("'", name, "' cannot be the name of a mirror; choose another")};
  }
  auto directory = parse_directory(parts[0]);
  if (!directory) return directory.error();
  request.directory = *std::move(directory);
  if (parts.size() == 1) return request;
  request.type = parts[1];
  if (!mkfs_command(request, "").empty()) return request;
  return {Errc::kUsage, cat("the type of a mirror is ext4 or xfs, not '", request.type, "'")};
}

Result<MirrorRequest> parse_mirror_words(const std::string& name,
                                         const std::vector<std::string>& words) {
  std::vector<std::string> disks = words;
  std::erase_if(disks, is_further_directory);
  if (disks.size() > 1) {
    return {Errc::kUsage,
            "a service has one mirror; for a further directory on it, write --mirror DIRECTORY"};
  }
  auto request = parse_mirror(name, disks.empty() ? "" : disks.front());
  for (const std::string& word : words) {
    if (!request || !is_further_directory(word)) continue;
    if (const auto added = add_further(word, *request); !added) return added.error();
  }
  return request;
}

}  // namespace systole::crmd::mirrors
