#pragma once

#include "lib/import/conversion.h"

namespace systole::importer {

/// Adds the fence device of a line `stonith TYPE FILE` or `stonith_host NODE TYPE VALUES...`. The
/// device keeps its plugin from cluster-glue. No message shows any of the values.
void add_fence_device(Conversion& conversion, const Directive& line);

}  // namespace systole::importer
