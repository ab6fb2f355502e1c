#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "crmd/dashboard/metrics/exposition.h"
#include "crmd/dashboard/metrics/fence_test_series.h"
#include "lib/base/result.h"
#include "lib/history/source.h"

namespace systole::crmd::dashboard {

/// The counters and histograms that are derived from the history. They count each event once and
/// never go down, even if the history is trimmed or rebuilt.
class HistorySeries {
 public:
  /// Events before `start` are not counted.
  explicit HistorySeries(history::Time start);

  /// Counts the events that are new. Besides the errors of the source, it returns kNotConnected if
  /// the recorder is not recording at `now`. A later call continues where a failed one stopped.
  base::Result<void> read(history::Source& source, history::Time now);

  std::string text() const;

 private:
  struct Operation {
    Histogram durations;
    std::int64_t failures = 0;
  };

  Operation& operation(const std::string& name);
  void count(const history::Event& event);
  void count_failovers();
  void forget_old_events();

  /// Events from this time on are read again, because they do not arrive in order. It never goes
  /// back, so an event that has been forgotten is not counted twice.
  history::Time reread_from_;
  std::set<history::Position> counted_;  ///< the events since reread_from_
  /// The events from which outages are derived.
  std::map<history::Position, history::Event> recent_;
  /// When the oldest unplanned outage that has not ended began.
  history::Time down_since_ = history::kLatest;
  /// The outages in recent_ that were counted: end, resource and Outage::promoted_role.
  std::set<std::tuple<history::Time, std::string, bool>> counted_outages_;

  Histogram failovers_;
  std::array<Histogram, 4> phases_;
  Histogram plans_;
  std::map<std::string, Operation> operations_;
  std::map<std::pair<std::string, bool>, std::int64_t> fencings_;  ///< by action and success
  std::int64_t link_failures_ = 0;
  std::int64_t near_misses_ = 0;
  std::map<history::Notice::Kind, std::int64_t> notices_;
  history::Milliseconds longest_silence_{};
  FenceTestSeries fence_tests_;
};

}  // namespace systole::crmd::dashboard
