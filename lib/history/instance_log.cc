#include "lib/history/instance_log.h"

#include <algorithm>
#include <utility>

#include "lib/history/periods.h"

namespace systole::history {
namespace {

using Guess = Doubt::Guess;

/// Results that follow each other this closely leave no unknown time between them.
constexpr Milliseconds kShortestDoubt = std::chrono::seconds(1);
/// An older order has been withdrawn, or its result would have been recorded.
constexpr Milliseconds kLongestStop = std::chrono::minutes(10);
/// A node that seemed to have been working may turn out to have rebooted within this time.
constexpr Milliseconds kProbation = std::chrono::minutes(1);

Guess guess_of(const std::optional<Doubt>& doubt) {
  return doubt ? doubt->guess : Guess::kRunning;
}

/// A service outlives the planned end of its node's connection.
bool is_from_planned_disconnection(const Doubt& doubt) {
  return doubt.reason == Doubt::Reason::kConnection && doubt.event == EventId();
}

Time sure_until(Time time, std::optional<Time> stop_ordered_at) {
  const bool stopping = stop_ordered_at && time - *stop_ordered_at < kLongestStop;
  return stopping ? std::min(time, *stop_ordered_at) : time;
}

}  // namespace

Time InstanceLog::Past::close(const Instance& instance, Time sure_until, Time possible_until) {
  sure_until = std::max(std::min(sure_until, possible_until), instance.since);
  up.push_back({instance.since, sure_until});
  if (possible_until > sure_until) possible.push_back({sure_until, possible_until});
  return std::max(sure_until, possible_until);
}

void InstanceLog::Past::close_unreported(const Instance& instance, Occasion occasion) {
  const Doubt doubt = instance.doubt.value_or(Doubt{.since = occasion.time});
  const Time back_at = doubt.back_at.value_or(occasion.time);
  const bool slow_probe = occasion.time - back_at > kShortestDoubt;
  if (slow_probe) unseen.push_back({back_at, occasion.time});
  if (doubt.down_since && !is_from_planned_disconnection(doubt) &&
      (!slow_probe || *doubt.down_since < back_at)) {
    occasion.time = std::min(*doubt.down_since, occasion.time);
    if (doubt.event != EventId()) occasion.event = doubt.event;
  }
  occasion.time = close(instance, sure_until(doubt.since, instance.stop_ordered_at), occasion.time);
  ends.push_back({std::move(occasion)});
}

void InstanceLog::note_start(Time time) {
  if (!known_since_) known_since_ = time;
}

void InstanceLog::started(const Occasion& begin, Time time) {
  const auto entry = instances_.find(begin.node);
  if (entry != instances_.end() && (entry->second.doubt || entry->second.stop_ordered_at)) {
    is_gone(begin, true);
  }
  instances_.try_emplace(begin.node, Instance{time});
}

void InstanceLog::found(const std::string& node, Time time, Time unseen_since) {
  if (!known_since_) {
    if (added_at_ == kEarliest) return presume(node);
    known_since_ = unseen_since = time;
  }
  const auto [entry, is_news] = instances_.try_emplace(node, Instance{time});
  Instance& instance = entry->second;
  if (is_news) {
    const auto absence = absences_.find(node);
    if (absence != absences_.end() && !absence->second.certain) {
      unseen_since = absence->second.time;
    } else if (absence != absences_.end() && absence->second.time >= unseen_since) {
      return;
    }
    if (unseen_since < time) past_.unseen.push_back({unseen_since, time});
    return;
  }
  if (guess_of(instance.doubt) == Guess::kEnded) {
    past_.close_unreported(instance, {node, {}, time});
  } else if (instance.doubt && instance.doubt->guess == Guess::kUnknown) {
    // A service that still runs has also run before its connection was interrupted.
    const Doubt& doubt = *instance.doubt;
    const bool interrupted = doubt.reason == Doubt::Reason::kConnection && doubt.down_since;
    past_.close(instance, interrupted ? *doubt.down_since : doubt.since, time);
  }
  if (guess_of(instance.doubt) != Guess::kRunning) instance.since = time;
  instance.doubt.reset();
  instance.vouched.reset();
  // An ordered stop has not taken effect so far.
  if (sure_until(time, instance.stop_ordered_at) < time) instance.stop_ordered_at = time;
}

void InstanceLog::ended(const Occasion& occasion, bool planned, Time reported_at) {
  absences_[occasion.node] = {reported_at, true};
  const auto entry = instances_.extract(occasion.node);
  if (!entry) {
    // This is the first failed start, if the service has never run.
    if (!planned && past_.ends.empty()) past_.ends.push_back({occasion});
    return;
  }
  const Instance& instance = entry.mapped();
  if (guess_of(instance.doubt) == Guess::kEnded) return past_.close_unreported(instance, occasion);
  const bool doubted = instance.doubt && instance.doubt->guess == Guess::kUnknown;
  End& end = past_.ends.emplace_back(End{occasion, planned});
  end.occasion.time =
      past_.close(instance, doubted ? instance.doubt->since : occasion.time, occasion.time);
}

void InstanceLog::note_failure(const std::string& node) {
  absences_[node].failed = true;
}

void InstanceLog::note_stop(const std::string& node, Time time) {
  const auto absence = absences_.find(node);
  if (instances_.contains(node) || absence == absences_.end() || absence->second.failed) return;
  const Time since = std::max(absence->second.time, time - kLongestStop);
  if (time - since > kShortestDoubt) past_.unseen.push_back({since, time});
}

void InstanceLog::note_unseen(Period period) {
  if (period.end - period.begin > kShortestDoubt) past_.unseen.push_back(period);
}

void InstanceLog::is_gone(const Occasion& occasion, bool certain) {
  const auto entry = instances_.extract(occasion.node);
  if (entry) past_.close_unreported(entry.mapped(), occasion);
  if (entry || certain) {
    Absence& absence = absences_[occasion.node];
    absence = {certain ? occasion.time : past_.ends.back().occasion.time, certain,
               !entry && absence.failed};
  }
}

void InstanceLog::presume(const std::string& node) {
  if (complete_ || absences_.contains(node)) return;
  if (!known_since_) known_since_ = added_at_;
  Instance instance{*known_since_};
  // The resource is younger than the history, so the record of its start is missing.
  if (added_at_ != kEarliest && !node.empty()) instance.doubt = Doubt{.since = instance.since};
  instances_.try_emplace(node, instance);
}

void InstanceLog::note_others(bool exist, Time time) {
  if (exist) return presume("");
  complete_ = true;
  // Where an unnamed instance has ended is not known, so it begins no downtime of its own.
  if (const auto unnamed = instances_.extract("")) past_.close(unnamed.mapped(), time, time);
}

void InstanceLog::expect_stop(const std::string& node, Time time) {
  const auto entry = instances_.find(node);
  if (entry == instances_.end()) return;
  entry->second.stop_ordered_at = sure_until(time, entry->second.stop_ordered_at);
}

void InstanceLog::doubt(const std::string& node, Doubt doubt) {
  const auto entry = instances_.find(node);
  if (entry == instances_.end()) return;
  Instance& instance = entry->second;
  if (instance.vouched && doubt.since - instance.vouched->end < kProbation) {
    doubt.since = std::min(doubt.since, instance.vouched->begin);
  }
  doubt.since = sure_until(doubt.since, instance.stop_ordered_at);
  if (!instance.doubt || instance.doubt->guess == Guess::kRunning) {
    instance.doubt = doubt;
    return;
  }
  Doubt& current = *instance.doubt;
  if (doubt.down_since && is_from_planned_disconnection(current)) current.down_since.reset();
  current.since = std::min(current.since, doubt.since);
  current.is_from_gap = current.is_from_gap && doubt.is_from_gap;
  current.guess = std::max(current.guess, doubt.guess);
  if (current.reason != doubt.reason) current.reason = Doubt::Reason::kOther;
  if (!current.down_since && doubt.down_since) {
    current.down_since = doubt.down_since;
    current.event = doubt.event;
    current.back_at.reset();
  }
}

void InstanceLog::vouch(const std::string& node, bool quorate, Time time) {
  const auto entry = instances_.find(node);
  if (entry == instances_.end()) return;
  std::optional<Doubt>& doubt = entry->second.doubt;
  if (!doubt || doubt->reason != Doubt::Reason::kUnreachable) return;
  if (doubt->guess == Guess::kUnknown) {
    withdraw_doubt(node, time);
  } else if (quorate) {
    // Both partitions have quorum. If this one is fenced, the other one was right.
    doubt->guess = Guess::kRunning;
  }
}

void InstanceLog::withdraw_doubt(const std::string& node, Time time) {
  const auto entry = instances_.find(node);
  if (entry == instances_.end()) return;
  if (const std::optional<Doubt> doubt = std::exchange(entry->second.doubt, std::nullopt)) {
    entry->second.vouched = Period{doubt->since, time};
  }
}

void InstanceLog::suspect(const std::string& node, Period period) {
  const auto entry = instances_.find(node);
  if (entry == instances_.end()) return;
  std::optional<Period>& vouched = entry->second.vouched;
  if (vouched && period.begin - vouched->end < kProbation) {
    period.begin = std::min(period.begin, vouched->begin);
  }
  vouched = period;
}

void InstanceLog::note_back(const std::string& node, Time time) {
  const auto entry = instances_.find(node);
  if (entry == instances_.end()) return;
  std::optional<Doubt>& doubt = entry->second.doubt;
  if (doubt && !doubt->back_at) doubt->back_at = time;
}

const Doubt* InstanceLog::doubt_of(const std::string& node) const {
  const auto entry = instances_.find(node);
  if (entry == instances_.end()) return nullptr;
  const std::optional<Doubt>& doubt = entry->second.doubt;
  return doubt ? &*doubt : nullptr;
}

std::vector<std::string> InstanceLog::nodes() const {
  std::vector<std::string> names;
  for (const auto& [node, instance] : instances_) {
    if (!node.empty()) names.push_back(node);
  }
  return names;
}

bool InstanceLog::is_up() const {
  return std::ranges::any_of(instances_, [](const auto& entry) {
    return guess_of(entry.second.doubt) == Guess::kRunning;
  });
}

bool InstanceLog::is_unknown() const {
  return !is_up() && std::ranges::any_of(instances_, [](const auto& entry) {
    return guess_of(entry.second.doubt) == Guess::kUnknown;
  });
}

Doubt InstanceLog::last_end() const {
  Doubt last{.since = kEarliest};
  if (!past_.ends.empty()) {
    const auto& [end, planned] = past_.ends.back();
    last = {planned ? EventId() : end.event, end.time, end.time};
  }
  for (const auto& [node, instance] : instances_) {
    const std::optional<Doubt>& doubt = instance.doubt;
    if (doubt && doubt->down_since.value_or(doubt->since) > last.since) last = *doubt;
  }
  return last;
}

bool InstanceLog::has_ended_since(const std::string& node, Time time) const {
  const auto absence = absences_.find(node);
  if (instances_.contains(node) || absence == absences_.end() || !absence->second.certain) {
    return false;
  }
  // The status may show a failed instance as active until the stop that follows the failure.
  return absence->second.time + (absence->second.failed ? kLongestStop : Milliseconds()) >= time;
}

InstanceLog::Summary InstanceLog::summary() const {
  Past past = past_;
  for (const auto& [node, instance] : instances_) {
    const std::optional<Doubt>& doubt = instance.doubt;
    if (doubt && doubt->guess == Guess::kEnded) {
      past.close_unreported(instance, {node, {}, doubt->down_since.value_or(doubt->since)});
    } else {
      past.close(instance, doubt && doubt->guess == Guess::kUnknown ? doubt->since : kLatest,
                 kLatest);
    }
  }
  const Coverage up = merged(std::move(past.up));
  const Coverage possible = merged(past.possible);
  past.unseen.insert(past.unseen.end(), possible.begin(), possible.end());
  Summary summary{.downtimes = {}, .unknown = without(merged(std::move(past.unseen)), up)};
  std::ranges::stable_sort(past.ends, {}, [](const End& end) { return end.occasion.time; });
  const auto inside = [](const Coverage& periods, Time time) {
    const auto after = std::ranges::upper_bound(periods, time, {}, &Period::end);
    return after != periods.end() && after->begin <= time;
  };
  std::optional<Occasion> failure;
  for (const End& end : past.ends) {
    const Time time = end.occasion.time;
    if (!end.planned) failure = end.occasion;
    if (inside(up, time)) continue;
    if (summary.downtimes.empty() || summary.downtimes.back().end.value_or(kLatest) <= time) {
      if (inside(possible, time)) continue;
      const auto next = std::ranges::upper_bound(up, time, {}, &Period::begin);
      summary.downtimes.push_back({end.occasion});
      if (next != up.end()) summary.downtimes.back().end = next->begin;
    }
    // Of instances that end together, one cannot tell which was the last.
    Downtime& downtime = summary.downtimes.back();
    if (!downtime.failure && failure && time - failure->time <= kShortestDoubt) {
      const auto before = std::ranges::upper_bound(up, time, {}, &Period::begin);
      if (before == up.begin() || (before - 1)->begin <= failure->time) downtime.failure = failure;
    }
  }
  return summary;
}

}  // namespace systole::history
