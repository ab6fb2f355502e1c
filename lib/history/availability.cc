#include "lib/history/availability.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <utility>

#include "lib/history/event_order.h"
#include "lib/history/periods.h"
#include "lib/xml/document.h"

namespace systole::history {
namespace {

/// What one row of the report is made of. The periods may overlap.
struct Times {
  std::vector<Period> configured;
  std::vector<Period> outages;  ///< the unplanned ones, with the unknown time in them
  std::vector<Period> unplanned;
  std::vector<Period> planned;
  std::vector<Period> unknown;
  bool down = false;
};

void add_service(Times& times, const ServiceLog& log, Period period, const EventFilter& filter) {
  const Period known{std::max(log.instances().known_since().value_or(kLatest), period.begin),
                     period.end};
  if (known.end < known.begin) return;
  const ServiceLog::Summary summary = log.summary();
  const auto append = [](std::vector<Period>& to, const std::vector<Period>& more) {
    to.insert(to.end(), more.begin(), more.end());
  };
  append(times.configured, uncovered(known, merged(summary.deleted), {}));
  if (known.begin == known.end && !summary.is_deleted()) times.configured.push_back(known);
  append(times.unknown, without(summary.unknown, merged(summary.deleted)));
  for (const Outage& outage : summary.outages) {
    const Time end = outage.end.value_or(kLatest);
    if (end < period.begin || outage.begin > period.end || !filter.is_node(outage.node)) continue;
    times.down = times.down || end > period.end;
    const Period part{std::max(outage.begin, period.begin), std::min(end, period.end)};
    if (!outage.planned) times.outages.push_back(part);
    append(outage.planned ? times.planned : times.unplanned, uncovered(part, summary.unknown, {}));
  }
}

/// Time in a gap is unknown, even if an outage began before it and ended after it.
void sum_up(Availability& entry, Times times, const Coverage& gaps) {
  const Coverage configured = merged(std::move(times.configured));
  const Coverage recorded = without(configured, gaps);
  const Coverage not_failed = without(recorded, merged(std::move(times.unplanned)));
  const Coverage failed = without(recorded, not_failed);
  const Coverage not_down = without(not_failed, merged(std::move(times.planned)));
  const Coverage up = without(not_down, merged(std::move(times.unknown)));
  entry.unplanned = total_length(failed);
  entry.planned = total_length(not_failed) - total_length(not_down);
  entry.observed = total_length(up) + entry.planned + entry.unplanned;
  entry.unknown = total_length(configured) - entry.observed;
  entry.down = times.down;
  for (const Period& outage : merged(std::move(times.outages))) {
    ++entry.outages;
    entry.longest = std::max(
        entry.longest, outage.end - outage.begin - total_length(uncovered(outage, failed, {})));
  }
}

/// The first event that was stored after `gap`, with its stored time.
std::optional<Position> first_event_after(Source& source, const Period& gap) {
  const auto events =
      source.events({.begin = {gap.end, {}}, .subset = Subset::kSignificant, .limit = 1});
  if (!events || events->empty()) return std::nullopt;
  return position_of(events->front());
}

}  // namespace

double Availability::ratio() const {
  if (observed <= Milliseconds::zero()) return down || unknown > Milliseconds::zero() ? 0 : 1;
  return 1 - std::min(1.0, static_cast<double>(unplanned.count()) /
                               static_cast<double>(observed.count()));
}

base::Result<Coverage> track_history(Source& source, Time now, OutageTracker& tracker) {
  const auto coverage = source.coverage();
  if (!coverage) return coverage.error();
  const Coverage gaps = coverage->empty()
                            ? Coverage()
                            : uncovered({coverage->front().begin, now}, *coverage, kShortestGap);
  Coverage moved = gaps;
  auto gap = gaps.begin();
  Time chain_broken_at = kEarliest;
  bool has_read_all = false;
  std::optional<Position> resumption;
  const auto look_ahead = [&] {
    if (gap != gaps.end()) resumption = first_event_after(source, *gap);
  };
  look_ahead();
  Time last_time = kEarliest;
  const auto pass_gaps = [&](Time time, EventId id) {
    for (; gap != gaps.end(); ++gap, look_ahead()) {
      Period period = *gap;
      // A clock that is set back moves the earlier events back. The gap must move with them, or its
      // state would undo the events that follow it.
      if (resumption && resumption->id == id && time < gap->end - kShortestGap) {
        const Milliseconds shift = resumption->time - time;
        period = {std::max(gap->begin - shift, last_time), std::max(gap->end - shift, last_time)};
        moved[static_cast<std::size_t>(gap - gaps.begin())] = period;
      } else if (gap->end >= time) {
        break;
      }
      // A clock that was set makes gaps too, but they hide no event.
      if (chain_broken_at < period.begin) continue;
      // A controller that has hung resumes its recording with an outdated state. If no event and no
      // gap follows, the newest state tells what it has missed.
      const Time newest = coverage->back().end;
      const bool is_last = std::next(gap) == gaps.end() || std::next(gap)->begin >= newest;
      const Time state_time = has_read_all && is_last ? std::max(gap->end, newest) : gap->end;
      auto cib = xml::Document::parse(source.state_at(state_time).value_or(""));
      if (!cib && state_time != gap->end) {
        cib = xml::Document::parse(source.state_at(gap->end).value_or(""));
      }
      tracker.add_gap(period, cib ? cib->root() : xml::Element());
    }
  };
  EventId last;
  EventId before_last;
  const auto read = read_in_order(source, now, [&](const Event& event) {
    // No event is linked to a decision or a fencing, so the next one has the same link.
    const bool follows =
        event.previous != EventId() && (event.previous == last || event.previous == before_last);
    // The link of a fencing can be older still, so within a gap the next event decides.
    if (event.as<Fencing>() == nullptr || gap == gaps.end() || event.time > gap->end) {
      if (last != EventId() && !follows) chain_broken_at = event.time;
      before_last = event.previous;
      last = event.id;
    }
    pass_gaps(event.time, event.id);
    tracker.add(event);
    last_time = event.time;
  });
  if (!read) return read.error();
  chain_broken_at = now;
  has_read_all = true;
  pass_gaps(now, {});
  tracker.finish();
  return merged(std::move(moved));
}

base::Result<std::vector<Availability>> measure_availability(Source& source, Period period,
                                                             Time now, const EventFilter& filter) {
  const Layout layout(source);
  OutageTracker tracker(layout);
  const auto gaps = track_history(source, now, tracker);
  if (!gaps) return gaps.error();
  if (const Coverage coverage = source.coverage().value_or({}); !coverage.empty()) {
    const auto newest = xml::Document::parse(source.state_at(coverage.back().end).value_or(""));
    if (newest) tracker.add_quiet(newest->root());
  }
  std::map<std::string, std::string, std::less<>> group_of;
  for (const auto& [group, members] : layout.groups()) {
    for (const std::string& member : members) group_of.emplace(member, group);
  }
  std::map<OutageTracker::Subject, Times> rows;
  for (const auto& [subject, log] : tracker.services()) {
    if (filter.is_resource(subject.first)) add_service(rows[subject], log, period, filter);
    // Each instance of a globally unique clone is a service of its own, so it is not found here.
    const auto group = group_of.find(subject.first);
    if (group != group_of.end() && filter.is_resource(group->second)) {
      add_service(rows[{group->second, subject.second}], log, period, filter);
    }
  }
  std::vector<Availability> entries;
  for (auto& [subject, times] : rows) {
    if (times.configured.empty()) continue;
    Availability& entry = entries.emplace_back(Availability{subject.first, subject.second});
    const auto group = layout.groups().find(subject.first);
    if (group != layout.groups().end()) entry.members = group->second;
    sum_up(entry, std::move(times), *gaps);
  }
  return entries;
}

}  // namespace systole::history
