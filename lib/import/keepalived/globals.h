#pragma once

#include <string>
#include <vector>

#include "lib/import/block.h"

namespace systole::importer {

/// What global_defs gives to the rest of a keepalived.conf.
struct KeepalivedGlobals {
  std::string router_id{};
  /// Who runs a script that names no user; empty for root.
  std::string script_user{};
  bool names_script_user = false;
  /// The line lvs_sync_daemon, if there is one.
  const Directive* sync_daemon = nullptr;
  /// The timeouts of connections, as parameters of each director.
  Parameters lvs_timeouts{};
};

/// A script and who runs it.
struct KeepalivedScript {
  Words command{};
  /// Empty for root.
  std::string user{};

  /// The command, after runuser if it has a user.
  Words as_user() const;
};

/// Takes global_defs from `top`, the directives of the file.
KeepalivedGlobals read_keepalived_globals(Conversion& conversion, Block& top);

/// The parameters for connection synchronization of the line `lvs_sync_daemon`. `router_ids` are
/// the virtual_router_id of the instances by name.
Parameters sync_parameters(Conversion& conversion, const Directive& line,
                           const std::map<std::string, int>& router_ids);

/// An address. keepalived accepts and ignores a prefix length after any address.
std::optional<Address> keepalived_address(std::string_view text);
/// The address or known host name that is the value of `line`. Nothing if it is wrong.
std::optional<Address> address_or_ignored(Conversion& conversion, const Directive& line);

/// Reads the values `"COMMAND" [USER [GROUP]]`. `user` is a directive that overrides the user.
KeepalivedScript read_keepalived_script(Conversion& conversion, const Directive& line,
                                        const KeepalivedGlobals& globals,
                                        const Directive* user = nullptr);

}  // namespace systole::importer
