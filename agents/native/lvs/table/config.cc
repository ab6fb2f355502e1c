#include "agents/native/lvs/table/config.h"

#include <algorithm>
#include <bit>
#include <set>

#include "agents/native/lvs/table/check_reader.h"
#include "agents/native/lvs/table/drain_list.h"
#include "agents/native/lvs/table/option_reader.h"
#include "agents/native/lvs/table/parameters.h"
#include "agents/native/lvs/table/words.h"
#include "lib/base/strings.h"

namespace systole::lvs {
namespace {

using base::cat;

/// Services times servers. Each check needs two timers, and the event loop has 65,536.
constexpr std::size_t kMostEntries = 20000;
constexpr std::size_t kLongestInterfaceName = 15;

/// One server of `real_servers` or `fallback`, with the words that follow it.
struct ServerEntry {
  ipvs::Endpoint endpoint{};
  Parameters options{};
  /// The options of each check. A second `check=` word begins the second check, and so on.
  std::vector<Parameters> checks = std::vector<Parameters>(1);
};

struct ServerList {
  std::string_view parameter;
  std::vector<ServerEntry> entries{};
};

void add_option(const OptionReader& in, ServerList& list, std::string_view word) {
  const std::size_t equals = word.find('=');
  const std::string name(word.substr(0, equals));
  if (list.entries.empty()) {
    return in.fail(list.parameter, cat("has ", in_quotes(word), " before the first server"));
  }
  ServerEntry& entry = list.entries.back();
  const Scope scope = scope_of(name);
  if (scope == Scope::kResource || (scope == Scope::kCheck && list.parameter == "fallback")) {
    return in.reject(list.parameter, name, cat("an option of server ", to_string(entry.endpoint)));
  }
  if (name == "check" && entry.checks.back().contains(name)) entry.checks.emplace_back();
  Parameters& options = scope == Scope::kCheck ? entry.checks.back() : entry.options;
  if (!options.emplace(name, word.substr(equals + 1)).second) {
    in.fail(list.parameter, cat("sets ", name, " twice for ", to_string(entry.endpoint)));
  }
}

ServerList read_server_list(const OptionReader& in, std::string_view parameter) {
  ServerList list{parameter};
  const auto words = split_words(in.text(parameter), kListSeparators);
  if (!words) {
    in.fail(parameter, "has a quote that is not closed");
    return list;
  }
  for (const std::string& word : *words) {
    if (word.find('=') != std::string::npos) {
      add_option(in, list, word);
    } else if (const auto endpoint = ipvs::parse_endpoint(word)) {
      list.entries.push_back({.endpoint = *endpoint});
    } else {
      in.reject(parameter, word, "an IP address with an optional port, or NAME=VALUE");
    }
  }
  return list;
}

ipvs::Destination read_forwarding(const OptionReader& in) {
  ipvs::Destination destination;
  const std::string_view method = in.text("method");
  const std::string_view tunnel = in.text("tunnel_type");
  const std::uint32_t tunnel_port = in.number("tunnel_port");
  if (method == "nat") destination.method = ipvs::Method::kNat;
  if (method == "tunnel") {
    destination.method = ipvs::Method::kTunnel;
    if (tunnel == "gre") destination.tunnel_type = ipvs::TunnelType::kGre;
    if (tunnel == "gue") {
      destination.tunnel_type = ipvs::TunnelType::kGue;
      destination.tunnel_port = tunnel_port;
      if (tunnel_port == 0) in.fail("tunnel_port", "is required for tunnel_type=gue");
    }
  }
  destination.weight = in.number("weight");
  destination.upper_threshold = in.number("upper_threshold");
  destination.lower_threshold = in.number("lower_threshold");
  return destination;
}

/// Rejects what the kernel would refuse, or accept and never deliver.
void validate_destination(const OptionReader& in, std::string_view parameter,
                          const ipvs::ServiceId& service, const ipvs::Destination& destination) {
  const ipvs::Endpoint& server = destination.endpoint;
  const std::string pair = cat(to_string(server), " for ", to_string(service));
  if (std::ranges::all_of(server.address.bytes(), [](std::uint8_t byte) { return byte == 0; })) {
    in.reject(parameter, server.address.text(), "the address of a server");
  }
  if (server.address.family() != service.endpoint.address.family()) {
    if (destination.method != ipvs::Method::kTunnel) {
      in.fail(parameter, cat("has ", pair, "; another address family requires method=tunnel"));
    }
    if (in.is_set("sync_interface")) {
      in.fail("sync_interface",
              cat("cannot be used with a server of another address family: ", pair));
    }
  }
  if (destination.method != ipvs::Method::kNat && service.mark == 0 &&
      server.port != service.endpoint.port) {
    in.fail(parameter,
            cat("has ", pair,
                "; another port requires method=nat (to check another port, set check_port)"));
  }
}

std::vector<RealServer> read_servers(const OptionReader& resource, const ServerList& list,
                                     const ipvs::ServiceId& service, const DrainList& drained) {
  std::vector<RealServer> servers;
  std::set<ipvs::Endpoint> seen;
  for (const ServerEntry& entry : list.entries) {
    const std::string place = cat("after ", to_string(entry.endpoint), " in ", list.parameter);
    const OptionReader in = resource.with_options(entry.options, place);
    RealServer server{.destination = read_forwarding(in), .quiescent = in.boolean("quiescent")};
    ipvs::Endpoint& endpoint = server.destination.endpoint;
    endpoint = entry.endpoint;
    if (endpoint.port == 0) endpoint.port = service.endpoint.port;
    if (server.destination.lower_threshold > server.destination.upper_threshold) {
      in.fail("lower_threshold", "must not be greater than upper_threshold");
    }
    validate_destination(in, list.parameter, service, server.destination);
    if (!seen.insert(endpoint).second) {
      in.fail(list.parameter, cat("lists ", to_string(endpoint), " twice"));
    }
    server.drained =
        std::ranges::any_of(drained, [&](const auto& item) { return covers(item, endpoint); });
    for (const Parameters& options : entry.checks) {
      if (list.parameter == "fallback") break;
      auto check = read_check(resource.with_options(options, place), service, endpoint);
      if (check) server.checks.push_back(*std::move(check));
    }
    if (in.failed()) break;
    servers.push_back(std::move(server));
  }
  return servers;
}

std::uint8_t read_scheduler_flags(const OptionReader& in, std::string_view scheduler) {
  std::uint8_t flags = 0;
  const bool hashes = scheduler == "sh" || scheduler == "mh";
  for (const std::string_view word : base::split(in.text("scheduler_flags"), kListSeparators)) {
    if (word == "flag-1" || (hashes && word == cat(scheduler, "-fallback"))) {
      flags |= 1;
    } else if (word == "flag-2" || (hashes && word == cat(scheduler, "-port"))) {
      flags |= 2;
    } else if (word == "flag-3") {
      flags |= 4;
    } else {
      in.reject("scheduler_flags", word, cat("a flag of scheduler ", scheduler));
    }
  }
  return flags;
}

std::uint8_t read_persistent_prefix(const OptionReader& in, const netlink::IpAddress& service) {
  if (!in.is_set("persistent_netmask")) return service.bits();
  const std::string_view text = in.text("persistent_netmask");
  int prefix = base::parse_integer<int>(text).value_or(-1);
  if (const auto mask = netlink::IpAddress::parse(text);
      mask && !mask->is_ipv6() && !service.is_ipv6()) {
    std::uint32_t value = 0;
    for (const std::uint8_t byte : mask->bytes()) value = value << 8 | byte;
    if (std::countl_one(value) == std::popcount(value)) prefix = std::popcount(value);
  }
  if (prefix < (service.is_ipv6() ? 1 : 0) || prefix > service.bits()) {
    in.reject("persistent_netmask", text, cat("a prefix length or netmask for ", service.text()));
  }
  return prefix;
}

ipvs::Service read_service_options(const OptionReader& in, const ipvs::ServiceId& id) {
  ipvs::Service service{.id = id, .scheduler = std::string(in.text("scheduler"))};
  service.scheduler_flags = read_scheduler_flags(in, service.scheduler);
  service.one_packet =
      in.boolean("one_packet") && (id.protocol == ipvs::Protocol::kUdp || id.mark != 0);
  service.persistent_seconds = in.seconds("persistent");
  service.persistent_prefix = read_persistent_prefix(in, id.endpoint.address);
  if (in.text("persistence_engine") == "sip") service.persistence_engine = "sip";
  if (id.mark == 0 && id.endpoint.port == 0 && service.persistent_seconds == 0) {
    in.fail("persistent", cat("is required for ", to_string(id), ", which covers all ports"));
  }
  return service;
}

std::vector<ipvs::ServiceId> read_service_ids(const OptionReader& in) {
  std::vector<ipvs::ServiceId> ids;
  std::set<ipvs::ServiceId> seen;
  for (const std::string_view word : base::split(in.text("service"), kListSeparators)) {
    const auto id = ipvs::parse_service_id(word);
    if (!id) {
      in.reject("service", word,
                "ADDRESS:PORT, udp/ADDRESS:PORT, sctp/ADDRESS:PORT or fwmark/MARK");
    } else if (!seen.insert(*id).second) {
      in.fail("service", cat("lists ", to_string(*id), " twice"));
    } else {
      ids.push_back(*id);
    }
  }
  if (ids.empty()) in.fail("service", "is required, for example service=192.0.2.1:80");
  return ids;
}

std::optional<ipvs::SyncSettings> read_sync(const OptionReader& in) {
  ipvs::SyncSettings sync{.nic = std::string(base::trim(in.text("sync_interface"))),
                          .id = in.number("sync_id")};
  if (sync.nic.size() > kLongestInterfaceName || sync.nic.find_first_of("/ \t") != sync.nic.npos) {
    in.reject("sync_interface", sync.nic, "the name of an interface");
  }
  sync.group = ipvs::parse_endpoint(base::trim(in.text("sync_group"))).value_or(ipvs::Endpoint{});
  const std::uint8_t first = sync.group.address.bytes()[0];
  const bool is_multicast = sync.group.address.is_ipv6() ? first == 0xff : (first & 0xf0) == 0xe0;
  if (!is_multicast || sync.group.port == 0) {
    in.reject("sync_group", in.text("sync_group"), "a multicast address with a port");
  }
  return sync.nic.empty() ? std::nullopt : std::optional(sync);
}

std::size_t entry_count(const ServerList& list) {
  std::size_t count = 0;
  for (const ServerEntry& entry : list.entries) count += entry.checks.size();
  return count;
}

}  // namespace

base::Result<Config> read_config(const Parameters& parameters) {
  std::optional<base::Error> error;
  const OptionReader in(parameters, error);
  const std::vector<ipvs::ServiceId> ids = read_service_ids(in);
  const ServerList servers = read_server_list(in, "real_servers");
  const ServerList fallbacks = read_server_list(in, "fallback");
  if (ids.size() * (entry_count(servers) + entry_count(fallbacks)) > kMostEntries) {
    in.fail("real_servers", cat("has more than ", kMostEntries,
                                " servers and checks over all services; use several resources"));
  }
  const auto drained = parse_drain_list(in.text("drained"));
  if (!drained) error = error.value_or(drained.error());
  // A default that every server overrides is still wrong, and would break the next server.
  for (const native::Parameter& parameter : parameter_table()) in.text(parameter.name);
  validate_check_values(in);

  Config config{.sync = read_sync(in),
                .timeouts = {in.seconds("tcp_timeout"), in.seconds("tcpfin_timeout"),
                             in.seconds("udp_timeout")},
                .set_sysctls = in.boolean("set_sysctls")};
  for (const ipvs::ServiceId& id : ids) {
    if (error) break;
    config.services.push_back({.service = read_service_options(in, id),
                               .servers = read_servers(in, servers, id, *drained),
                               .fallbacks = read_servers(in, fallbacks, id, *drained),
                               .min_weight = in.number("min_weight")});
  }
  if (error) return *error;
  return config;
}

}  // namespace systole::lvs
