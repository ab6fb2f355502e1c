#pragma once

#include <cstdint>
#include <string_view>

#include "crmd/tickler/core/connection.h"
#include "lib/netlink/ip_address.h"

namespace systole::tickler {

inline Address address(std::string_view text) {
  return Address(netlink::IpAddress::parse(text).value_or(netlink::IpAddress()).bytes());
}

/// A connection of one IPv4 client.
inline Connection from_port(std::uint16_t peer_port, std::uint16_t port = 80) {
  return {peer_port, port, address("192.0.2.99")};
}

}  // namespace systole::tickler
