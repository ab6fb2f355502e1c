#pragma once

#include <functional>
#include <vector>

#include "lib/history/source.h"

/// Puts events into the order in which they happened, whatever the nodes' clocks said.
///
/// The stored times are those of the DC's clock, so they are out of step wherever the DC has
/// changed or its clock was set. Event::previous and Event::elapsed give the true order and the
/// true distances. Of a series of events that follow each other closely, the last one keeps its
/// time, and the others are moved to fit. Events without these fields come after their causes.
namespace systole::history {

/// Sorts the events and corrects their times, which ascend afterwards.
void put_in_order(std::vector<Event>& events);

/// Calls `take` for the significant events of the whole history, in that order and with those
/// times, without keeping them in memory. Events that seem to lie after `now` are moved back.
base::Result<void> read_in_order(Source& source, Time now,
                                 const std::function<void(const Event&)>& take);

}  // namespace systole::history
