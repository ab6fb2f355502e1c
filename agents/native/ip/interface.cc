#include "agents/native/ip/interface.h"

#include <unistd.h>

#include <algorithm>
#include <thread>

#include "agents/native/common/file_lock.h"
#include "agents/native/common/small_file.h"
#include "agents/native/network/service_address.h"
#include "lib/base/strings.h"
#include "lib/model/carrier.h"

namespace systole::native::ip {
namespace {

base::Result<netlink::Link> await_carrier(netlink::Socket& socket, int index,
                                          std::chrono::steady_clock::time_point deadline) {
  while (true) {
    auto link = netlink::find_link(socket, index);
    if (!link || link->carrier || std::chrono::steady_clock::now() >= deadline) return link;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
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

bool is_vmac(const netlink::Link& link) {
  return link.kind == "macvlan" && link.name.starts_with("vmac");
}

base::Result<netlink::Link> bring_up(const Call& call, netlink::Socket& socket,
                                     const netlink::Link& link, std::chrono::milliseconds wait) {
  if (link.carrier) return link;
  const auto deadline = std::chrono::steady_clock::now() + wait;
  // The kernel does not tell when a link was set up. The start that does it holds this lock while
  // it waits, and so the others wait too. Without the lock, a start can only fail sooner.
  const auto lock =
      lock_file(base::cat(call.state_directory(), "/systole-link-", link.index, ".lock"), wait);
  auto current = netlink::find_link(socket, link.index);
  if (!current) return current;
  if (!current->up) {
    if (!call.flag("enable_interface")) return current;
    if (const auto done = netlink::set_link_up(socket, link, true); !done) return done.error();
  } else if (current->had_carrier || !call.flag("check_carrier")) {
    return current;
  }
  return await_carrier(socket, link.index, deadline);
}

bool outlasts(const Call& call, std::chrono::milliseconds wanted_grace,
              const std::function<std::optional<bool>()>& look) {
  const auto grace = std::min(wanted_grace, call.timeout() / 3);
  const std::string marker = model::keep_address_marker(call.instance());
  const auto began = std::chrono::steady_clock::now();
  // The ports of a switch do not return together, so another node's lead also gets the grace.
  auto last_kept = began;
  while (true) {
    const auto now = std::chrono::steady_clock::now();
    if (const std::optional<bool> verdict = look()) return *verdict;
    if (access(marker.c_str(), F_OK) == 0) {
      if (now - began >= grace) return true;
      last_kept = now;
    }
    if (now - last_kept >= grace) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
}

bool outlasts_carrier_loss(const Call& call, netlink::Socket& socket, const netlink::Link& link) {
  return outlasts(call, call.duration("carrier_grace"), [&]() -> std::optional<bool> {
    const auto current = netlink::find_link(socket, link.index);
    if (!current || !current->up) return false;
    return current->carrier ? std::optional(true) : std::nullopt;
  });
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
  if (const auto done = netlink::set_link_up(socket, *link, true); !done) return done.error();
  const std::chrono::seconds wait(parent.carrier ? 1 : 0);
  return await_carrier(socket, link->index, std::chrono::steady_clock::now() + wait);
}

base::Result<void> remove_vmac(netlink::Socket& socket, const netlink::IpAddress& address) {
  const auto link = netlink::find_link(socket, vmac_interface(address));
  base::Result<void> done = link ? netlink::remove_link(socket, *link) : link.error();
  if (!done && done.error().code == base::Errc::kNotFound) return {};
  return done;
}

}  // namespace systole::native::ip
