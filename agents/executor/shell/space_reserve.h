#pragma once

#include <string>

#include "lib/process/unique_fd.h"

namespace systole::executor {

/// Holds back 2 MiB of a file system, so that a service can still write its PID file when /run is
/// full. The space is in a file without a name, which disappears with this process.
class SpaceReserve {
 public:
  /// Reserves nothing if `folder` is empty or cannot hold such a file.
  explicit SpaceReserve(const std::string& folder);

  /// Releases a part if the file system is nearly full, and refills the reserve if it has plenty of
  /// space. Call it just before the space is needed, or another writer may take it.
  void make_room();

 private:
  process::UniqueFd file_;
};

}  // namespace systole::executor
