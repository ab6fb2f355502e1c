#pragma once

#include <string>
#include <vector>

#include "lib/netlink/socket.h"

namespace systole::witness {

/// See model::WitnessReport::shared_link. `uplink` leads to the witness, and `service_links` have
/// the leased addresses. A VLAN counts as the interface below it. Links of Corosync that are host
/// names are not looked up, so the result is then empty.
std::string find_shared_link(netlink::Socket& socket, int uplink,
                             const std::vector<std::string>& peer_addresses,
                             const std::vector<int>& service_links);

}  // namespace systole::witness
