#pragma once

#include <string>
#include <vector>

#include "crmd/admin/cli/check/facts.h"

/// What several rules need to know about fencing.
namespace systole::crmd::check_command {

using facts::fence_delay;
using facts::FenceDelay;
using facts::FenceRoute;

/// The routes by which other nodes can fence `target`, in the order in which they are tried.
std::vector<FenceRoute> fence_routes(const Facts& facts, const std::string& target);

/// The nodes that need a fence device: cluster nodes and remote nodes, but no guests.
std::vector<std::string> fence_targets(const Facts& facts);

/// The property stonith-watchdog-timeout, and whether it turns watchdog fencing on.
base::WatchdogTimeout watchdog_property(const Facts& facts);
bool wants_watchdog(const Facts& facts);

/// How long the fencer waits for a lost node to reset itself.
Milliseconds watchdog_wait(const Facts& facts);

/// A parameter of the device as a duration; zero if it is none.
Milliseconds duration_parameter(const fencing::Device& device, std::string_view name);

/// priority-fencing-delay, or zero if it cannot take effect because no resource has a priority.
Milliseconds priority_delay(const Facts& facts);

/// The action that the device is asked for, and its timeout.
fencing::Action fence_action(const Facts& facts, const fencing::Device& device);
Milliseconds fence_timeout(const Facts& facts, const fencing::Device& device);

bool is_sbd_device(const fencing::Device& device);
/// The longest msgwait of the sbd disks; zero if none was read.
Milliseconds sbd_msgwait(const Facts& facts);

}  // namespace systole::crmd::check_command
