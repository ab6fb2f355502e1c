#pragma once

#include <string>
#include <vector>

#include "crmd/admin/machines/runner.h"
#include "lib/corosync_conf/settings.h"

/// The mirrors follow a change of Corosync's links.
namespace systole::crmd::cluster_command {

struct LinkedNodes {
  std::vector<corosync_conf::Node> nodes;  ///< with the links that the mirrors may use
  std::vector<machines::Machine*> all;
  std::vector<std::string> service_addresses;
  std::vector<corosync_conf::Node> with_ending_link{};  ///< with only that link, if one ends
};

/// Moves each mirror that has a better link than its own, or whose link ends. A mirror that does
/// not connect there returns to its addresses. The error is that of the last such mirror.
base::Result<void> move_mirrors(const LinkedNodes& cluster, machines::Runner& runner);

}  // namespace systole::crmd::cluster_command
