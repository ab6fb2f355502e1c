#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crmd/survey/core/memory.h"

/// What /proc says about processes. The owner of a process is the name of its service unit, or the
/// id of the resource whose agent has started it.
namespace systole::observer {

/// Empty if the process has no owner, and nothing if it has ended or may still get one.
std::optional<std::string> owner_of(pid_t pid);

/// The id of the container of Docker or Podman whose control group has the process; else empty.
std::string container_of(pid_t pid);

/// Whether the process has another root, so that its paths mean nothing here.
bool is_in_container(pid_t pid);

struct ProcessTable {
  std::map<std::string, std::vector<pid_t>> by_owner;
  /// The owners of processes that have a child in a login session or another scope.
  std::set<std::string> with_lost_children;
};
ProcessTable list_processes();

/// What some processes have open now.
struct ProcessSample {
  Usage usage{};
  std::set<std::uint32_t> users{};
  std::set<std::uint32_t> groups{};
  std::set<ino_t> sockets{};
  std::set<std::string> open_for_writing{};  ///< whatever their names; at most kMostFiles
};
/// Of many workers with one program, it looks at only a few.
void sample_processes(const std::vector<pid_t>& pids, const std::string& member,
                      ProcessSample& sample);

/// The listening TCP sockets and the unconnected UDP sockets of servers, by inode.
std::map<ino_t, Listener> list_listeners();
/// Whether the kernel may have chosen the port, so that a restart would get another one.
bool has_ephemeral_port(const Listener& listener);
/// The process with the lowest id that has the socket; 0 for a socket of the kernel.
pid_t holder_of(ino_t socket);
/// Whether a program on this node could listen at the address.
bool can_bind(const std::string& address);

}  // namespace systole::observer
