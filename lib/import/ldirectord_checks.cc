#include "lib/import/ldirectord_checks.h"

#include <array>

#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/import/patterns.h"

namespace systole::importer {
namespace {

using base::cat;

struct KnownService {
  std::string_view name;
  /// The virtual port for which it is the default; 0 for none.
  int port;
  /// The pattern of the greeting that such a server sends.
  std::string_view greeting = {};
};

constexpr auto kKnownServices = std::to_array<KnownService>({
    {"none", 0},
    {"simpletcp", 0},
    {"ftp", 21, "^220"},
    {"smtp", 25, "^220"},
    {"dns", 53},
    {"http", 80},
    {"pop", 110, "^\\+OK"},
    {"nntp", 119, "^20[01]"},
    {"imap", 143, "^\\* OK"},
    {"ldap", 389},
    {"https", 443},
    {"submission", 587, "^220"},
    {"ldaps", 636},
    {"imaps", 993},
    {"pops", 995},
    {"oracle", 1521},
    {"radius", 1812},
    {"http_proxy", 3128},
    {"mysql", 3306},
    {"sip", 5060},
    {"pgsql", 5432},
});

const KnownService& known_service(std::string_view name) {
  for (const KnownService& service : kKnownServices) {
    if (service.name == name) return service;
  }
  return kKnownServices.front();
}

std::string read_service(Block& block, int virtual_port) {
  std::string names;
  std::string_view by_port = "none";
  for (const KnownService& service : kKnownServices) {
    names += cat(service.name, " ");
    if (service.port != 0 && service.port == virtual_port) by_port = service.name;
  }
  return block.choice("service", "parameter check", names).value_or(std::string(by_port));
}

std::string read_check_type(Conversion& conversion, Block& block) {
  const Directive* type = block.take("checktype", "parameter check");
  if (type == nullptr) return "negotiate";
  std::string name = base::to_lower(type->value());
  if (base::parse_integer<unsigned>(name)) {
    conversion.note(*type, Outcome::kApproximated, "every check negotiates");
    return "negotiate";
  }
  if (!is_one_of(name, "connect negotiate ping on off external external-perl")) {
    conversion.expected(*type,
                        "connect, negotiate, ping, on, off, external, external-perl or a number");
  }
  return name;
}

/// ldirectord puts a slash before every request, and removes it for other protocols than HTTP.
std::string_view plain_request(const LdirectordChecks& checks) {
  const std::string_view request = checks.request.value();
  return request.substr(request.starts_with('/') ? 1 : 0);
}

Check ldirectord_http_check(Conversion& conversion, const LdirectordChecks& checks) {
  Check check{.kind = checks.service};
  std::string_view path = checks.request.value();
  if (const std::size_t scheme = path.find("://"); scheme <= 5) {
    conversion.note(checks.request, Outcome::kApproximated,
                    "the check asks the real server, not the host in the URL");
    path.remove_prefix(std::min(path.find('/', scheme + 3), path.size()));
  }
  // ldirectord follows a redirect. The agent does not, so it accepts one if no body must match.
  const bool has_body = !checks.receive.value().empty() && checks.method == "GET";
  check.options = {{"check_path", http_path(path)},
                   {"check_status", has_body ? "200-299" : "200-399"}};
  if (checks.method == "HEAD") check.options.emplace_back("check_method", "HEAD");
  if (checks.virtual_host != nullptr) add_http_host(conversion, *checks.virtual_host, check);
  if (has_body) {
    add_expectation(conversion, checks.receive, checks.receive.value(), check);
  } else if (!checks.receive.value().empty()) {
    conversion.note(checks.receive, Outcome::kDropped, "the response to HEAD has no body");
  }
  return check;
}

Check negotiating_check(Conversion& conversion, const LdirectordChecks& checks) {
  if (is_one_of(checks.service, "http https")) return ldirectord_http_check(conversion, checks);
  Check check{.kind = checks.is_udp || checks.service == "radius" ? "udp" : "tcp"};
  const std::string request(plain_request(checks));
  if (checks.service == "simpletcp") {
    const std::string bytes = join_fields(split_fields(request, "\\n"), "\n");
    if (!bytes.empty()) check.options.emplace_back("check_send", escaped_bytes(bytes));
    add_expectation(conversion, checks.receive, checks.receive.value(), check);
    return check;
  }
  if (checks.service == "dns") {
    conversion.note(checks.origin, Outcome::kApproximated, "dig makes the DNS query");
    check = dns_check(conversion,
                      {checks.is_udp ? "+notcp" : "+tcp", "+short",
                       Address::parse(request) ? "-x" : "-q", request.empty() ? "." : request});
    add_expectation(conversion, checks.receive, checks.receive.value(), check);
    return check;
  }
  const std::string_view greeting = known_service(checks.service).greeting;
  if (!greeting.empty()) check.options.emplace_back("check_expect", greeting);
  conversion.note(checks.origin, Outcome::kApproximated,
                  cat("the ", checks.service, " check only ",
                      greeting.empty() ? "tests the port" : "reads the server's greeting",
                      "; use check=command for a full test"));
  for (const Directive* unused : {&checks.request, &checks.receive}) {
    if (unused->keyword != "request" && unused->keyword != "receive") continue;
    conversion.note(*unused, Outcome::kDropped, "the check does not speak this protocol");
  }
  return check;
}

}  // namespace

LdirectordChecks read_ldirectord_checks(Conversion& conversion, Block& block, const Pool& pool,
                                        const LdirectordTiming& timing) {
  const VirtualService& service = pool.services.front();
  LdirectordChecks checks{.timing = timing,
                          .type = read_check_type(conversion, block),
                          .service = read_service(block, service.port),
                          .is_udp = service.protocol == "udp",
                          .origin = pool.origin};
  for (const Directive* given : block.take_all("service")) checks.origin = origin_of(*given);
  checks.port = block.number("checkport", "parameter check_port", {1, 65535}).value_or(0);
  checks.command = block.text("checkcommand", "parameter check_command").value_or(checks.command);
  checks.method = block.choice("httpmethod", "parameter check_method", "GET HEAD").value_or("GET");
  if (const auto* given = block.take("request", "request of the check")) checks.request = *given;
  if (const auto* given = block.take("receive", "parameter check_expect")) checks.receive = *given;
  checks.virtual_host = block.take("virtualhost", "parameter check_host");
  if (checks.type != "negotiate" || checks.service == "none") {
    for (const Directive* unused : block.take_all("request receive virtualhost httpmethod")) {
      conversion.note(*unused, Outcome::kDropped,
                      checks.type == "negotiate"
                          ? "no server is checked, as in ldirectord, because the service is none "
                            "or unknown for this port; add a line such as service=http"
                          : "only a negotiating check uses it");
    }
  }
  return checks;
}

std::optional<Check> ldirectord_check(Conversion& conversion, const LdirectordChecks& checks,
                                      int server_port) {
  const bool negotiates = checks.type == "negotiate";
  if (is_one_of(checks.type, "on off") || (negotiates && checks.service == "none")) return {};
  const LdirectordTiming& timing = checks.timing;
  const Duration timeout =
      negotiates
          ? timing.negotiate_timeout.value_or(timing.connect_timeout.value_or(Duration(30000)))
          : timing.connect_timeout.value_or(timing.negotiate_timeout.value_or(Duration(5000)));
  Check check;
  if (negotiates) {
    check = negotiating_check(conversion, checks);
  } else if (checks.type == "ping" || (checks.type == "connect" && checks.is_udp)) {
    check = ping_check(conversion, timeout);
  } else if (checks.type != "connect") {
    Words command = {without_placeholders(checks.command), "%V", "%P", "%h", "%p"};
    if (checks.type == "external-perl") command.insert(command.begin(), {"/usr/bin/perl", "--"});
    check = command_check(conversion, command);
  }
  check.port = checks.port;
  if (check.port == 0 && server_port == 0) check.port = known_service(checks.service).port;
  check.options.insert(check.options.end(),
                       {{"check_interval", base::cib_duration(timing.interval)},
                        {"check_timeout", base::cib_duration(timeout)},
                        {"check_fall", cat(timing.failures)}});
  return check;
}

}  // namespace systole::importer
