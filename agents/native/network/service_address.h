#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "agents/native/network/held_settings.h"
#include "lib/base/result.h"
#include "lib/netlink/addresses.h"
#include "lib/netlink/links.h"

namespace systole::native {

/// Reads the value of a parameter as a unicast address. The message names the parameter.
base::Result<netlink::IpAddress> parse_unicast(std::string_view parameter, std::string_view text);

/// The address in a value that may be invalid, such as "192.0.2.10/24" or "fe80::1%eth0". Probe
/// and stop use this, because the address can be on the node although a start would refuse.
std::optional<netlink::IpAddress> recognize_unicast(std::string_view text);

/// The settings with which `interface` (or "all") uses only its own addresses in ARP. By default
/// Linux answers on every interface for every local address.
std::vector<Setting> strict_arp_settings(std::string_view interface);

/// Adds an address that accepts traffic, but is not chosen as a source and creates no route to a
/// network. It succeeds if the address is there already. For IPv4, hold strict_arp_settings()
/// first.
base::Result<void> add_hidden_address(netlink::Socket& socket, const netlink::IpAddress& address,
                                      const netlink::Link& link);

/// Removes an address, and keeps the other addresses of its network and the routes that can do
/// without it. It succeeds if the address is gone already.
base::Result<void> remove_only(netlink::Socket& socket, const netlink::InterfaceAddress& address);

}  // namespace systole::native
