#include "crmd/admin/cli/cluster/new_conf.h"

#include <algorithm>
#include <cctype>

#include "crmd/admin/machines/network.h"
#include "crmd/admin/machines/timeouts.h"
#include "lib/base/strings.h"
#include "lib/corosync_conf/parse.h"
#include "lib/corosync_conf/serving_heuristic.h"

namespace systole::crmd::cluster_command {
namespace {

constexpr std::size_t kLongestName = 64;
/// Of knet.
constexpr std::size_t kMostLinks = 8;

base::Error usage(std::string message) {
  return {base::Errc::kUsage, std::move(message)};
}

bool is_ipv6(const std::string& address) {
  return address.find(':') != std::string::npos;
}

}  // namespace

base::Result<void> check_beside(const corosync_conf::Node& node, const corosync_conf::Node& other) {
  if (base::equal_ignoring_case(node.name, other.name)) {
    return usage(base::cat("there are two nodes with the name ", node.name));
  }
  if (node.links.size() != other.links.size()) {
    return usage(base::cat(node.name, " needs ", other.links.size(), " address(es), as ",
                           other.name, " has, one for each link"));
  }
  auto own = node.links.begin();
  for (const auto& [link, address] : other.links) {
    if (machines::canonical_address(address) && is_ipv6(address) != is_ipv6(own->second)) {
      return usage(base::cat("a link cannot mix IPv4 and IPv6: ", address, " and ", own->second));
    }
    for (const auto& [any, used] : node.links) {
      if (used == address) return usage(base::cat("two nodes have the address ", address));
    }
    ++own;
  }
  return {};
}

bool is_plain_name(std::string_view text) {
  const auto is_letter = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  return !text.empty() && text.size() <= kLongestName && is_letter(text.front()) &&
         std::ranges::all_of(
             text, [&](char c) { return is_letter(c) || c == '-' || c == '_' || c == '.'; });
}

base::Result<corosync_conf::Node> parse_node(const std::string& word) {
  const std::size_t equals = word.find('=');
  corosync_conf::Node node{.name = word.substr(0, equals), .links = {}};
  const std::string addresses = equals == std::string::npos ? "" : word.substr(equals + 1);
  if (!is_plain_name(node.name) || base::split(addresses, ",").empty()) {
    return usage(base::cat("'", word, "' is not NAME=ADDRESS, such as node1=192.0.2.11"));
  }
  for (const std::string_view text : base::split(addresses, ",")) {
    const auto address = machines::canonical_address(std::string(text));
    if (!address) return usage(base::cat("'", text, "' is not an IP address"));
    const auto is_same = [&](const auto& link) { return link.second == *address; };
    if (address->starts_with("127.") || address == "::1" || address == "0.0.0.0" ||
        address == "::" || std::ranges::any_of(node.links, is_same) ||
        node.links.size() == kMostLinks) {
      return usage(base::cat(*address, " cannot be another link of ", node.name,
                             "; give one address in each network that the nodes share"));
    }
    node.links.emplace(static_cast<std::uint32_t>(node.links.size()), *address);
  }
  return node;
}

base::Result<void> append_node(machines::ConfSection& conf, const corosync_conf::Node& node) {
  std::vector<corosync_conf::Node> others;
  if (!conf.section("nodelist").sections("node").empty()) {
    auto settings = corosync_conf::parse(conf.text());
    if (!settings) return settings.error();
    others = std::move(settings->nodes);
  }
  std::uint32_t id = 1;
  for (const corosync_conf::Node& other : others) {
    if (auto fits = check_beside(node, other); !fits) return fits;
    id = std::max(id, other.id + 1);
  }
  machines::ConfSection& section = conf.section("nodelist").append_section("node");
  section.set("name", node.name);
  section.set("nodeid", base::cat(id));
  auto address = node.links.begin();
  for (const auto& [link, other] : (others.empty() ? node : others.front()).links) {
    section.set(base::cat("ring", link, "_addr"), (address++)->second);
  }
  // The number follows from the nodelist.
  conf.section("quorum").erase("expected_votes");
  return {};
}

void erase_node(machines::ConfSection& conf, const corosync_conf::Node& node) {
  machines::ConfSection& list = conf.section("nodelist");
  for (const machines::ConfSection* section : list.sections("node")) {
    const auto has_address = [&](const auto& link) {
      return section->value(base::cat("ring", link.first, "_addr")) == link.second;
    };
    if (std::ranges::none_of(node.links, has_address)) continue;
    list.erase_section(section);
    break;
  }
  conf.section("quorum").erase("expected_votes");
}

base::Result<machines::ConfSection> make_conf(const NewCluster& cluster) {
  if (cluster.nodes.empty()) return usage("name the nodes, such as node1=192.0.2.11");
  const std::string first =
      cluster.nodes.front().substr(0, cluster.nodes.front().find_first_of(".="));
  const std::string name = cluster.name.empty() ? "cluster-" + first : cluster.name;
  machines::ConfSection conf;
  machines::ConfSection& totem = conf.section("totem");
  totem.set("version", "2");
  totem.set("cluster_name", name);
  totem.set("crypto_cipher", "aes256");
  totem.set("crypto_hash", "sha256");
  // By default the token circles 30 more times after each message, which takes most of the
  // processor time of a mass start. See "Corosync's idle token" in doc/measurements.md.
  totem.set("seqno_unchanged_const", "2");
  conf.section("quorum").set("provider", "corosync_votequorum");
  conf.section("logging").set("to_syslog", "yes");
  for (const std::string& word : cluster.nodes) {
    const auto node = parse_node(word);
    if (auto added = node ? append_node(conf, *node) : node.error(); !added) return added.error();
  }
  if (!is_plain_name(name)) return usage(base::cat("'", name, "' cannot be the name of a cluster"));
  if (const std::string& host = cluster.quorum_device; !host.empty()) {
    if (!is_plain_name(host) && !machines::canonical_address(host)) {
      return usage(base::cat("'", host, "' is not a host name or an address"));
    }
    if (cluster.nodes.size() % 2 != 0) {
      return usage("a quorum device helps only with an even number of nodes");
    }
    machines::ConfSection& device = conf.section("quorum").section("device");
    device.set("model", "net");
    device.set("votes", "1");
    machines::ConfSection& net = device.section("net");
    net.set("host", host);
    net.set("algorithm", "ffsplit");
    net.set("tls", "required");
    prefer_serving_node(conf);
  }
  if (auto adapted = machines::adapt_to_nodelist(conf, {}); !adapted) return adapted.error();
  if (auto set = machines::set_timeouts(conf, cluster.tolerance); !set) return set.error();
  return conf;
}

bool has_addresses_of(const corosync_conf::Node& node, const corosync_conf::Node& given) {
  return std::ranges::all_of(given.links, [&](const auto& wanted) {
    return std::ranges::any_of(node.links,
                               [&](const auto& link) { return link.second == wanted.second; });
  });
}

bool has_grown_from(const corosync_conf::Settings& present,
                    const corosync_conf::Settings& created) {
  const auto is_kept = [&](const corosync_conf::Node& node) {
    const auto found = std::ranges::find(present.nodes, node.name, &corosync_conf::Node::name);
    return found != present.nodes.end() && has_addresses_of(*found, node);
  };
  const auto device_host = [](const corosync_conf::Settings& settings) {
    return settings.device ? settings.device->host : "";
  };
  return present.cluster_name == created.cluster_name &&
         device_host(present) == device_host(created) &&
         std::ranges::all_of(created.nodes, is_kept);
}

void prefer_serving_node(machines::ConfSection& conf) {
  machines::ConfSection& heuristics =
      conf.section("quorum").section("device").section("heuristics");
  heuristics.set("mode", "sync");
  heuristics.set(corosync_conf::kServingKey, corosync_conf::kServingCommand);
}

}  // namespace systole::crmd::cluster_command
