#include "agents/native/mirror/core/repairs.h"

#include <algorithm>
#include <utility>

namespace systole::mirror {
namespace {

constexpr Seconds kFirstAttach{5};
/// DRBD's handler needs far less than this to pass a permission on.
constexpr Seconds kHandlerTime{15};
constexpr Seconds kWaitOnUnfitLink{3};
/// A command that has died must not stop the repairs for good.
constexpr Seconds kLongestRepairPause{120};
/// After the second broken resync in a row. Each further one adds as much, up to the longest.
constexpr Seconds kResyncPause{60};
constexpr Seconds kLongestResyncPause{300};

}  // namespace

void BrokenResyncs::observe(const Observation& seen) {
  const DrbdState& drbd = seen.drbd;
  if (!drbd.is_primary || drbd.is_in_sync()) {
    *this = {};
  } else if (std::exchange(is_resyncing_, drbd.is_linked()) && !drbd.is_linked()) {
    paused_until_ = seen.now + std::min(count_ * kResyncPause, kLongestResyncPause);
    ++count_;
  }
}

void SourceFailures::observe(const DrbdState& drbd) {
  if (drbd.is_in_sync()) count_ = 0;
  if (std::exchange(had_data_, drbd.is_up_to_date()) && drbd.disk == DiskState::kDiskless &&
      drbd.is_linked() && drbd.peer_disk == DiskState::kInconsistent)
    ++count_;
}

bool Backoff::take_turn(Milliseconds now) {
  if (now < next_) return false;
  if (now > next_ + longest_) pause_ = shortest_;
  next_ = now + pause_;
  pause_ = std::min(2 * pause_, longest_);
  return true;
}

void Repairs::pause(Milliseconds now) {
  paused_until_ = now + kLongestRepairPause;
}

Job Repairs::repair_disk(const Observation& seen) {
  const DrbdState& drbd = seen.drbd;
  // DRBD records that a peer is out of date only when the link ends. Without that record, the good
  // copy could not start alone after a reboot. The peer must be able to hear this copy yield.
  const bool must_leave = !drbd.is_primary && drbd.link != Link::kStandAlone &&
                          (seen.cluster.peer || !drbd.is_linked());
  if (must_leave) return disconnecting_.take_turn(seen.now) ? Job::kDisconnect : Job::kNone;
  // A primary without any data has failed requests. The cluster demotes it first.
  if (drbd.is_primary && drbd.peer_disk != DiskState::kUpToDate) return Job::kNone;
  const bool is_due = diskless_.elapsed() >= kFirstAttach && attaching_.take_turn(seen.now);
  return is_due ? Job::kAttach : Job::kNone;
}

/// This also runs in maintenance, because DRBD's own resync would mix the two versions.
Job Repairs::repair_rollback(const Observation& seen, const Findings& findings) {
  if (seen.drbd.link != Link::kStandAlone)
    return disconnecting_.take_turn(seen.now) ? Job::kDisconnect : Job::kNone;
  const bool has_source = seen.cluster.peer && seen.cluster.peer->is_intact;
  const bool is_due = findings.needs_invalidation && has_source && !seen.drbd.is_primary &&
                      invalidating_.take_turn(seen.now);
  return is_due ? Job::kInvalidate : Job::kNone;
}

/// DRBD would give up only after 18 s, and would then connect again.
Job Repairs::avoid_link(const Observation& seen, const Findings& findings) {
  const DrbdState& drbd = seen.drbd;
  const bool must_leave =
      drbd.is_linked()
          ? !drbd.is_in_sync() || findings.write_wait >= kWaitOnUnfitLink
          : drbd.link != Link::kStandAlone && findings.may_write_alone && !drbd.is_suspended;
  return must_leave && disconnecting_.take_turn(seen.now) ? Job::kDisconnect : Job::kNone;
}

Job Repairs::next_job(const Observation& seen, const Findings& findings) {
  const DrbdState& drbd = seen.drbd;
  const std::optional<PeerMessage>& peer = seen.cluster.peer;
  broken_resyncs_.observe(seen);
  diskless_.track(drbd.disk == DiskState::kDiskless, seen.now);
  needlessly_suspended_.track(
      drbd.is_suspended && findings.may_write_alone && !drbd.is_ahead() && !findings.is_stalled,
      seen.now);
  if (seen.is_job_running || findings.is_stalled || seen.now < paused_until_) return Job::kNone;
  if ((findings.has_gone_back || findings.needs_invalidation) && drbd.disk > DiskState::kDiskless)
    return repair_rollback(seen, findings);
  if (findings.takes_over) {
    const bool is_in_the_way = drbd.is_linked() && drbd.is_peer_primary;
    return is_in_the_way && disconnecting_.take_turn(seen.now) ? Job::kDisconnect : Job::kNone;
  }
  // This is no repair. It lets the copy remember after a reboot that it lacks writes.
  if (peer && peer->is_primary && peer->is_alone && !drbd.is_primary && !drbd.is_linked() &&
      drbd.disk >= DiskState::kConsistent && outdating_.take_turn(seen.now)) {
    return Job::kOutdate;
  }
  if (seen.cluster.is_in_maintenance) return Job::kNone;
  if (drbd.disk == DiskState::kDiskless) return repair_disk(seen);
  // A primary without a current disk needs its peer, and a lost handler needs a new connection.
  if (findings.is_link_unfit && drbd.is_primary && drbd.is_up_to_date() &&
      needlessly_suspended_.elapsed() < kHandlerTime) {
    return avoid_link(seen, findings);
  }
  if (broken_resyncs_.wants_pause(seen.now) && findings.may_write_alone && !drbd.is_linked() &&
      !drbd.is_suspended) {
    const bool is_due = drbd.link != Link::kStandAlone && disconnecting_.take_turn(seen.now);
    return is_due ? Job::kDisconnect : Job::kNone;
  }
  if (drbd.link == Link::kStandAlone) {
    const bool is_due =
        findings.may_connect && !findings.has_split_brain && connecting_.take_turn(seen.now);
    return is_due ? Job::kConnect : Job::kNone;
  }
  if (needlessly_suspended_.elapsed() < kHandlerTime) return Job::kNone;
  // The handler has died, or could not start. DRBD calls it again at each disconnection.
  needlessly_suspended_ = {};
  return Job::kDisconnect;
}

}  // namespace systole::mirror
