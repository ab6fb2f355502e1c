#include "crmd/shell/carrier/carrier_survey.h"

#include <sys/socket.h>

#include <algorithm>

#include "lib/netlink/addresses.h"
#include "lib/netlink/links.h"
#include "lib/netlink/routes.h"

namespace systole::crmd {
namespace {

/// The indexes of the links on which a start could put the address.
base::Result<std::set<int>> links_for_address(
    netlink::Socket& socket, const AddressResource& resource,
    const std::vector<netlink::InterfaceAddress>& addresses) {
  std::set<int> links;
  if (!resource.nic.empty()) {
    const auto link = netlink::find_link(socket, resource.nic);
    if (!link && link.error().code != base::Errc::kNotFound) return link.error();
    if (link) links.insert(link->index);
    return links;
  }
  for (const netlink::InterfaceAddress& own : addresses) {
    if (own.address != resource.address && own.reaches(resource.address)) links.insert(own.link);
  }
  // The routes come last, because a router can have a million of them.
  if (!links.empty()) return links;
  const auto routes = netlink::list_routes(socket, resource.address.family());
  if (!routes) return routes.error();
  for (const netlink::Route& route : *routes) {
    if (route.contains(resource.address)) links.insert(route.attached_link());
  }
  return links;
}

}  // namespace

base::Result<std::set<std::string>> resources_without_carrier(
    const std::vector<AddressResource>& resources) {
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return socket.error();
  const auto links = netlink::list_links(*socket);
  if (!links) return links.error();
  const auto addresses = netlink::list_addresses(*socket, AF_UNSPEC);
  if (!addresses) return addresses.error();
  std::set<std::string> lacking;
  for (const AddressResource& resource : resources) {
    const auto candidates = links_for_address(*socket, resource, *addresses);
    if (!candidates) return candidates.error();
    const auto is_usable = [&](const netlink::Link& link) {
      return candidates->contains(link.index) && (link.carrier || !link.up);
    };
    if (std::ranges::none_of(*links, is_usable)) lacking.insert(resource.id);
  }
  return lacking;
}

}  // namespace systole::crmd
