#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "agents/native/mirror/core/observation.h"

namespace systole::mirror {

/// Each node stores this. The times are Unix times.
struct VerifyRecord {
  std::optional<std::int64_t> first_seen{};
  std::optional<std::int64_t> verified{};

  bool operator==(const VerifyRecord&) const = default;
};

std::string to_text(const VerifyRecord& record);
/// Nothing for another version.
std::optional<VerifyRecord> parse_verify_record(std::string_view text);

/// Notes each comparison of the copies that runs to its end, whoever has begun it, and says when
/// the next is due.
class Verification {
 public:
  explicit Verification(VerifyRecord record) : record_(record) {}

  void observe(const Observation& seen);
  /// Whether to begin one now. Only the primary does, at night, and once a night.
  bool take_turn(const Observation& seen, std::int64_t interval_days);

  const VerifyRecord& record() const { return record_; }

 private:
  VerifyRecord record_;
  bool is_running_ = false;
  Milliseconds next_attempt_{};
};

}  // namespace systole::mirror
