#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"
#include "lib/netlink/message.h"
#include "lib/netlink/socket.h"

/// Network interfaces. Every function takes a socket of Protocol::kRoute.
namespace systole::netlink {

using MacAddress = std::array<uint8_t, 6>;

struct Link {
  int index = 0;
  std::string name;
  std::string kind;               ///< "macvlan", "veth" and so on; empty for hardware
  int parent = 0;                 ///< the index of the link below a macvlan or VLAN, or 0
  int master = 0;                 ///< the index of the bridge or bond whose port it is, or 0
  std::optional<MacAddress> mac;  ///< only for Ethernet
  bool up = false;                ///< enabled by the administrator (IFF_UP)
  bool carrier = false;           ///< enabled, and the driver reports a signal (IFF_LOWER_UP)
  bool had_carrier = true;        ///< at any time since the link was created
  bool loopback = false;
  bool uses_arp = false;  ///< neither IFF_NOARP nor loopback
};

/// The link that an RTM_NEWLINK or RTM_DELLINK message describes.
Link parse_link(const Reply& reply);

/// The kernel gives a bridge a carrier while any port has one, even that of a guest. This takes the
/// carrier from each bridge whose uplinks have none, and from the links on top of it. The next
/// three functions apply it.
void follow_uplinks(std::vector<Link>& links);

base::Result<std::vector<Link>> list_links(Socket& socket);

/// kNotFound if there is no such interface. The name may be an alternative one.
base::Result<Link> find_link(Socket& socket, std::string_view name);
base::Result<Link> find_link(Socket& socket, int index);

base::Result<void> set_link_up(Socket& socket, const Link& link, bool up);

/// Creates a macvlan interface in bridge mode on `parent`. It is down at first.
base::Result<void> add_macvlan(Socket& socket, std::string_view name, const Link& parent,
                               const MacAddress& mac);

base::Result<void> remove_link(Socket& socket, const Link& link);

}  // namespace systole::netlink
