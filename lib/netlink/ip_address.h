#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace systole::netlink {

/// An IPv4 or IPv6 address. Different spellings of one address compare equal.
class IpAddress {
 public:
  /// 0.0.0.0
  IpAddress() = default;
  /// Accepts what inet_pton() accepts: no host name, prefix length or zone.
  static std::optional<IpAddress> parse(std::string_view text);
  /// From 4 or 16 bytes in network order.
  static std::optional<IpAddress> from_bytes(std::span<const uint8_t> bytes);

  bool is_ipv6() const { return size_ == 16; }
  /// AF_INET or AF_INET6.
  uint8_t family() const;
  /// 32 or 128.
  int bits() const { return size_ * 8; }
  std::span<const uint8_t> bytes() const { return {bytes_.data(), size_}; }
  std::string text() const;

  /// Whether both have the same family and the same first `prefix_length` bits.
  bool same_network(const IpAddress& other, int prefix_length) const;
  /// This address with all bits after the prefix set, which is the IPv4 broadcast address.
  IpAddress last_in_network(int prefix_length) const;

  friend auto operator<=>(const IpAddress&, const IpAddress&) = default;

 private:
  uint8_t size_ = 4;
  std::array<uint8_t, 16> bytes_{};
};

}  // namespace systole::netlink
