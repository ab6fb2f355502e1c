#pragma once

#include <vector>

#include "fencing/shell/standing.h"
#include "lib/netlink/addresses.h"
#include "lib/netlink/links.h"
#include "lib/netlink/routes.h"

namespace systole::fencing {

/// Whether a machine with these links and addresses has lost the network of a service address.
bool lacks_service_network(const std::vector<ServiceAddress>& services,
                           const std::vector<netlink::Link>& links,
                           const std::vector<netlink::InterfaceAddress>& addresses);

/// A router that this machine can ask with ARP or neighbour discovery.
struct Gateway {
  netlink::IpAddress address;
  netlink::Link link;
  netlink::IpAddress asker;  ///< an address of this machine on that link
};

/// The default gateways on the links of the service addresses. It leaves out a gateway that is a
/// service address itself, because the other node may have that.
std::vector<Gateway> service_gateways(const std::vector<ServiceAddress>& services,
                                      const std::vector<netlink::Link>& links,
                                      const std::vector<netlink::InterfaceAddress>& addresses,
                                      const std::vector<netlink::Route>& routes);

/// Whether this machine has lost the network of a service address, or has such gateways and none of
/// them answers. It blocks for about a second then. False if the kernel cannot be asked.
bool lacks_service_network(const std::vector<ServiceAddress>& services);

}  // namespace systole::fencing
