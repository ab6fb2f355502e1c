#include "lib/history/failure_series.h"

#include <algorithm>
#include <map>
#include <string_view>

namespace systole::history {
namespace {

/// The longest pause of the retry policy, and time for the actions that precede an attempt.
constexpr Milliseconds kSeriesGap = std::chrono::seconds(120);

struct OpenSeries {
  std::size_t index = 0;
  Time last{};
  bool recovered = false;
  std::map<std::string_view, std::size_t> failures_by_node{};
};

}  // namespace

std::vector<FailureSeries> find_failure_series(const std::vector<Event>& events) {
  std::vector<FailureSeries> found;
  std::map<std::string_view, OpenSeries> open;
  for (std::size_t i = 0; i < events.size(); ++i) {
    const auto* action = events[i].as<Action>();
    if (action == nullptr || (!action->failed && action->operation != "start")) continue;
    auto known = open.find(action->resource);
    if (known == open.end() ||
        events[i].time - known->second.last - kSeriesGap > action->duration) {
      if (!action->failed) continue;
      known = open.insert_or_assign(action->resource, OpenSeries{found.size()}).first;
      found.emplace_back();
    }
    OpenSeries& state = known->second;
    if (!action->failed && state.recovered) continue;
    state.last = events[i].time;
    state.recovered = !action->failed;
    FailureSeries& series = found[state.index];
    (action->failed ? series.failures : series.recoveries).push_back(i);
    if (!action->failed) continue;
    const std::size_t here = ++state.failures_by_node[action->node];
    series.most_on_one_node = std::max(series.most_on_one_node, here);
  }
  return found;
}

}  // namespace systole::history
