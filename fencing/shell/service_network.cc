#include "fencing/shell/service_network.h"

#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include <algorithm>
#include <iterator>

#include "agents/native/ip/neighbours.h"
#include "lib/base/log.h"

namespace systole::fencing {
namespace {

/// For all gateways together.
constexpr std::chrono::milliseconds kGatewayPatience{900};
/// A router can have a million routes, and the fencer must not stall while it reads them.
constexpr std::size_t kMostRoutes = 50'000;

bool leads_to(const netlink::Link& link, const ServiceAddress& service,
              const std::vector<netlink::InterfaceAddress>& addresses) {
  if (!service.interface.empty()) return link.name == service.interface;
  const auto wanted = netlink::IpAddress::parse(service.address);
  return wanted && std::ranges::any_of(addresses, [&](const netlink::InterfaceAddress& own) {
           return own.link == link.index && own.reaches(*wanted);
         });
}

std::vector<netlink::Route> read_routes() {
  std::vector<netlink::Route> routes;
  for (const std::uint8_t family : {AF_INET, AF_INET6}) {
    auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
    if (!socket) continue;
    socket->limit_replies(kMostRoutes);
    std::ranges::move(netlink::list_routes(*socket, family).value_or({}),
                      std::back_inserter(routes));
  }
  return routes;
}

bool are_silent(const std::vector<Gateway>& gateways) {
  for (const Gateway& gateway : gateways) {
    const auto answers =
        native::ip::Neighbours(gateway.address)
            .answers(gateway.link,
                     {gateway.asker, gateway.link.mac.value_or(netlink::MacAddress())},
                     kGatewayPatience / std::ssize(gateways));
    if (!answers || *answers) return false;
  }
  if (gateways.empty()) return false;
  base::log(base::LogLevel::kWarning, "The gateway ", gateways.front().address.text(),
            " does not answer, so this node takes a later turn to fence");
  return true;
}

}  // namespace

std::vector<Gateway> service_gateways(const std::vector<ServiceAddress>& services,
                                      const std::vector<netlink::Link>& links,
                                      const std::vector<netlink::InterfaceAddress>& addresses,
                                      const std::vector<netlink::Route>& routes) {
  const auto is_service = [&](const netlink::IpAddress& address) {
    return std::ranges::any_of(services, [&](const ServiceAddress& each) {
      return netlink::IpAddress::parse(each.address) == address;
    });
  };
  std::vector<Gateway> gateways;
  for (const netlink::Route& route : routes) {
    if (route.prefix_length != 0 || route.table != RT_TABLE_MAIN) continue;
    for (const netlink::NextHop& hop : route.hops) {
      const auto link = std::ranges::find(links, hop.link, &netlink::Link::index);
      if (!hop.gateway || link == links.end() || !link->mac || !link->uses_arp) continue;
      const netlink::IpAddress gateway = *hop.gateway;
      // A question from a service address would also announce it.
      const auto own = std::ranges::find_if(addresses, [&](const netlink::InterfaceAddress& each) {
        return each.link == hop.link && each.address.family() == gateway.family() &&
               each.reaches(gateway) && !is_service(each.address);
      });
      const bool has_service = std::ranges::any_of(
          services, [&](const ServiceAddress& each) { return leads_to(*link, each, addresses); });
      if (has_service && own != addresses.end() && !is_service(gateway))
        gateways.push_back({gateway, *link, own->address});
    }
  }
  return gateways;
}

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
  if (!links || !addresses || services.empty()) return false;
  return lacks_service_network(services, *links, *addresses) ||
         are_silent(service_gateways(services, *links, *addresses, read_routes()));
}

}  // namespace systole::fencing
