#include "agents/native/ip/attachment.h"

#include <linux/rtnetlink.h>

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "agents/native/ip/interface.h"
#include "agents/native/ip/ownership.h"
#include "lib/base/strings.h"
#include "lib/netlink/routes.h"

namespace systole::native::ip {
namespace {

using base::Result;
using netlink::IpAddress;

/// How a network is known, in the order of preference.
enum class Origin { kSelectedRoute, kMainTable, kAddress, kOtherTable };

struct AttachedNetwork {
  Origin origin = Origin::kAddress;
  int link = 0;
  int prefix_length = 0;
  uint32_t metric = 0;
};

/// The address whose last two bytes differ from those of `address` in the bits of `distance`. The
/// smaller the distance, the longer is the prefix that both share.
IpAddress neighbour_of(const IpAddress& address, uint16_t distance) {
  std::vector<uint8_t> bytes(address.bytes().begin(), address.bytes().end());
  bytes[bytes.size() - 1] ^= static_cast<uint8_t>(distance);
  bytes[bytes.size() - 2] ^= static_cast<uint8_t>(distance >> 8U);
  return IpAddress::from_bytes(bytes).value_or(address);
}

/// The route that the kernel selects for the nearest address that shares a route with this one.
/// The next address is not enough: it can be local too, be the broadcast address, or have a host
/// route of its own.
std::optional<netlink::Route> route_of_neighbours(netlink::Socket& socket, const IpAddress& address,
                                                  const std::vector<netlink::Route>& routes) {
  constexpr uint16_t kMostNeighbours = 1024;
  int shortest_prefix = address.bits();
  for (const netlink::Route& route : routes) {
    if (route.attached_link() == 0 || !route.contains(address)) continue;
    shortest_prefix = std::min(shortest_prefix, route.prefix_length);
  }
  for (uint16_t distance = 1; distance <= kMostNeighbours; ++distance) {
    const IpAddress neighbour = neighbour_of(address, distance);
    if (!neighbour.same_network(address, shortest_prefix)) break;
    std::optional<netlink::Route> route = netlink::selected_route(socket, neighbour);
    if (route && route->contains(address)) return route;
  }
  return std::nullopt;
}

std::optional<AttachedNetwork> selected_network(netlink::Socket& socket, const IpAddress& address,
                                                const std::vector<netlink::Route>& routes) {
  std::optional<netlink::Route> route = netlink::selected_route(socket, address);
  // A hidden copy of the address or a host route covers the network's route.
  if (!route || route->prefix_length == address.bits()) {
    if (auto shared = route_of_neighbours(socket, address, routes)) route = std::move(shared);
  }
  if (!route || route->attached_link() == 0) return std::nullopt;
  return AttachedNetwork{Origin::kSelectedRoute, route->attached_link(), route->prefix_length};
}

/// The networks that contain the address, the best one first.
Result<std::vector<AttachedNetwork>> networks_of(netlink::Socket& socket,
                                                 const IpAddress& address) {
  const auto routes = netlink::list_routes(socket, address.family());
  if (!routes) return routes.error();
  const auto addresses = netlink::list_addresses(socket, address.family());
  if (!addresses) return addresses.error();
  std::vector<AttachedNetwork> networks;
  if (const auto selected = selected_network(socket, address, *routes)) {
    networks.push_back(*selected);
  }
  for (const netlink::Route& route : *routes) {
    if (route.attached_link() == 0 || !route.contains(address)) continue;
    networks.push_back({route.table == RT_TABLE_MAIN ? Origin::kMainTable : Origin::kOtherTable,
                        route.attached_link(), route.prefix_length, route.metric});
  }
  for (const netlink::InterfaceAddress& other : *addresses) {
    if (other.address == address || other.prefix_length == 0 || !other.reaches(address)) continue;
    networks.push_back({Origin::kAddress, other.link, other.prefix_length});
  }
  // A host route says nothing about the network, so it comes last.
  std::ranges::stable_sort(networks, {}, [&](const AttachedNetwork& network) {
    return std::tuple(network.prefix_length == address.bits(), network.origin,
                      -network.prefix_length, network.metric);
  });
  return networks;
}

Result<Attachment> attach_to_nic(netlink::Socket& socket, const Identity& identity,
                                 const std::vector<AttachedNetwork>& networks) {
  const auto link = netlink::find_link(socket, identity.nic);
  if (!link) return {link.error().code, "Parameter 'nic': " + link.error().message};
  const auto found = std::ranges::find(networks, link->index, &AttachedNetwork::link);
  if (found == networks.end()) return Attachment{*link, identity.address.bits(), false};
  // An address gets its route when its interface is set up, or from the administrator.
  return Attachment{*link, found->prefix_length, true};
}

Result<Attachment> attach_by_route(netlink::Socket& socket, const Identity& identity,
                                   const std::vector<AttachedNetwork>& networks) {
  for (const AttachedNetwork& network : networks) {
    // No rule sends the node's traffic for the address to this table.
    if (network.origin == Origin::kOtherTable) continue;
    const auto link = netlink::find_link(socket, network.link);
    if (!link && link.error().code == base::Errc::kNotFound) continue;
    if (!link) return link.error();
    if (hides_addresses(*link) || is_vmac(*link)) continue;
    return Attachment{*link, network.prefix_length, true};
  }
  return {base::Errc::kNotFound,
          base::cat("Parameter 'nic' is needed, because no interface is in the network of ",
                    identity.address.text(), "; with --address, write ADDRESS/PREFIX/INTERFACE")};
}

}  // namespace

Result<Attachment> choose_attachment(netlink::Socket& socket, const Identity& identity) {
  const auto networks = networks_of(socket, identity.address);
  if (!networks) return networks.error();
  Result<Attachment> chosen = identity.nic.empty() ? attach_by_route(socket, identity, *networks)
                                                   : attach_to_nic(socket, identity, *networks);
  if (chosen) chosen->prefix_length = identity.prefix_length.value_or(chosen->prefix_length);
  return chosen;
}

}  // namespace systole::native::ip
