#pragma once

#include <sys/types.h>
#include <functional>
#include <set>
#include <string>
#include <vector>

namespace systole::native::filesystem {

struct User {
  pid_t pid = 0;
  std::string start_time;  ///< tells the process from a later one with its id
  std::string name;
  int mount_id = 0;  ///< of one mount that it uses
  /// Init, the cluster's daemons and the agent's ancestors must never get a signal.
  bool is_protected = false;
};

/// The mounts whose users are wanted.
struct Wanted {
  /// Gets the id of a mount, and a link in /proc that leads to a file on it.
  std::function<bool(int id, const std::string& link)> contains;
  /// The device numbers of these mounts. Mappings of other disks are skipped.
  std::set<dev_t> numbers;
};

/// The processes of which any thread has a file, a mapping, a bound Unix socket, its program, its
/// root or its working directory on one of the mounts.
///
/// Mount ids decide. Paths differ with each namespace and root. Device numbers, which fuser -m
/// compares, would also select every user of the file system that a bind mount comes from.
std::vector<User> find_users(const Wanted& wanted);

/// Does nothing if the process has ended.
void send_signal(const User& user, int signal);

}  // namespace systole::native::filesystem
