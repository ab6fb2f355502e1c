#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "crmd/admin/machines/running_cluster.h"

/// Checks machines before they become nodes, and installs Corosync's files on them.
namespace systole::crmd::machines {

struct NewNode {
  enum class State : std::uint8_t {
    kUnused,    ///< it has no cluster, or the example of Debian's package
    kPrepared,  ///< it has the new corosync.conf, from an earlier run
    kRunning,   ///< Corosync runs there with this cluster's configuration
  };
  corosync_conf::Node node;
  Machine* session = nullptr;
  State state = State::kUnused;
};

/// Finds the state of a machine that is to get the corosync.conf `text`. Errors: kExists if it
/// belongs to another cluster, and kNoSuchFile if it lacks a package.
base::Result<NewNode::State> inspect(Machine& session, const std::string& text,
                                     const corosync_conf::Settings& settings);

/// Checks that the machines have their addresses, and can reach each other's ports.
base::Result<void> check_ports(const std::vector<NewNode>& machines);

/// Does check_ports(), and returns what
/// --force may override, as clauses: wrong host names, different releases, and wrong clocks.
base::Result<std::vector<std::string>> check_machines(const std::vector<NewNode>& machines);

/// The first step on a machine that does not run yet. If it is unused, this stops its example
/// cluster and sets the state of that aside. It is a point of no return.
Step clear_step(std::string description, const NewNode& machine);

/// Stops a node for good. Its files stay in its backup folder.
Steps retire(Machine& node, const corosync_conf::Settings& settings, Runner& runner);

/// Copies a file or a folder with its owner and mode, if `from` has it.
base::Result<void> copy_files(Machine& from, Machine& to, const std::string& path, Depth depth);

/// Writes the key unless it is empty, tests and writes corosync.conf, and enables the cluster
/// services at boot.
Steps install_cluster_files(Machine& session, const std::string& key, const std::string& text,
                            const corosync_conf::Settings& settings);

}  // namespace systole::crmd::machines
