#include "agents/native/network/service_address.h"

#include <linux/rtnetlink.h>

#include <algorithm>

#include "agents/native/common/outcome.h"
#include "agents/native/common/small_file.h"
#include "agents/native/network/kept_routes.h"
#include "lib/base/log.h"

namespace systole::native {
namespace {

bool is_unicast(const netlink::IpAddress& address) {
  const auto bytes = address.bytes();
  if (!address.is_ipv6()) return bytes[0] != 0 && bytes[0] != 127 && bytes[0] < 224;
  // The first ten bytes are zero in ::, in ::1 and in mapped IPv4 addresses.
  return bytes[0] != 0xff && std::ranges::any_of(bytes.first(10), [](uint8_t b) { return b != 0; });
}

/// Unless promote_secondaries is set, Linux removes all IPv4 addresses of a network with the first
/// one. The setting stays on, because other resources may be stopping at the same time.
base::Result<void> protect_secondaries(netlink::Socket& socket,
                                       const netlink::InterfaceAddress& primary,
                                       const std::vector<netlink::InterfaceAddress>& others) {
  if (primary.address.is_ipv6()) return {};
  const bool has_secondaries = std::ranges::any_of(others, [&](const auto& other) {
    return other.link == primary.link && other.is_secondary() &&
           other.prefix_length == primary.prefix_length &&
           other.reaches(primary.peer.value_or(primary.address));
  });
  if (!has_secondaries) return {};
  const auto link = netlink::find_link(socket, primary.link);
  if (!link) return link.error();
  return write_sysctl(base::cat("net/ipv4/conf/", link->name, "/promote_secondaries"), "1");
}

void restore_routes(netlink::Socket& socket, const std::vector<KeptRoute>& routes) {
  for (const auto& [route, on_conflict] : routes) {
    // A route whose gateway was reached through the address cannot come back.
    const base::Result<void> added = netlink::add_route(socket, route, on_conflict);
    if (!added && added.error().code != base::Errc::kExists) {
      base::log(base::LogLevel::kDebug, added.error().message, ", ignoring");
    }
  }
}

}  // namespace

base::Result<netlink::IpAddress> parse_unicast(std::string_view parameter, std::string_view text) {
  const std::optional<netlink::IpAddress> address = netlink::IpAddress::parse(text);
  if (address && is_unicast(*address)) return *address;
  return bad_parameter(
      parameter,
      base::cat("must be a unicast IPv4 or IPv6 address",
                text.find('/') == std::string_view::npos ? "" : " without a prefix length",
                ", not '", text, "'"));
}

std::optional<netlink::IpAddress> recognize_unicast(std::string_view text) {
  const std::vector<std::string_view> words = base::split(text, " \t\n[]/%");
  const auto address = words.empty() ? std::nullopt : netlink::IpAddress::parse(words.front());
  return address && is_unicast(*address) ? address : std::nullopt;
}

std::vector<Setting> strict_arp_settings(std::string_view interface) {
  return {{base::cat("net/ipv4/conf/", interface, "/arp_ignore"), "1", "2 8"},
          {base::cat("net/ipv4/conf/", interface, "/arp_announce"), "2"}};
}

base::Result<void> add_hidden_address(netlink::Socket& socket, const netlink::IpAddress& address,
                                      const netlink::Link& link) {
  netlink::InterfaceAddress entry{address, address.bits(), link.index, RT_SCOPE_HOST};
  if (address.is_ipv6()) {
    entry.flags = IFA_F_NODAD;
    entry.preferred_seconds = 0;
  }
  base::Result<void> added = netlink::add_address(socket, entry);
  if (!added && added.error().code == base::Errc::kExists) return {};
  return added;
}

base::Result<void> remove_only(netlink::Socket& socket, const netlink::InterfaceAddress& address) {
  auto others = netlink::list_addresses(socket, address.address.family());
  if (!others) return others.error();
  const auto current = std::ranges::find_if(*others, [&](const auto& other) {
    return other.link == address.link && other.address == address.address &&
           other.prefix_length == address.prefix_length && other.peer == address.peer;
  });
  if (current == others->end()) return {};
  const bool is_secondary = current->is_secondary();
  others->erase(current);
  // A failed stop would get the node fenced, which is worse than the loss of addresses or routes.
  if (!is_secondary) {
    if (const base::Result<void> done = protect_secondaries(socket, address, *others); !done) {
      base::log(base::LogLevel::kWarning, done.error().message, ", ignoring");
    }
  }
  const auto routes = netlink::list_routes(socket, address.address.family());
  if (!routes) base::log(base::LogLevel::kWarning, routes.error().message, ", ignoring");
  base::Result<void> removed = netlink::remove_address(socket, address);
  if (!removed)
    return removed.error().code == base::Errc::kNotFound ? base::Result<void>() : removed;
  if (routes) restore_routes(socket, routes_to_keep(*routes, address, *others));
  return {};
}

}  // namespace systole::native
