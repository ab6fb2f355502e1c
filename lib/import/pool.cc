#include "lib/import/pool.h"

#include <algorithm>
#include <set>

#include "lib/base/strings.h"
#include "lib/import/patterns.h"
#include "lib/import/resources.h"

namespace systole::importer {
namespace {

using base::cat;

/// The agent's limit for services times checks.
constexpr std::size_t kMostEntries = 20000;
/// Linux does not start a program with a longer variable in its environment.
constexpr std::size_t kLongestParameter = 130000;

/// A server as the parameter real_servers lists it.
struct ServerWords {
  std::string endpoint{};
  Parameters options{};
  std::vector<Parameters> checks{};
};

bool has_parameter(const Parameters& parameters, std::string_view name) {
  return std::any_of(parameters.begin(), parameters.end(),
                     [&](const auto& pair) { return pair.first == name; });
}

/// The port to write after the address of `server`; 0 for none.
int forwarding_port(Conversion& conversion, const Pool& pool, const RealServer& server) {
  const bool differs = std::any_of(pool.services.begin(), pool.services.end(), [&](const auto& to) {
    return to.mark == 0 && to.port != server.port;
  });
  if (server.method == "nat" || server.port == 0 || !differs) return server.port;
  conversion.note(server.origin, Outcome::kApproximated,
                  "only NAT can change the port, so the server gets the virtual service's port");
  return 0;
}

Parameters check_words(Conversion& conversion, const Pool& pool, const RealServer& server,
                       const Check& check, int forwarded_to) {
  Parameters words = {{"check", check.kind}};
  const int port = check.port != 0 ? check.port : server.port;
  const bool has_ports = std::all_of(pool.services.begin(), pool.services.end(),
                                     [](const VirtualService& to) { return to.port != 0; });
  if (port == 0 && !has_ports && !is_one_of(check.kind, "command none")) {
    conversion.expected(server.origin, "a port for the health check of this server");
  }
  if (port != 0 && port != forwarded_to) words.emplace_back("check_port", cat(port));
  words.insert(words.end(), check.options.begin(), check.options.end());
  return words;
}

std::vector<ServerWords> server_words(Conversion& conversion, const Pool& pool,
                                      const std::vector<RealServer>& servers) {
  std::vector<ServerWords> list;
  std::set<std::pair<const VirtualService*, std::string>> seen;
  for (const RealServer& server : servers) {
    const int port = forwarding_port(conversion, pool, server);
    ServerWords words{port == 0 ? server.address.text() : server.address.with_port(port),
                      {{"method", server.method}}};
    if (server.address.bytes == Address().bytes) {
      conversion.expected(server.origin, "the address of a server");
    }
    for (const VirtualService& service : pool.services) {
      if (!seen.emplace(&service, server.address.with_port(port == 0 ? service.port : port))
               .second) {
        conversion.fail(server.origin.place,
                        cat("the server ", words.endpoint, " is defined twice"));
      }
      if (service.address.is_ipv6 != server.address.is_ipv6 &&
          (server.method != "tunnel" || has_parameter(pool.parameters, "sync_interface"))) {
        conversion.fail(server.origin.place,
                        "a server of another address family than its virtual service needs a "
                        "tunnel, and cannot be combined with connection synchronization");
      }
    }
    words.options.insert(words.options.end(), server.options.begin(), server.options.end());
    for (const Check& check : server.checks) {
      words.checks.push_back(check_words(conversion, pool, server, check, port));
    }
    list.push_back(std::move(words));
  }
  return list;
}

/// Moves the options that all of `lists` share to `common`, except for those named in `kept`.
void hoist(const std::vector<Parameters*>& lists, std::string_view kept, Parameters& common) {
  if (lists.empty()) return;
  for (const auto& option : Parameters(*lists.front())) {
    const bool is_shared = std::all_of(lists.begin(), lists.end(), [&](const Parameters* list) {
      return std::find(list->begin(), list->end(), option) != list->end();
    });
    if (!is_shared || is_one_of(option.first, kept)) continue;
    common.push_back(option);
    for (Parameters* list : lists) std::erase(*list, option);
  }
}

std::string server_list(const std::vector<ServerWords>& servers) {
  Words words;
  const auto add = [&](const Parameters& options) {
    for (const auto& [name, value] : options) words.push_back(cat(name, "=", quoted_word(value)));
  };
  for (const ServerWords& server : servers) {
    words.push_back(server.endpoint);
    add(server.options);
    for (const Parameters& check : server.checks) add(check);
  }
  return base::join(words, " ");
}

/// Moves what all servers share to the parameters of the resource, which is easier to read.
void hoist_common_options(std::vector<ServerWords>& servers, Parameters& common) {
  std::vector<Parameters*> options;
  std::vector<Parameters*> checks;
  for (ServerWords& server : servers) {
    if (server.checks.empty()) server.checks.push_back({{"check", "none"}});
    options.push_back(&server.options);
    for (Parameters& check : server.checks) checks.push_back(&check);
  }
  // The fallback servers would inherit these.
  hoist(options, "weight upper_threshold lower_threshold tunnel_type tunnel_port", common);
  // The word check= separates the checks of a server that has several.
  hoist(checks, checks.size() > servers.size() ? "check" : "", common);
}

}  // namespace

std::string VirtualService::text() const {
  if (mark != 0) return cat(address.is_ipv6 ? "fwmark6/" : "fwmark/", mark);
  return cat(protocol == "tcp" ? "" : protocol + "/", address.with_port(port));
}

Directive origin_of(const Directive& directive) {
  return {directive.place, directive.keyword};
}

bool add_server(Conversion& conversion, Pool& pool, RealServer server) {
  std::size_t bytes = 256;
  for (const Check& check : server.checks) {
    for (const auto& [name, value] : check.options) bytes += name.size() + value.size();
  }
  const Place place = server.origin.place;
  pool.servers.push_back(std::move(server));
  if (pool.servers.size() * pool.services.size() > kMostEntries) {
    conversion.fail(place, "the pool is too large; it has more than 20000 entries");
  }
  return conversion.spend(place, bytes + 64 * pool.services.size());
}

Parameters pool_parameters(Conversion& conversion, const Pool& pool) {
  Words services;
  for (const VirtualService& service : pool.services) {
    services.push_back(service.text());
    if (service.mark == 0 && service.port == 0 && !has_parameter(pool.parameters, "persistent")) {
      conversion.fail(pool.origin.place, "a virtual service for all ports must be persistent");
    }
  }
  std::vector<ServerWords> servers = server_words(conversion, pool, pool.servers);
  Parameters common;
  hoist_common_options(servers, common);
  std::size_t entries = pool.fallbacks.size();
  for (const ServerWords& server : servers) entries += server.checks.size();
  const std::string list = server_list(servers);
  Parameters parameters = {{"service", base::join(services, " ")}};
  if (entries * services.size() > kMostEntries ||
      std::max(list.size(), parameters.front().second.size()) > kLongestParameter) {
    conversion.fail(pool.origin.place, "the pool is too large for one resource; split it");
  }
  if (!list.empty()) parameters.emplace_back("real_servers", list);
  if (!pool.fallbacks.empty()) {
    parameters.emplace_back("fallback",
                            server_list(server_words(conversion, pool, pool.fallbacks)));
  }
  parameters.insert(parameters.end(), pool.parameters.begin(), pool.parameters.end());
  parameters.insert(parameters.end(), common.begin(), common.end());
  return parameters;
}

Primitive pool_resource(Conversion& conversion, const Pool& pool) {
  if (conversion.failed()) return {};
  const Place place = pool.origin.place;
  const std::string name = pool.name.empty() ? pool.services.front().text() : pool.name;
  Primitive resource{.id = conversion.new_id(place, "lvs-" + name),
                     .agent = "ocf:systole:lvs",
                     .parameters = pool_parameters(conversion, pool),
                     .timeout = std::chrono::seconds(60)};
  for (const VirtualService& service : pool.services) {
    conversion.claim(place, "the virtual service " + service.text());
    if (service.mark == 0) continue;
    conversion.leave_work("Keep the firewall rules that set the marks of the virtual services.");
  }
  conversion.note(pool.origin, Outcome::kConverted, "resource " + resource.id);
  for (const RealServer& server : pool.servers) {
    conversion.note(server.origin, Outcome::kConverted, "real server of " + resource.id);
  }
  return resource;
}

bool forwards_to_a_node(Conversion& conversion, const Pool& pool) {
  return std::any_of(pool.servers.begin(), pool.servers.end(), [&](const RealServer& server) {
    return server.method != "nat" && conversion.is_own_address(server.address);
  });
}

std::string add_director(Conversion& conversion, const Pool& pool) {
  const bool uses_only_nat =
      std::all_of(pool.servers.begin(), pool.servers.end(),
                  [](const RealServer& server) { return server.method == "nat"; });
  if (!uses_only_nat) {
    conversion.leave_work(cat(
        forwards_to_a_node(conversion, pool) ? "A director is also a real server. The standby"
                                             : "If a director is also a real server, the standby",
        " would balance forwarded packets again. Keep the firewall marks that prevent this, or "
        "move each resource ocf:systole:lvs from its clone into the group of its address."));
  }
  return add_clone(conversion, pool.origin.place, pool_resource(conversion, pool));
}

std::string without_placeholders(std::string_view word) {
  return join_fields(split_fields(word, "%"), "%%");
}

Check command_check(Conversion& conversion, Words command) {
  conversion.leave_work(
      "Make sure that every node has the programs that the parameter "
      "check_command names; a director does not start without them.");
  // The agent wants an absolute path. nice searches PATH and, unlike env, reads no assignments.
  if (!command.front().starts_with('/')) {
    command.insert(command.begin(), {"/usr/bin/nice", "-n0", "--"});
  }
  return {.kind = "command", .options = {{"check_command", command_line(command)}}};
}

Check ping_check(Conversion& conversion, Duration timeout) {
  conversion.leave_work("Install ping (package iputils-ping) on every node.");
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(timeout).count();
  return command_check(conversion, {"/bin/ping", "-n", "-c", "1", "-W", cat(seconds), "%h"});
}

Check dns_check(Conversion& conversion, const Words& query) {
  conversion.leave_work("Install dig (package bind9-dnsutils) on every node.");
  Words command = {"/usr/bin/dig", "+tries=1", "@%h", "-p", "%p"};
  for (const std::string& word : query) command.push_back(without_placeholders(word));
  return command_check(conversion, command);
}

std::string http_path(std::string_view path) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string encoded = path.starts_with('/') ? "" : "/";
  for (const char c : path) {
    const auto byte = static_cast<unsigned char>(c);
    encoded +=
        byte > ' ' && byte <= '~' ? cat(c) : cat('%', kDigits[byte / 16], kDigits[byte % 16]);
  }
  return encoded;
}

void add_http_host(Conversion& conversion, const Directive& directive, Check& check) {
  const std::string_view value = directive.value();
  const std::string_view host = value.substr(0, value.find(':'));
  if (!is_made_of(host, ".-_")) return conversion.expected(directive, "a host name");
  if (host != value) {
    conversion.note(directive, Outcome::kApproximated, "check_host cannot include the port");
  }
  check.options.emplace_back("check_host", host);
}

void add_expectation(Conversion& conversion, const Directive& directive, std::string_view pattern,
                     Check& check) {
  const std::optional<std::string> posix = posix_pattern(pattern);
  if (!posix) {
    conversion.refuse_unless_lenient(
        directive, "the pattern cannot be written as a POSIX extended regular expression");
  } else if (!posix->empty()) {
    check.options.emplace_back("check_expect", *posix);
  }
}

void add_persistent_netmask(Conversion& conversion, const Directive& directive, Pool& pool) {
  if (pool.services.empty()) return;
  for (const VirtualService& service : pool.services) {
    const int length = service.address.prefix_length(directive.value()).value_or(-1);
    if (length < (service.address.is_ipv6 ? 1 : 0)) {
      return conversion.expected_or_ignored(directive, "a netmask or a prefix length");
    }
  }
  pool.parameters.emplace_back("persistent_netmask", directive.value());
}

}  // namespace systole::importer
