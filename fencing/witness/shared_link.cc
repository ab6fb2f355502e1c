#include "fencing/witness/shared_link.h"

#include <algorithm>
#include <optional>

#include "lib/netlink/links.h"
#include "lib/netlink/routes.h"

namespace systole::witness {
namespace {

std::optional<netlink::Link> lowest_link(netlink::Socket& socket, int index) {
  auto link = netlink::find_link(socket, index);
  // The parent of a veth is its other end.
  for (const std::string_view kind : {"macvlan", "vlan"}) {
    if (link && link->kind == kind) link = netlink::find_link(socket, link->parent);
  }
  return link ? std::optional(*link) : std::nullopt;
}

}  // namespace

std::string find_shared_link(netlink::Socket& socket, int uplink,
                             const std::vector<std::string>& peer_addresses,
                             const std::vector<int>& service_links) {
  const std::optional<netlink::Link> shared = lowest_link(socket, uplink);
  if (!shared || peer_addresses.empty()) return "";
  const auto is_shared = [&](int index) {
    const std::optional<netlink::Link> link = lowest_link(socket, index);
    return link && link->index == shared->index;
  };
  for (const std::string& text : peer_addresses) {
    const auto address = netlink::IpAddress::parse(text);
    const auto route = address ? netlink::selected_route(socket, *address) : std::nullopt;
    if (!route || route->hops.size() != 1 || !is_shared(route->hops.front().link)) return "";
  }
  return std::ranges::all_of(service_links, is_shared) ? "" : shared->name;
}

}  // namespace systole::witness
