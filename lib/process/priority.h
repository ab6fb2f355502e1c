#pragma once

#include <sys/types.h>

#include "lib/base/result.h"

/// The daemons' priority for the processor and against the OOM killer. Settings of the systemd unit
/// cannot provide it: agents and the services that they start are in the same unit.
///
/// A nice value belongs to a thread, so a process changes its own before it creates threads.
namespace systole::process {

/// Lowers the OOM score adjustment of a process to -900. Where that is not permitted, as in most
/// containers, lowers it to 0 and returns an error. Never raises it.
base::Result<void> protect_from_oom_killer(pid_t pid);

/// Does that for this process, and lowers its nice value to -10. Children inherit both, and find
/// the previous values in their environment. After an error, what was permitted is in effect.
base::Result<void> raise_priority();

/// From now on, spawn() gives programs the values from before raise_priority(), which this process
/// or its parent has called. Does nothing if neither has.
void keep_priority_from_children();

/// Gives the calling process those values; it needs keep_priority_from_children() first. Does not
/// allocate. Returns false, with errno set, if it lacks a descriptor to do so.
bool restore_priority();

}  // namespace systole::process
