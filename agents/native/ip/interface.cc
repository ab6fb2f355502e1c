#include "agents/native/ip/interface.h"

#include <algorithm>
#include <thread>
#include <tuple>

#include "agents/native/common/small_file.h"
#include "agents/native/network/service_address.h"
#include "lib/base/strings.h"

namespace systole::native::ip {
namespace {

bool is_hiding_name(std::string_view name) {
  return name == "lo" || name == "tunl0" || name == "ip6tnl0";
}

bool hides_addresses(const netlink::Link& link) {
  return link.loopback || is_hiding_name(link.name);
}

/// Whether the same address on another interface is a different one. That is so for a link-local
/// address, and for the hidden copy that a real server has next to the director's address.
bool is_tied_to_nic(const Identity& identity) {
  const netlink::IpAddress& address = identity.address;
  const bool link_local =
      address.is_ipv6() && address.bytes()[0] == 0xfe && (address.bytes()[1] & 0xc0) == 0x80;
  return link_local || is_hiding_name(identity.nic);
}

bool is_any_vmac(const netlink::Link& link) {
  return link.kind == "macvlan" && link.name.starts_with("vmac");
}

base::Result<std::vector<Attachment>> attachments_by_route(netlink::Socket& socket,
                                                           const Identity& identity) {
  auto networks = netlink::attached_networks(socket, identity.address);
  if (!networks) return networks.error();
  // The kernel's order of preference, except that a host route says nothing about the network.
  const auto rank = [&](const netlink::AttachedNetwork& network) {
    return std::tuple(network.prefix_length == identity.address.bits(), -network.prefix_length,
                      network.metric);
  };
  std::ranges::stable_sort(*networks, {}, rank);
  std::vector<Attachment> attachments;
  for (const netlink::AttachedNetwork& network : *networks) {
    const auto link = netlink::find_link(socket, network.link);
    if (!link && link.error().code == base::Errc::kNotFound) continue;
    if (!link) return link.error();
    if (identity.nic.empty() ? !hides_addresses(*link) && !is_any_vmac(*link)
                             : link->name == identity.nic) {
      attachments.push_back({*link, network.prefix_length, true});
    }
  }
  return attachments;
}

base::Result<void> configure_vmac(const std::string& name, const netlink::IpAddress& address) {
  // Replies leave through the parent, so the reverse path filter must be loose.
  const std::string ipv4 = "net/ipv4/conf/" + name;
  if (auto done = write_sysctl(ipv4 + "/rp_filter", "2"); !done) return done;
  // The interface must not answer for the node's own addresses, because its MAC address moves.
  if (auto done = write_sysctl(ipv4 + "/arp_ignore", "1"); !done) return done;
  if (auto done = write_sysctl(ipv4 + "/arp_announce", "2"); !done) return done;
  const std::string ipv6 = "net/ipv6/conf/" + name;
  auto done = address.is_ipv6() ? write_sysctl(ipv6 + "/accept_ra", "0")
                                : write_sysctl(ipv6 + "/disable_ipv6", "1");
  if (!done && done.error().code == base::Errc::kNoSuchFile) return {};  // The kernel has no IPv6.
  return done;
}

}  // namespace

base::Result<std::vector<Holding>> find_holdings(netlink::Socket& socket,
                                                 const Identity& identity) {
  const auto entries = netlink::find_address(socket, identity.address);
  if (!entries) return entries.error();
  std::vector<Holding> holdings;
  for (const netlink::InterfaceAddress& entry : *entries) {
    const auto link = netlink::find_link(socket, entry.link);
    if (!link && link.error().code == base::Errc::kNotFound) continue;
    if (!link) return link.error();
    if (link->name == vmac_interface(identity.address) ||
        (identity.nic.empty() ? !hides_addresses(*link) : link->name == identity.nic)) {
      holdings.insert(std::ranges::find(holdings, true, &Holding::is_misplaced), {entry, *link});
    } else if (!hides_addresses(*link) && !is_tied_to_nic(identity)) {
      holdings.push_back({entry, *link, true});
    }
  }
  return holdings;
}

base::Result<Attachment> choose_attachment(netlink::Socket& socket, const Config& config) {
  const Identity& identity = config.identity;
  auto attachments = attachments_by_route(socket, identity);
  if (!attachments) return attachments.error();
  if (attachments->empty()) {
    if (identity.nic.empty()) {
      return {base::Errc::kNotFound,
              base::cat("Parameter 'nic' is needed, because no interface is in the network of ",
                        identity.address.text())};
    }
    const auto link = netlink::find_link(socket, identity.nic);
    if (!link) return {link.error().code, "Parameter 'nic': " + link.error().message};
    attachments->push_back({*link, identity.address.bits(), false});
  }
  Attachment chosen = attachments->front();
  chosen.prefix_length = config.prefix_length.value_or(chosen.prefix_length);
  return chosen;
}

base::Result<netlink::Link> bring_up(netlink::Socket& socket, const netlink::Link& link,
                                     std::chrono::milliseconds wait) {
  if (link.up) return link;
  if (const auto done = netlink::set_link_up(socket, link, true); !done) return done.error();
  const auto deadline = std::chrono::steady_clock::now() + wait;
  while (true) {
    auto current = netlink::find_link(socket, link.index);
    if (!current || current->carrier || std::chrono::steady_clock::now() >= deadline)
      return current;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

base::Result<netlink::Link> create_vmac(netlink::Socket& socket, const netlink::IpAddress& address,
                                        const netlink::MacAddress& mac, const netlink::Link& parent,
                                        const SettingsHolder& holder) {
  // An interrupted start may have left the interface half configured.
  if (const auto done = remove_vmac(socket, address); !done) return done.error();
  if (!address.is_ipv6()) {
    // Otherwise the parent also answers for the address, with the node's own MAC address.
    const auto held = hold_settings(holder, strict_arp_settings(parent.name));
    if (!held) return held.error();
  }
  const std::string name = vmac_interface(address);
  if (const auto done = netlink::add_macvlan(socket, name, parent, mac); !done) return done.error();
  if (const auto done = configure_vmac(name, address); !done) return done.error();
  const auto link = netlink::find_link(socket, name);
  if (!link) return link.error();
  return bring_up(socket, *link, std::chrono::seconds(parent.carrier ? 1 : 0));
}

base::Result<void> remove_vmac(netlink::Socket& socket, const netlink::IpAddress& address) {
  const auto link = netlink::find_link(socket, vmac_interface(address));
  base::Result<void> done = link ? netlink::remove_link(socket, *link) : link.error();
  if (!done && done.error().code == base::Errc::kNotFound) return {};
  return done;
}

}  // namespace systole::native::ip
