#pragma once

#include <vector>

#include "lib/history/event_filter.h"
#include "lib/history/query.h"

namespace systole::history {

/// The downtime of each resource in `period`, sorted by name. It reads the history from its
/// beginning, because an outage may have begun at any earlier time.
base::Result<std::vector<Availability>> measure_availability(Source& source, Period period,
                                                             const EventFilter& filter);

}  // namespace systole::history
