#include "lib/import/address.h"

#include <arpa/inet.h>

#include <bit>

#include "lib/base/strings.h"

namespace systole::importer {

std::optional<Address> Address::parse(std::string_view text) {
  Address address{.is_ipv6 = text.find(':') != std::string_view::npos};
  if (address.is_ipv6 && text.starts_with('[') && text.ends_with(']')) {
    text = text.substr(1, text.size() - 2);
  }
  const int family = address.is_ipv6 ? AF_INET6 : AF_INET;
  if (inet_pton(family, std::string(text).c_str(), address.bytes.data()) != 1) return std::nullopt;
  return address;
}

std::string Address::text() const {
  std::array<char, INET6_ADDRSTRLEN> buffer{};
  inet_ntop(is_ipv6 ? AF_INET6 : AF_INET, bytes.data(), buffer.data(), buffer.size());
  return buffer.data();
}

std::string Address::with_port(int port) const {
  return is_ipv6 ? base::cat("[", text(), "]:", port) : base::cat(text(), ":", port);
}

bool Address::is_unicast() const {
  if (!is_ipv6) return bytes[0] != 0 && bytes[0] != 127 && bytes[0] < 224;
  const Address zero{.is_ipv6 = true};
  return *this != zero && *this != zero.successor() && bytes[0] != 0xff;
}

Address Address::successor() const {
  Address next = *this;
  for (int at = bits() / 8 - 1; at >= 0; --at) {
    if (++next.bytes[at] != 0) break;
  }
  return next;
}

std::optional<int> Address::prefix_length(std::string_view mask) const {
  int length = base::parse_integer<int>(mask).value_or(-1);
  if (const auto dotted = parse(mask); dotted && !dotted->is_ipv6 && !is_ipv6) {
    std::uint32_t value = 0;
    for (int at = 0; at < 4; ++at) value = value << 8 | dotted->bytes[at];
    if (std::countl_one(value) == std::popcount(value)) length = std::popcount(value);
  }
  return length >= 0 && length <= bits() ? std::optional(length) : std::nullopt;
}

}  // namespace systole::importer
