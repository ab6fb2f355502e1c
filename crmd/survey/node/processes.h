#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/survey/core/memory.h"

/// What /proc says about processes. The owner of a process is the name of its service unit, or the
/// id of the resource whose agent has started it.
namespace systole::observer {

/// Empty if the process has no owner, and nothing if it has ended or may still get one.
std::optional<std::string> owner_of(pid_t pid);

/// The id of the container of Docker or Podman whose control group has the process; else empty.
std::string container_of(pid_t pid);

/// The owner under which the watch notes what a container writes. No unit or resource has it.
inline constexpr std::string_view kContainerOwner = "container ";
/// Whether the cluster starts this unit, although it need not be among the surveyed services.
bool is_managed_unit(const std::string& unit);

/// Whether the process has another root, so that its paths mean nothing here.
bool is_in_container(pid_t pid);

struct ProcessTable {
  std::map<std::string, std::vector<pid_t>> by_owner;
  /// The owners of processes that have a child in a login session or another scope.
  std::set<std::string> with_lost_children;
  std::map<std::string, std::vector<pid_t>> by_container;
  /// The containers whose first process is the child of one of an owner's, as with Podman.
  std::map<std::string, std::set<std::string>> containers_by_owner;
  /// Those without an owner or a container, such as the programs of a login session.
  std::vector<pid_t> others;
};
ProcessTable list_processes();

/// What some processes have open now.
struct ProcessSample {
  Usage usage{};
  std::set<std::uint32_t> users{};
  std::set<std::uint32_t> groups{};
  std::set<ino_t> sockets{};
  std::set<std::string> open_for_writing{};  ///< whatever their names; at most kMostFiles

  void note_open_for_writing(const std::string& path, const std::string& member);
};
/// Of many workers with one program, it looks at only a few.
void sample_processes(const std::vector<pid_t>& pids, const std::string& member,
                      ProcessSample& sample);

/// The descriptors of one process. The paths are as the process sees them.
struct Descriptors {
  std::vector<std::string> read{};
  std::vector<std::string> written{};
  std::vector<ino_t> sockets{};
};
Descriptors descriptors_of(pid_t pid);
/// The name of the process's program.
std::string program_of(pid_t pid);

/// The listening TCP sockets and the unconnected UDP sockets of servers, by inode.
std::map<ino_t, Listener> list_listeners();
/// Whether the kernel may have chosen the port, so that a restart would get another one.
bool has_ephemeral_port(const Listener& listener);
/// The process with the lowest id that has the socket; 0 for a socket of the kernel.
pid_t holder_of(ino_t socket);
/// Whether a program on this node could listen at the address.
bool can_bind(const std::string& address);

}  // namespace systole::observer
