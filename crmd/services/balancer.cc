#include "crmd/services/balancer.h"

#include <set>

#include "agents/native/health/target.h"
#include "crmd/machines/network.h"
#include "crmd/machines/running_cluster.h"
#include "lib/base/fnv.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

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

base::Result<std::string> director_interface(machines::Machine& node,
                                             const corosync_conf::Node& entry) {
  const auto module =
      node.attempt({{"sh", "-c", "[ -e /proc/net/ip_vs ] || modprobe --dry-run ip_vs"}});
  if (!module) return module.error();
  if (module->code != 0) {
    return {base::Errc::kNoSuchFile,
            base::cat("the kernel of ", node.name(), " has no module ip_vs")};
  }
  const std::vector<std::string> own =
      machines::resolve(entry.links.empty() ? entry.name : entry.links.rbegin()->second);
  if (own.empty()) return std::string();
  const auto shown = node.run({{"ip", "-oneline", "address", "show", "to", own.front()}});
  if (!shown) return shown.error();
  const std::vector<std::string_view> words = base::split(*shown, " ");
  return std::string(words.size() > 1 ? words[1] : "");
}

base::Result<void> add_url_check(const std::string& url, change::Parameters& parameters) {
  const auto target = health::parse_url(url);
  if (!target) return target.error();
  // Otherwise each server is checked on its own port.
  if (url.find(base::cat(":", target->port)) != std::string::npos)
    parameters["check_port"] = base::cat(target->port);
  if (target->protocol == health::Protocol::kTcp) return {};
  parameters["check"] = target->protocol == health::Protocol::kHttps ? "https" : "http";
  parameters["check_path"] = target->path;
  if (!machines::canonical_address(target->host)) parameters["check_host"] = target->host;
  return {};
}

}  // namespace

base::Result<Balancer> parse_balancer(const std::vector<std::string>& services,
                                      const std::string& servers, const std::string& method) {
  const auto service = parse_endpoint(services.size() == 1 ? services.front() : "");
  const std::vector<std::string_view> words = base::split(servers, ",");
  if (!service || service->second == 0 || words.empty()) {
    return {base::Errc::kUsage, "give one --balance ADDRESS:PORT, and the real servers with --to"};
  }
  if (method != "dr" && method != "nat" && method != "tunnel") {
    return {base::Errc::kUsage, base::cat("--method takes dr, nat or tunnel, not '", method, "'")};
  }
  for (const std::string_view word : words) {
    const auto server = parse_endpoint(word);
    if (!server) {
      return {base::Errc::kUsage, base::cat("'", word, "' is not an address, such as 192.0.2.21")};
    }
    if (server->second != 0 && server->second != service->second && method != "nat") {
      return {base::Errc::kUsage,
              base::cat("only --method nat can change the port, as ", word, " needs")};
    }
  }
  return Balancer{services.front(), service->first, {words.begin(), words.end()}, method};
}

base::Result<void> complete_balancer(machines::RunningCluster& cluster, Balancer& balancer) {
  std::set<std::string> interfaces;
  for (const corosync_conf::Node& node : cluster.settings().nodes) {
    for (const auto& link : node.links) {
      const auto is_it = [&](const std::string& server) {
        const auto endpoint = parse_endpoint(server);
        return endpoint && endpoint->first == link.second;
      };
      if (std::ranges::none_of(balancer.servers, is_it)) continue;
      return {base::Errc::kUsage,
              base::cat(link.second, " is the node ", node.name,
                        ", which would balance its packets twice; see the recipe \"Directors that "
                        "are also real servers\"")};
    }
    // A node that cannot be reached becomes an objection later.
    const auto session = cluster.session(node.name);
    if (!session) continue;
    const auto name = director_interface(**session, node);
    if (!name) return name.error();
    interfaces.insert(*name);
  }
  if (interfaces.size() == 1) balancer.sync_interface = *interfaces.begin();
  // Each cluster in a network needs its own number.
  const std::string& cluster_name = cluster.settings().cluster_name;
  balancer.sync_id = static_cast<int>(1 + base::fnv1a(cluster_name) % 255);
  return {};
}

base::Result<Member> plan_director(const std::string& service, const Balancer& balancer,
                                   const ServiceOptions& options) {
  if (balancer.method == "nat" && options.addresses.empty()) {
    return {
        base::Errc::kUsage,
        "--method nat also needs an --address in the network of the real servers, as their router"};
  }
  if (options.checks.size() > 1) return {base::Errc::kUsage, "--balance takes at most one --check"};
  Member member{.id = service + "-director",
                .agent = {"ocf", "systole", "lvs"},
                .parameters = {{"service", balancer.service},
                               {"real_servers", base::join(balancer.servers, " ")},
                               {"method", balancer.method},
                               {"check", "tcp"},
                               {"check_fall", "2"}},
                .kind = Member::Kind::kDirector};
  if (!balancer.sync_interface.empty()) {
    member.parameters["sync_interface"] = balancer.sync_interface;
    member.parameters["sync_id"] = base::cat(balancer.sync_id);
  }
  for (const std::string& url : options.checks) {
    if (auto added = add_url_check(url, member.parameters); !added) return added.error();
  }
  return member;
}

std::vector<std::string> advice_for_real_servers(const Balancer& balancer,
                                                 const std::vector<std::string>& gateways) {
  const bool is_ipv6 = balancer.address.find(':') != std::string::npos;
  std::vector<std::string> lines = {
      "On each real server, run these commands, and add their settings to its boot configuration:"};
  if (balancer.method == "nat") {
    const std::string gateway = gateways.empty() ? "" : gateways.front();
    lines.push_back("  ip route replace default via " + gateway.substr(0, gateway.find('/')));
    return lines;
  }
  if (!is_ipv6) {
    lines.emplace_back(
        "  sysctl -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2");
  }
  std::string interface = "lo";
  if (balancer.method == "tunnel") {
    interface = is_ipv6 ? "ip6tnl0" : "tunl0";
    lines.push_back(base::cat("  modprobe ", is_ipv6 ? "ip6_tunnel" : "ipip", " && ip link set ",
                              interface, " up"));
    if (!is_ipv6) {
      lines.emplace_back(
          "  sysctl -w net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.tunl0.rp_filter=0");
    }
  }
  lines.push_back(base::cat("  ip address add ", balancer.address, is_ipv6 ? "/128" : "/32",
                            " dev ", interface));
  return lines;
}

}  // namespace systole::crmd::services
