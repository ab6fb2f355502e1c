#include "agents/native/ip/actions.h"

#include <linux/if_addr.h>
#include <unistd.h>

#include <algorithm>
#include <set>
#include <thread>

#include "agents/native/ip/announcers.h"
#include "agents/native/ip/attachment.h"
#include "agents/native/ip/holdings.h"
#include "agents/native/ip/interface.h"
#include "agents/native/ip/neighbours.h"
#include "agents/native/ip/source_order.h"
#include "agents/native/network/service_address.h"
#include "lib/base/log.h"
#include "lib/model/carrier.h"
#include "lib/process/boot_clock.h"
#include "lib/witness/board.h"

namespace systole::native::ip {
namespace {

constexpr size_t kLongestLabel = 15;
/// Ethernet needs a few seconds to negotiate after an interface is set up.
constexpr std::chrono::milliseconds kCarrierWait{8000};
/// A network manager first removes all addresses, and then may set the link down.
constexpr std::chrono::milliseconds kManagerTime{300};
constexpr std::chrono::milliseconds kAnnouncerWait{2000};
constexpr std::chrono::milliseconds kLateExpiry{2000};
constexpr std::chrono::milliseconds kCollisionPause{100};

SettingsHolder vmac_holder(const Call& call, const netlink::IpAddress& address) {
  return {call.state_directory(), "ip-vmac:" + address.text()};
}

Outcome check_link(const Call& call, const netlink::Link& link) {
  if (!link.up) return {Exit::kGeneric, base::cat("Interface ", link.name, " is down")};
  if (link.carrier || !call.flag("check_carrier")) return {};
  return {Exit::kGeneric, base::cat("Interface ", link.name, " has no carrier")};
}

Outcome check_holding(const Call& call, const Holding& holding) {
  if (holding.owner == Owner::kMisplaced) {
    return {Exit::kGeneric, base::cat("Address ", holding.entry.address.text(), " is on ",
                                      holding.link.name, " instead of ", call.text("nic"))};
  }
  if ((holding.entry.flags & IFA_F_DADFAILED) != 0) {
    return {Exit::kGeneric, base::cat("Address ", holding.entry.address.text(),
                                      " failed duplicate address detection")};
  }
  return {};
}

Outcome check_collision(const Call& call, netlink::Socket& socket, Neighbours& neighbours,
                        const netlink::Link& link) {
  const auto links = netlink::list_links(socket);
  if (!links) return failed(links.error());
  std::set<netlink::MacAddress> own;
  for (const netlink::Link& each : *links) {
    // Another node has the same virtual MAC address while it holds the IP address.
    if (each.mac && each.up && !is_vmac(each)) own.insert(*each.mac);
  }
  const auto owner = neighbours.find_other_owner(link, own, call.duration("collision_timeout"));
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

bool is_on_vmac(const Holding& holding) {
  return holding.link.name == vmac_interface(holding.entry.address);
}

/// Fails if a start would have to share an address that is not the resource's.
Outcome check_foreign(const Config& config, const Attachment& attachment, const Holding& foreign) {
  const netlink::InterfaceAddress& entry = foreign.entry;
  const bool same_link = entry.link == attachment.link.index;
  if (foreign.owner == Owner::kNode && (same_link || config.identity.nic.empty())) {
    return {Exit::kArgs,
            base::cat("Parameter 'ip' is this node's own address on ", foreign.link.name,
                      ", which cannot move to another node: ", entry.address.text())};
  }
  const bool same_entry =
      same_link && (entry.address.is_ipv6() || entry.prefix_length == attachment.prefix_length);
  if (config.vmac ? !is_on_vmac(foreign) : !same_entry) return {};
  return {Exit::kArgs, base::cat("Parameter 'ip' is the address of another resource on ",
                                 foreign.link.name, ": ", entry.address.text())};
}

/// Checks the parameters whose validity depends on this node's interfaces.
Outcome check_attachment(const Call& call, const Config& config, const Holdings& holdings,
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
  if (!config.label.empty() && link.name.size() + 1 + config.label.size() > kLongestLabel) {
    return {
        Exit::kArgs,
        base::cat("Parameter '", config.label == call.text("iflabel") ? "iflabel" : "nic",
                  "' is too long: ", link.name, ":", config.label, " has more than 15 characters")};
  }
  if (config.vmac && !link.mac) {
    return {Exit::kArgs, "Parameter 'vmac' needs an Ethernet interface, not " + link.name};
  }
  for (const Holding& foreign : holdings.foreign) {
    if (Outcome free = check_foreign(config, *attachment, foreign); !free.ok()) return free;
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
  if (!config.label.empty()) entry.label = base::cat(link.name, ":", config.label);
  entry.broadcast = config.broadcast;
  if (!entry.broadcast && entry.prefix_length < 31) {
    entry.broadcast = entry.address.last_in_network(entry.prefix_length);
  }
  return entry;
}

std::chrono::milliseconds carrier_wait(const Call& call) {
  return std::min(kCarrierWait, call.timeout() / 2);
}

/// The address works without a claim, so a failure does not fail the action.
void try_to_adopt(const Call& call, const Identity& identity, const Holdings& holdings) {
  if (const base::Result<void> done = adopt(call, identity, holdings); !done) {
    base::log(base::LogLevel::kWarning, done.error().message, ", ignoring");
  }
}

/// How long the address may live, by the lease of the node's witness. Zero without a lease.
uint32_t allowed_lifetime(const Call& call) {
  const std::optional<witness::Board> board = witness::BoardReader().read();
  if (!board || !board->needs_lease(call.instance())) return netlink::kForever;
  const auto now = process::time_since_boot();
  return board->has_lease(now) ? board->lifetime(now) : 0;
}

/// The kernel of a fenced node whose guard has stalled can remove the address late.
Outcome await_no_collision(const Call& call, netlink::Socket& socket, Neighbours& neighbours,
                           const netlink::Link& link) {
  const bool is_leased = allowed_lifetime(call) != netlink::kForever;
  const auto deadline = process::time_since_boot() + std::min(kLateExpiry, call.timeout() / 4);
  Outcome free = check_collision(call, socket, neighbours, link);
  while (!free.ok() && is_leased && process::time_since_boot() < deadline) {
    std::this_thread::sleep_for(kCollisionPause);
    free = check_collision(call, socket, neighbours, link);
  }
  return free;
}

Outcome without_lease() {
  return {Exit::kGeneric, "Neither the witness nor the other node lets this node serve"};
}

Outcome add(const Call& call, const Config& config, const Holdings& holdings,
            netlink::Socket& socket, Neighbours& neighbours) {
  const netlink::IpAddress& address = config.identity.address;
  const base::Result<Attachment> attachment = choose_attachment(socket, config.identity);
  if (Outcome fits = check_attachment(call, config, holdings, attachment); !fits.ok()) return fits;
  auto link = bring_up(call, socket, attachment->link, carrier_wait(call));
  if (!link) return failed(link.error());
  if (Outcome usable = check_link(call, *link); !usable.ok()) return usable;
  if (address.is_ipv6() ? !call.flag("nodad") : call.flag("run_arping")) {
    if (Outcome free = await_no_collision(call, socket, neighbours, *link); !free.ok()) return free;
  }
  if (config.vmac) {
    link = create_vmac(socket, address, *config.vmac, *link, vmac_holder(call, address));
    if (!link) return failed(link.error());
  }
  const auto lifetime = [&] { return allowed_lifetime(call); };
  const auto added = add_holding(call, socket, config.identity,
                                 entry_for(call, config, *attachment, *link), lifetime);
  return !added && added.error().code == base::Errc::kUnsafe ? without_lease() : outcome_of(added);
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

void log_kept(const Holdings& holdings) {
  for (const Holding& kept : holdings.foreign) {
    if (hides_addresses(kept.link)) continue;
    base::log(base::LogLevel::kWarning, "Leaving ", kept.entry.address.text(), " on ",
              kept.link.name,
              kept.owner == Owner::kNode ? ": it is this node's own address"
                                         : ": it belongs to another resource or network");
  }
}

base::Result<void> withdraw(const Call& call, netlink::Socket& socket, const Identity& identity) {
  const auto holdings = find_holdings(call, socket, identity);
  if (!holdings) return holdings.error();
  log_kept(*holdings);
  if (!holdings->own.empty() && call.flag("lvs_support")) {
    // This comes first, so that local connections never see the address missing.
    if (const auto kept = keep_on_loopback(call, socket, identity.address); !kept) {
      base::log(base::LogLevel::kWarning, kept.error().message, ", ignoring");
    }
  }
  if (auto removed = remove_holdings(call, socket, identity, *holdings); !removed) return removed;
  if (std::ranges::none_of(holdings->foreign, is_on_vmac)) {
    if (auto removed = remove_vmac(socket, identity.address); !removed) return removed;
    // Settings that remain strict are no reason to fence the node.
    if (const auto released = release_settings(vmac_holder(call, identity.address)); !released) {
      base::log(base::LogLevel::kWarning, released.error().message, ", ignoring");
    }
  }
  const auto left = netlink::find_address(socket, identity.address);
  if (!left) return left.error();
  for (const Holding& holding : holdings->own) {
    const auto is_held = [&](const netlink::InterfaceAddress& entry) {
      return entry.link == holding.entry.link && entry.prefix_length == holding.entry.prefix_length;
    };
    if (std::ranges::none_of(*left, is_held)) continue;
    return {base::Errc::kBusy,
            base::cat("Address ", identity.address.text(), " is still on ", holding.link.name)};
  }
  return {};
}

/// A probe only looks, and so does a monitor of a resource that is stopped or not managed.
bool may_put_back(const Call& call) {
  const std::string_view id = call.instance();
  const std::string marker =
      base::cat("/run/crm/", model::kUnmanagedAddressPrefix, id.substr(0, id.find(':')));
  return !call.is_probe() && call.variable("OCF_RESKEY_CRM_meta_op_target_rc") != "7" &&
         access(marker.c_str(), F_OK) != 0;
}

/// Network managers remove the addresses that they do not know whenever they configure a link. A
/// failed monitor would restart the whole service, so this adds the address again when the link is
/// ready. Returns nothing if it does not become ready.
std::optional<Outcome> put_back(const Call& call, netlink::Socket& socket,
                                const Identity& identity) {
  std::this_thread::sleep_for(std::min(kManagerTime, call.timeout() / 10));
  std::optional<Outcome> last;
  const bool stays =
      outlasts(call, 2 * call.duration("carrier_grace"), [&]() -> std::optional<bool> {
        const auto attachment = choose_attachment(socket, identity);
        if (!attachment || !check_link(call, attachment->link).ok()) return std::nullopt;
        last = start(call);
        if (!last->ok()) return std::nullopt;
        base::log(base::LogLevel::kWarning, "Address ", identity.address.text(),
                  " was removed from ", attachment->link.name, ", and is now back");
        return true;
      });
  return stays ? Outcome{} : last;
}

/// The address works in any position, so a failure does not fail the action. If the address was
/// lost on the way, that causes another monitor, which puts it back.
void try_to_yield(const Call& call, netlink::Socket& socket, const Holding& holding) {
  const auto done =
      yield_to_node(call, socket, holding.entry, [&] { return allowed_lifetime(call); });
  if (!done) base::log(base::LogLevel::kWarning, done.error().message, ", ignoring");
}

Outcome report_missing(const Call& call, netlink::Socket& socket, const Identity& identity,
                       const Holdings& holdings) {
  std::string reason = base::cat("Address ", identity.address.text(), " is not on ",
                                 identity.nic.empty() ? "any interface" : identity.nic);
  if (!holdings.is_started) return {Exit::kNotRunning, reason};
  if (may_put_back(call)) {
    const std::optional<Outcome> outcome = put_back(call, socket, identity);
    if (outcome && outcome->ok()) return {};
    if (outcome) reason += base::cat(", and cannot be put back: ", outcome->reason);
  }
  // The guard restores the address when the lease returns, and needs the claim for that.
  if (allowed_lifetime(call) == 0) return without_lease();
  // The cluster may now start it elsewhere, so no later monitor may put it back.
  if (const auto ended = remove_holdings(call, socket, identity, holdings); !ended)
    return failed(ended.error());
  return {Exit::kNotRunning, reason};
}

}  // namespace

Outcome start(const Call& call) {
  const base::Result<Config> config = read_config(call);
  if (!config) return misconfigured(config.error());
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return failed(socket.error());
  Neighbours neighbours(config->identity.address);
  auto holdings = find_holdings(call, *socket, config->identity);
  if (!holdings) return failed(holdings.error());
  if (holdings->own.empty()) {
    if (Outcome added = add(call, *config, *holdings, *socket, neighbours); !added.ok())
      return added;
  } else if (const Holding& found = holdings->own.front(); found.owner == Owner::kResource) {
    try_to_adopt(call, config->identity, *holdings);
    const auto link = bring_up(call, *socket, found.link, carrier_wait(call));
    if (!link) return failed(link.error());
  }
  holdings = find_holdings(call, *socket, config->identity);
  if (!holdings) return failed(holdings.error());
  if (holdings->own.empty()) {
    return {Exit::kGeneric, base::cat("Address ", call.text("ip"), " was removed during start")};
  }
  try_to_adopt(call, config->identity, *holdings);
  if (Outcome state = check_holding(call, holdings->own.front()); !state.ok()) return state;
  if (Outcome usable = check_link(call, holdings->own.front().link); !usable.ok()) return usable;
  announce(call, neighbours, holdings->own.front().link, "arp_count");
  return {};
}

Outcome stop(const Call& call) {
  const base::Result<Identity> identity = read_identity(call);
  // The parameters name no address at all.
  if (!identity) return {};
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return failed(socket.error());
  if (const auto gone = withdraw(call, *socket, *identity); !gone) return failed(gone.error());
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
  const auto holdings = find_holdings(call, *socket, *identity);
  if (!holdings) return failed(holdings.error());
  if (holdings->own.empty()) return report_missing(call, *socket, *identity, *holdings);
  try_to_adopt(call, *identity, *holdings);
  const Holding& holding = holdings->own.front();
  if (Outcome state = check_holding(call, holding); !state.ok()) return state;
  if (may_put_back(call)) try_to_yield(call, *socket, holding);
  if (Outcome usable = check_link(call, holding.link); !usable.ok()) {
    return outlasts_carrier_loss(call, *socket, holding.link) ? Outcome{} : usable;
  }
  Neighbours neighbours(identity->address);
  if (call.check_level().value_or(0) >= 10) {
    Outcome alone = check_collision(call, *socket, neighbours, holding.link);
    if (!alone.ok()) return alone;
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
  const auto holdings = find_holdings(call, *socket, config->identity);
  if (!holdings) return failed(holdings.error());
  return check_attachment(call, *config, *holdings, choose_attachment(*socket, config->identity));
}

Outcome reload(const Call& call) {
  const base::Result<Config> config = read_config(call);
  return config ? Outcome{} : misconfigured(config.error());
}

}  // namespace systole::native::ip
