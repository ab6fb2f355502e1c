#pragma once

#include <optional>
#include <string>
#include <vector>

#include "lib/base/result.h"
#include "lib/netlink/ip_address.h"
#include "lib/netlink/message.h"
#include "lib/netlink/socket.h"

/// The addresses of interfaces. Every function takes a socket of Protocol::kRoute.
namespace systole::netlink {

constexpr uint32_t kForever = 0xffffffff;

/// An address on an interface.
struct InterfaceAddress {
  IpAddress address;
  int prefix_length = 0;
  int link = 0;                          ///< the index of the interface
  uint8_t scope = 0;                     ///< RT_SCOPE_*
  uint32_t flags = 0;                    ///< IFA_F_*
  std::string label = {};                ///< IPv4 only, such as "eth0:web"
  std::optional<IpAddress> broadcast{};  ///< IPv4 only
  uint32_t preferred_seconds = kForever;
  std::optional<IpAddress> peer{};    ///< the other end, to which the prefix length then applies
  uint32_t created = 0;               ///< in hundredths of a second since the boot
  uint32_t valid_seconds = kForever;  ///< after this time, the kernel removes the address

  /// Whether `other` is in the network to which this address attaches the interface.
  bool reaches(const IpAddress& other) const;
  /// Whether an earlier IPv4 address of the interface has the same network and prefix length.
  bool is_secondary() const;
};

/// Whether Linux would take the IPv4 address `earlier` as a source instead of `later`, if it lists
/// them in this order. That holds within a network, and between networks for a gateway that is in
/// neither.
bool competes_with(const InterfaceAddress& earlier, const InterfaceAddress& later);

/// Whether it is an IPv6 address in fe80::/10.
bool is_link_local(const IpAddress& address);

/// The address that an RTM_NEWADDR or RTM_DELADDR message describes, if it is IPv4 or IPv6.
std::optional<InterfaceAddress> parse_address(const Reply& reply);

/// All addresses of a family: AF_INET, AF_INET6, or AF_UNSPEC for both.
base::Result<std::vector<InterfaceAddress>> list_addresses(Socket& socket, uint8_t family);

/// One entry for each interface and prefix length with which this machine holds `address`.
base::Result<std::vector<InterfaceAddress>> find_address(Socket& socket, const IpAddress& address);

/// kExists if the interface has the address already.
base::Result<void> add_address(Socket& socket, const InterfaceAddress& address);
/// Sets the lifetimes of an address. Linux adds the address if it is missing.
base::Result<void> replace_address(Socket& socket, const InterfaceAddress& address);

/// kNotFound if the interface does not have the address with this prefix length and peer.
base::Result<void> remove_address(Socket& socket, const InterfaceAddress& address);

}  // namespace systole::netlink
