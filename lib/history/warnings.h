#pragma once

#include <string>
#include <vector>

#include "lib/history/incidents.h"
#include "lib/history/source.h"

namespace systole::history {

/// Sets Incident::warnings to the network's trouble before the loss of a node, and to the
/// impairments of a node before any failure there. `incidents` are ascending.
base::Result<void> add_warnings(Source& source, std::vector<Incident>& incidents);

/// "link 0 of node2 had been down for 3 d 4 h". Empty without warnings.
std::string warnings_text(const Incident& incident);

}  // namespace systole::history
