#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "lib/netlink/ip_address.h"
#include "lib/netlink/links.h"

/// ARP (RFC 826, RFC 5227) and neighbour discovery (RFC 4861) on Ethernet, as plain bytes.
namespace systole::native::ip {

/// The payload of an Ethernet frame. Its type is ARP for IPv4 addresses, and IPv6 otherwise.
struct Packet {
  netlink::MacAddress destination;
  std::vector<uint8_t> bytes;
};

/// The address that is announced or probed, and the interface that sends the packets.
struct Station {
  netlink::IpAddress address;
  netlink::MacAddress mac;
  /// Whether the interface forwards IPv6. Neighbours drop their routes through an address that is
  /// advertised without this flag.
  bool router = false;
};

/// Asks who has the address, without changing the cache of any neighbour.
Packet collision_probe(const Station& station);

/// An ordinary request for the MAC address of `target`.
Packet request_for(const Station& station, const netlink::IpAddress& target);

/// The packets of one announcement. IPv4 uses a request and a reply, because some devices accept
/// only one of them. Each of `targets` also gets an ordinary request from the address.
std::vector<Packet> announcement(const Station& station,
                                 std::span<const netlink::IpAddress> targets);

/// Whether a received packet says that its sender has `address`.
bool claims(std::span<const uint8_t> packet, const netlink::IpAddress& address);

/// "02:00:5e:10:00:01"
std::string mac_text(const netlink::MacAddress& mac);

}  // namespace systole::native::ip
