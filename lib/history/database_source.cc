#include "lib/history/database_source.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/history/event_table.h"
#include "lib/history/periods.h"
#include "lib/history/state_table.h"
#include "lib/text/masking.h"
#include "lib/text/time_text.h"

namespace systole::history {

std::optional<Time> DatabaseSource::live_until() const {
  return recording_ ? std::optional(current_time()) : std::nullopt;
}

base::Result<std::vector<Event>> DatabaseSource::events(const Selection& selection) {
  std::vector<Event> events;
  const auto read = database_.transaction([&] {
    scan_records(database_, selection, [&](const Record& record) {
      if (auto event = to_event(record.position, record.body)) events.push_back(std::move(*event));
      return events.size() < selection.limit;
    });
  });
  if (!read) return read.error();
  if (selection.newest) std::ranges::reverse(events);
  return events;
}

base::Result<Coverage> DatabaseSource::coverage() {
  std::vector<Period> periods;
  const auto read = database_.transaction([&] {
    const Time floor = read_floors(database_).events;
    for (const Stream& stream : read_streams(database_, live_until())) {
      periods.push_back({std::max(stream.period.begin, floor), stream.period.end});
    }
  });
  if (!read) return read.error();
  return merged(std::move(periods));
}

base::Result<std::string> DatabaseSource::state_at(Time time) {
  std::optional<xml::Document> cib;
  const auto read = database_.transaction([&] {
    for (const Holding& holding : read_holdings(database_, live_until())) {
      if (time < holding.period.begin || time > holding.period.end) continue;
      cib = restore_state(database_, holding.stream, time);
      if (cib) return;
    }
  });
  if (!read) return read.error();
  if (!cib) {
    return {base::Errc::kNotFound, base::cat("the history has no state of the cluster for ",
                                             text::local_date(time), " ", text::local_clock(time))};
  }
  // Release 0.6 stored the arguments of command lines.
  text::mask_xml(cib->root());
  return cib->compact();
}

}  // namespace systole::history
