#include "lib/history/service_log.h"

#include <algorithm>
#include <set>
#include <utility>

#include "lib/history/periods.h"

namespace systole::history {
namespace {

using Turn = ServiceLog::Turn;

/// A resource that is deleted after a failure and added again within this time is being repaired.
constexpr Milliseconds kLongestRepair = std::chrono::minutes(10);
/// An outage that begins this soon after an unknown time may have begun in it.
constexpr Milliseconds kUnknownMargin = std::chrono::seconds(1);

/// Divides downtimes into planned and unplanned outages. It takes everything in the order of time.
class OutageList {
 public:
  explicit OutageList(Outage pattern) : pattern_(std::move(pattern)) {}

  void go_down(const Occasion& occasion, bool planned) {
    is_down_ = true;
    has_failed_ = !planned;
    begin(occasion, planned);
  }

  void go_up(Time time) {
    is_down_ = false;
    end(time);
  }

  void take(Turn turn, const Occasion& occasion) {
    switch (turn) {
      case Turn::kStarted:
        return start(occasion.time);
      case Turn::kFails:
        return fail(occasion);
      case Turn::kMayFail:
        if (is_open() && disablers_.empty() && outages_.back().planned && !threat_)
          threat_ = occasion;
        return;
      case Turn::kReprieved:
        return threat_.reset();
      case Turn::kDisabled:
        return disable(occasion);
      case Turn::kEnabled:
        disablers_.erase(occasion.node);
        if (disablers_.empty() && std::exchange(disabled_after_failure_, false)) fail(occasion);
        return;
      case Turn::kDeleted:
        return remove(occasion.time);
      case Turn::kAdded:
        return add(occasion);
      case Turn::kUnwatched:
      case Turn::kWatched:
      case Turn::kMonitored:
      case Turn::kObstructed:
      case Turn::kServes:
        return;
    }
  }

  ServiceLog::Summary finish(Coverage unknown) && {
    if (threat_) fail(*threat_);
    return {std::move(outages_), std::move(unknown), std::move(deleted_)};
  }

 private:
  bool is_open() const { return !outages_.empty() && !outages_.back().end; }
  bool is_deleted() const { return !deleted_.empty() && deleted_.back().end == kLatest; }

  void begin(const Occasion& occasion, bool planned) {
    if (is_open() || is_deleted()) return;
    const Time earliest = outages_.empty() ? kEarliest : outages_.back().end.value_or(kEarliest);
    Outage& outage = outages_.emplace_back(pattern_);
    outage.planned = planned || !disablers_.empty();
    outage.node = occasion.node;
    outage.event = occasion.event;
    outage.begin = std::max(occasion.time, earliest);
  }

  void close(Time time) { outages_.back().end = std::max(time, outages_.back().begin); }

  void end(Time time) {
    if (threat_) fail(*threat_);
    if (is_open()) close(time);
  }

  void fail(Occasion occasion) {
    if (threat_) occasion = *std::exchange(threat_, std::nullopt);
    if (is_down_ && disablers_.empty()) has_failed_ = true;
    if (!disablers_.empty() || !is_open() || !outages_.back().planned) return;
    occasion.node = outages_.back().node;
    close(occasion.time);
    begin(occasion, false);
  }

  /// The change that adds or enables a resource may have come with the configuration of another
  /// partition, for which there is no event.
  void start(Time time) {
    if (is_deleted()) deleted_.back().end = std::max(time, deleted_.back().begin);
    disablers_.clear();
    disabled_after_failure_ = false;
  }

  void disable(const Occasion& occasion) {
    if (threat_) fail(*threat_);
    disablers_.insert(occasion.node);
    if (!is_open() || outages_.back().planned) return;
    disabled_after_failure_ = true;
    close(occasion.time);
    outages_.back().given_up = true;
    begin({outages_.back().node, occasion.event, occasion.time}, true);
  }

  void remove(Time time) {
    if (is_deleted()) return;
    if (is_open()) {
      end(time);
      outages_.back().given_up = true;
    }
    deleted_.push_back({time, kLatest});
  }

  void add(const Occasion& occasion) {
    if (!is_deleted()) return;
    const Time since = deleted_.back().begin;
    deleted_.back().end = std::max(occasion.time, since);
    Outage* last = outages_.empty() ? nullptr : &outages_.back();
    if (last != nullptr && last->given_up && last->end == since && since == occasion.time) {
      // One change has moved it, for example into a group.
      last->given_up = false;
      last->end.reset();
    } else if (is_down_) {
      begin({{}, occasion.event, occasion.time},
            !has_failed_ || occasion.time - since > kLongestRepair);
    }
  }

  Outage pattern_;
  std::vector<Outage> outages_;
  std::vector<Period> deleted_;
  std::optional<Occasion> threat_;  ///< of Turn::kMayFail
  bool is_down_ = false;
  bool has_failed_ = false;  ///< a failure has begun or prolonged the current downtime
  std::set<std::string> disablers_;
  bool disabled_after_failure_ = false;
};

/// The times of maintenance. An action of the cluster ends it too, because the change that has
/// ended it may have come with the configuration of another partition.
std::vector<Period> unwatched_periods(const std::vector<std::pair<Turn, Occasion>>& turns) {
  std::vector<Period> periods;
  std::set<std::string> settings;
  for (const auto& [turn, occasion] : turns) {
    const bool was_watched = settings.empty();
    if (turn == Turn::kUnwatched) settings.insert(occasion.node);
    if (turn == Turn::kWatched) settings.erase(occasion.node);
    if (turn == Turn::kStarted || turn == Turn::kMonitored || turn == Turn::kDeleted)
      settings.clear();
    if (was_watched && !settings.empty()) periods.push_back({occasion.time, kLatest});
    if (!was_watched && settings.empty()) periods.back().end = occasion.time;
  }
  return periods;
}

/// The times in which the resource ran without serving. A start ends them too, because a node that
/// is lost cannot report the end.
std::vector<Outage> obstructions(const std::vector<std::pair<Turn, Occasion>>& turns,
                                 const std::string& resource) {
  std::vector<Outage> outages;
  for (const auto& [turn, at] : turns) {
    if (outages.empty() || outages.back().end) {
      if (turn != Turn::kObstructed) continue;
      outages.push_back(
          {.resource = resource, .node = at.node, .event = at.event, .begin = at.time});
    } else if (turn == Turn::kStarted || turn == Turn::kDeleted ||
               (turn == Turn::kServes && at.node == outages.back().node)) {
      outages.back().end = std::max(at.time, outages.back().begin);
    }
  }
  return outages;
}

/// Adds the parts of the obstructions that are no outage yet.
void add_obstructions(const std::vector<Outage>& obstructed, ServiceLog::Summary& summary) {
  if (obstructed.empty()) return;
  const auto period_of = [](const Outage& each) {
    return Period{each.begin, each.end.value_or(kLatest)};
  };
  Coverage down(summary.outages.size());
  std::ranges::transform(summary.outages, down.begin(), period_of);
  down = merged(std::move(down));
  for (const Outage& whole : obstructed) {
    summary.unknown = without(summary.unknown, {period_of(whole)});
    for (const Period& part : uncovered(period_of(whole), down, Milliseconds(1))) {
      Outage& outage = summary.outages.emplace_back(whole);
      outage.begin = part.begin;
      if (part.end != kLatest) outage.end = part.end;
    }
  }
  std::ranges::stable_sort(summary.outages, {}, &Outage::begin);
}

void note_unknown_beginnings(ServiceLog::Summary& summary) {
  for (Outage& outage : summary.outages) {
    const Time before = outage.begin - kUnknownMargin;
    const auto next = std::ranges::lower_bound(summary.unknown, before, {}, &Period::end);
    outage.follows_unknown =
        !outage.planned && next != summary.unknown.end() && next->begin < before;
  }
}

}  // namespace

void ServiceLog::revoke_deletion() {
  for (std::size_t i = turns_.size(); i > 0 && turns_[i - 1].first != Turn::kAdded; --i) {
    const auto turn = turns_.begin() + static_cast<std::ptrdiff_t>(i - 1);
    if (turn->first == Turn::kDeleted) turns_.erase(turn);
  }
}

ServiceLog::Summary ServiceLog::summary() const {
  InstanceLog::Summary instances = instances_.summary();
  OutageList list({.resource = resource_, .promoted_role = promoted_role_});
  auto turn = turns_.begin();
  const auto take_turns = [&](Time until) {
    for (; turn != turns_.end() && turn->second.time <= until; ++turn) {
      list.take(turn->first, turn->second);
    }
  };
  for (const auto& [begin, end, failure] : instances.downtimes) {
    take_turns(begin.time - Milliseconds(1));
    const bool planned = !failure || failure->time > begin.time;
    list.go_down(planned ? begin : Occasion{failure->node, failure->event, begin.time}, planned);
    if (failure && planned) {
      take_turns(failure->time);
      list.take(Turn::kFails, *failure);
    }
    take_turns(end.value_or(kLatest));
    if (end) list.go_up(*end);
  }
  take_turns(kLatest);
  std::vector<Period> unknown = unwatched_periods(turns_);
  unknown.insert(unknown.end(), instances.unknown.begin(), instances.unknown.end());
  Summary summary = std::move(list).finish(merged(std::move(unknown)));
  add_obstructions(obstructions(turns_, resource_), summary);
  note_unknown_beginnings(summary);
  return summary;
}

}  // namespace systole::history
