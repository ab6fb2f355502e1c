#pragma once

#include <string>
#include <string_view>

#include "agents/native/mirror/control/disk_facts.h"
#include "agents/native/mirror/core/disk_choice.h"
#include "lib/base/result.h"
#include "lib/process/unique_fd.h"

namespace systole::mirror {

/// The disk of one mirror on this node. It keeps the name in the resource file correct, so that
/// every caller of drbdadm gets the right disk. It never writes to a mirror's disk.
///
/// An object locks the mirror against other processes, and is meant for one operation.
class OwnDisk {
 public:
  /// Errors: kVersion, and kBusy if another process keeps the lock.
  static base::Result<OwnDisk> open(const std::string& mirror);

  /// Must succeed before each attach. Errors: kNotFound, and those of check().
  base::Result<void> find();
  /// Remembers the attached disk, if there is one. Errors: kUnsafe if it is foreign.
  base::Result<void> check();
  /// Makes the disk this node's copy, because a person has chosen it.
  base::Result<void> claim(const std::string& path);
  /// Gives up the copy, and names the disk for a new one. find() accepts no disk until claim().
  base::Result<void> reserve(const std::string& path);
  /// Notes the contents of the usual disk. DRBD must just have released it.
  base::Result<void> seal() const;
  /// Changes a node's disk in the resource file.
  base::Result<void> write_name(const std::string& host, const std::string& path) const;

  /// An empty path stands for the disk that find() would choose. This changes nothing.
  DiskFacts show(const std::string& path) const;
  bool is_on_this_node() const { return !named_path_.empty(); }
  bool is_attached() const { return !attached_.empty(); }
  bool is_known() const { return known_.record.has_value(); }

 private:
  OwnDisk() = default;
  void read_resource();
  /// With their labels: the free devices that have the same kind and serial number.
  static std::vector<BlockDevice> read_alike(const std::string& kind, const std::string& serial);
  DiskChoice choose() const;
  /// Why the disk no longer has the data that DRBD left on it. Empty if it has.
  std::string_view change_of(const BlockDevice& device) const;
  std::string name_for(const BlockDevice& device) const;
  base::Result<void> use(const BlockDevice& device, bool has_twin);

  std::string mirror_;
  process::UniqueFd lock_;
  std::string host_;
  std::string named_path_;  ///< in the resource file
  std::string attached_;    ///< the kernel's name; empty if DRBD has no disk
  DiskKnowledge known_;
};

/// kUnsafe if the DRBD device has a foreign disk. A takeover calls this, so it waits for no lock.
base::Result<void> require_own_disk(const std::string& mirror, std::int64_t minor);

}  // namespace systole::mirror
