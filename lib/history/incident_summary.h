#pragma once

#include <string>

#include "lib/history/incidents.h"

namespace systole::history {

/// Incident::summary: the causes, the fencing, what became of the resources, the longest outage,
/// and the warnings. It stays short however many resources are involved.
std::string summarize(const Incident& incident, const Layout& layout);

}  // namespace systole::history
