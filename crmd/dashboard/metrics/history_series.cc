#include "crmd/dashboard/metrics/history_series.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <unordered_map>
#include <utility>
#include <vector>

#include "crmd/facts/near_misses.h"
#include "lib/history/cancelled_fencing.h"
#include "lib/history/event_order.h"
#include "lib/history/incidents.h"
#include "lib/history/outages.h"

namespace systole::crmd::dashboard {
namespace {

using history::Event;
using history::Position;
using history::Time;

constexpr std::array<std::int64_t, 12> kDurationBounds = {10,   50,   100,   250,   500,   1000,
                                                          2500, 5000, 10000, 30000, 60000, 300000};
constexpr std::array<std::int64_t, 10> kPlanningBounds = {1,   5,   10,  25,   50,
                                                          100, 250, 500, 1000, 5000};
constexpr std::array<std::string_view, 4> kPhaseNames = {"detect", "decide", "fence", "start"};
constexpr std::array kInterlockEvents = {
    std::pair{history::Notice::Kind::kInterlockRefusal, "refusal"},
    std::pair{history::Notice::Kind::kInterlockWarning, "warning"},
    std::pair{history::Notice::Kind::kClaimReleased, "release"}};

/// How late an event may arrive, through a peer or from a node whose clock is behind.
constexpr std::chrono::minutes kLateness{5};
/// How long events are kept to explain an outage that begins later.
constexpr std::chrono::minutes kContext{30};
constexpr std::size_t kMaxRecentEvents = 20000;
constexpr std::size_t kEventsPerPage = 2000;

}  // namespace

HistorySeries::HistorySeries(Time start)
    : reread_from_(start),
      failovers_(kDurationBounds),
      phases_{failovers_, failovers_, failovers_, failovers_},
      plans_(kPlanningBounds),
      fence_tests_(start) {
  // Prometheus sees the first increase of a counter only if it has seen the 0 before.
  for (const char* name : {"demote", "monitor", "promote", "start", "stop"}) operation(name);
  for (const auto& [kind, name] : kInterlockEvents) notices_[kind] = 0;
  for (const char* action : {"off", "on", "reboot"}) {
    for (const bool succeeded : {false, true}) fencings_[{action, succeeded}] = 0;
  }
}

base::Result<void> HistorySeries::read(history::Source& source, Time now) {
  const auto coverage = source.coverage();
  if (!coverage) return coverage.error();
  const Time recorded = coverage->empty() ? reread_from_ : std::min(coverage->back().end, now);
  history::Selection selection{.begin = {reread_from_}, .limit = kEventsPerPage};
  for (bool more = true; more;) {
    auto events = source.events(selection);
    if (!events) return events.error();
    more = events->size() == kEventsPerPage;
    if (more) selection.begin = position_of(events->back()).next();
    const std::size_t before = counted_.size();
    for (Event& event : *events) {
      const Position position = position_of(event);
      if (!counted_.insert(position).second) continue;
      count(event);
      recent_.emplace(position, std::move(event));
    }
    if (counted_.size() != before) count_failovers();
    const Time reached = more ? std::min(selection.begin.time, recorded) : recorded;
    reread_from_ = std::max(reread_from_, reached - kLateness);
    forget_old_events();
  }
  if (auto older = fence_tests_.read_older(source); !older) return older;
  const auto longest = facts::read_longest_silence(source, now);
  if (!longest) return longest.error();
  longest_silence_ = longest->value_or(facts::SurvivedSilence()).miss.silence;
  if (coverage->empty() || recorded < now) {
    return {base::Errc::kNotConnected, "the recorder on this node is not recording"};
  }
  return {};
}

HistorySeries::Operation& HistorySeries::operation(const std::string& name) {
  return operations_.try_emplace(name, Operation{Histogram(kDurationBounds)}).first->second;
}

void HistorySeries::count(const Event& event) {
  fence_tests_.note(event);
  if (const auto* action = event.as<history::Action>()) {
    Operation& counts = operation(action->operation);
    counts.durations.observe(action->duration);
    if (action->failed) ++counts.failures;
  } else if (const auto* decision = event.as<history::Decision>()) {
    plans_.observe(decision->duration);
  } else if (const auto* fencing = event.as<history::Fencing>();
             fencing != nullptr && !history::is_cancelled(*fencing)) {
    ++fencings_[{fencing->action, fencing->succeeded}];
  } else if (const auto* link = event.as<history::LinkChange>()) {
    if (!link->up) ++link_failures_;
  } else if (event.as<history::NearMiss>() != nullptr) {
    ++near_misses_;
  } else if (const auto* notice = event.as<history::Notice>()) {
    ++notices_[notice->kind];
  }
}

void HistorySeries::count_failovers() {
  std::vector<Event> events;
  std::unordered_map<history::EventId, Time> stored_times;
  for (const auto& [position, event] : recent_) {
    events.push_back(event);
    stored_times.emplace(event.id, event.time);
  }
  history::put_in_order(events);
  history::OutageTracker tracker;
  // A later event can change the corrected times, so an outage is known by its stored end.
  std::map<std::pair<Time, std::string>, Time> stored_ends;
  for (const Event& event : events) {
    tracker.add(event);
    const auto* action = event.as<history::Action>();
    if (action != nullptr) stored_ends[{event.time, action->resource}] = stored_times[event.id];
  }
  const auto is_new = [&](const history::Outage& outage, Time end) {
    const auto stored = stored_ends.find({end, outage.resource});
    if (stored != stored_ends.end()) end = stored->second;
    return counted_outages_.emplace(end, outage.resource, outage.promoted_role).second;
  };
  down_since_ = history::kLatest;
  for (const auto& incident : history::group_incidents(std::move(events), tracker.outages())) {
    for (const history::Outage& outage : incident.outages) {
      if (outage.planned || outage.given_up) continue;
      if (!outage.end) {
        down_since_ = std::min({down_since_, outage.begin, stored_times[outage.event]});
      } else if (is_new(outage, *outage.end)) {
        failovers_.observe(*outage.end - outage.begin);
        const auto& [detect, decide, fence, start] = outage.phases;
        const std::array durations = {detect, decide, fence, start};
        for (std::size_t i = 0; i < phases_.size(); ++i) phases_[i].observe(durations[i]);
      }
    }
  }
}

void HistorySeries::forget_old_events() {
  counted_.erase(counted_.begin(), counted_.lower_bound({reread_from_}));
  const Time keep_from = std::min(reread_from_, down_since_) - kContext;
  recent_.erase(recent_.begin(), recent_.lower_bound({keep_from}));
  while (recent_.size() > kMaxRecentEvents) recent_.erase(recent_.begin());
  const Time oldest =
      recent_.empty() ? reread_from_ : std::min(recent_.begin()->first.time, reread_from_);
  counted_outages_.erase(counted_outages_.begin(),
                         counted_outages_.lower_bound({oldest, "", false}));
}

std::string HistorySeries::text() const {
  std::string out;
  Family(out, "systole_failover_seconds", MetricType::kHistogram,
         "How long a resource or its promoted role was down after a failure.")
      .add({}, failovers_);
  Family phases(out, "systole_failover_phase_seconds", MetricType::kHistogram,
                "The part of a failover that was spent in the phase.");
  for (std::size_t i = 0; i < phases_.size(); ++i) {
    phases.add({{"phase", kPhaseNames[i]}}, phases_[i]);
  }
  Family(out, "systole_planning_duration_seconds", MetricType::kHistogram,
         "How long the DC took to compute a plan that it then executed.")
      .add({}, plans_);
  Family durations(out, "systole_operation_duration_seconds", MetricType::kHistogram,
                   "How long a recorded resource operation ran.");
  for (const auto& [name, counts] : operations_) {
    durations.add({{"operation", name}}, counts.durations);
  }
  Family failures(out, "systole_operation_failures_total", MetricType::kCounter,
                  "Resource operations that failed.");
  for (const auto& [name, counts] : operations_) {
    failures.add({{"operation", name}}, static_cast<double>(counts.failures));
  }
  Family fencings(out, "systole_fencing_total", MetricType::kCounter,
                  "Fencing operations that have ended.");
  for (const auto& [key, total] : fencings_) {
    fencings.add({{"action", key.first}, {"outcome", key.second ? "succeeded" : "failed"}},
                 static_cast<double>(total));
  }
  Family(out, "systole_link_failures_total", MetricType::kCounter,
         "How often a node found one of its Corosync links to a peer down.")
      .add({}, static_cast<double>(link_failures_));
  Family(out, "systole_near_misses_total", MetricType::kCounter,
         "How often a node survived a long time without Corosync's token.")
      .add({}, static_cast<double>(near_misses_));
  Family(out, "systole_longest_silence_seconds", MetricType::kGauge,
         "The longest near miss of the last 30 days; 0 if there was none.")
      .add({}, std::chrono::duration<double>(longest_silence_).count());
  Family interlock(out, "systole_interlock_events_total", MetricType::kCounter,
                   "Refusals and warnings of the interlock, and claims that a person released.");
  for (const auto& [kind, name] : kInterlockEvents) {
    interlock.add({{"event", name}}, static_cast<double>(notices_.at(kind)));
  }
  return out + fence_tests_.text();
}

}  // namespace systole::crmd::dashboard
