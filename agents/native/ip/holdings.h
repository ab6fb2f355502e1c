#pragma once

#include <functional>
#include <vector>

#include "agents/native/common/call.h"
#include "agents/native/ip/ownership.h"

/// Where the node has the resource's address, and the changes of that.
namespace systole::native::ip {

struct Holding {
  netlink::InterfaceAddress entry;
  netlink::Link link;
  Owner owner = Owner::kResource;
  bool is_claimed = false;  ///< by this resource, and with the time of its creation
  bool is_added = false;    ///< by this agent
};

struct Holdings {
  std::vector<Holding> own;      ///< the misplaced ones come last
  std::vector<Holding> foreign;  ///< the node's and those of others
  /// The resource has had its address here, and has not been stopped or reported as stopped.
  bool is_started = false;
};

/// Routes play no part for a claimed address, so a change of routes cannot fail a monitor.
base::Result<Holdings> find_holdings(const Call& call, netlink::Socket& socket,
                                     const Identity& identity);

/// Claims the well-placed addresses that something else has added for the resource, so that they
/// stay the resource's when the addresses and routes around them change. It also completes the
/// claim of an address that add_holding() has added.
base::Result<void> adopt(const Call& call, const Identity& identity, const Holdings& holdings);

/// Claims an address and adds it. It asks for the lifetime after any wait; kUnsafe if that is zero.
base::Result<void> add_holding(const Call& call, netlink::Socket& socket, const Identity& identity,
                               netlink::InterfaceAddress entry,
                               const std::function<uint32_t()>& lifetime);

/// Removes the resource's addresses and its claims.
base::Result<void> remove_holdings(const Call& call, netlink::Socket& socket,
                                   const Identity& identity, const Holdings& holdings);

}  // namespace systole::native::ip
