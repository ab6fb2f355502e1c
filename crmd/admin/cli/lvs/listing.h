#pragma once

#include <string>
#include <vector>

#include "agents/native/lvs/control/report.h"
#include "lib/cli/terminal.h"

namespace systole::crmd::lvs_command {

/// One resource as `systole lvs list` shows it.
struct Listing {
  /// From this node's checker if `running`, otherwise from the configuration.
  lvs::Report report{};
  bool running = false;
  std::string error{};  ///< why the report is incomplete; empty if it is not
};

std::string listing_text(const std::vector<Listing>& listings, const cli::Terminal& terminal);

/// What `systole lvs drain` or `restore` did to one resource.
struct Update {
  std::string resource{};
  bool changed = false;  ///< the configuration had to be changed
  bool applied = false;  ///< this node's director has confirmed the state
  std::uint64_t active_connections = 0;
};

/// The JSON documents that doc/api/commands.md describes.
std::string listing_json(const std::vector<Listing>& listings);
std::string update_json(const ipvs::Endpoint& server, bool drained,
                        const std::vector<Update>& updates);

}  // namespace systole::crmd::lvs_command
