#include "lib/history/query.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <functional>
#include <iterator>
#include <utility>

#include "lib/base/strings.h"
#include "lib/history/availability.h"
#include "lib/history/event_filter.h"
#include "lib/history/event_text.h"
#include "lib/history/incident_search.h"
#include "lib/history/incident_summary.h"
#include "lib/history/periods.h"
#include "lib/history/warnings.h"

namespace systole::history {
namespace {

constexpr std::array<std::string_view, 4> kViewNames = {"incidents", "events", "changes",
                                                        "availability"};

/// Drops the oldest entries beyond the limit, and returns the cursor for them.
template <typename Entry>
std::optional<Position> cut_page(std::vector<Entry>& entries, std::size_t limit, auto position) {
  if (limit == 0 || entries.size() <= limit) return std::nullopt;
  entries.erase(entries.begin(), entries.end() - static_cast<std::ptrdiff_t>(limit));
  return std::invoke(position, entries.front());
}

base::Result<std::vector<Event>> newest_events(Source& source, const Query& query, Range range,
                                               const EventFilter& filter) {
  Selection selection{range.begin, range.end,
                      query.view == View::kChanges ? Subset::kConfiguration : Subset::kAll,
                      kEventsPerRead, true};
  std::vector<Event> found;
  while (query.limit == 0 || found.size() <= query.limit) {
    auto events = source.events(selection);
    if (!events) return events.error();
    if (events->empty()) break;
    selection.end = position_of(events->front());
    std::copy_if(std::make_move_iterator(events->rbegin()), std::make_move_iterator(events->rend()),
                 std::back_inserter(found), std::cref(filter));
    if (events->size() < kEventsPerRead) break;
  }
  std::ranges::reverse(found);
  return found;
}

base::Result<void> fill(Report& report, Source& source, const Query& query, Time now) {
  const EventFilter filter(source, query.resource, query.node);
  Range range{{query.since.value_or(kEarliest)},
              {query.until ? *query.until + Milliseconds(1) : kLatest}};
  if (query.cursor) range.end = std::min(range.end, *query.cursor);
  if (query.view == View::kAvailability) {
    const Time begin = std::max(report.period.begin, report.recorded_since.value_or(kEarliest));
    auto entries = measure_availability(
        source, {std::min(begin, report.period.end), report.period.end}, now, filter);
    if (!entries) return entries.error();
    report.availability = std::move(*entries);
  } else if (query.view == View::kIncidents) {
    const Layout layout(source);
    auto incidents = newest_incidents(source, query.limit, range, filter, layout);
    if (!incidents) return incidents.error();
    report.incidents = std::move(*incidents);
    report.next = cut_page(report.incidents, query.limit, &Incident::position);
    if (auto added = add_warnings(source, report.incidents); !added) return added;
    for (Incident& incident : report.incidents) {
      if (!incident.warnings.empty()) incident.summary = summarize(incident, layout);
    }
  } else {
    auto events = newest_events(source, query, range, filter);
    if (!events) return events.error();
    report.events = std::move(*events);
    report.next = cut_page(report.events, query.limit, position_of);
  }
  // A mistyped name must not look like a resource that never had a problem.
  if (!filter.unknown().empty() && report.incidents.empty() && report.events.empty() &&
      (report.availability.empty() || !query.node.empty())) {
    return {base::Errc::kNotFound, base::cat("there is no ", filter.unknown(),
                                             " in the cluster or in this part of its history")};
  }
  return {};
}

}  // namespace

std::string_view view_name(View view) {
  return kViewNames[static_cast<std::size_t>(view)];
}

std::optional<View> view_named(std::string_view name) {
  const auto* found = std::ranges::find(kViewNames, name);
  if (found == kViewNames.end()) return std::nullopt;
  return static_cast<View>(found - kViewNames.begin());
}

base::Result<Report> run_query(Source& source, const Query& query, Time now) {
  const auto coverage = source.coverage();
  if (!coverage) return coverage.error();
  Report report{.view = query.view};
  if (!coverage->empty()) {
    report.recorded_since = coverage->front().begin;
    report.recorded_until = coverage->back().end;
  }
  Period& period = report.period;
  period.end = std::min({query.until.value_or(now), now, query.cursor ? query.cursor->time : now});
  period.begin = std::min(query.since.value_or(report.recorded_since.value_or(now)), period.end);
  if (auto filled = fill(report, source, query, now); !filled) return filled.error();
  if (report.next) period.begin = std::min(report.next->time, period.end);
  // The time before the history began is no gap in it.
  const Time first = report.recorded_since.value_or(period.end);
  report.gaps = uncovered({std::max(period.begin, first), period.end}, *coverage, kShortestGap);
  return report;
}

std::string cursor_text(const Position& position) {
  return base::cat(position.time.time_since_epoch().count(), "-", id_text(position.id));
}

base::Result<Position> parse_cursor(std::string_view text) {
  const std::size_t dash = text.find('-');
  const auto time = base::parse_integer<std::int64_t>(text.substr(0, dash));
  const std::string_view digits = dash == std::string_view::npos ? "" : text.substr(dash + 1);
  std::uint64_t id = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), id, 16);
  if (!time || Time(Milliseconds(*time)) > kLatest || error != std::errc() ||
      end != digits.data() + digits.size()) {
    return {base::Errc::kInvalidArgument, base::cat("'", text, "' is not a cursor of the history")};
  }
  return Position{Time(Milliseconds(*time)), EventId(id)};
}

}  // namespace systole::history
