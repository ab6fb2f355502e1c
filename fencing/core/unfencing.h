#pragma once

#include <optional>
#include <string>

#include "fencing/core/state.h"

/// Unfencing with the device parameters that the DC will record.
///
/// The DC records digests of the parameters that its plan saw. A fencer gets the configuration from
/// its own controller and the request from the fencers' group, in either order. The request
/// therefore names the version of the configuration (FenceOrder::configuration). A fencer that has
/// not read that version waits for it, and one whose device has changed since refuses the attempt.
/// So does one whose configuration has diverged, which only the digest of the parameters shows.
namespace systole::fencing {

/// The configuration that the core has now is that of this version of the CIB.
void on_version_read(Context& context, const ConfigurationVersion& version,
                     const std::string& digest);

/// Whether this fencer has yet to read the configuration that `order` names.
bool lags_behind(const State& state, const FenceOrder& order);

/// The definition of `local` to use for `order`; nothing if it is not that of the named version.
std::optional<Device> device_for(const State& state, const LocalDevice& local,
                                 const FenceOrder& order);

/// The agent of an unfencing runs on its target. If that node is lost, the agent goes on,
/// and can give the disks back after a fencing has taken them. Every fencer therefore notes when an
/// attempt to unfence begins, and forgets it when its executor reports the result.
void note_unfencing(Context& context, const Operation& operation);
void forget_unfencing(State& state, const Operation& operation);

/// Call it for a run that has succeeded. If an unfencing with the same device may have outlasted
/// it, this schedules the run again for the time after that unfencing's timeout, and returns true.
bool repeat_after_unfencing(Context& context, const Run& run);

}  // namespace systole::fencing
