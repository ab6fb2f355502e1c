#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "agents/native/mirror/core/observation.h"

namespace systole::mirror {

/// A run of drbdadm. The watcher runs one at a time, and judges it by DRBD's next state.
enum class Job : std::uint8_t {
  kNone,
  kConnect,
  kDisconnect,
  kAttach,
  kOutdate,
  kInvalidate,
  kVerify
};

/// Doubles the pause after each attempt. A fault that returns soon continues with the long pauses.
class Backoff {
 public:
  Backoff(Seconds shortest, Seconds longest)
      : shortest_(shortest), longest_(longest), pause_(shortest) {}

  /// Whether to make an attempt now.
  bool take_turn(Milliseconds now);

 private:
  Seconds shortest_;
  Seconds longest_;
  Seconds pause_;
  Milliseconds next_{};
};

/// A connection that carries no data stops all writes for 18 s, and LinkCheck cannot see every
/// cause. A primary whose resync keeps breaking therefore stays disconnected for a while.
class BrokenResyncs {
 public:
  void observe(const Observation& seen);
  bool wants_pause(Milliseconds now) const { return now < paused_until_; }

 private:
  bool is_resyncing_ = false;
  int count_ = 0;
  Milliseconds paused_until_{};
};

/// Counts how often the disk has failed as the source of a resync, since the copies were last
/// equal.
///
/// DRBD drops a disk at its first read error, even the only complete one, and the service then
/// fails. A resync reads blocks that the service never needs, so each new one would end the same
/// way.
class SourceFailures {
 public:
  explicit SourceFailures(int count) : count_(count) {}

  void observe(const DrbdState& drbd);
  /// The first failure may have been that of a cable or a path.
  bool forbid_resync() const { return count_ > 1; }
  void allow_one_more() { count_ = std::min(count_, 1); }
  int count() const { return count_; }

 private:
  int count_;
  bool had_data_ = false;
};

/// Chooses the repairs that cannot lose a write. DRBD itself chooses the direction of a resync,
/// except for a copy that has gone back in time.
class Repairs {
 public:
  struct Findings {
    bool is_stalled = false;
    bool has_split_brain = false;
    bool may_write_alone = false;
    bool takes_over = false;  ///< it is being promoted, and the fenced peer may still run
    bool may_connect = true;
    bool has_gone_back = false;
    bool needs_invalidation = false;
    bool is_link_unfit = false;  ///< it drops large packets
    Milliseconds write_wait{};
  };

  Job next_job(const Observation& seen, const Findings& findings);

  /// A command is about to work on DRBD.
  void pause(Milliseconds now);
  bool is_paused(Milliseconds now) const { return now < paused_until_; }
  void release() {
    paused_until_ = {};
    broken_resyncs_ = {};
  }

 private:
  Job repair_disk(const Observation& seen);
  Job avoid_link(const Observation& seen, const Findings& findings);
  Job repair_rollback(const Observation& seen, const Findings& findings);

  Backoff connecting_{Seconds(1), Seconds(20)};
  Backoff disconnecting_{Seconds(5), Seconds(20)};
  Backoff attaching_{Seconds(5), Seconds(300)};
  Backoff outdating_{Seconds(2), Seconds(60)};
  Backoff invalidating_{Seconds(2), Seconds(60)};
  BrokenResyncs broken_resyncs_;
  Stopwatch diskless_;
  Stopwatch needlessly_suspended_;
  Milliseconds paused_until_{};
};

}  // namespace systole::mirror
