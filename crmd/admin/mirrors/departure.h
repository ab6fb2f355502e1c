#pragma once

#include <string>
#include <vector>

#include "crmd/admin/machines/step.h"

namespace systole::crmd::mirrors {

/// Copies the data of a mirror back into the directories of one node. It changes nothing on the
/// mirror, and deletes nothing in the directories.
class Departure {
 public:
  /// `directories` begins with the one on which the file system is mounted.
  Departure(machines::Machine& node, std::string mirror, std::vector<std::string> directories)
      : node_(node), mirror_(std::move(mirror)), directories_(std::move(directories)) {}

  /// Leaves out the directories in which nothing changes from now on, because the node has those
  /// data already.
  base::Result<void> skip_unchanged();

  /// Copies each directory to DIRECTORY.from-mirror. They must be mounted, and no program may write
  /// to them. The steps refer to this object.
  machines::Steps copying_steps();

  /// Gives each copy the name of its directory, which must have been unmounted. What the directory
  /// had is kept as DIRECTORY.before-mirror. Returns a sentence for each directory.
  base::Result<std::vector<std::string>> put_copies_in_place();

  /// From now on the directories are newer than the mirror, so `service add` must not take it back.
  base::Result<void> mark_mirror_as_obsolete() const;

 private:
  base::Result<void> copy(const std::string& directory);
  base::Result<bool> is_unchanged(const std::string& directory) const;

  machines::Machine& node_;
  std::string mirror_;
  std::vector<std::string> directories_;
  std::vector<std::string> copied_;
  std::string unchanged_since_;  ///< seconds by the node's clock; empty if everything is copied
  std::string uuid_;             ///< of the file system
};

}  // namespace systole::crmd::mirrors
