#pragma once

#include <sys/types.h>
#include <string>
#include <vector>
#include "agents/native/filesystem/mounts.h"

namespace systole::native::filesystem {

struct User {
  pid_t pid = 0;
  std::string name;
  /// Init, the cluster's daemons and the agent's ancestors must never get a signal.
  bool is_protected = false;
};

/// The processes that have a file, a mapping, their program, their root or their working directory
/// on one of the mounts, or on its copy in another mount namespace. A Unix socket counts if it was
/// bound by a path that starts with the mount point.
///
/// Mount ids decide. Device numbers, which fuser -m compares, would also select every user of the
/// file system that a bind mount comes from.
std::vector<User> find_users(const Mounts& mounts);

/// The id of the mount on which a path lies, or -1. This does not access the file.
int mount_id_of(const std::string& path);

}  // namespace systole::native::filesystem
