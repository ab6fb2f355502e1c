#pragma once

#include <sys/stat.h>

#include <cerrno>
#include <string>

namespace systole::process {

/// Creates an empty file unless it exists. This needs neither a descriptor nor free space. After a
/// failure, errno has the cause.
inline bool set_marker(const std::string& path) {
  return mknod(path.c_str(), S_IFREG | 0644, 0) == 0 || errno == EEXIST;
}

}  // namespace systole::process
