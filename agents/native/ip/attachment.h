#pragma once

#include "agents/native/ip/config.h"

namespace systole::native::ip {

/// Where a start puts the address.
struct Attachment {
  netlink::Link link;
  int prefix_length = 0;
  bool has_route = false;  ///< the link has a route to the address's network already
};

/// Takes the attached network that the kernel's rules and routes select for the address. If they
/// select none, it takes one from the main table, and then one in which an interface has an
/// address. kNotFound, with a message that names the parameter, if this node has no suitable
/// interface.
base::Result<Attachment> choose_attachment(netlink::Socket& socket, const Identity& identity);

}  // namespace systole::native::ip
