#include "agents/native/mirror/core/verification.h"

#include <array>

#include "lib/model/word_record.h"

namespace systole::mirror {
namespace {

constexpr std::string_view kRecordVersion = "systole-mirror-1";
constexpr auto kRecordFields = std::to_array<model::WordField<VerifyRecord>>({
    {.name = "first-seen", .number = &VerifyRecord::first_seen},
    {.name = "verified", .number = &VerifyRecord::verified},
});
constexpr int kVerifyHour = 1;
constexpr std::int64_t kDaySeconds = 86400;

}  // namespace

std::string to_text(const VerifyRecord& record) {
  return model::write_words<VerifyRecord>(kRecordVersion, kRecordFields, record) + "\n";
}

std::optional<VerifyRecord> parse_verify_record(std::string_view text) {
  return model::read_words<VerifyRecord>(kRecordVersion, kRecordFields, text);
}

void Verification::observe(const Observation& seen) {
  if (!record_.first_seen) record_.first_seen = seen.wall_seconds;
  const bool was_running = is_running_ || seen.events.was_verifying;
  is_running_ = seen.drbd.link == Link::kVerifying;
  if (was_running && !is_running_ && seen.drbd.is_in_sync()) record_.verified = seen.wall_seconds;
}

bool Verification::take_turn(const Observation& seen, std::int64_t interval_days) {
  const std::int64_t last = record_.verified.value_or(record_.first_seen.value_or(0));
  // A time in the future comes from a wrong clock, and must not put the next run off for years.
  const bool is_due = last <= seen.wall_seconds - interval_days * kDaySeconds + kDaySeconds / 2 ||
                      last > seen.wall_seconds + kDaySeconds;
  if (interval_days == 0 || !is_due || seen.local_hour != kVerifyHour || seen.now < next_attempt_ ||
      !seen.drbd.is_primary || seen.drbd.link != Link::kEstablished || !seen.drbd.is_in_sync() ||
      seen.cluster.is_in_maintenance || seen.is_job_running) {
    return false;
  }
  next_attempt_ = seen.now + std::chrono::hours(12);
  return true;
}

}  // namespace systole::mirror
