#include "fencing/shell/service_network.h"

#include <sys/socket.h>

#include <algorithm>

namespace systole::fencing {
namespace {

bool leads_to(const netlink::Link& link, const ServiceAddress& service,
              const std::vector<netlink::InterfaceAddress>& addresses) {
  if (!service.interface.empty()) return link.name == service.interface;
  const auto wanted = netlink::IpAddress::parse(service.address);
  return wanted && std::ranges::any_of(addresses, [&](const netlink::InterfaceAddress& own) {
           return own.link == link.index && own.reaches(*wanted);
         });
}

}  // namespace

bool lacks_service_network(const std::vector<ServiceAddress>& services,
                           const std::vector<netlink::Link>& links,
                           const std::vector<netlink::InterfaceAddress>& addresses) {
  bool has_any = services.empty();
  for (const ServiceAddress& service : services) {
    bool has_link = false;
    bool has_carrier = false;
    for (const netlink::Link& link : links) {
      if (!leads_to(link, service, addresses)) continue;
      has_link = true;
      has_carrier = has_carrier || link.carrier;
    }
    if (has_link && !has_carrier) return true;
    has_any = has_any || has_link;
  }
  // One address without a link may be meant for the other node. If none has a link, a network
  // manager has removed this node's own addresses together with the carrier.
  return !has_any;
}

bool lacks_service_network(const std::vector<ServiceAddress>& services) {
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return false;
  const auto links = netlink::list_links(*socket);
  const auto addresses = netlink::list_addresses(*socket, AF_UNSPEC);
  return links && addresses && lacks_service_network(services, *links, *addresses);
}

}  // namespace systole::fencing
