#include "agents/native/ip/config.h"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>

#include "agents/native/common/outcome.h"
#include "agents/native/ip/packets.h"
#include "agents/native/network/service_address.h"
#include "lib/base/fnv.h"

namespace systole::native::ip {
namespace {

using base::Result;
using netlink::IpAddress;
using netlink::MacAddress;

/// That of an alternative name.
constexpr size_t kLongestInterfaceName = 127;

constexpr std::array kParameters = {
    Parameter{.name = "ip",
              .required = true,
              .unique_group = "address",
              .summary = "IPv4 or IPv6 address",
              .description = "The address, such as 192.0.2.10 or 2001:db8::10."},
    Parameter{.name = "nic",
              .summary = "Network interface",
              .description = "The interface that gets the address, as NAME or NAME:LABEL. By "
                             "default, start takes the "
                             "interface through which the kernel reaches the address's network."},
    Parameter{.name = "cidr_netmask",
              .summary = "Prefix length",
              .description = "The prefix length, such as 24, or an IPv4 netmask. The default is "
                             "that of the interface's network, or else 32 (IPv4) or 128 (IPv6)."},
    Parameter{.name = "broadcast",
              .summary = "IPv4 broadcast address",
              .description = "The default, also written +, is the last address of the network."},
    Parameter{.name = "iflabel",
              .summary = "IPv4 address label",
              .description = "An IPv4 address gets the label NIC:LABEL, of at most 15 characters."},
    Parameter{.name = "noprefixroute",
              .type = Type::kBoolean,
              .default_value = "false",
              .summary = "Add no route",
              .description = "Do not add a route to the network of the address."},
    Parameter{.name = "preferred_lft",
              .default_value = "0",
              .summary = "IPv6 preferred lifetime",
              .description = "Seconds, or forever. With 0 the node accepts connections to the "
                             "address, but prefers its own address for outgoing connections."},
    Parameter{.name = "enable_interface",
              .type = Type::kBoolean,
              .default_value = "true",
              .reloadable = true,
              .summary = "Enable the interface",
              .description = "If true, start enables an interface that is down. If false, start "
                             "fails on such an interface."},
    Parameter{.name = "check_carrier",
              .type = Type::kBoolean,
              .default_value = "true",
              .reloadable = true,
              .summary = "Require a carrier",
              .description = "Start and monitor fail if the interface has no carrier. "
                             "The address stays if no other node has a carrier either."},
    Parameter{
        .name = "carrier_grace",
        .type = Type::kDuration,
        .default_value = "2s",
        .reloadable = true,
        .summary = "How long the carrier may be missing",
        .description =
            "A monitor waits this long for a lost carrier, but at most a third of its timeout."},
    Parameter{.name = "run_arping",
              .type = Type::kBoolean,
              .default_value = "true",
              .reloadable = true,
              .summary = "Check for an IPv4 collision",
              .description = "Start fails if another machine answers for the IPv4 address. Turn "
                             "this off in networks with proxy ARP, which includes most clouds."},
    Parameter{.name = "nodad",
              .type = Type::kBoolean,
              .default_value = "false",
              .reloadable = true,
              .summary = "Skip the check for an IPv6 collision",
              .description = "Start does not ask whether another machine has the IPv6 address."},
    Parameter{.name = "collision_timeout",
              .type = Type::kDuration,
              .default_value = "30ms",
              .minimum = 1,
              .maximum = 10'000,
              .reloadable = true,
              .summary = "Duration of the collision check",
              .description = "How long the collision check waits for an answer. Every start takes "
                             "this much longer."},
    Parameter{.name = "arp_count",
              .type = Type::kInteger,
              .default_value = "5",
              .maximum = 1000,
              .reloadable = true,
              .summary = "Announcements at start",
              .description = "How often start announces the address, with a gratuitous ARP request "
                             "and reply or with an unsolicited neighbour advertisement."},
    Parameter{.name = "arp_interval",
              .type = Type::kInteger,
              .default_value = "200",
              .minimum = 1,
              .maximum = 60'000,
              .reloadable = true,
              .summary = "Milliseconds between announcements",
              .description = "The time between two announcements, in milliseconds."},
    Parameter{.name = "arp_count_refresh",
              .type = Type::kInteger,
              .default_value = "0",
              .maximum = 1000,
              .reloadable = true,
              .summary = "Announcements at each monitor",
              .description = "How often each recurring monitor announces the address."},
    Parameter{.name = "arp_bg",
              .type = Type::kBoolean,
              .default_value = "true",
              .reloadable = true,
              .summary = "Announce in the background",
              .description = "The action returns after the first announcement. A background "
                             "process sends the others, and ends if the address is removed."},
    Parameter{.name = "arp_targets",
              .reloadable = true,
              .summary = "Neighbours to address directly",
              .description = "Addresses of routers or firewalls that ignore gratuitous "
                             "announcements, separated by spaces or commas. Each announcement "
                             "also asks for their MAC addresses, which updates their caches."},
    Parameter{.name = "vmac",
              .default_value = "off",
              .summary = "MAC address that moves with the address",
              .description = "A MAC address, auto to derive one from the IP address, or off. The "
                             "address goes on a macvlan interface with this MAC address."},
    Parameter{.name = "lvs_support",
              .type = Type::kBoolean,
              .default_value = "false",
              .reloadable = true,
              .summary = "Keep the address on lo after stop",
              .description = "For an LVS director that is also a real server. Stop moves the "
                             "address to lo and hides it from ARP, so that the node keeps "
                             "serving the connections that the new director forwards."}};

/// A locally administered unicast address from the FNV-1a hash of the IP address. Nodes of
/// different releases must agree on it, so the calculation must never change.
MacAddress derived_mac(const IpAddress& address) {
  const uint64_t hash = base::fnv1a(std::string(address.bytes().begin(), address.bytes().end()));
  MacAddress mac = {0x02};
  for (size_t n = 1; n < mac.size(); ++n) mac[n] = static_cast<uint8_t>(hash >> (8 * (n - 1)));
  return mac;
}

std::optional<MacAddress> parse_mac(std::string_view text) {
  MacAddress mac{};
  if (text.size() != 3 * mac.size() - 1) return std::nullopt;
  for (size_t n = 0; n < mac.size(); ++n) {
    const char* digits = text.data() + 3 * n;
    if (std::from_chars(digits, digits + 2, mac[n], 16).ptr != digits + 2) return std::nullopt;
    if (n > 0 && digits[-1] != ':') return std::nullopt;
  }
  if ((mac[0] & 1) != 0 || mac == MacAddress{}) return std::nullopt;
  return mac;
}

std::optional<int> parse_prefix_length(std::string_view text, const IpAddress& address) {
  std::optional<int> length = base::parse_integer<int>(text);
  if (const auto mask = IpAddress::parse(text); mask && !mask->is_ipv6() && !address.is_ipv6()) {
    uint32_t bits = 0;
    for (const uint8_t byte : mask->bytes()) bits = bits << 8 | byte;
    if (std::countl_one(bits) == std::popcount(bits)) length = std::popcount(bits);
  }
  if (length && (*length < 1 || *length > address.bits())) return std::nullopt;
  return length;
}

base::Error must_be(const Call& call, std::string_view name, std::string_view expected) {
  return bad_parameter(name, base::cat("must be ", expected, ", not '", call.text(name), "'"));
}

Result<void> read_network(const Call& call, Config& config) {
  const IpAddress& address = config.identity.address;
  if (call.is_set("cidr_netmask") && !config.identity.prefix_length) {
    return must_be(call, "cidr_netmask", base::cat("a prefix length from 1 to ", address.bits()));
  }
  if (address.is_ipv6() && call.is_set("broadcast")) {
    return bad_parameter("broadcast", "is only for IPv4");
  }
  if (call.is_set("broadcast") && call.text("broadcast") != "+") {
    config.broadcast = IpAddress::parse(call.text("broadcast"));
    if (!config.broadcast || config.broadcast->is_ipv6()) {
      return must_be(call, "broadcast", "an IPv4 address or +");
    }
  }
  if (call.text("preferred_lft") != "forever") {
    const auto seconds = base::parse_integer<uint32_t>(call.text("preferred_lft"));
    if (!seconds) return must_be(call, "preferred_lft", "a number of seconds or forever");
    if (address.is_ipv6()) config.preferred_seconds = *seconds;
  }
  return {};
}

Result<void> read_interface(const Call& call, Config& config) {
  const Identity& identity = config.identity;
  const std::string_view nic = call.text("nic");
  if (nic.size() > kLongestInterfaceName || nic.starts_with(':') ||
      nic.find_first_of("/ \t\n") != std::string::npos) {
    return must_be(call, "nic", "the name of an interface");
  }
  if (netlink::is_link_local(identity.address) && nic.empty()) {
    return bad_parameter("nic", "is required for a link-local address");
  }
  // IPv6 has no labels.
  if (identity.address.is_ipv6()) return {};
  const size_t colon = nic.find(':');
  config.label = colon == std::string::npos ? call.text("iflabel") : nic.substr(colon + 1);
  return {};
}

Result<void> read_link_layer(const Call& call, Config& config) {
  const IpAddress& address = config.identity.address;
  if (const std::string_view vmac = call.text("vmac"); vmac != "off") {
    config.vmac = vmac == "auto" ? derived_mac(address) : parse_mac(vmac);
    if (!config.vmac) return must_be(call, "vmac", "off, auto or a unicast MAC address");
    if (!config.label.empty()) {
      return bad_parameter(call.is_set("iflabel") ? "iflabel" : "nic",
                           "gives a label, which cannot be combined with vmac");
    }
  }
  for (const std::string_view word : base::split(call.text("arp_targets"), " ,\t\n")) {
    const Result<IpAddress> target = parse_unicast("arp_targets", word);
    if (!target) return target.error();
    if (target->family() != address.family()) {
      return must_be(call, "arp_targets", "addresses of the same family as ip");
    }
    config.arp_targets.push_back(*target);
  }
  return {};
}

}  // namespace

std::span<const Parameter> parameters() {
  return kParameters;
}

Result<Identity> read_identity(const Call& call) {
  const std::string_view ip = call.text("ip");
  const std::optional<IpAddress> address = recognize_unicast(ip);
  if (!address) return parse_unicast("ip", ip).error();
  // What follows a mark in `ip` stands in for the parameter that should have had it.
  const auto value_of = [&](std::string_view name, char mark) {
    const size_t found = ip.find(mark);
    return call.is_set(name) || found == std::string::npos ? call.text(name) : ip.substr(found + 1);
  };
  const std::string_view nic = value_of("nic", '%');
  return Identity{*address, std::string(base::trim(nic.substr(0, nic.find_first_of(":/")))),
                  parse_prefix_length(value_of("cidr_netmask", '/'), *address)};
}

Result<Config> read_config(const Call& call) {
  if (const auto address = parse_unicast("ip", call.text("ip")); !address) return address.error();
  const Result<Identity> identity = read_identity(call);
  if (!identity) return identity.error();
  Config config{*identity};
  if (const Result<void> read = read_interface(call, config); !read) return read.error();
  if (const Result<void> read = read_network(call, config); !read) return read.error();
  if (const Result<void> read = read_link_layer(call, config); !read) return read.error();
  return config;
}

std::string vmac_interface(const IpAddress& address) {
  std::string digits = mac_text(derived_mac(address)).substr(3);
  std::erase(digits, ':');
  return "vmac" + digits;
}

}  // namespace systole::native::ip
