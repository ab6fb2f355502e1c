#include "lib/history/availability.h"

#include <algorithm>
#include <map>
#include <utility>

namespace systole::history {
namespace {

using Subject = std::pair<std::string, bool>;

constexpr std::size_t kPageSize = 10'000;

/// Notes since when each subject is observed: from its first start or promotion if that is its
/// first event, and otherwise from the beginning.
void note_subjects(const Event& event, std::map<Subject, Time>& observed_since) {
  const auto note = [&](const std::string& resource, const Presence& presence) {
    if (presence.active) observed_since.try_emplace({resource, false}, kEarliest);
    if (presence.promoted) observed_since.try_emplace({resource, true}, kEarliest);
  };
  if (const auto* change = event.as<NodeChange>()) {
    for (const HostedResource& hosted : change->resources) note(hosted.id, hosted.presence);
  }
  const auto* action = event.as<Action>();
  if (action == nullptr || action->fence_device) return;
  note(action->resource, action->presence);
  const bool promotes = action->operation == "promote";
  if (!action->failed && (promotes || action->operation == "start")) {
    observed_since.try_emplace({action->resource, promotes}, event.time);
  }
}

void add_outage(Availability& entry, const Outage& outage, Period period) {
  const Time end = std::min(outage.end.value_or(period.end), period.end);
  if (end < period.begin) return;
  const Milliseconds length = std::max(end - std::max(outage.begin, period.begin), Milliseconds{});
  entry.down = entry.down || !outage.end;
  if (outage.planned) {
    entry.planned += length;
    return;
  }
  entry.unplanned += length;
  entry.longest = std::max(entry.longest, length);
  ++entry.outages;
}

}  // namespace

double Availability::ratio() const {
  if (observed <= Milliseconds::zero()) return down ? 0 : 1;
  return 1 - std::min(1.0, static_cast<double>(unplanned.count()) /
                               static_cast<double>(observed.count()));
}

base::Result<std::vector<Availability>> measure_availability(Source& source, Period period,
                                                             const EventFilter& filter) {
  OutageTracker tracker;
  std::map<Subject, Time> observed_since;
  Selection selection{.end = Position{period.end + Milliseconds(1)},
                      .subset = Subset::kSignificant,
                      .limit = kPageSize};
  for (bool more = true; more;) {
    const auto events = source.events(selection);
    if (!events) return events.error();
    for (const Event& event : *events) {
      tracker.add(event);
      note_subjects(event, observed_since);
    }
    more = events->size() == kPageSize;
    if (more) selection.begin = position_of(events->back()).next();
  }
  std::map<Subject, Availability> entries;
  for (const auto& [subject, since] : observed_since) {
    if (!filter.is_resource(subject.first)) continue;
    entries[subject] = {subject.first, subject.second, period.end - std::max(since, period.begin)};
  }
  for (const Outage& outage : tracker.outages()) {
    const auto entry = entries.find({outage.resource, outage.promoted_role});
    if (entry != entries.end() && filter.is_node(outage.node)) {
      add_outage(entry->second, outage, period);
    }
  }
  std::vector<Availability> sorted;
  sorted.reserve(entries.size());
  for (auto& [subject, entry] : entries) sorted.push_back(std::move(entry));
  return sorted;
}

}  // namespace systole::history
