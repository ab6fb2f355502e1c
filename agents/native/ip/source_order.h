#pragma once

#include <functional>

#include "agents/native/common/call.h"
#include "lib/netlink/addresses.h"

namespace systole::native::ip {

/// Linux takes the first IPv4 address of a network as the source of outgoing connections. That is
/// the resource's after a network manager has removed the node's own and added it again. This moves
/// `entry` behind the node's address then, and otherwise does nothing.
///
/// The only way is to remove the address and add it again. Its connections and routes survive that.
/// `lifetime` is asked after any wait, as by add_holding().
base::Result<void> yield_to_node(const Call& call, netlink::Socket& socket,
                                 const netlink::InterfaceAddress& entry,
                                 const std::function<uint32_t()>& lifetime);

}  // namespace systole::native::ip
