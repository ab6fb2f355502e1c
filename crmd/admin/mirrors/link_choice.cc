#include "crmd/admin/mirrors/link_choice.h"

#include <algorithm>
#include <map>

#include "crmd/admin/machines/network.h"
#include "lib/base/check.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

/// The interfaces at which clients reach a service.
std::set<std::string> client_interfaces(const NodeNetworks& node,
                                        const std::vector<std::string>& services) {
  std::set<std::string> interfaces;
  for (const std::string& text : services) {
    const auto service = netlink::IpAddress::parse(text.substr(0, text.find('/')));
    for (const NodeNetworks::Address& each : node.addresses) {
      if (service && service->same_network(each.address, each.prefix_length))
        interfaces.insert(each.interface);
    }
  }
  return interfaces;
}

Exposure exposure_on(const NodeNetworks& node, const std::string& own, const LinkAddresses& link,
                     const std::vector<std::string>& services) {
  const NodeNetworks::Address* found = node.find(own);
  if (found == nullptr) return Exposure::kShared;
  const std::set<std::string> clients = client_interfaces(node, services);
  if (clients.contains(found->interface)) return Exposure::kClients;
  const bool is_direct = std::ranges::all_of(link, [&](const std::string& text) {
    const auto other = netlink::IpAddress::parse(text);
    return other && other->same_network(found->address, found->prefix_length);
  });
  const bool has_clients_elsewhere = !clients.empty() || !node.routed.empty();
  return is_direct && has_clients_elsewhere && !node.routed.contains(found->interface)
             ? Exposure::kPrivate
             : Exposure::kShared;
}

}  // namespace

const NodeNetworks::Address* NodeNetworks::find(std::string_view text) const {
  const auto wanted = netlink::IpAddress::parse(text);
  const auto found =
      std::ranges::find_if(addresses, [&](const Address& each) { return wanted == each.address; });
  return found == addresses.end() ? nullptr : &*found;
}

NodeNetworks parse_networks(std::string_view addresses, std::string_view routes) {
  NodeNetworks networks;
  // A line is like "2: eth0 inet 192.0.2.11/24 ..." or "3: eth1 inet 10.0.0.1 peer 10.0.0.2/30".
  for (const std::string_view line : base::split(addresses, "\n")) {
    const std::vector<std::string_view> words = base::split(line, " /");
    if (words.size() < 5) continue;
    const auto address = netlink::IpAddress::parse(words[3]);
    const auto length =
        base::parse_integer<int>(words[4] == "peer" && words.size() > 6 ? words[6] : words[4]);
    if (address && length && *length >= 0 && *length <= address->bits())
      networks.addresses.push_back({std::string(words[1]), *address, *length});
  }
  const std::vector<std::string_view> words = base::split(routes, " \t\n\\");
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    if (words[i] == "dev") networks.routed.emplace(words[i + 1]);
  }
  return networks;
}

ChosenLink choose_link(const std::vector<LinkAddresses>& candidates,
                       const std::vector<NodeNetworks>& nodes,
                       const std::vector<std::string>& services) {
  CHECK(!candidates.empty());
  ChosenLink best{{}, Exposure::kClients};
  for (const LinkAddresses& link : candidates) {
    CHECK(link.size() == nodes.size());
    Exposure exposure = Exposure::kPrivate;
    for (std::size_t i = 0; i < nodes.size(); ++i)
      exposure = std::min(exposure, exposure_on(nodes[i], link[i], link, services));
    if (exposure >= best.exposure) best = {link, exposure};
  }
  return best;
}

base::Result<std::vector<NodeNetworks>> read_networks(
    const std::vector<machines::Machine*>& nodes) {
  std::vector<NodeNetworks> all;
  for (machines::Machine* node : nodes) {
    const auto addresses = node->run({{"ip", "-oneline", "address", "show"}});
    if (!addresses) return addresses.error();
    std::string routes;
    for (const char* family : {"-4", "-6"}) {
      // A kernel may lack IPv6.
      const auto shown = node->attempt({{"ip", "-oneline", family, "route", "show", "default"}});
      if (!shown) return shown.error();
      routes += shown->out;
    }
    all.push_back(parse_networks(*addresses, routes));
  }
  return all;
}

std::vector<LinkAddresses> links_between(const std::vector<machines::Machine*>& nodes,
                                         const std::vector<corosync_conf::Node>& members) {
  std::map<std::uint32_t, LinkAddresses> by_number;
  for (const machines::Machine* node : nodes) {
    for (const corosync_conf::Node& member : members) {
      if (!base::equal_ignoring_case(member.name, node->name())) continue;
      auto links = member.links;
      if (links.empty()) links[0] = member.name;
      for (const auto& [number, host] : links) {
        const std::vector<std::string> addresses = machines::resolve(host);
        if (!addresses.empty()) by_number[number].push_back(addresses.front());
      }
    }
  }
  std::vector<LinkAddresses> complete;
  for (const auto& entry : by_number) {
    if (entry.second.size() == nodes.size()) complete.push_back(entry.second);
  }
  return complete;
}

}  // namespace systole::crmd::mirrors
