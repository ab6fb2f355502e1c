#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crmd/survey/core/comparison.h"

/// Programs that work for a service, although the cluster does not start them.
namespace systole::observer {

/// A process outside the cluster that uses a mount of the service.
struct ForeignProcess {
  std::string unit;  ///< empty in a login session or a container
  std::string program;
  std::string mount;
  bool writes = false;  ///< it has a file open for writing there, other than a log or a lock
  /// It has its working directory there, and listens at a port. An idle database need not have any
  /// file open.
  bool serves = false;
  bool is_job = false;  ///< its unit ends by itself, or was made for one command
};

/// Whether a unit belongs to each machine, and runs other people's programs.
bool runs_others_programs(std::string_view unit);

/// Those that a move would end for good. A shell, a backup and a job are there only in passing.
model::ReadinessFindings judge_foreign_processes(const Service& service, const std::string& node,
                                                 const std::vector<ForeignProcess>& processes);

/// The part of compare() that concerns Inventory::servers.
model::ReadinessFindings compare_servers(const NodePair& pair);

/// Whether an sshd with these settings presents the host keys of its machine.
bool uses_machine_keys(std::string_view settings);

}  // namespace systole::observer
