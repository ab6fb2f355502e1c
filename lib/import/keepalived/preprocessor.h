#pragma once

#include <string>
#include <vector>

#include "lib/import/conversion.h"

namespace systole::importer {

/// The lines of a keepalived.conf as the node `node` sees them: without comments, and with
/// includes, @ conditions, $ parameters, ~SEQ and ~LST expanded. It reports those directives.
/// If `node` is empty, a condition fails the conversion.
std::vector<Line> preprocess_keepalived(Conversion& conversion, const Source& source,
                                        const std::string& node);

}  // namespace systole::importer
