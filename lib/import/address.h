#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace systole::importer {

/// An IPv4 or IPv6 address. The one in lib/netlink belongs to an adapter, which a core cannot use.
struct Address {
  bool is_ipv6 = false;
  /// In network order. IPv4 uses the first four.
  std::array<std::uint8_t, 16> bytes{};

  /// An IPv6 address may be in brackets.
  static std::optional<Address> parse(std::string_view text);

  std::string text() const;
  /// "192.0.2.1:80" or "[2001:db8::1]:80".
  std::string with_port(int port) const;
  int bits() const { return is_ipv6 ? 128 : 32; }
  /// Whether it can be a floating address: it is not zero, loopback, multicast or broadcast.
  bool is_unicast() const;
  /// The next address. The last one wraps around to zero.
  Address successor() const;
  /// The prefix length that `mask` gives as a number or, for IPv4, as a dotted netmask.
  std::optional<int> prefix_length(std::string_view mask) const;

  bool operator==(const Address&) const = default;
  bool operator<(const Address& other) const {
    return is_ipv6 != other.is_ipv6 ? other.is_ipv6 : bytes < other.bytes;
  }
};

}  // namespace systole::importer
