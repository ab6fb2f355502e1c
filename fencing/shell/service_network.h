#pragma once

#include <vector>

#include "fencing/shell/standing.h"
#include "lib/netlink/addresses.h"
#include "lib/netlink/links.h"

namespace systole::fencing {

/// Whether a machine with these links and addresses has lost the network of a service address.
bool lacks_service_network(const std::vector<ServiceAddress>& services,
                           const std::vector<netlink::Link>& links,
                           const std::vector<netlink::InterfaceAddress>& addresses);

/// The same for this machine. False if the kernel cannot be asked.
bool lacks_service_network(const std::vector<ServiceAddress>& services);

}  // namespace systole::fencing
