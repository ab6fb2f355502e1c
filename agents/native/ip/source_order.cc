#include "agents/native/ip/source_order.h"

#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include <algorithm>

#include "agents/native/ip/claims.h"
#include "agents/native/network/service_address.h"
#include "lib/base/log.h"
#include "lib/netlink/routes.h"

namespace systole::native::ip {
namespace {

using netlink::InterfaceAddress;

/// Whether `entry` is the first address among those that compete with one that no resource claims.
/// `addresses` are in the kernel's order.
bool displaces_node(const std::vector<InterfaceAddress>& addresses, const Claims& claims,
                    const InterfaceAddress& entry) {
  return std::ranges::any_of(addresses, [&](const InterfaceAddress& own) {
    if (std::ranges::any_of(claims, [&](const Claim& each) { return each.has_place_of(own); }))
      return false;
    const auto first = std::ranges::find_if(
        addresses, [&](const InterfaceAddress& each) { return competes_with(each, own); });
    return first != addresses.end() && first->address == entry.address &&
           first->link == entry.link && first->prefix_length == entry.prefix_length &&
           own.address != entry.address;
  });
}

base::Result<void> add_again(netlink::Socket& socket, InterfaceAddress entry, uint32_t lifetime) {
  const auto routes = netlink::list_routes(socket, AF_INET);
  if (!routes) return routes.error();
  if (auto removed = remove_only(socket, entry); !removed) return removed;
  entry.flags &= IFA_F_NOPREFIXROUTE;
  entry.preferred_seconds = netlink::kForever;
  entry.valid_seconds = lifetime;
  if (auto added = netlink::add_address(socket, entry); !added) return added;
  // Somebody has chosen the address as the source of these routes, and they were lost with it.
  for (const bool is_attached : {true, false}) {
    for (const netlink::Route& route : *routes) {
      if (route.source != entry.address || route.protocol == RTPROT_KERNEL ||
          (route.attached_link() != 0) != is_attached)
        continue;
      if (auto added = netlink::add_route(socket, route, netlink::OnConflict::kReplace); !added)
        base::log(base::LogLevel::kWarning, added.error().message, ", ignoring");
    }
  }
  return {};
}

}  // namespace

base::Result<void> yield_to_node(const Call& call, netlink::Socket& socket,
                                 const InterfaceAddress& entry,
                                 const std::function<uint32_t()>& lifetime) {
  if (entry.address.is_ipv6() || entry.is_secondary()) return {};
  // The lock keeps the witness's guard from renewing the address while it is gone.
  const auto lock = lock_claims(call.state_directory());
  if (!lock) return lock.error();
  const auto addresses = netlink::list_addresses(socket, AF_INET);
  if (!addresses) return addresses.error();
  base::Result<Claims> claims = read_claims(call.state_directory());
  if (!claims) return claims.error();
  const auto own =
      std::ranges::find_if(*claims, [&](const Claim& each) { return each.has_place_of(entry); });
  if (own == claims->end() || !displaces_node(*addresses, *claims, entry)) return {};
  const uint32_t seconds = lifetime();
  if (seconds == 0) return {};
  own->created = 0;
  if (auto written = write_claims(call.state_directory(), *claims); !written) return written;
  if (auto added = add_again(socket, entry, seconds); !added) return added;
  base::log(base::LogLevel::kNotice, "Moved ", entry.address.text(),
            " behind this node's own address, so that it is not the source of new connections");
  return {};
}

}  // namespace systole::native::ip
