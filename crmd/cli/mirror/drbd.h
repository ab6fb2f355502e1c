#pragma once

#include <string>

#include "crmd/cli/nodes/session.h"

/// DRBD on one node.
namespace systole::crmd::mirror_command {

/// In DRBD's own words. All are empty if the resource is not up.
struct DrbdState {
  std::string connection{};
  std::string role{};
  std::string disk{};
  std::string peer_disk{};
};

base::Result<DrbdState> read_drbd_state(nodes::Session& node, const std::string& name);

/// kNoSuchFile, with the package to install, unless the node has the tools and the kernel module.
base::Result<void> require_drbd(nodes::Session& node);

/// Runs `drbdadm WORDS... NAME`.
base::Result<void> drbdadm(nodes::Session& node, const std::string& name,
                           std::vector<std::string> words);

/// Loads the module, and makes the resource run as its file says.
base::Result<void> bring_up(nodes::Session& node, const std::string& name);

/// Waits until the two ends talk to each other.
base::Result<void> await_connection(nodes::Session& node, const std::string& name);

/// Writes the resource file, which only root may read because of its secret.
base::Result<void> write_resource_file(nodes::Session& node, const std::string& name,
                                       const std::string& text);

}  // namespace systole::crmd::mirror_command
