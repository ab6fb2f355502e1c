#include "lib/netlink/route_events.h"

#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>

#include "lib/netlink/addresses.h"
#include "lib/netlink/links.h"

namespace systole::netlink {
namespace {

/// A message about an address that was only renewed has a later time of change than of creation.
bool is_new_address(const Reply& message) {
  const auto times = message.attributes(sizeof(ifaddrmsg)).get<ifa_cacheinfo>(IFA_CACHEINFO);
  return message.type == RTM_NEWADDR && times && times->cstamp == times->tstamp;
}

std::optional<RouteEvent> leader_of(const InterfaceAddress& added) {
  base::Result<Socket> socket = Socket::open(Protocol::kRoute);
  if (!socket) return std::nullopt;
  for (const InterfaceAddress& each : list_addresses(*socket, AF_INET).value_or({})) {
    if (!competes_with(each, added)) continue;
    if (each.address == added.address) break;
    return AddressFollowed{each.address};
  }
  return std::nullopt;
}

std::optional<RouteEvent> event_of(const Reply& message) {
  if (message.type == RTM_DELADDR || message.type == RTM_NEWADDR) {
    const std::optional<InterfaceAddress> address = parse_address(message);
    if (!address) return std::nullopt;
    if (!address->address.is_ipv6() && is_new_address(message)) return leader_of(*address);
    if (message.type == RTM_NEWADDR && (address->flags & IFA_F_DADFAILED) == 0) return std::nullopt;
    return AddressRemoved{address->address, address->link};
  }
  if (message.type != RTM_DELLINK && message.type != RTM_NEWLINK) return std::nullopt;
  // A bridge sends RTM_DELLINK with AF_BRIDGE when a port leaves it, although the port still
  // exists.
  if (message.header<ifinfomsg>().ifi_family != AF_UNSPEC) return std::nullopt;
  const Link link = parse_link(message);
  if (message.type == RTM_DELLINK) return LinkRemoved{link.index};
  if (!link.carrier) return CarrierLost{link.index};
  return std::nullopt;
}

}  // namespace

base::Result<RouteEvents> RouteEvents::open() {
  constexpr std::array<unsigned, 3> kGroups = {RTNLGRP_LINK, RTNLGRP_IPV4_IFADDR,
                                               RTNLGRP_IPV6_IFADDR};
  base::Result<Socket> socket = Socket::subscribe(Protocol::kRoute, kGroups);
  if (!socket) return socket.error();
  return RouteEvents(std::move(*socket));
}

base::Result<std::vector<RouteEvent>> RouteEvents::read() {
  const base::Result<Notifications> notifications = socket_.read_notifications();
  if (!notifications) return notifications.error();
  std::vector<RouteEvent> events;
  for (const Reply& message : notifications->messages) {
    const std::optional<RouteEvent> event = event_of(message);
    if (!event) continue;
    events.push_back(*event);
    // The port may be the uplink of a bridge; see follow_uplinks().
    const int master = std::holds_alternative<CarrierLost>(*event) ? parse_link(message).master : 0;
    if (master != 0) events.emplace_back(CarrierLost{master});
  }
  if (notifications->overrun) events.emplace_back(Overrun{});
  return events;
}

base::Result<std::vector<int>> links_holding(const IpAddress& address) {
  base::Result<Socket> socket = Socket::open(Protocol::kRoute);
  if (!socket) return socket.error();
  const auto held = find_address(*socket, address);
  if (!held) return held.error();
  std::vector<int> links;
  for (const InterfaceAddress& entry : *held) {
    if (std::ranges::find(links, entry.link) == links.end()) links.push_back(entry.link);
  }
  return links;
}

}  // namespace systole::netlink
