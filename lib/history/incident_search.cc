#include "lib/history/incident_search.h"

#include <algorithm>
#include <iterator>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "lib/history/event_order.h"
#include "lib/history/failure_series.h"
#include "lib/history/incident_summary.h"
#include "lib/history/outages.h"

namespace systole::history {
namespace {

/// How far around a period the events of its incidents are looked for.
constexpr Milliseconds kMargin = std::chrono::hours(1);

/// The event since which a service is down after a failure, or in doubt, if that is before `time`.
std::optional<EventId> unresolved_since(const ServiceLog& log, Time time) {
  const InstanceLog& instances = log.instances();
  if (instances.is_up() || instances.last_end().since >= time) return std::nullopt;
  const std::vector<Outage> outages = log.summary().outages;
  if (!outages.empty() && !outages.back().end && !outages.back().planned)
    return outages.back().event;
  return instances.is_unknown() ? std::optional(instances.last_end().event) : std::nullopt;
}

/// The services whose unresolved outage belongs to one of the incidents. An outage that began on an
/// earlier day is left to that day, or each day would read to the end of the history.
std::vector<const ServiceLog*> unresolved_in(const std::vector<Incident>& incidents,
                                             const OutageTracker& tracker, Time time) {
  std::unordered_set<EventId> shown;
  for (const Incident& incident : incidents) {
    shown.insert(EventId());  // A doubt need not have an event.
    for (const Event& event : incident.events) shown.insert(event.id);
    for (const Outage& outage : incident.outages) shown.insert(outage.event);
  }
  std::vector<const ServiceLog*> logs;
  for (const auto& [subject, log] : tracker.services()) {
    const std::optional<EventId> event = unresolved_since(log, time);
    if (event && shown.contains(*event)) logs.push_back(&log);
  }
  return logs;
}

/// Reads on from `from` until the outages of `open`, which are in `tracker`, have ended.
base::Result<void> follow_outages(Source& source, Position from,
                                  std::vector<const ServiceLog*> open, OutageTracker& tracker) {
  Selection selection{.begin = from, .subset = Subset::kSignificant, .limit = kEventsPerRead};
  for (std::size_t reads = 1; !open.empty(); ++reads) {
    auto events = source.events(selection);
    if (!events) return events.error();
    const bool more = events->size() == kEventsPerRead;
    if (more) selection.begin = position_of(events->back()).next();
    put_in_order(*events);
    for (const Event& event : *events) tracker.add(event);
    if (!more) {
      tracker.finish();
      break;
    }
    // This test takes longer with each read, so it follows only every power of two.
    if ((reads & (reads - 1)) != 0) continue;
    std::erase_if(open, [&](const ServiceLog* log) { return !unresolved_since(*log, from.time); });
  }
  return {};
}

bool has_loop_after(const Incident& incident, Time time) {
  return std::ranges::any_of(find_failure_series(incident.events), [&](const FailureSeries& each) {
    return each.is_loop() && incident.events[each.failures.back()].time >= time;
  });
}

/// Reads the days of one query, from the newest to the oldest.
class IncidentSearch {
 public:
  IncidentSearch(Source& source, Position begin, const EventFilter& filter, const Layout& layout)
      : source_(source), begin_(begin), filter_(filter), layout_(layout) {}

  base::Result<std::vector<Incident>> read_day(Range day) {
    const Selection around{.begin = {std::max(day.begin.time - kMargin, kEarliest)},
                           .end = {std::min(day.end.time + kMargin, kLatest)}};
    auto events = read(around);
    if (!events) return events.error();
    OutageTracker tracker(layout_);
    for (const Event& event : *events) tracker.add(event);
    const Loops later = std::exchange(loops_, {});
    std::vector<Incident> incidents = select(std::move(*events), tracker, day, later);
    auto open = unresolved_in(incidents, tracker, around.end.time);
    if (open.empty()) return incidents;
    const auto followed = follow_outages(source_, around.end, std::move(open), tracker);
    events = followed ? read(around) : followed.error();
    if (!events) return events.error();
    return select(std::move(*events), tracker, day, later);
  }

 private:
  /// By resource: the failures since the beginning of a day, of the loops that began before it.
  using Loops = std::map<std::string, Incident::LaterFailures>;

  base::Result<std::vector<Event>> read(const Selection& selection) {
    auto events = source_.events(selection);
    if (!events) return events;
    stored_.clear();
    for (const Event& event : *events) stored_.emplace(event.id, event.time);
    put_in_order(*events);
    return events;
  }

  void count_loops(Incident& incident, Range day, const Loops& later) {
    for (const FailureSeries& series : find_failure_series(incident.events)) {
      const auto count_since = [&](Position position) {
        return static_cast<std::size_t>(std::ranges::count_if(series.failures, [&](std::size_t i) {
          return Position{stored_[incident.events[i].id], incident.events[i].id} >= position;
        }));
      };
      const Event& last = incident.events[series.failures.back()];
      const std::string& resource = last.as<Action>()->resource;
      const std::size_t beyond = count_since(day.end);
      Incident::LaterFailures unread{0, last.time};
      const auto rest = later.find(resource);
      if (beyond > 0 && rest != later.end() && rest->second.count > beyond) {
        unread =
            incident.later_failures[resource] = {rest->second.count - beyond, rest->second.last};
      }
      const std::size_t since = count_since(day.begin);
      if (since > 0 && since < series.failures.size())
        loops_[resource] = {since + unread.count, unread.last};
    }
  }

  bool is_wanted(const Incident& incident, Range day) const {
    const auto any = [&](bool (EventFilter::*about)(const Event&) const) {
      return std::ranges::any_of(incident.events,
                                 [&](const Event& event) { return (filter_.*about)(event); });
    };
    const bool is_earlier = incident.position < day.begin &&
                            !(day.begin == begin_ && has_loop_after(incident, day.begin.time));
    return !is_earlier && incident.position < day.end && any(&EventFilter::about_resource) &&
           any(&EventFilter::about_node);
  }

  std::vector<Incident> select(std::vector<Event> events, const OutageTracker& tracker, Range day,
                               const Loops& later) {
    std::vector<Incident> incidents =
        group_incidents(std::move(events), tracker.outages(), layout_);
    for (Incident& incident : incidents) {
      incident.position = {stored_[incident.id], incident.id};
      count_loops(incident, day, later);
    }
    std::ranges::sort(incidents, {}, &Incident::position);
    std::erase_if(incidents, [&](const Incident& incident) { return !is_wanted(incident, day); });
    for (Incident& incident : incidents) {
      const auto other = [&](const Outage& outage) {
        return !filter_.is_resource(outage.resource);
      };
      if (std::erase_if(incident.outages, other) > 0 || !incident.later_failures.empty())
        incident.summary = summarize(incident, layout_);
    }
    return incidents;
  }

  Source& source_;
  Position begin_;
  const EventFilter& filter_;
  const Layout& layout_;
  /// Corrected times depend on the range that was read, so only the stored ones can divide pages.
  std::unordered_map<EventId, Time> stored_;
  Loops loops_;  ///< of the day that was read last
};

}  // namespace

base::Result<std::vector<Incident>> newest_incidents(Source& source, std::size_t limit, Range range,
                                                     const EventFilter& filter,
                                                     const Layout& layout) {
  IncidentSearch search(source, range.begin, filter, layout);
  std::vector<Incident> found;
  while (limit == 0 || found.size() <= limit) {
    const auto newest = source.events({range.begin, range.end, Subset::kAll, 1, true});
    if (!newest) return newest.error();
    if (newest->empty()) break;
    const Position begin =
        std::max(range.begin, Position{newest->front().time - std::chrono::days(1)});
    auto incidents = search.read_day({begin, position_of(newest->front()).next()});
    if (!incidents) return incidents.error();
    std::move(incidents->rbegin(), incidents->rend(), std::back_inserter(found));
    range.end = begin;
  }
  std::ranges::reverse(found);
  return found;
}

}  // namespace systole::history
