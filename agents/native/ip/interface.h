#pragma once

#include <chrono>
#include <vector>

#include "agents/native/ip/config.h"
#include "agents/native/network/held_settings.h"

/// The interfaces on which the address is, or will be.
namespace systole::native::ip {

struct Holding {
  netlink::InterfaceAddress entry;
  netlink::Link link;
  bool is_misplaced = false;  ///< `nic` names another interface
};

/// Where the resource's address is now. Routes play no part, so a change of routes cannot fail a
/// monitor. An address on lo or on a tunnel of lvs-realserver counts only if `nic` names it.
/// Misplaced holdings come last.
base::Result<std::vector<Holding>> find_holdings(netlink::Socket& socket, const Identity& identity);

/// Where a start puts the address.
struct Attachment {
  netlink::Link link;
  int prefix_length = 0;
  bool has_route = false;  ///< the link has a route to the address's network already
};

/// kNotFound, with a message that names the parameter, if this node has no suitable interface.
base::Result<Attachment> choose_attachment(netlink::Socket& socket, const Config& config);

/// Sets a link up if it is down, and then waits up to `wait` for its carrier. Returns the new
/// state.
base::Result<netlink::Link> bring_up(netlink::Socket& socket, const netlink::Link& link,
                                     std::chrono::milliseconds wait);

/// Creates the address's macvlan interface on `parent` and sets it up.
base::Result<netlink::Link> create_vmac(netlink::Socket& socket, const netlink::IpAddress& address,
                                        const netlink::MacAddress& mac, const netlink::Link& parent,
                                        const SettingsHolder& holder);

/// Removes the address's macvlan interface if it exists.
base::Result<void> remove_vmac(netlink::Socket& socket, const netlink::IpAddress& address);

}  // namespace systole::native::ip
