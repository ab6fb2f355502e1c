// ocf:systole:lvs-realserver: a virtual address on a real server, hidden from ARP.
#include <net/if.h>

#include <algorithm>
#include <array>

#include "agents/native/common/agent.h"
#include "agents/native/network/service_address.h"

namespace systole::native::lvs_realserver {
namespace {

using base::Result;
using netlink::IpAddress;

constexpr std::array kParameters = {
    Parameter{.name = "ip",
              .required = true,
              .unique_group = "address",
              .summary = "Virtual addresses",
              .description = "The IPv4 or IPv6 addresses of the virtual services, separated by "
                             "spaces or commas."},
    Parameter{.name = "method",
              .type = Type::kSelect,
              .default_value = "dr",
              .choices = "dr tun tunnel",
              .unique_group = "address",
              .summary = "Forwarding method of the director",
              .description = "With dr (direct routing) the addresses go on lo. With tunnel, or "
                             "tun for short, they go on tunl0, or on ip6tnl0 for IPv6."}};

/// A virtual address and the interface that must hold it.
struct Placement {
  IpAddress address;
  std::string interface;
};

Placement placement_of(const Call& call, const IpAddress& address) {
  const char* tunnel = address.is_ipv6() ? "ip6tnl0" : "tunl0";
  return {address, call.text("method") == "dr" ? "lo" : tunnel};
}

/// For monitor and stop. One invalid word must not hide the other addresses.
std::vector<Placement> recognize_placements(const Call& call) {
  std::vector<Placement> placements;
  for (const std::string_view word : base::split(call.text("ip"), " ,\t\n")) {
    if (const auto address = recognize_unicast(word)) {
      placements.push_back(placement_of(call, *address));
    }
  }
  return placements;
}

Result<std::vector<Placement>> read_placements(const Call& call) {
  std::vector<Placement> placements;
  for (const std::string_view word : base::split(call.text("ip"), " ,\t\n")) {
    const Result<IpAddress> address = parse_unicast("ip", word);
    if (!address) return address.error();
    placements.push_back(placement_of(call, *address));
  }
  if (placements.empty()) return bad_parameter("ip", "is required");
  return placements;
}

std::vector<Setting> settings_for(const Placement& placement) {
  std::vector<Setting> settings;
  // IPv6 answers only for the addresses of the receiving interface, and needs no settings.
  if (!placement.address.is_ipv6()) settings = strict_arp_settings("all");
  // Replies do not leave through the tunnel, so a strict reverse path filter drops all requests.
  // The kernel uses the larger of this value and that of "all", and 2 means loose.
  if (placement.interface == "tunl0") settings.push_back({"net/ipv4/conf/tunl0/rp_filter", "2"});
  settings.push_back({"link/" + placement.interface, "1"});
  return settings;
}

SettingsHolder holder_of(const Call& call) {
  return {call.state_directory(), base::cat("lvs-realserver:", call.instance())};
}

/// The kernel's entries for the address on its interface.
Result<std::vector<netlink::InterfaceAddress>> entries_of(netlink::Socket& socket,
                                                          const Placement& placement) {
  const Result<netlink::Link> link = netlink::find_link(socket, placement.interface);
  if (!link && link.error().code != base::Errc::kNotFound) return link.error();
  auto entries = netlink::find_address(socket, placement.address);
  if (entries) {
    std::erase_if(*entries, [&](const auto& entry) { return !link || entry.link != link->index; });
  }
  return entries;
}

Outcome monitor(const Call& call) {
  const std::vector<Placement> placements = recognize_placements(call);
  if (placements.empty()) return misconfigured(read_placements(call).error());
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return failed(socket.error());
  std::vector<Placement> missing;
  for (const Placement& placement : placements) {
    const auto entries = entries_of(*socket, placement);
    if (!entries) return failed(entries.error());
    if (entries->empty()) missing.push_back(placement);
  }
  if (!missing.empty()) {
    return {missing.size() == placements.size() ? Exit::kNotRunning : Exit::kGeneric,
            base::cat("Address ", missing[0].address.text(), " is not on ", missing[0].interface)};
  }
  for (const Placement& placement : placements) {
    const Result<void> held = check_settings(settings_for(placement));
    if (!held) return failed(held.error());
  }
  return {};
}

Outcome place(const Call& call, netlink::Socket& socket, const Placement& placement) {
  // Unlike netlink, this request makes the kernel load the module that provides the interface.
  if (if_nametoindex(placement.interface.c_str()) == 0) {
    return {Exit::kInstalled, base::cat("Parameter 'method' needs interface ", placement.interface,
                                        ", which does not exist; load the kernel module ",
                                        placement.address.is_ipv6() ? "ip6_tunnel" : "ipip")};
  }
  const Result<netlink::Link> link = netlink::find_link(socket, placement.interface);
  if (!link) return failed(link.error());
  // In the other order, one ARP answer could take the address away from the director.
  const Result<void> held = hold_settings(holder_of(call), settings_for(placement));
  if (!held) return failed(held.error());
  return outcome_of(add_hidden_address(socket, placement.address, *link));
}

Outcome start(const Call& call) {
  const auto placements = read_placements(call);
  if (!placements) return misconfigured(placements.error());
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return failed(socket.error());
  for (const Placement& placement : *placements) {
    if (Outcome placed = place(call, *socket, placement); !placed.ok()) return placed;
  }
  Outcome state = monitor(call);
  if (!state.ok()) state.exit = Exit::kGeneric;
  return state;
}

Result<void> withdraw(netlink::Socket& socket, const Placement& placement) {
  const auto entries = entries_of(socket, placement);
  if (!entries) return entries.error();
  for (const netlink::InterfaceAddress& entry : *entries) {
    if (Result<void> removed = remove_only(socket, entry); !removed) return removed;
  }
  const auto left = entries_of(socket, placement);
  if (!left) return left.error();
  if (left->empty()) return {};
  return {base::Errc::kBusy,
          base::cat("Address ", placement.address.text(), " is still on ", placement.interface)};
}

Outcome stop(const Call& call) {
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return failed(socket.error());
  for (const Placement& placement : recognize_placements(call)) {
    if (const Result<void> done = withdraw(*socket, placement); !done) return failed(done.error());
  }
  return outcome_of(release_settings(holder_of(call)));
}

Outcome validate(const Call& call) {
  const auto placements = read_placements(call);
  return placements ? Outcome{} : misconfigured(placements.error());
}

constexpr std::array kActions = {
    Action{"start", start}, Action{"stop", stop},
    Action{.name = "monitor", .run = monitor, .interval = "10s", .depth = "0"},
    Action{"validate-all", validate}};

constexpr Agent kAgent = {
    "lvs-realserver", "Prepares a real server for LVS direct routing or tunnels",
    "Lets this node accept packets for the virtual addresses of an LVS director without answering "
    "ARP requests for them. The agent sets arp_ignore and arp_announce, and restores the previous "
    "values when the last resource that needs them stops. Run it as a clone on the real servers.",
    kParameters, kActions};

}  // namespace
}  // namespace systole::native::lvs_realserver

int main(int argc, char** argv) {
  return systole::native::run_agent(systole::native::lvs_realserver::kAgent, argc, argv);
}
