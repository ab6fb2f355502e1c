#pragma once

#include <optional>
#include <string>

#include "lib/import/block.h"
#include "lib/import/pool.h"

namespace systole::importer {

/// The settings of checks that ldirectord.cf has both globally and for each virtual service.
struct LdirectordTiming {
  std::optional<Duration> connect_timeout{};
  std::optional<Duration> negotiate_timeout{};
  Duration interval = std::chrono::seconds(10);
  int failures = 1;
};

/// How ldirectord checks the real servers of one virtual service.
struct LdirectordChecks {
  LdirectordTiming timing{};
  std::string type = "negotiate";
  std::string service{};
  bool is_udp = false;
  int port = 0;
  std::string command = "/bin/true";
  std::string method = "GET";
  /// Without a value if the source has none.
  Directive request{};
  Directive receive{};
  const Directive* virtual_host = nullptr;
  /// Where the report says that the check is approximated.
  Directive origin{};
};

/// Takes the directives of checks from `block`, the section of the virtual service of `pool`.
LdirectordChecks read_ldirectord_checks(Conversion& conversion, Block& block, const Pool& pool,
                                        const LdirectordTiming& timing);

/// The check of a server with the port `server_port`. Nothing if the server is always up.
std::optional<Check> ldirectord_check(Conversion& conversion, const LdirectordChecks& checks,
                                      int server_port);

}  // namespace systole::importer
