#include "lib/netlink/ip_address.h"

#include <arpa/inet.h>

#include <algorithm>

namespace systole::netlink {

std::optional<IpAddress> IpAddress::parse(std::string_view text) {
  if (text.find('\0') != std::string_view::npos) return std::nullopt;
  IpAddress address;
  address.size_ = text.find(':') == std::string_view::npos ? 4 : 16;
  if (inet_pton(address.family(), std::string(text).c_str(), address.bytes_.data()) != 1) {
    return std::nullopt;
  }
  return address;
}

std::optional<IpAddress> IpAddress::from_bytes(std::span<const uint8_t> bytes) {
  if (bytes.size() != 4 && bytes.size() != 16) return std::nullopt;
  IpAddress address;
  address.size_ = static_cast<uint8_t>(bytes.size());
  std::copy(bytes.begin(), bytes.end(), address.bytes_.begin());
  return address;
}

uint8_t IpAddress::family() const {
  return is_ipv6() ? AF_INET6 : AF_INET;
}

std::string IpAddress::text() const {
  std::array<char, INET6_ADDRSTRLEN> buffer{};
  inet_ntop(family(), bytes_.data(), buffer.data(), buffer.size());
  return buffer.data();
}

bool IpAddress::same_network(const IpAddress& other, int prefix_length) const {
  return last_in_network(prefix_length) == other.last_in_network(prefix_length);
}

IpAddress IpAddress::last_in_network(int prefix_length) const {
  IpAddress last = *this;
  for (int bit = std::max(prefix_length, 0); bit < bits(); ++bit) {
    last.bytes_[bit / 8] |= 0x80 >> (bit % 8);
  }
  return last;
}

}  // namespace systole::netlink
