#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "lib/base/result.h"
#include "lib/netlink/ip_address.h"
#include "lib/netlink/message.h"
#include "lib/netlink/socket.h"

/// Unicast routes. Every function takes a socket of Protocol::kRoute.
namespace systole::netlink {

struct NextHop {
  int link = 0;  ///< the index of the interface
  std::optional<IpAddress> gateway{};
};

struct Route {
  IpAddress destination;
  int prefix_length = 0;  ///< 0 for a default route
  uint32_t table = 0;     ///< RT_TABLE_* or the administrator's number
  uint8_t protocol = 0;   ///< RTPROT_*: who has added it
  uint32_t metric = 0;
  std::optional<IpAddress> source{};  ///< the preferred source address
  std::vector<NextHop> hops{};
  Reply message{};  ///< the kernel's description, with the attributes that have no field here

  /// The link if this is a route to an attached network, or else 0. A default route is none.
  int attached_link() const;
  bool contains(const IpAddress& address) const;
};

/// Nothing unless the message describes a unicast route of that family.
std::optional<Route> parse_route(Reply reply, uint8_t family);

/// The routes of all tables for AF_INET or AF_INET6.
base::Result<std::vector<Route>> list_routes(Socket& socket, uint8_t family);

/// The route that the rules and tables select for a packet from this machine to `address`.
/// Empty if the address is local or the kernel would not send the packet.
std::optional<Route> selected_route(Socket& socket, const IpAddress& address);

/// What add_route() does if the table has another route with the same destination and metric.
enum class OnConflict { kFail, kAppend, kReplace };

/// Adds a route that list_routes() has returned. Only its field `source` may have been changed.
/// kExists if the route is there.
base::Result<void> add_route(Socket& socket, const Route& route, OnConflict on_conflict);

}  // namespace systole::netlink
