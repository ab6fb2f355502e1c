#pragma once

#include "lib/import/conversion.h"

namespace systole::importer {

/// Converts Piranha's lvs.cf, in its load-balancer or its failover-service mode. Everything that
/// Piranha moves becomes one group, which prefers the primary node.
void convert_piranha(Conversion& conversion, const Source& source);

}  // namespace systole::importer
