#pragma once

#include <vector>

#include "lib/import/conversion.h"

namespace systole::importer {

/// Converts haresources and ha.cf. Each line becomes a group with the same order of resources.
/// If `sources` has only haresources, ha.cf is read from the same folder.
void convert_heartbeat(Conversion& conversion, const std::vector<Source>& sources);

}  // namespace systole::importer
