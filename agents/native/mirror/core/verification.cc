#include "agents/native/mirror/core/verification.h"

#include <algorithm>
#include <array>
#include <utility>

#include "lib/model/word_record.h"

namespace systole::mirror {
namespace {

constexpr std::string_view kRecordVersion = "systole-mirror-1";
constexpr auto kRecordFields = std::to_array<model::WordField<VerifyRecord>>({
    {.name = "first-seen", .number = &VerifyRecord::first_seen},
    {.name = "verified", .number = &VerifyRecord::verified},
    {.name = "position-kib", .number = &VerifyRecord::position_kib},
});
constexpr int kVerifyHour = 1;
constexpr std::int64_t kDaySeconds = 86400;
/// DRBD counts the blocks that it has compared, but they do not complete in their order.
constexpr std::int64_t kOverlapKib = 16384;
constexpr Seconds kBetweenStorings{300};
/// A failover or a command has finished by then.
constexpr Seconds kQuietTime{20};

std::int64_t compared_kib(const DrbdState& drbd) {
  return std::max<std::int64_t>(drbd.size_kib - drbd.left_kib, 0);
}

}  // namespace

std::string to_text(const VerifyRecord& record) {
  return model::write_words<VerifyRecord>(kRecordVersion, kRecordFields, record) + "\n";
}

std::optional<VerifyRecord> parse_verify_record(std::string_view text) {
  return model::read_words<VerifyRecord>(kRecordVersion, kRecordFields, text);
}

std::int64_t VerifyRecord::start_sector() const {
  return std::clamp<std::int64_t>(position_kib.value_or(0), 0, std::int64_t{1} << 50) * 2;
}

std::int64_t Verification::percent(const DrbdState& drbd) {
  return drbd.size_kib > 0 ? compared_kib(drbd) * 100 / drbd.size_kib : drbd.percent;
}

void Verification::observe(const Observation& seen, bool is_held) {
  const DrbdState& drbd = seen.drbd;
  if (!record_.first_seen) record_.first_seen = seen.wall_seconds;
  const bool was_running = is_running_ || seen.events.was_verifying;
  is_running_ = drbd.link == Link::kVerifying;
  quiet_.track(drbd.link == Link::kEstablished && drbd.is_in_sync() && !is_held, seen.now);
  if (is_running_) {
    position_kib_ = std::max<std::int64_t>(compared_kib(drbd) - kOverlapKib, 0);
    // DRBD does not say whether a comparison has reached the end or was stopped.
    const bool was_held = std::exchange(was_held_, was_held_ || is_held);
    if (was_held == was_held_ && seen.now < next_storing_) return;
    next_storing_ = seen.now + kBetweenStorings;
    record_.position_kib = position_kib_;
    return;
  }
  if (was_running && drbd.is_in_sync() && !was_held_) {
    record_.verified = seen.wall_seconds;
    position_kib_.reset();
  }
  was_held_ = false;
  // Without a link, a takeover may be under way, which must not wait for the root file system.
  if (drbd.is_in_sync()) record_.position_kib = position_kib_;
}

bool Verification::take_turn(const Observation& seen, std::int64_t interval_days) {
  if (interval_days == 0 || !seen.drbd.is_primary || seen.drbd.link != Link::kEstablished ||
      !seen.drbd.is_in_sync() || seen.cluster.is_in_maintenance || seen.is_job_running) {
    return false;
  }
  if (record_.position_kib)
    return quiet_.elapsed() >= kQuietTime && continuing_.take_turn(seen.now);
  const std::int64_t last = record_.verified.value_or(record_.first_seen.value_or(0));
  // A time in the future comes from a wrong clock, and must not put the next run off for years.
  const bool is_due = last <= seen.wall_seconds - interval_days * kDaySeconds + kDaySeconds / 2 ||
                      last > seen.wall_seconds + kDaySeconds;
  if (!is_due || seen.local_hour != kVerifyHour || seen.now < next_attempt_) return false;
  next_attempt_ = seen.now + std::chrono::hours(12);
  return true;
}

}  // namespace systole::mirror
