#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "lib/base/duration.h"

namespace systole::witness {

using base::Milliseconds;

/// The shell gives a call up after this time. Its write may still take effect later.
inline constexpr Milliseconds kCallTimeout{2000};

/// One request to the witness.
struct RecordCall {
  enum class Kind : std::uint8_t {
    kRead,
    kWrite,  ///< only if the record still has `revision`
    kProbe,  ///< a write whose condition is never true; it fails if the witness is full
  };
  Kind kind = Kind::kRead;
  std::string holder{};
  std::int64_t revision = 0;
};

/// Each call gets exactly one. Without trouble, it has the record as it was after the call.
struct RecordResult {
  std::string trouble{};  ///< one of model::witness_trouble
  bool was_written = false;
  std::string holder{};
  std::int64_t revision = 0;
};

/// What this node knows of one record. It makes one call at a time.
class RecordView {
 public:
  /// A record below `revision` counts as rolled back.
  RecordView(Milliseconds now, std::int64_t revision) : answered_at_(now), revision_(revision) {}

  /// The settings name another record. The result of a call that is under way is ignored.
  void start_over(Milliseconds now);

  /// The acknowledgement of a write that is under way will be ignored.
  void abandon_write() { ignores_pending_ |= pending_ == RecordCall::Kind::kWrite; }

  /// `wanted` is the holder to write. A probe can delay the next read, so it needs `may_probe`.
  std::optional<RecordCall> next_call(Milliseconds now, const std::optional<std::string>& wanted,
                                      bool may_probe);

  /// If the result is a valid record, returns when its call began.
  std::optional<Milliseconds> finish(Milliseconds now, const RecordResult& result);

  /// Whether the last call has returned the record.
  bool is_current() const { return is_current_; }
  bool is_silent(Milliseconds now) const;
  std::string trouble(Milliseconds now) const;
  const std::string& holder() const { return holder_; }
  std::int64_t revision() const { return revision_; }

 private:
  std::optional<RecordCall::Kind> pending_;
  bool ignores_pending_ = false;
  Milliseconds called_at_{};
  Milliseconds next_read_{};
  Milliseconds next_write_{};
  Milliseconds next_probe_{};
  Milliseconds answered_at_;
  bool has_answered_ = false;
  bool is_current_ = false;
  int failed_writes_ = 0;
  std::string read_trouble_;
  std::string holder_;
  std::int64_t revision_;
};

}  // namespace systole::witness
