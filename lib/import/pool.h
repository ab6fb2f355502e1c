#pragma once

#include <optional>
#include <string>
#include <vector>

#include "lib/import/conversion.h"

/// Virtual services and their real servers, as all three load balancers describe them, and the
/// resource ocf:systole:lvs that they become.
namespace systole::importer {

inline constexpr std::string_view kSchedulers =
    "rr wrr lc wlc lblc lblcr dh sh sed nq fo ovf mh twos";

struct VirtualService {
  /// tcp, udp or sctp. A firewall mark has none.
  std::string protocol = "tcp";
  /// With a firewall mark, only its family counts.
  Address address{};
  int port = 0;
  /// 0 for a service with an address.
  int mark = 0;

  /// As in the parameter `service`.
  std::string text() const;
};

/// One health check of a real server.
struct Check {
  /// The parameter `check`.
  std::string kind = "tcp";
  /// 0 for the port of the real server.
  int port = 0;
  /// The other parameters of the check.
  Parameters options{};
};

struct RealServer {
  /// The line that defines it, without its block.
  Directive origin{};
  Address address{};
  /// 0 for the port of the virtual service.
  int port = 0;
  /// dr, nat or tunnel.
  std::string method = "dr";
  /// The weight, the thresholds, quiescent and the tunnel's parameters.
  Parameters options{};
  /// All must pass. A server without checks is always up.
  std::vector<Check> checks{};
};

struct Pool {
  Directive origin{};
  /// The wish for the id; if it is empty, the first service gives the id.
  std::string name{};
  std::vector<VirtualService> services{};
  /// The parameters that are not of a single server.
  Parameters parameters{};
  std::vector<RealServer> servers{};
  std::vector<RealServer> fallbacks{};
};

/// The directive without its block and its values, which is enough for messages and the report.
Directive origin_of(const Directive& directive);

/// Adds the server to `pool`, within the limits of size. Returns whether the conversion can go on.
bool add_server(Conversion& conversion, Pool& pool, RealServer server);

/// The parameters of `pool`. It fails the conversion where the agent would refuse the pool.
Parameters pool_parameters(Conversion& conversion, const Pool& pool);

/// The resource for `pool`. It reports the pool and its servers as converted.
Primitive pool_resource(Conversion& conversion, const Pool& pool);

/// Whether a node is a real server of `pool` that gets its packets without NAT. If that node had
/// the table while it is the standby, it would balance the forwarded packets again.
bool forwards_to_a_node(Conversion& conversion, const Pool& pool);

/// Adds `pool` to the cluster as a clone, so that a standby director has a checked table, and
/// returns the clone's id.
std::string add_director(Conversion& conversion, const Pool& pool);

/// A word of a check command from the source, in which % is not a placeholder.
std::string without_placeholders(std::string_view word);

/// A check that runs `command`, whose words may have the agent's placeholders.
Check command_check(Conversion& conversion, Words command);
Check ping_check(Conversion& conversion, Duration timeout);
/// A check that asks a name server. `query` are the arguments of dig that name the record.
Check dns_check(Conversion& conversion, const Words& query);

/// An HTTP path with a leading slash, in which spaces and bytes beyond ASCII are percent-encoded.
std::string http_path(std::string_view path);
/// Adds check_host for the value of `directive`, a host name with an optional port.
void add_http_host(Conversion& conversion, const Directive& directive, Check& check);
/// Adds check_expect for the Perl pattern `pattern`, or refuses `directive`.
void add_expectation(Conversion& conversion, const Directive& directive, std::string_view pattern,
                     Check& check);
/// Adds persistent_netmask for the value of `directive`.
void add_persistent_netmask(Conversion& conversion, const Directive& directive, Pool& pool);

}  // namespace systole::importer
