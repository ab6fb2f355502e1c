#include "agents/native/ip/actions.h"

#include <linux/if_addr.h>

#include <algorithm>

#include "agents/native/ip/announcers.h"
#include "agents/native/ip/interface.h"
#include "agents/native/ip/neighbours.h"
#include "agents/native/network/service_address.h"
#include "lib/base/log.h"

namespace systole::native::ip {
namespace {

constexpr size_t kLongestLabel = 15;
/// Ethernet needs a few seconds to negotiate after an interface is set up.
constexpr std::chrono::milliseconds kCarrierWait{8000};
constexpr std::chrono::milliseconds kAnnouncerWait{2000};

SettingsHolder vmac_holder(const Call& call, const netlink::IpAddress& address) {
  return {call.state_directory(), "ip-vmac:" + address.text()};
}

Outcome check_link(const Call& call, const netlink::Link& link) {
  if (!link.up) return {Exit::kGeneric, base::cat("Interface ", link.name, " is down")};
  if (link.carrier || !call.flag("check_carrier")) return {};
  return {Exit::kGeneric, base::cat("Interface ", link.name, " has no carrier")};
}

Outcome check_holding(const Call& call, const Holding& holding) {
  if (holding.is_misplaced) {
    return {Exit::kGeneric, base::cat("Address ", holding.entry.address.text(), " is on ",
                                      holding.link.name, " instead of ", call.text("nic"))};
  }
  if ((holding.entry.flags & IFA_F_DADFAILED) != 0) {
    return {Exit::kGeneric, base::cat("Address ", holding.entry.address.text(),
                                      " failed duplicate address detection")};
  }
  return check_link(call, holding.link);
}

Outcome check_collision(const Call& call, Neighbours& neighbours, const netlink::Link& link) {
  const auto owner = neighbours.find_other_owner(link, call.duration("collision_timeout"));
  if (!owner) return failed(owner.error());
  const std::optional<netlink::MacAddress>& mac = *owner;
  if (!mac) return {};
  return {Exit::kGeneric, base::cat("Address ", call.text("ip"), " is in use by ", mac_text(*mac),
                                    " on the network of ", link.name)};
}

/// The address works without announcements, so a failure does not fail the action.
void announce(const Call& call, Neighbours& neighbours, const netlink::Link& link,
              std::string_view count_parameter) {
  AnnouncementPlan plan{.count = static_cast<int>(call.integer(count_parameter)),
                        .interval = std::chrono::milliseconds(call.integer("arp_interval")),
                        .background = call.flag("arp_bg"),
                        .announcers_file = call.state_file("ip")};
  if (plan.count == 0) return;
  if (const base::Result<Config> config = read_config(call)) plan.targets = config->arp_targets;
  if (const base::Result<void> done = neighbours.announce(link, plan); !done) {
    base::log(base::LogLevel::kWarning, done.error().message, ", ignoring");
  }
}

/// Checks the parameters whose validity depends on this node's interface.
Outcome check_attachment(const Call& call, const Config& config,
                         const base::Result<Attachment>& attachment) {
  if (!attachment) {
    if (attachment.error().code != base::Errc::kNotFound) return failed(attachment.error());
    return {Exit::kInstalled, attachment.error().message};
  }
  const netlink::Link& link = attachment->link;
  const netlink::IpAddress& address = config.identity.address;
  if (!address.is_ipv6() && attachment->prefix_length < 31 &&
      address == address.last_in_network(attachment->prefix_length)) {
    return {Exit::kArgs, base::cat("Parameter 'ip' is the broadcast address of its network: ",
                                   address.text(), "/", attachment->prefix_length)};
  }
  if (call.is_set("iflabel") &&
      link.name.size() + 1 + call.text("iflabel").size() > kLongestLabel) {
    return {Exit::kArgs, base::cat("Parameter 'iflabel' is too long: ", link.name, ":",
                                   call.text("iflabel"), " has more than 15 characters")};
  }
  if (config.vmac && !link.mac) {
    return {Exit::kArgs, "Parameter 'vmac' needs an Ethernet interface, not " + link.name};
  }
  return {};
}

netlink::InterfaceAddress entry_for(const Call& call, const Config& config,
                                    const Attachment& attachment, const netlink::Link& link) {
  netlink::InterfaceAddress entry{config.identity.address, attachment.prefix_length, link.index};
  entry.preferred_seconds = config.preferred_seconds;
  // A second route to the network could send the node's own traffic through the macvlan.
  if (call.flag("noprefixroute") || (config.vmac && attachment.has_route)) {
    entry.flags |= IFA_F_NOPREFIXROUTE;
  }
  if (entry.address.is_ipv6()) {
    // The kernel's detection would block the address for a second or more; we have done our own.
    entry.flags |= IFA_F_NODAD;
    return entry;
  }
  if (call.is_set("iflabel")) entry.label = base::cat(link.name, ":", call.text("iflabel"));
  entry.broadcast = config.broadcast;
  if (!entry.broadcast && entry.prefix_length < 31) {
    entry.broadcast = entry.address.last_in_network(entry.prefix_length);
  }
  return entry;
}

Outcome add(const Call& call, const Config& config, netlink::Socket& socket,
            Neighbours& neighbours) {
  const netlink::IpAddress& address = config.identity.address;
  const base::Result<Attachment> attachment = choose_attachment(socket, config);
  if (Outcome fits = check_attachment(call, config, attachment); !fits.ok()) return fits;
  auto link = bring_up(socket, attachment->link, std::min(kCarrierWait, call.timeout() / 2));
  if (!link) return failed(link.error());
  if (Outcome usable = check_link(call, *link); !usable.ok()) return usable;
  if (address.is_ipv6() ? !call.flag("nodad") : call.flag("run_arping")) {
    if (Outcome free = check_collision(call, neighbours, *link); !free.ok()) return free;
  }
  if (config.vmac) {
    link = create_vmac(socket, address, *config.vmac, *link, vmac_holder(call, address));
    if (!link) return failed(link.error());
  }
  return outcome_of(netlink::add_address(socket, entry_for(call, config, *attachment, *link)));
}

/// The settings are never released, because the address stays on lo until the node reboots.
base::Result<void> keep_on_loopback(const Call& call, netlink::Socket& socket,
                                    const netlink::IpAddress& address) {
  const auto loopback = netlink::find_link(socket, "lo");
  if (!loopback) return loopback.error();
  if (!address.is_ipv6()) {
    const SettingsHolder holder{call.state_directory(), "ip-loopback:" + address.text()};
    if (auto held = hold_settings(holder, strict_arp_settings("all")); !held) return held;
  }
  return add_hidden_address(socket, address, *loopback);
}

base::Result<void> withdraw(const Call& call, netlink::Socket& socket, const Identity& identity) {
  const auto holdings = find_holdings(socket, identity);
  if (!holdings) return holdings.error();
  if (!holdings->empty() && call.flag("lvs_support")) {
    // This comes first, so that local connections never see the address missing.
    if (const auto kept = keep_on_loopback(call, socket, identity.address); !kept) {
      base::log(base::LogLevel::kWarning, kept.error().message, ", ignoring");
    }
  }
  for (const Holding& holding : *holdings) {
    if (auto removed = remove_only(socket, holding.entry); !removed) return removed;
  }
  if (auto removed = remove_vmac(socket, identity.address); !removed) return removed;
  const auto left = find_holdings(socket, identity);
  if (!left) return left.error();
  if (left->empty()) return {};
  return {base::Errc::kBusy,
          base::cat("Address ", identity.address.text(), " is still on ", left->front().link.name)};
}

}  // namespace

Outcome start(const Call& call) {
  const base::Result<Config> config = read_config(call);
  if (!config) return misconfigured(config.error());
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return failed(socket.error());
  Neighbours neighbours(config->identity.address);
  auto holdings = find_holdings(*socket, config->identity);
  if (holdings && holdings->empty()) {
    if (Outcome added = add(call, *config, *socket, neighbours); !added.ok()) return added;
    holdings = find_holdings(*socket, config->identity);
  }
  if (!holdings) return failed(holdings.error());
  if (holdings->empty()) {
    return {Exit::kGeneric, base::cat("Address ", call.text("ip"), " was removed during start")};
  }
  if (Outcome state = check_holding(call, holdings->front()); !state.ok()) return state;
  announce(call, neighbours, holdings->front().link, "arp_count");
  return {};
}

Outcome stop(const Call& call) {
  const base::Result<Identity> identity = read_identity(call);
  // No start can have added an address with these parameters.
  if (!identity) return {};
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return failed(socket.error());
  if (const auto gone = withdraw(call, *socket, *identity); !gone) return failed(gone.error());
  // The address is gone. Settings that remain strict are no reason to fence the node.
  if (const auto released = release_settings(vmac_holder(call, identity->address)); !released) {
    base::log(base::LogLevel::kWarning, released.error().message, ", ignoring");
  }
  const auto limit = std::min(kAnnouncerWait, call.timeout() / 2);
  if (const auto ended = await_announcers(call.state_file("ip"), limit); !ended) {
    base::log(base::LogLevel::kWarning, ended.error().message, ", ignoring");
  }
  return {};
}

Outcome monitor(const Call& call) {
  const base::Result<Identity> identity = read_identity(call);
  if (!identity) return misconfigured(identity.error());
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return failed(socket.error());
  const auto holdings = find_holdings(*socket, *identity);
  if (!holdings) return failed(holdings.error());
  if (holdings->empty()) {
    return {Exit::kNotRunning, base::cat("Address ", identity->address.text(), " is not on ",
                                         identity->nic.empty() ? "any interface" : identity->nic)};
  }
  const Holding& holding = holdings->front();
  if (Outcome state = check_holding(call, holding); !state.ok()) return state;
  Neighbours neighbours(identity->address);
  if (call.check_level().value_or(0) >= 10) {
    if (Outcome alone = check_collision(call, neighbours, holding.link); !alone.ok()) return alone;
  }
  if (!call.is_probe()) announce(call, neighbours, holding.link, "arp_count_refresh");
  return {};
}

Outcome validate(const Call& call) {
  const base::Result<Config> config = read_config(call);
  if (!config) return misconfigured(config.error());
  if (call.check_level() == 0) return {};
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return failed(socket.error());
  return check_attachment(call, *config, choose_attachment(*socket, *config));
}

Outcome reload(const Call& call) {
  const base::Result<Config> config = read_config(call);
  return config ? Outcome{} : misconfigured(config.error());
}

}  // namespace systole::native::ip
