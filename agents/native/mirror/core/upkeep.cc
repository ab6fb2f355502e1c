#include "agents/native/mirror/core/upkeep.h"

namespace systole::mirror {
namespace {

constexpr int kMonday = 1;
constexpr std::int64_t kLargeResyncKib = std::int64_t{128} << 10;
constexpr Seconds kBetweenUpdates{10};

}  // namespace

bool sets_pace(const DrbdState& drbd) {
  return drbd.has_long_work() &&
         (drbd.is_primary || (!drbd.is_peer_primary && drbd.link != Link::kSyncSource));
}

bool TrimSchedule::may_trim(const Observation& seen) {
  return seen.drbd.is_primary && seen.drbd.is_linked() && seen.drbd.is_in_sync() &&
         !seen.cluster.is_in_maintenance;
}

void TrimSchedule::observe(const Observation& seen, bool is_thin_volume) {
  follows_resync_ =
      follows_resync_ || (is_thin_volume && seen.drbd.link == Link::kSyncSource &&
                          seen.drbd.is_primary && seen.drbd.out_of_sync_kib >= kLargeResyncKib);
}

bool TrimSchedule::take_turn(const Observation& seen, int weekday, bool can_both_trim) {
  const bool is_due = weekday == kMonday && seen.local_hour == 0 && seen.now >= next_;
  if (!(is_due || follows_resync_) || !can_both_trim || !may_trim(seen)) return false;
  follows_resync_ = false;
  if (is_due) next_ = seen.now + std::chrono::hours(24);
  return true;
}

void ShownProgress::observe(const Observation& seen) {
  const DrbdState& drbd = seen.drbd;
  if (drbd.link != Link::kSyncTarget && drbd.link != Link::kVerifying) {
    *this = {};
    return;
  }
  if (!next_update_) next_update_ = seen.now + kBetweenUpdates;
  if (seen.now < *next_update_) return;
  *this = {};
  next_update_ = seen.now + kBetweenUpdates;
  if (drbd.rate_kib <= 0) return;
  rate_kib_ = drbd.rate_kib;
  seconds_left_ = drbd.left_kib / drbd.rate_kib;
}

void ShownProgress::complete(model::MirrorReport& report) const {
  report.rate_kib = rate_kib_;
  report.seconds_left = seconds_left_;
}

}  // namespace systole::mirror
