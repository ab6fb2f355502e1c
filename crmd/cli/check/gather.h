#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crmd/cli/check/facts.h"

namespace systole::crmd::check_command {

/// Where the facts outside the CIB come from.
struct Sources {
  /// The CIB is that of this node's cluster, so this machine's settings belong to it.
  bool local = false;
  /// A cluster has answered the query for the CIB as this user; empty for a file.
  std::string user;
  std::optional<std::string> corosync_conf;
  std::optional<std::string> sbd_config;
  std::optional<std::string> history;
};

/// Adds Corosync's and sbd's settings, agent metadata, enabled units and the history to `facts`.
/// Returns one sentence for each part that could not be checked. It fails only for a file that
/// `sources` names.
base::Result<std::vector<std::string>> gather(const Sources& sources, xml::Element cib,
                                              Facts& facts);

}  // namespace systole::crmd::check_command
