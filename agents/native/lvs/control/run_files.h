#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"

namespace systole::lvs {

/// The files of one resource on this node, in a directory that only root can enter.
struct RunFiles {
  std::string directory;  ///< shared by all resources of this agent
  std::string stem;       ///< the resource's name, or a digest of a name that is unfit for a file

  /// What the resource owns in the kernel (claim.h). It exists from the start to the stop.
  std::string claim() const { return directory + "/" + stem + ".claim"; }
  /// Has the checker's process ID, and is locked for as long as the checker lives.
  std::string pid() const { return directory + "/" + stem + ".pid"; }
  std::string socket_name() const { return stem + ".socket"; }
};

/// `state_directory` is the agents' directory for state that a reboot clears.
RunFiles run_files_of(std::string_view state_directory, std::string_view resource);

/// The files of each resource in `directory` that has a claim, sorted. Errors: kPermission, kIo.
base::Result<std::vector<RunFiles>> started_resources(const std::string& directory);

}  // namespace systole::lvs
