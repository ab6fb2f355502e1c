#pragma once

#include "agents/native/lvs/table/config.h"
#include "lib/netlink/ipvs/kernel.h"

namespace systole::lvs {

/// Checks that this node has the programs, files and interface that the configuration names. The
/// error is kUnsupported and names the parameter.
base::Result<void> check_node(const Config& config);

/// Opens the kernel's table, and loads the module ip_vs first if necessary.
base::Result<ipvs::Kernel> load_ipvs();

/// Applies what concerns the whole node: sysctls, timeouts and connection synchronisation.
base::Result<void> set_up_node(ipvs::Kernel& kernel, const Config& config);

}  // namespace systole::lvs
