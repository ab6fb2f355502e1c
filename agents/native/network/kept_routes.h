#pragma once

#include <vector>

#include "lib/netlink/addresses.h"
#include "lib/netlink/routes.h"

namespace systole::native {

struct KeptRoute {
  netlink::Route route;
  netlink::OnConflict on_conflict = netlink::OnConflict::kAppend;
};

/// The node's routes that Linux may delete together with the address `removed`, in the order in
/// which to add them again. `remaining` are the other addresses of its family.
///
/// Linux deletes all routes of an interface with its last IPv4 address, and all IPv4 routes that
/// have the address as their source. Of the latter, the node needs the default route and those to
/// its own networks. With an IPv6 address, Linux deletes the first route to its network, whoever
/// added it.
std::vector<KeptRoute> routes_to_keep(const std::vector<netlink::Route>& routes,
                                      const netlink::InterfaceAddress& removed,
                                      const std::vector<netlink::InterfaceAddress>& remaining);

}  // namespace systole::native
