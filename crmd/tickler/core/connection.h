#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <vector>

namespace systole::tickler {

/// An IP address. An IPv4 address is stored in its IPv4-mapped form (RFC 4291, section 2.5.5.2), so
/// a connection is the same value on an IPv4 socket and on a dual-stack socket.
class Address {
 public:
  /// The unspecified IPv6 address.
  Address() = default;
  /// REQUIRES: 4 or 16 bytes, in network order.
  explicit Address(std::span<const std::uint8_t> bytes);

  bool is_ipv4() const;
  /// 4 bytes for IPv4, and otherwise 16.
  std::span<const std::uint8_t> bytes() const;

  auto operator<=>(const Address&) const = default;

 private:
  std::array<std::uint8_t, 16> bytes_{};
};

/// A TCP connection of a service address.
struct Connection {
  std::uint16_t peer_port = 0;  ///< It comes first, because it decides most comparisons.
  std::uint16_t port = 0;       ///< on the service address
  Address peer{};               ///< of the same family as the service address

  auto operator<=>(const Connection&) const = default;
};

using Ports = std::set<std::uint16_t>;

/// The limit of the list of one address.
inline constexpr std::size_t kMostConnections = 100'000;

/// Ascending, without duplicates, and at most kMostConnections.
using Connections = std::vector<Connection>;

/// These two leave out what exceeds the limit.
Connections sorted(std::vector<Connection> connections);
Connections united(const Connections& some, const Connections& others);

Connections without(const Connections& all, const Connections& others);

}  // namespace systole::tickler
