#pragma once

#include <sys/types.h>

#include "lib/base/hang_detector.h"

namespace systole::process {

/// Reads /proc. The id of a process names its main thread. Without CONFIG_SCHED_INFO in the kernel,
/// the processor time is in ticks and the waiting time is zero.
base::ThreadActivity thread_activity(pid_t thread);

}  // namespace systole::process
