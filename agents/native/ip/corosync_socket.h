#pragma once

#include "lib/netlink/ip_address.h"

namespace systole::native::ip {

/// Whether the running Corosync has bound a UDP socket to the address. Its configuration would not
/// do: it may have host names, and it also lists the other nodes. The only node of a cluster has no
/// such socket.
bool corosync_uses(const netlink::IpAddress& address);

}  // namespace systole::native::ip
