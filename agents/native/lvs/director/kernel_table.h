#pragma once

#include "agents/native/lvs/control/report.h"
#include "agents/native/lvs/table/config.h"
#include "agents/native/lvs/table/health.h"
#include "lib/netlink/ipvs/kernel.h"

namespace systole::lvs {

/// Reads the kernel's entries for the services of `config`, and changes those that differ from what
/// the configuration and the health ask for. Other services are left alone. One failed change does
/// not prevent the others; the result is the first error.
base::Result<void> reconcile_kernel(ipvs::Kernel& kernel, const Config& config,
                                    const HealthMap& health);

base::Result<KernelTable> read_kernel_table(ipvs::Kernel& kernel, const Config& config);

/// What to do with a synchronisation daemon that runs with other settings.
enum class OtherSync { kKeep, kReplace };

/// Makes sure that both synchronisation daemons run. Every director sends and receives all the
/// time, so no role has to change at a takeover, and a director that returns catches up.
base::Result<void> ensure_sync(ipvs::Kernel& kernel, const ipvs::SyncSettings& settings,
                               OtherSync other);

}  // namespace systole::lvs
