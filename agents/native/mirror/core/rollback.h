#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "agents/native/mirror/core/observation.h"

namespace systole::mirror {

enum class Rollback : std::uint8_t {
  kNone,
  kPeer,     ///< the peer's copy has gone back in time; its watcher deals with that
  kOwn,      ///< this copy has, and must get all data from the peer
  kUnclear,  ///< this copy has, but may have the only version of some writes; a person decides
};

/// Notices a copy that has been returned to a snapshot. DRBD cannot, because it keeps one
/// generation while the copies are connected, and then resyncs only what its bitmap names.
class RollbackDetector {
 public:
  /// `run_id` must differ from that of each earlier watcher. The id of a new count begins with it.
  explicit RollbackDetector(std::string run_id) : run_id_(std::move(run_id)) {}

  /// `has_consent`: a person has chosen this copy, so it must not be overwritten.
  void observe(const Observation& seen, bool has_consent);
  /// A person gives this copy up. That has an effect only while there is a finding.
  void discard() { is_discarded_ = finding_ != Rollback::kNone; }

  /// The copy may be about to stop. The count then rises at once, so that the peer can tell every
  /// earlier snapshot.
  void prepare_stop(Milliseconds now);
  /// That count is on its way to the disk. A disk that fails delays the stop only briefly.
  bool delays_stop(const Observation& seen) const;

  Rollback finding() const { return finding_; }
  /// The copy must not be promoted.
  bool has_gone_back() const { return finding_ >= Rollback::kOwn; }
  /// DRBD must be told to copy everything from the peer.
  bool needs_invalidation() const {
    return !is_invalidated_ && (finding_ == Rollback::kOwn || is_discarded_);
  }
  /// What should be on the disk; nothing until the copies have been in sync.
  const std::optional<WriteCount>& wanted_count() const { return wanted_; }

 private:
  Rollback compare(const Observation& seen, bool has_consent) const;
  void count(const Observation& seen);

  std::string run_id_;
  Rollback finding_ = Rollback::kNone;
  bool is_discarded_ = false;
  bool is_invalidated_ = false;  ///< and the counts on the disk do not say so yet
  std::optional<WriteCount> wanted_;
  std::optional<WriteCount> peer_;  ///< the last that the peer has published
  std::uint64_t counted_writes_ = 0;
  Milliseconds next_count_{};
  std::optional<Milliseconds> stop_prepared_at_;
  bool must_count_ = false;
  std::int64_t stop_count_ = 0;  ///< the count that was wanted for the last stop
};

}  // namespace systole::mirror
