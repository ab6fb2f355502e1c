#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>
#include "crmd/admin/machines/conf_file.h"
#include "lib/corosync_conf/settings.h"

namespace systole::crmd::cluster_command {

/// One corosync.conf on the way to the new address.
struct AddressStage {
  std::string purpose;  ///< a sentence
  std::string conf;
  /// The links that must connect all nodes before the next stage.
  std::vector<std::uint32_t> new_links{};
};

struct AddressPlan {
  std::map<std::string, std::string> replaced{};  ///< the new address for each old one
  std::vector<std::uint32_t> kept_links{};
  /// In the order of the nodelist, each node with only the changed and the temporary links.
  std::vector<corosync_conf::Node> probed{};
  std::vector<AddressStage> stages{};  ///< empty if the node has these addresses
};

/// A running Corosync refuses another address for a link, so the link is removed and added again.
/// If no other link remains, a temporary one carries the traffic meanwhile. `wanted` has one
/// address for each link. Errors: kNotFound, kUsage.
base::Result<AddressPlan> plan_address(const std::string& conf, const corosync_conf::Node& wanted);

}  // namespace systole::crmd::cluster_command
