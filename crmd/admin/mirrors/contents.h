#pragma once

#include <string>
#include <vector>

#include "crmd/admin/mirrors/disk.h"

/// Reads the files of a mirror's copy. Nothing is written, not even by a replay of the journal.
namespace systole::crmd::mirrors {

struct Contents {
  std::uint64_t used_bytes = 0;
  std::vector<std::string> entries;  ///< of the top directory, and the further directories
};

/// `device` is the mirror's. If the node has not mounted it, `disk` is mounted for a moment.
base::Result<Contents> read_contents(machines::Machine& node, const std::string& device,
                                     const Disk& disk);

/// The owners for compare_ids(). Below the top levels it reads only a sample, because a walk
/// through millions of files would slow the running service down.
base::Result<std::string> read_owners(machines::Machine& node, const std::string& device,
                                      const Disk& disk);

}  // namespace systole::crmd::mirrors
