#pragma once

#include <fcntl.h>
#include <sys/stat.h>

#include <chrono>
#include <cstdlib>
#include <ctime>
#include <string>

#include "lib/process/marker.h"

/// Markers for a state that ends by itself when nobody confirms it any more.
namespace systole::process {

/// Like set_marker(), and gives the file the present time.
inline bool renew_marker(const std::string& path) {
  return set_marker(path) && utimensat(AT_FDCWD, path.c_str(), nullptr, AT_SYMLINK_NOFOLLOW) == 0;
}

inline bool is_marker_fresh(const std::string& path, std::chrono::seconds lifetime) {
  struct stat info = {};
  // The clock may have been set back since.
  return lstat(path.c_str(), &info) == 0 &&
         std::abs(std::time(nullptr) - info.st_mtime) < lifetime.count();
}

}  // namespace systole::process
