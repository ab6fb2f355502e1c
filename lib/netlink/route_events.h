#pragma once

#include <variant>
#include <vector>

#include "lib/base/result.h"
#include "lib/netlink/ip_address.h"
#include "lib/netlink/socket.h"

namespace systole::netlink {

/// An address was removed from an interface, or IPv6 found it to be a duplicate.
struct AddressRemoved {
  IpAddress address;
  int link = 0;
};

/// An interface has no carrier or was set down. The kernel reports states, not changes, so any
/// other change of such an interface repeats this event.
struct CarrierLost {
  int link = 0;
};

/// An interface was deleted or moved to another network namespace.
struct LinkRemoved {
  int link = 0;
};

/// A new IPv4 address was listed behind this one. Linux takes the earlier address as the source of
/// outgoing connections.
struct AddressFollowed {
  IpAddress address;
};

/// The kernel dropped notifications. Any address or interface may have changed.
struct Overrun {};

using RouteEvent = std::variant<AddressRemoved, CarrierLost, LinkRemoved, AddressFollowed, Overrun>;

/// A subscription to the loss of addresses and interfaces in the current network namespace.
/// It needs no privileges. Open it before reading the current state, so that no change is missed.
class RouteEvents {
 public:
  static base::Result<RouteEvents> open();

  /// Readable when read() has work. Wait for it level-triggered, and treat POLLERR (an overrun) as
  /// readable.
  int fd() const { return socket_.fd(); }

  /// The events since the last call, in order. It never blocks, and the list may be empty.
  base::Result<std::vector<RouteEvent>> read();

 private:
  explicit RouteEvents(Socket socket) : socket_(std::move(socket)) {}

  Socket socket_;
};

/// The indexes of the interfaces that hold `address`. The list is empty if none does, and has
/// several entries if, for example, both lo and eth0 do.
base::Result<std::vector<int>> links_holding(const IpAddress& address);

}  // namespace systole::netlink
