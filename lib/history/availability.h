#pragma once

#include <vector>

#include "lib/history/event_filter.h"
#include "lib/history/layout.h"
#include "lib/history/outages.h"
#include "lib/history/query.h"

namespace systole::history {

/// Shorter interruptions are restarts of a controller, during which nothing is decided.
inline constexpr Milliseconds kShortestGap = std::chrono::seconds(1);

/// Gives `tracker` the events and the gaps of the whole history. An outage may have begun at any
/// earlier time, and later events may show that a service was down. Returns the gaps.
base::Result<Coverage> track_history(Source& source, Time now, OutageTracker& tracker);

/// The downtime of each resource and group in `period`, sorted by name.
base::Result<std::vector<Availability>> measure_availability(Source& source, Period period,
                                                             Time now, const EventFilter& filter);

}  // namespace systole::history
