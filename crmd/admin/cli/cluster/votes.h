#pragma once

#include <cstdint>
#include <set>
#include <string_view>

#include "crmd/admin/machines/machine.h"

namespace systole::crmd::cluster_command {

/// The state of Corosync's votequorum in one partition.
struct Votes {
  bool quorate = false;
  std::uint32_t present = 0;
  std::uint32_t needed = 0;  ///< for quorum; with `wait_for_all`, having them may not be enough
  std::set<std::uint32_t> members{};  ///< node ids
};

/// Reads the output of `corosync-quorumtool -s`. Errors: kProtocol if a value is missing.
base::Result<Votes> parse_votes(std::string_view text);

base::Result<Votes> read_votes(machines::Machine& node);

}  // namespace systole::crmd::cluster_command
