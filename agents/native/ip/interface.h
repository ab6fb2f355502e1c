#pragma once

#include <chrono>
#include <functional>
#include <optional>

#include "agents/native/ip/config.h"
#include "agents/native/network/held_settings.h"

/// Prepares the interface that gets the address.
namespace systole::native::ip {

/// Whether this is the macvlan interface of any address.
bool is_vmac(const netlink::Link& link);

/// Sets a link up if it is down and `enable_interface` allows it. Waits up to `wait` for its
/// carrier if the link may still be negotiating. A link that has lost its carrier gets no time,
/// because that would delay a failover. Returns the new state.
base::Result<netlink::Link> bring_up(const Call& call, netlink::Socket& socket,
                                     const netlink::Link& link, std::chrono::milliseconds wait);

/// Asks `look` until it has a verdict on a fault of the network, for up to twice the grace. Without
/// one, it returns whether the controller knows no node that is better off.
bool outlasts(const Call& call, std::chrono::milliseconds wanted_grace,
              const std::function<std::optional<bool>()>& look);

/// Waits for a lost carrier, for up to twice the parameter `carrier_grace`. Returns whether the
/// address should stay: the carrier is back, or the controller knows no node that has one.
bool outlasts_carrier_loss(const Call& call, netlink::Socket& socket, const netlink::Link& link);

/// Creates the address's macvlan interface on `parent` and sets it up.
base::Result<netlink::Link> create_vmac(netlink::Socket& socket, const netlink::IpAddress& address,
                                        const netlink::MacAddress& mac, const netlink::Link& parent,
                                        const SettingsHolder& holder);

/// Removes the address's macvlan interface if it exists.
base::Result<void> remove_vmac(netlink::Socket& socket, const netlink::IpAddress& address);

}  // namespace systole::native::ip
