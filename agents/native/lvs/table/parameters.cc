#include "agents/native/lvs/table/parameters.h"

#include <algorithm>
#include <array>

namespace systole::lvs {
namespace {

using enum native::Type;

constexpr std::array<std::string_view, 7> kServerOptions = {
    "method",          "tunnel_type",     "tunnel_port", "weight",
    "upper_threshold", "lower_threshold", "quiescent"};

template <std::size_t kCount>
constexpr auto all_reloadable(std::array<native::Parameter, kCount> table) {
  for (native::Parameter& parameter : table) parameter.reloadable = true;
  return table;
}

constexpr auto kParameterTable = all_reloadable(std::to_array<native::Parameter>({
    {.name = "service",
     .required = true,
     .unique_group = "service",
     .summary = "Virtual services",
     .description =
         "One or more virtual services that share the real servers: ADDRESS:PORT for TCP, "
         "udp/ADDRESS:PORT, sctp/ADDRESS:PORT, fwmark/MARK, or fwmark6/MARK for IPv6. Write an "
         "IPv6 address in brackets. Port 0 means all ports and requires the parameter persistent."},
    {.name = "real_servers",
     .summary = "Real servers",
     .description =
         "The real servers as ADDRESS or ADDRESS:PORT. Each may be followed by NAME=VALUE words "
         "that override method, weight, the thresholds, quiescent, reentry or a check parameter "
         "for that server. Example: 192.0.2.11 weight=2 192.0.2.12"},
    {.name = "method",
     .type = kSelect,
     .default_value = "dr",
     .choices = "dr nat tunnel",
     .summary = "Forwarding method",
     .description = "How packets reach a real server: direct routing, NAT or a tunnel."},
    {.name = "tunnel_type",
     .type = kSelect,
     .default_value = "ipip",
     .choices = "ipip gue gre",
     .summary = "Tunnel type",
     .description = "The encapsulation for method=tunnel."},
    {.name = "tunnel_port",
     .type = kInteger,
     .minimum = 1,
     .maximum = 65535,
     .summary = "Tunnel port",
     .description = "The UDP port of the real server for tunnel_type=gue."},
    {.name = "weight",
     .type = kInteger,
     .default_value = "1",
     .maximum = 65535,
     .summary = "Weight",
     .description = "The capacity of a real server relative to the others, from 0 to 65535."},
    {.name = "upper_threshold",
     .type = kInteger,
     .default_value = "0",
     .summary = "Connection limit",
     .description = "A real server with this many connections gets no new ones. 0 means no limit."},
    {.name = "lower_threshold",
     .type = kInteger,
     .default_value = "0",
     .summary = "End of the connection limit",
     .description = "A server that reached upper_threshold gets new connections again below this "
                    "number. 0 means three quarters of upper_threshold."},
    {.name = "scheduler",
     .type = kSelect,
     .default_value = "wlc",
     .choices = "rr wrr lc wlc lblc lblcr dh sh sed nq fo ovf mh twos",
     .summary = "Scheduler",
     .description = "The kernel's algorithm that chooses a real server for a new connection."},
    {.name = "scheduler_flags",
     .summary = "Scheduler flags",
     .description =
         "Any of sh-fallback, sh-port, mh-fallback, mh-port, flag-1, flag-2 and flag-3."},
    {.name = "one_packet",
     .type = kBoolean,
     .default_value = "false",
     .summary = "Schedule each datagram",
     .description = "Choose a real server for each datagram of a UDP or firewall mark service."},
    {.name = "persistent",
     .type = kDuration,
     .default_value = "0",
     .summary = "Persistence time",
     .description = "Send a client to the same real server until it has been idle for this time. 0 "
                    "turns persistence off."},
    {.name = "persistent_netmask",
     .summary = "Persistence netmask",
     .description = "Clients in one network of this prefix length or netmask go to the same real "
                    "server. By default each address is one client."},
    {.name = "persistence_engine",
     .type = kSelect,
     .default_value = "none",
     .choices = "none sip",
     .summary = "Persistence engine",
     .description =
         "With sip, persistence follows the SIP Call-ID instead of the client's address."},
    {.name = "quiescent",
     .type = kBoolean,
     .default_value = "false",
     .summary = "Keep failed servers with weight 0",
     .description = "Set the weight of a failed real server to 0, which keeps its connections, "
                    "instead of removing it from the table."},
    {.name = "fallback",
     .summary = "Fallback servers",
     .description = "The servers that get new connections while no real server is usable, in the "
                    "form of real_servers. They are not checked."},
    {.name = "min_weight",
     .type = kInteger,
     .default_value = "1",
     .minimum = 1,
     .summary = "Weight below which the fallback is used",
     .description = "The fallback servers replace the real servers while the sum of the usable "
                    "real servers' weights is less than this."},
    {.name = "drained",
     .summary = "Drained servers",
     .description = "Servers, as ADDRESS or ADDRESS:PORT, that keep their connections and get no "
                    "new ones. 'systole lvs drain' and 'systole lvs restore' edit this list."},
    {.name = "check",
     .type = kSelect,
     .default_value = "tcp",
     .choices = "tcp udp http https command none",
     .summary = "Kind of health check",
     .description =
         "How the real servers are checked. A UDP or SCTP service must set this or check_port."},
    {.name = "check_interval",
     .type = kDuration,
     .default_value = "5s",
     .minimum = 10,
     .summary = "Check interval",
     .description = "The time from the start of one check of a server to the start of the next."},
    {.name = "check_timeout",
     .type = kDuration,
     .default_value = "3s",
     .minimum = 10,
     .summary = "Check timeout",
     .description = "A check fails if it takes longer than this."},
    {.name = "check_fall",
     .type = kInteger,
     .default_value = "1",
     .minimum = 1,
     .maximum = 1000,
     .summary = "Failures until a server is down",
     .description = "A real server is down after this many consecutive failed checks."},
    {.name = "check_rise",
     .type = kInteger,
     .default_value = "1",
     .minimum = 1,
     .maximum = 1000,
     .summary = "Passes until a server is up",
     .description = "A failed real server is up again after this many consecutive passed checks."},
    {.name = "reentry",
     .type = kDuration,
     .default_value = "0",
     .summary = "Re-entry time",
     .description =
         "A failed real server must pass every check for this time before it is used again."},
    {.name = "check_address",
     .summary = "Address to check",
     .description = "The address to check, if it is not the real server's."},
    {.name = "check_port",
     .type = kInteger,
     .minimum = 1,
     .maximum = 65535,
     .summary = "Port to check",
     .description = "The port to check, if it is not the real server's."},
    {.name = "check_send",
     .summary = "Request of a TCP or UDP check",
     .description = "The bytes to send. \\r, \\n, \\t, \\\\ and \\xHH are escapes."},
    {.name = "check_expect",
     .summary = "Expected answer",
     .description = "An extended regular expression that must match the server's answer, the body "
                    "of an HTTP response, or the output of the command."},
    {.name = "check_path",
     .default_value = "/",
     .summary = "HTTP path",
     .description = "The path and query of an HTTP request."},
    {.name = "check_host",
     .summary = "HTTP host name",
     .description =
         "The name for the Host header, for TLS server name indication and for check_verify."},
    {.name = "check_method",
     .type = kSelect,
     .default_value = "GET",
     .choices = "GET HEAD",
     .summary = "HTTP method",
     .description = "The method of an HTTP request."},
    {.name = "check_status",
     .default_value = "200-399",
     .summary = "Accepted HTTP status codes",
     .description = "Status codes and ranges, such as '200 401-403'. Redirects are not followed."},
    {.name = "check_verify",
     .type = kBoolean,
     .default_value = "false",
     .summary = "Verify the certificate",
     .description = "An HTTPS check fails unless the server's certificate is valid for check_host, "
                    "or for the server's address if check_host is not set."},
    {.name = "check_ca_file",
     .summary = "Trusted certificates",
     .description =
         "A PEM file that replaces the system's certificate authorities for check_verify."},
    {.name = "check_command",
     .summary = "Check command",
     .description = "For check=command: the absolute path of a program and its arguments. It runs "
                    "as root without a shell, and exit status 0 means up. %h and %p are the real "
                    "server's address and port, %V and %P the virtual service's address (or mark) "
                    "and port, and %% is a percent sign."},
    {.name = "sync_interface",
     .summary = "Interface for connection synchronisation",
     .description =
         "Exchange the state of connections with the other directors on this interface, so that "
         "connections survive a takeover. This applies to all virtual services of the node."},
    {.name = "sync_id",
     .type = kInteger,
     .default_value = "0",
     .maximum = 255,
     .summary = "Synchronisation ID",
     .description = "From 0 to 255. Each cluster on a network needs its own ID; 0 accepts all."},
    {.name = "sync_group",
     .default_value = "224.0.0.81:8848",
     .summary = "Synchronisation multicast group",
     .description = "The multicast address and UDP port for connection synchronisation."},
    {.name = "tcp_timeout",
     .type = kDuration,
     .summary = "Idle time of TCP connections",
     .description =
         "How long an idle TCP connection stays in the table. This applies to the whole node."},
    {.name = "tcpfin_timeout",
     .type = kDuration,
     .summary = "Idle time of closing TCP connections",
     .description = "How long a TCP connection stays in the table after a FIN. This applies to the "
                    "whole node."},
    {.name = "udp_timeout",
     .type = kDuration,
     .summary = "Idle time of UDP flows",
     .description =
         "How long an idle UDP flow stays in the table. This applies to the whole node."},
    {.name = "set_sysctls",
     .type = kBoolean,
     .default_value = "true",
     .summary = "Set kernel parameters",
     .description = "Turn on net.ipv4.vs.expire_nodest_conn, net.ipv4.vs.expire_quiescent_template "
                    "and, for NAT, IP forwarding. They stay on after the resource has stopped."},
}));

}  // namespace

std::span<const native::Parameter> parameter_table() {
  return kParameterTable;
}

const native::Parameter* find_parameter(std::string_view name) {
  const auto found = std::ranges::find(kParameterTable, name, &native::Parameter::name);
  return found == kParameterTable.end() ? nullptr : &*found;
}

Scope scope_of(std::string_view name) {
  if (std::ranges::find(kServerOptions, name) != kServerOptions.end()) return Scope::kServer;
  const bool is_of_check = name.starts_with("check") || name == "reentry";
  return is_of_check && find_parameter(name) != nullptr ? Scope::kCheck : Scope::kResource;
}

}  // namespace systole::lvs
