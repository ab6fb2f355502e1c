#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "lib/mounts/mount_table.h"

namespace systole::observer {

/// The node's files at one moment. It never enters a mount of the cluster or of the network, not
/// even through a link: that could hang, or keep the mount busy.
class Disk {
 public:
  enum class Place : std::uint8_t {
    kOwn,       ///< on a disk of this node
    kBorrowed,  ///< safe to read, but in memory or from outside, as a container's bind mount
    kNetwork,
    kClosed,  ///< a mount of the cluster, or the kernel's
  };

  struct Resolved {
    /// Without links. For kNetwork and kClosed it ends at the mount point.
    std::string path = "/";
    Place place = Place::kOwn;
    std::vector<std::string> links{};  ///< that lead there

    bool is_readable() const { return place <= Place::kBorrowed; }
  };

  explicit Disk(const std::vector<std::string>& cluster_mounts);

  Resolved resolve(const std::string& path) { return resolve(path, 0); }
  /// `path` has no links among its folders.
  Place place_of(const std::string& path) const;
  /// Like lstat(). Nothing if the file is missing, or must not be touched.
  std::optional<struct stat> status_of(const std::string& path);

  /// Whether its place shows that a file is no data, although its name does not: it is a copy for a
  /// chroot, or lies in a folder below /var/lib that everybody uses like /tmp.
  bool is_scratch(const std::string& path);
  /// The folder of this node that another mount namespace has mounted; empty if there is none.
  std::string source_of(const mounts::Mount& foreign) const;

  /// The mount points of the node's own file systems.
  std::vector<std::string> own_mounts() const;
  /// The other mount points, and those of the cluster even if nothing is mounted there.
  std::set<std::string> foreign_mounts() const;
  /// Whether the cluster mounts a part of the root file system a second time.
  bool is_root_lent() const;

 private:
  Resolved resolve(const std::string& path, int depth);
  Place classify_mount(const mounts::Mount& mount) const;

  std::vector<std::string> cluster_mounts_;
  std::vector<mounts::Mount> table_;
  std::map<std::string, Place, std::less<>> places_;  ///< by mount point
  std::map<std::string, Resolved> folders_;           ///< earlier results
};

/// The mounts in a file such as /proc/self/mountinfo; none after an error.
std::vector<mounts::Mount> read_mounts(const std::string& path);
/// The sorted paths in a folder; at most `most`.
std::vector<std::string> list_folder(const std::string& folder, std::size_t most);
/// These two are empty after an error.
std::string read_link(const std::string& path);
std::string read_text(const std::string& path);

}  // namespace systole::observer
