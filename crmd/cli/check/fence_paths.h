#pragma once

#include <string>
#include <vector>

#include "crmd/cli/check/facts.h"

/// How the fencers would fence a node, as far as the configuration tells. A device without a host
/// list counts as able to fence every node, because only the device itself knows better.
namespace systole::crmd::check_command {

/// Devices that must all succeed: one device, or one topology level. They point into the facts.
using FenceRoute = std::vector<const fencing::Device*>;

/// Each other node that has a device for `target`, with that device.
std::vector<std::pair<std::string, const fencing::Device*>> fence_offers(const Facts& facts,
                                                                         const std::string& target);

/// The routes by which other nodes can fence `target`, in the order in which they are tried.
std::vector<FenceRoute> fence_routes(const Facts& facts, const std::string& target);

std::vector<fencing::Level> fence_levels(const Facts& facts, const std::string& target);

/// The nodes that need a fence device: cluster nodes and remote nodes, but no guests.
std::vector<std::string> fence_targets(const Facts& facts);

/// The property stonith-watchdog-timeout, and whether it turns watchdog fencing on.
base::WatchdogTimeout watchdog_property(const Facts& facts);
bool wants_watchdog(const Facts& facts);

/// Why watchdog fencing cannot work in this cluster.
enum class WatchdogObstacle { kNone, kNoSbd, kDisks, kNoDevice, kTwoNode };
WatchdogObstacle watchdog_obstacle(const Facts& facts);

/// How long the fencer waits for a lost node to reset itself.
Milliseconds watchdog_wait(const Facts& facts);

/// The time before a device begins to fence a node, with the agent's own `delay`.
struct FenceDelay {
  Milliseconds least{};
  Milliseconds most{};
};
FenceDelay fence_delay(const fencing::Device& device, const std::string& target);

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
