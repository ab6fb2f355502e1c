#include "crmd/dashboard/metrics/fence_test_series.h"

#include <algorithm>

#include "crmd/dashboard/metrics/exposition.h"

namespace systole::crmd::dashboard {
namespace {

constexpr std::size_t kOlderEventsPerScrape = 10000;

double epoch_seconds(history::Time time) {
  return static_cast<double>(time.time_since_epoch().count()) / 1000;
}

}  // namespace

void FenceTestSeries::note(const history::Event& event) {
  const auto* test = event.as<history::FenceTest>();
  if (test == nullptr) return;
  Target& target = targets_[test->target];
  if (event.time >= target.tested) {
    target.tested = event.time;
    target.succeeded = test->succeeded;
  }
  if (test->succeeded) {
    target.last_success = std::max(target.last_success.value_or(event.time), event.time);
  }
}

base::Result<void> FenceTestSeries::read_older(history::Source& source) {
  if (!unread_before_) return {};
  const auto events = source.events({.end = *unread_before_,
                                     .subset = history::Subset::kSignificant,
                                     .limit = kOlderEventsPerScrape,
                                     .newest = true});
  if (!events) return events.error();
  for (const history::Event& event : *events) note(event);
  unread_before_.reset();
  if (events->size() == kOlderEventsPerScrape) unread_before_ = position_of(events->front());
  return {};
}

std::string FenceTestSeries::text() const {
  std::string out;
  Family success(out, "systole_fence_test_last_success_timestamp_seconds", MetricType::kGauge,
                 "When a fence test last found a working path to the node; 0 if none did.");
  for (const auto& [node, target] : targets_) {
    success.add({{"node", node}}, epoch_seconds(target.last_success.value_or(history::Time())));
  }
  Family latest(out, "systole_fence_test_succeeded", MetricType::kGauge,
                "Whether the latest fence test found a working path to the node.");
  for (const auto& [node, target] : targets_) latest.add_flag({{"node", node}}, target.succeeded);
  return out;
}

}  // namespace systole::crmd::dashboard
