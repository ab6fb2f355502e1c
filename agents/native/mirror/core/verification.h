#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "agents/native/mirror/core/observation.h"
#include "agents/native/mirror/core/repairs.h"

namespace systole::mirror {

/// Each node stores this. The times are Unix times.
struct VerifyRecord {
  std::optional<std::int64_t> first_seen{};
  std::optional<std::int64_t> verified{};
  /// A comparison that has not finished continues there.
  std::optional<std::int64_t> position_kib{};

  std::int64_t start_sector() const;

  bool operator==(const VerifyRecord&) const = default;
};

std::string to_text(const VerifyRecord& record);
/// Nothing for another version.
std::optional<VerifyRecord> parse_verify_record(std::string_view text);

/// Notes each comparison of the copies that runs to its end, whoever has begun it, and says when
/// the next is due. One that was interrupted continues where it stopped.
class Verification {
 public:
  explicit Verification(VerifyRecord record)
      : record_(record), position_kib_(record.position_kib) {}

  /// `is_held`: a command works on DRBD, and may end the comparison early.
  void observe(const Observation& seen, bool is_held);
  /// Whether to begin or continue one now. Only the primary does. It begins a new one at night, and
  /// once a night.
  bool take_turn(const Observation& seen, std::int64_t interval_days);

  /// Of the whole device, while one is running.
  static std::int64_t percent(const DrbdState& drbd);
  const VerifyRecord& record() const { return record_; }

 private:
  VerifyRecord record_;
  std::optional<std::int64_t> position_kib_;  ///< newer than that of the record
  bool is_running_ = false;
  bool was_held_ = false;  ///< during the present run
  Milliseconds next_storing_{};
  Stopwatch quiet_;
  Backoff continuing_{Seconds(30), std::chrono::hours(12)};
  Milliseconds next_attempt_{};
};

}  // namespace systole::mirror
