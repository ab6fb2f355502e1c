#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "agents/native/lvs/table/config.h"

namespace systole::lvs {

/// The parameter `drained`. An entry with port 0 stands for every port of its address. An entry
/// may match no server, so that a drained server can be removed from the configuration.
using DrainList = std::vector<ipvs::Endpoint>;

base::Result<DrainList> parse_drain_list(std::string_view text);
std::string format_drain_list(const DrainList& list);

/// Whether the entry of a drain list applies to `server`.
bool covers(const ipvs::Endpoint& entry, const ipvs::Endpoint& server);

/// The real and fallback servers of all services to which `entry` applies, sorted and unique.
std::vector<ipvs::Endpoint> servers_covered(const Config& config, const ipvs::Endpoint& entry);

DrainList with_drained(DrainList list, const ipvs::Endpoint& entry);
/// If one port of a wholly drained address is restored, the other ports in `config` stay drained.
DrainList with_restored(DrainList list, const ipvs::Endpoint& entry, const Config& config);

}  // namespace systole::lvs
