#include "crmd/admin/cli/cluster/mirror_links.h"

#include <algorithm>
#include <map>

#include "crmd/admin/machines/network.h"
#include "crmd/admin/mirrors/readdress.h"
#include "lib/base/strings.h"
#include "lib/netlink/ip_address.h"

namespace systole::crmd::cluster_command {
namespace {

/// Empty if the node lacks the link, or if its name does not resolve.
std::string address_on_link(const corosync_conf::Node& node, std::uint32_t link) {
  const auto found = node.links.find(link);
  if (found == node.links.end()) return "";
  const std::vector<std::string> addresses = machines::resolve(found->second);
  return addresses.empty() ? "" : addresses.front();
}

bool is_network_of_any(machines::Machine& node, const std::string& own,
                       const std::vector<std::string>& addresses) {
  const auto network = netlink::IpAddress::parse(own);
  if (!network) return false;
  // The line is like "2: eth0 inet 192.0.2.11/24 ...".
  const std::string shown =
      node.run({{"ip", "-oneline", "address", "show", "to", own}}).value_or("");
  const std::vector<std::string_view> words = base::split(shown, " /");
  const auto prefix = words.size() > 4 ? base::parse_integer<int>(words[4]) : std::nullopt;
  return prefix && std::ranges::any_of(addresses, [&](const std::string& each) {
           const auto address = netlink::IpAddress::parse(each);
           return address && address->same_network(*network, *prefix);
         });
}

}  // namespace

base::Result<machines::Steps> plan_mirror_move(const LinkedNodes& cluster,
                                               const std::vector<std::uint32_t>& from,
                                               std::uint32_t to) {
  std::map<std::string, std::string> changes;
  for (const corosync_conf::Node& node : cluster.nodes) {
    const std::string target = address_on_link(node, to);
    for (const std::uint32_t link : from) {
      const std::string source = address_on_link(node, link);
      const auto old = netlink::IpAddress::parse(source);
      const auto next = netlink::IpAddress::parse(target);
      // A resource file has another syntax for each family.
      if (old && next && old->is_ipv6() == next->is_ipv6()) changes.emplace(source, target);
    }
  }
  return mirrors::plan_new_addresses(cluster.all, changes, mirrors::OldAddresses::kStay);
}

std::vector<std::uint32_t> links_with_clients(const LinkedNodes& cluster,
                                              const std::vector<std::string>& addresses) {
  std::vector<std::uint32_t> found;
  machines::Machine& machine = *cluster.all.back();
  for (const corosync_conf::Node& node : cluster.nodes) {
    if (!base::equal_ignoring_case(node.name, machine.name())) continue;
    for (const auto& each : node.links) {
      if (is_network_of_any(machine, address_on_link(node, each.first), addresses))
        found.push_back(each.first);
    }
  }
  return found;
}

}  // namespace systole::crmd::cluster_command
