#include "agents/native/mirror/core/stall.h"

#include <algorithm>

namespace systole::mirror {
namespace {

constexpr Seconds kHitch{5};
constexpr Seconds kAlarm{10};
constexpr Seconds kSteady{15};

}  // namespace

void StallDetector::observe(const DiskActivity& activity, Milliseconds now) {
  const bool has_written = activity.writes != last_.writes;
  const bool has_read = activity.reads != last_.reads || activity.probes != last_.probes;
  reading_.track(activity.is_probe_pending && !has_read && !has_written, now);
  // A full thin pool still answers reads.
  writing_.track(activity.has_pending_writes && !has_written, now);
  working_.track(!has_hitch(), now);
  last_ = activity;
}

Milliseconds StallDetector::time_without_progress() const {
  return std::max(reading_.elapsed(), writing_.elapsed());
}

bool StallDetector::has_hitch() const {
  return time_without_progress() >= kHitch;
}

bool StallDetector::is_stalled() const {
  return time_without_progress() >= kAlarm;
}

bool StallDetector::is_steady() const {
  return working_.elapsed() >= kSteady;
}

}  // namespace systole::mirror
