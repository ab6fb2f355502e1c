#pragma once

#include <string>
#include <vector>

#include "crmd/facts/fence_routes.h"

namespace systole::crmd::fences {

/// Stores what the commands have measured in the profiles of the devices (fencing/core/profile.h).
/// These functions take a `<configuration>` and the names of its cluster nodes.

/// Whether the device had an answer time `before`, and is unchanged. A repeated command must change
/// nothing, even if the device is slow at that moment.
bool is_measured_already(xml::Element before, xml::Element configuration,
                         const std::string& device);

/// A stored time is replaced only by one that is more than twice as long. `measured` is zero if the
/// device was not asked. A slow device also gets time for its monitor.
void store_answer_time(xml::Element configuration, const std::vector<std::string>& nodes,
                       const std::string& device, base::Milliseconds measured);

/// `measured` is how long a fencing of `target` took. A stored time only grows.
void store_power_off_time(xml::Element configuration, const std::vector<std::string>& nodes,
                          const std::string& target, base::Milliseconds measured);

/// Empty unless the devices make the turns of a split longer than they are configured.
std::vector<std::string> warnings_about_turns(const facts::FenceRoutes& routes);

}  // namespace systole::crmd::fences
