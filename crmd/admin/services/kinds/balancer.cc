// --balance: a clone of ocf:systole:lvs, on which the service's address depends.

#include <algorithm>

#include "agents/native/health/target.h"
#include "crmd/admin/machines/network.h"
#include "crmd/admin/mirrors/link_choice.h"
#include "crmd/admin/services/client_addresses.h"
#include "crmd/admin/services/kind.h"
#include "lib/base/fnv.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

constexpr Word kBalance{
    {"balance", 0, "ADDRESS:PORT[,PORT]...", "Balance the connections to these ports\nwith LVS"},
    Word::Form::kCommaList};
constexpr Word kTo{{"to", 0, "SERVER[,SERVER]...", "The real servers of --balance"},
                   Word::Form::kCommaList};
constexpr Word kMethod{
    {"method", 0, "METHOD", "How --balance forwards,\none of: dr (default), nat, tunnel"},
    Word::Form::kOne};

/// Reads ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT. A missing port is 0.
std::optional<std::pair<std::string, std::uint16_t>> parse_endpoint(std::string_view text) {
  if (const auto plain = machines::canonical_address(std::string(text))) return {{*plain, 0}};
  const std::size_t colon = text.rfind(':');
  std::string_view host = text.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  const auto address = machines::canonical_address(std::string(host));
  const auto port = base::parse_integer<std::uint16_t>(text.substr(colon + 1));
  if (!address || !port || *port == 0) return std::nullopt;
  return {{*address, *port}};
}

base::Result<void> require_ipvs(machines::Machine& node) {
  const auto module =
      node.attempt({{"sh", "-c", "[ -e /proc/net/ip_vs ] || modprobe --dry-run ip_vs"}});
  if (!module) return module.error();
  if (module->code == 0) return {};
  return {base::Errc::kNoSuchFile,
          base::cat("the kernel of ", node.name(), " has no module ip_vs")};
}

struct VirtualServices {
  std::string address;
  std::set<std::uint16_t> ports;
  std::vector<std::string> texts;  ///< ADDRESS:PORT, as they were typed
};

base::Result<VirtualServices> parse_virtual_services(const Words& words) {
  const base::Error usage{base::Errc::kUsage,
                          "give --balance ADDRESS:PORT[,PORT]..., and the real servers with --to"};
  VirtualServices found;
  for (std::string text : words.values(kBalance)) {
    if (!found.texts.empty() && std::ranges::all_of(text, base::is_digit))
      text.insert(0, found.texts.front().substr(0, found.texts.front().rfind(':') + 1));
    const auto endpoint = parse_endpoint(text);
    if (!endpoint || endpoint->second == 0) return usage;
    if (!found.address.empty() && found.address != endpoint->first)
      return {base::Errc::kUsage,
              "--balance takes the ports of one address; add a service for each address"};
    found.address = endpoint->first;
    if (found.ports.insert(endpoint->second).second) found.texts.push_back(text);
  }
  if (found.texts.empty() || !words.has(kTo)) return usage;
  return found;
}

base::Result<void> check_forwarding(const Words& words, const VirtualServices& balanced,
                                    const std::string& method) {
  if (method != "dr" && method != "nat" && method != "tunnel")
    return {base::Errc::kUsage, base::cat("--method takes dr, nat or tunnel, not '", method, "'")};
  for (const std::string& word : words.values(kTo)) {
    const auto server = parse_endpoint(word);
    if (!server)
      return {base::Errc::kUsage, base::cat("'", word, "' is not an address, such as 192.0.2.21")};
    if (server->second == 0) continue;
    if (balanced.ports.size() > 1)
      return {base::Errc::kUsage, base::cat("all balanced ports would lead to ", word,
                                            "; give the server without its port")};
    if (!balanced.ports.contains(server->second) && method != "nat")
      return {base::Errc::kUsage,
              base::cat("only --method nat can change the port, as ", word, " needs")};
  }
  if (method == "nat" && !words.has(kAddress))
    return {
        base::Errc::kUsage,
        "--method nat also needs an --address in the network of the real servers, as their router"};
  if (words.values(kCheck).size() > 1)
    return {base::Errc::kUsage, "--balance takes at most one --check"};
  return {};
}

base::Result<void> add_url_check(const std::string& url, bool has_several_ports,
                                 change::Parameters& parameters) {
  const auto target = health::parse_url(url);
  if (!target) return target.error();
  // Otherwise each server is checked on its own port. Of several ports, only one speaks the
  // protocol of the URL.
  if (has_several_ports || url.find(base::cat(":", target->port)) != std::string::npos)
    parameters["check_port"] = base::cat(target->port);
  if (target->protocol == health::Protocol::kTcp) return {};
  parameters["check"] = target->protocol == health::Protocol::kHttps ? "https" : "http";
  parameters["check_path"] = target->path;
  if (!machines::canonical_address(target->host)) parameters["check_host"] = target->host;
  return {};
}

/// The reverse of add_url_check(); empty for the default check.
std::string url_of_director(const Member& director, const std::string& address) {
  const std::string port = director.parameter("check_port");
  if (director.parameter("check") == "tcp" && port.empty()) return "";
  std::string host = director.parameter("check_host");
  if (host.empty())
    host = address.find(':') == std::string::npos ? address : base::cat("[", address, "]");
  return base::cat(director.parameter("check"), "://", host, port.empty() ? "" : ":", port,
                   director.parameter("check_path"));
}

std::string balanced_address(const Member& director) {
  const std::string listed = director.identity();
  const auto endpoint = parse_endpoint(listed.substr(0, listed.find(' ')));
  return endpoint ? endpoint->first : "";
}

base::Result<void> check_servers_are_no_nodes(const corosync_conf::Settings& cluster,
                                              const std::string& servers) {
  for (const std::string_view server : base::split(servers, " ")) {
    const auto endpoint = parse_endpoint(server);
    const auto is_it = [&](const auto& link) { return endpoint && endpoint->first == link.second; };
    for (const corosync_conf::Node& node : cluster.nodes) {
      if (std::ranges::none_of(node.links, is_it)) continue;
      return {base::Errc::kUsage, base::cat(server, " is the node ", node.name,
                                            ", which would balance its packets twice; see the "
                                            "recipe \"Directors that are also real servers\"")};
    }
  }
  return {};
}

/// Checks that the nodes can be directors, and chooses how they copy their connections.
base::Result<void> choose_sync_interface(machines::RunningCluster& cluster, const Service& service,
                                         Member& director) {
  std::vector<machines::Machine*> nodes;
  for (const corosync_conf::Node& node : cluster.settings().nodes) {
    // A node that cannot be reached becomes an objection later.
    const auto session = cluster.session(node.name);
    if (!session) continue;
    if (auto usable = require_ipvs(**session); !usable) return usable;
    nodes.push_back(*session);
  }
  const auto links = mirrors::links_between(nodes, cluster.settings().nodes);
  if (links.empty()) return {};
  const auto networks = mirrors::read_networks(nodes);
  if (!networks) return networks.error();
  const mirrors::ChosenLink link =
      mirrors::choose_link(links, *networks, service_addresses(cluster, service));
  std::set<std::string> interfaces;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const mirrors::NodeNetworks::Address* own = (*networks)[i].find(link.addresses[i]);
    interfaces.insert(own == nullptr ? "" : own->interface);
  }
  if (interfaces.size() != 1 || interfaces.contains("")) return {};
  director.parameters["sync_interface"] = *interfaces.begin();
  // Each cluster in a network needs its own number.
  director.parameters["sync_id"] =
      base::cat(1 + base::fnv1a(cluster.settings().cluster_name) % 255);
  return {};
}

std::vector<std::string> advice_for_real_servers(const std::string& address,
                                                 const std::string& method,
                                                 const std::string& gateway) {
  const bool is_ipv6 = address.find(':') != std::string::npos;
  std::vector<std::string> lines = {
      "On each real server, run these commands, and add their settings to its boot configuration:"};
  if (method == "nat") {
    lines.push_back("  ip route replace default via " + gateway.substr(0, gateway.find('/')));
    return lines;
  }
  if (!is_ipv6) {
    lines.emplace_back(
        "  sysctl -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2");
  }
  std::string interface = "lo";
  if (method == "tunnel") {
    interface = is_ipv6 ? "ip6tnl0" : "tunl0";
    lines.push_back(base::cat("  modprobe ", is_ipv6 ? "ip6_tunnel" : "ipip", " && ip link set ",
                              interface, " up"));
    if (!is_ipv6) {
      lines.emplace_back(
          "  sysctl -w net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.tunl0.rp_filter=0");
    }
  }
  lines.push_back(
      base::cat("  ip address add ", address, is_ipv6 ? "/128" : "/32", " dev ", interface));
  return lines;
}

class BalancerKind final : public Kind {
 public:
  std::vector<Word> words() const override { return {kBalance, kTo, kMethod}; }
  std::string_view help() const override {
    return "--balance makes all nodes directors, and prints what the real servers need. With it, "
           "--check\n"
           "tests the real servers.\n";
  }
  bool runs(const ocf::AgentName& agent) const override {
    return model::traits_of(agent).is(model::AgentRole::kDirector);
  }

  void describe(const Service& /*service*/, const Member& member, Words& words) const override {
    const std::string address = balanced_address(member);
    words.remove(kAddress, address);
    words.add(kBalance, member.identity());
    words.add(kTo, member.parameter("real_servers"));
    if (member.parameter("method") != "dr") words.add(kMethod, member.parameter("method"));
    if (const std::string url = url_of_director(member, address); !url.empty())
      words.add(kCheck, url);
  }

  base::Result<void> plan(const std::string& /*service*/, const Words& words,
                          Wishes& wishes) const override {
    if (!words.has(kBalance) && !words.has(kTo) && !words.has(kMethod)) return {};
    const std::string method = words.has(kMethod) ? words.value(kMethod) : "dr";
    const auto balanced = parse_virtual_services(words);
    if (auto valid = balanced ? check_forwarding(words, *balanced, method) : balanced.error();
        !valid)
      return valid;
    Wish director{.label = "director",
                  .agent = own_agent("lvs"),
                  .rank = Rank::kOfCompanion,
                  .parameters = {{"service", base::join(balanced->texts, " ")},
                                 {"real_servers", base::join(words.values(kTo), " ")},
                                 {"method", method},
                                 {"check", "tcp"}},
                  .optional = {"check_host", "check_path", "check_port"},
                  .defaults = {{"check_fall", "2"}},
                  .notes = {{"gateway", words.value(kAddress)}}};
    for (const std::string& url : words.values(kCheck)) {
      if (auto added = add_url_check(url, balanced->ports.size() > 1, director.parameters); !added)
        return added;
    }
    const auto is_address = [&](const Wish& each) {
      return each.rank == Rank::kOfAddress && each.parameters.at("ip") == balanced->address;
    };
    if (std::ranges::none_of(wishes, is_address))
      wishes.insert(wishes.begin(), {"address",
                                     own_agent("ip"),
                                     Rank::kOfAddress,
                                     {{"ip", balanced->address}},
                                     {"cidr_netmask"}});
    wishes.push_back(std::move(director));
    return {};
  }

  base::Result<void> complete(const Completion& completion, Member& member) const override {
    const std::string address = balanced_address(member);
    base::Result<void> done = check_address_stays(completion, member, address);
    if (!done || !member.is_companion ||
        (!member.is_new && completion.before.existing(member.id)->parameters == member.parameters))
      return done;
    if (completion.nodes.is_local()) {
      const auto cluster = completion.nodes.cluster();
      done = cluster ? check_servers_are_no_nodes((*cluster)->settings(),
                                                  member.parameter("real_servers"))
                     : cluster.error();
      if (done && member.is_new) done = choose_sync_interface(**cluster, completion.after, member);
    }
    if (!member.parameters.contains("sync_interface")) {
      completion.work.warnings.insert(
          "Open connections will break in a failover, because the directors have no common "
          "interface name. To choose one, set the parameter sync_interface.");
    }
    std::ranges::copy(
        advice_for_real_servers(address, member.parameter("method"), member.note("gateway")),
        std::back_inserter(completion.work.last_words));
    return done;
  }

  void write(xml::Element configuration, xml::Element group, xml::Element primitive,
             const Member& member) const override {
    if (!member.is_companion) return;
    put_colocation(configuration, group, primitive.parent(), "INFINITY");
    put_order(configuration, group, primitive.parent());
  }
};

}  // namespace

const Kind& balancer_kind() {
  static const BalancerKind kKind;
  return kKind;
}

}  // namespace systole::crmd::services
