#include "agents/native/mirror/core/rollback.h"

#include <algorithm>
#include <utility>

#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

/// A snapshot is noticed if the machine has run for about this long after the next write.
constexpr Seconds kCountInterval{10};
constexpr Seconds kLongestStopDelay{1};

}  // namespace

void RollbackDetector::observe(const Observation& seen, bool has_consent) {
  // A finding must not end because the peer's node leaves.
  if (seen.counts.peer) peer_ = seen.counts.peer;
  wanted_ = seen.counts.own;
  is_invalidated_ = is_invalidated_ || seen.was_invalidated;
  finding_ = compare(seen, has_consent);
  if (finding_ == Rollback::kNone) {
    is_discarded_ = is_invalidated_ = false;
    count(seen);
  } else if (is_invalidated_ && wanted_ && peer_) {
    // DRBD has stored that it must copy everything, so the difference can be forgotten.
    if (wanted_->id == peer_->peer_id) wanted_->count = std::max(wanted_->count, peer_->peer_count);
    wanted_->peer_id = peer_->id;
    wanted_->peer_count = peer_->count;
  }
}

void RollbackDetector::prepare_stop(Milliseconds now) {
  // The agent repeats its request while it waits.
  if (stop_prepared_at_ && now < *stop_prepared_at_ + kCountInterval) return;
  stop_prepared_at_ = now;
  must_count_ = true;
}

bool RollbackDetector::delays_stop(const Observation& seen) const {
  return stop_prepared_at_ && seen.now < *stop_prepared_at_ + kLongestStopDelay && wanted_ &&
         seen.counts.own && seen.counts.own->count < stop_count_;
}

Rollback RollbackDetector::compare(const Observation& seen, bool has_consent) const {
  const std::optional<WriteCount>& own = seen.counts.own;
  if (!own || !peer_) return Rollback::kNone;
  const bool has_peer_gone_back = peer_->is_behind_memory_of(*own);
  if (!own->is_behind_memory_of(*peer_))
    return has_peer_gone_back ? Rollback::kPeer : Rollback::kNone;
  // A copy that was used alone may have been used since its return to the snapshot.
  const bool was_used = seen.drbd.is_primary || seen.drbd.is_ahead() || has_consent;
  const bool is_unclear = has_peer_gone_back || was_used || finding_ == Rollback::kUnclear;
  return is_unclear ? Rollback::kUnclear : Rollback::kOwn;
}

void RollbackDetector::count(const Observation& seen) {
  const bool must_count = std::exchange(must_count_, false);
  // The peer's last count can arrive after its DRBD has stopped.
  if (wanted_ && peer_ && wanted_->peer_id == peer_->id) wanted_->peer_count = peer_->count;
  if (!seen.drbd.is_linked() || !seen.drbd.is_in_sync()) return;
  // A watcher can outlive a disk. With that disk's id, the new count would seem to have gone back.
  if (!wanted_) wanted_ = WriteCount{.id = base::cat(run_id_, ".", seen.now.count()), .count = 0};
  if (!seen.counts.peer) return;
  wanted_->peer_id = seen.counts.peer->id;
  wanted_->peer_count = seen.counts.peer->count;
  if (must_count) stop_count_ = wanted_->count.value_or(0) + 1;
  // The wish must last, because the watcher skips one while it stores another.
  if (wanted_->count < stop_count_) {
    wanted_->count = stop_count_;
    return;
  }
  // An idle mirror must not cause writes to the system disk.
  if (seen.now < next_count_ || seen.activity.writes == counted_writes_) return;
  counted_writes_ = seen.activity.writes;
  next_count_ = seen.now + kCountInterval;
  wanted_->count = wanted_->count.value_or(0) + 1;
}

}  // namespace systole::mirror
