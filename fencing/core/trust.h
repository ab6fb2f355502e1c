#pragma once

#include <string>
#include <vector>

#include "fencing/core/state.h"

namespace systole::fencing {

/// A device counts only while its answers agree with the membership.
///
/// A node that has just lost power stays a member until Corosync misses it, so "off" for a member
/// proves nothing yet. The fencer therefore sends that answer to the group. If the target replies,
/// it was running, and all fencers distrust the device for that target until it reports it as on.

/// A guest that migrates can have a level with one device for each host. All but one report it as
/// off, and rightly so.
bool is_one_of_several_hosts(const State& state, const Device& device, const std::string& target);

/// Whether the device must report `target` as on while that runs.
bool can_be_compared(const State& state, const Device& device, const std::string& target);

/// Call it with the final result of each run of the action status.
void note_status(Context& context, const Run& run, const ActionResult& result);

void on_power_message(Context& context, NodeNumber sender, const PowerMessage& message);

/// Why the device must not fence `target`; null if it may.
const DeviceFault* distrust_of(const LocalDevice& local, const std::string& target);

/// The same for all devices of the operation's current route. A level that cannot succeed must not
/// begin, because its first outlet could stop the node without anybody taking over.
const DeviceFault* distrust_of_route(const State& state, const Operation& operation);

/// The faults of this node's devices and of its own watchdog.
std::vector<DeviceFault> known_faults(const State& state);

}  // namespace systole::fencing
