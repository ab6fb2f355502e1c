#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "crmd/admin/machines/step.h"
#include "lib/corosync_conf/settings.h"

/// Which of Corosync's links the mirrors use. With a second link, a mirror must not share the
/// clients' network: a pulled cable would leave the only current copy on the node that the clients
/// cannot reach, and Corosync would see no reason to fence that node.
namespace systole::crmd::cluster_command {

struct LinkedNodes {
  std::vector<corosync_conf::Node> nodes;  ///< with all links concerned
  std::vector<machines::Machine*> all;
};

/// Moves the mirrors that use the links `from` to the link `to`.
base::Result<machines::Steps> plan_mirror_move(const LinkedNodes& cluster,
                                               const std::vector<std::uint32_t>& from,
                                               std::uint32_t to);

/// The links in whose network a node would have one of the services' `addresses`.
std::vector<std::uint32_t> links_with_clients(const LinkedNodes& cluster,
                                              const std::vector<std::string>& addresses);

}  // namespace systole::crmd::cluster_command
