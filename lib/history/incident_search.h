#pragma once

#include <cstddef>
#include <vector>

#include "lib/history/event_filter.h"
#include "lib/history/incidents.h"
#include "lib/history/source.h"

namespace systole::history {

inline constexpr std::size_t kEventsPerRead = 2000;

/// The positions that a query asks for.
struct Range {
  Position begin;
  Position end;
};

/// The newest incidents that begin in `range`, ascending, and the loops of failures that continue
/// into it. It stops when it has more than `limit`, unless that is 0. It reads one day at a time,
/// so that a page of a long history is quick and needs little memory.
base::Result<std::vector<Incident>> newest_incidents(Source& source, std::size_t limit, Range range,
                                                     const EventFilter& filter,
                                                     const Layout& layout);

}  // namespace systole::history
