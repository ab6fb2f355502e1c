#include "lib/netlink/addresses.h"

#include <linux/rtnetlink.h>
#include <sys/socket.h>
#include <algorithm>

#include "lib/base/strings.h"

namespace systole::netlink {
namespace {

std::optional<IpAddress> address_in(const Attributes& attributes, uint16_t type) {
  return IpAddress::from_bytes(attributes.bytes(type).value_or(Bytes()));
}

Request address_request(uint16_t type, uint16_t flags, const InterfaceAddress& address) {
  ifaddrmsg header{};
  header.ifa_family = address.address.family();
  header.ifa_prefixlen = static_cast<uint8_t>(address.prefix_length);
  header.ifa_scope = address.scope;
  header.ifa_index = static_cast<uint32_t>(address.link);
  Request request(type, flags, header);
  request.put_bytes(IFA_LOCAL, address.address.bytes());
  request.put_bytes(IFA_ADDRESS, address.peer.value_or(address.address).bytes());
  return request;
}

std::string with_prefix(const InterfaceAddress& address) {
  return base::cat(address.address.text(), "/", address.prefix_length);
}

base::Result<void> put_address(Socket& socket, uint16_t flags, const InterfaceAddress& address) {
  Request request = address_request(RTM_NEWADDR, NLM_F_CREATE | flags, address);
  request.put(IFA_FLAGS, address.flags);
  if (!address.label.empty()) request.put_string(IFA_LABEL, address.label);
  if (address.broadcast) request.put_bytes(IFA_BROADCAST, address.broadcast->bytes());
  if (const uint32_t preferred = std::min(address.preferred_seconds, address.valid_seconds);
      preferred != kForever) {
    ifa_cacheinfo lifetimes{};
    lifetimes.ifa_prefered = preferred;
    lifetimes.ifa_valid = address.valid_seconds;
    request.put(IFA_CACHEINFO, lifetimes);
  }
  const auto done = socket.execute(request);
  if (!done) return failed_to(base::cat("add address ", with_prefix(address)), done.error());
  return {};
}

}  // namespace

bool InterfaceAddress::reaches(const IpAddress& other) const {
  return peer.value_or(address).same_network(other, prefix_length);
}

bool InterfaceAddress::is_secondary() const {
  return !address.is_ipv6() && (flags & IFA_F_SECONDARY) != 0;
}

bool competes_with(const InterfaceAddress& earlier, const InterfaceAddress& later) {
  if (earlier.link != later.link || earlier.scope != later.scope) return false;
  return !later.is_secondary() ||
         (earlier.prefix_length == later.prefix_length && earlier.reaches(later.address));
}

bool is_link_local(const IpAddress& address) {
  return address.is_ipv6() && address.bytes()[0] == 0xfe && (address.bytes()[1] & 0xc0) == 0x80;
}

std::optional<InterfaceAddress> parse_address(const Reply& reply) {
  const auto header = reply.header<ifaddrmsg>();
  if (header.ifa_family != AF_INET && header.ifa_family != AF_INET6) return std::nullopt;
  const Attributes attributes = reply.attributes(sizeof header);
  // On a point-to-point link IFA_ADDRESS is the peer. IPv6 omits IFA_LOCAL on other links.
  const std::optional<IpAddress> peer = address_in(attributes, IFA_ADDRESS);
  std::optional<IpAddress> local = address_in(attributes, IFA_LOCAL);
  if (!local) local = peer;
  if (!local) return std::nullopt;
  const auto lifetimes = attributes.get<ifa_cacheinfo>(IFA_CACHEINFO);
  return InterfaceAddress{.address = *local,
                          .prefix_length = header.ifa_prefixlen,
                          .link = static_cast<int>(header.ifa_index),
                          .scope = header.ifa_scope,
                          .flags = attributes.get<uint32_t>(IFA_FLAGS).value_or(header.ifa_flags),
                          .label = attributes.string(IFA_LABEL).value_or(""),
                          .broadcast = address_in(attributes, IFA_BROADCAST),
                          .preferred_seconds = lifetimes ? lifetimes->ifa_prefered : kForever,
                          .peer = peer == local ? std::nullopt : peer,
                          .created = lifetimes ? lifetimes->cstamp : 0,
                          .valid_seconds = lifetimes ? lifetimes->ifa_valid : kForever};
}

base::Result<std::vector<InterfaceAddress>> list_addresses(Socket& socket, uint8_t family) {
  ifaddrmsg header{};
  header.ifa_family = family;
  const auto replies = socket.query(Request(RTM_GETADDR, NLM_F_DUMP, header));
  if (!replies) return failed_to("list the addresses", replies.error());
  std::vector<InterfaceAddress> addresses;
  for (const Reply& reply : *replies) {
    std::optional<InterfaceAddress> address = parse_address(reply);
    // A kernel without IPv6 answers a request for that family with all families.
    if (address && (family == AF_UNSPEC || address->address.family() == family)) {
      addresses.push_back(std::move(*address));
    }
  }
  return addresses;
}

base::Result<std::vector<InterfaceAddress>> find_address(Socket& socket, const IpAddress& address) {
  auto addresses = list_addresses(socket, address.family());
  if (addresses) {
    std::erase_if(*addresses, [&](const auto& held) { return held.address != address; });
  }
  return addresses;
}

base::Result<void> add_address(Socket& socket, const InterfaceAddress& address) {
  return put_address(socket, NLM_F_EXCL, address);
}

base::Result<void> replace_address(Socket& socket, const InterfaceAddress& address) {
  return put_address(socket, NLM_F_REPLACE, address);
}

base::Result<void> remove_address(Socket& socket, const InterfaceAddress& address) {
  const auto done = socket.execute(address_request(RTM_DELADDR, 0, address));
  if (!done) return failed_to(base::cat("remove address ", with_prefix(address)), done.error());
  return {};
}

}  // namespace systole::netlink
