#include "agents/native/mirror/core/write_rule.h"

#include <algorithm>

#include "lib/base/check.h"
#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

/// Keeps a damaged message from overflowing a duration.
constexpr std::int64_t kLongestLeaseSeconds = std::int64_t{1} << 32;
/// A yield is better than the record, because the peer can then still take other services over.
constexpr Milliseconds kTimeToYield{1000};

Proof absence_of_peer(const ClusterFacts& cluster) {
  if (cluster.peer_node == PeerNode::kOff) return Proof::kPeerOff;
  return cluster.peer && cluster.peer->has_stopped ? Proof::kPeerStopped : Proof::kNone;
}

}  // namespace

void WriteRule::observe(const Observation& seen, bool wants_to_write, bool may_be_stopping) {
  witness_ = seen.witness;
  follow_link(seen);
  follow_lease(seen);
  mark_.observe(seen, is_confirmed_ && seen.cluster.peer && seen.cluster.peer->uses_witness,
                may_be_stopping);
  waiting_.track(seen.drbd.is_primary && !seen.drbd.is_linked(), seen.now);
  asks_guard_ = false;
  if (witness_.is_used) {
    follow_witness(seen, wants_to_write);
  } else if (proof_ == Proof::kNone) {
    proof_ = find_proof(seen);
  }
  answer_peer(seen, wants_to_write);
  last_time_ = seen.now;
  last_drbd_ = seen.drbd;
  CHECK(proof_ == Proof::kNone || !seen.drbd.is_linked());
  CHECK(message_.yields_to.empty() || (!has_lease() && proof_ == Proof::kNone));
}

void WriteRule::follow_link(const Observation& seen) {
  const DrbdState& drbd = seen.drbd;
  const bool has_met_peer = seen.events.was_linked || (drbd.is_linked() && !last_drbd_.is_linked());
  // After a pause, DRBD still shows a link that the peer may have given up long ago.
  const bool was_paused = seen.now - last_time_ > kLongestStep;
  if (has_met_peer || was_paused || seen.events.was_degraded || drbd.disk != last_drbd_.disk ||
      drbd.is_linked() != last_drbd_.is_linked() ||
      message_.lease_seconds != seen.cluster.fencing_time.count()) {
    message_.token = base::cat(run_id_, ".", ++tokens_);
    message_.lease_seconds = seen.cluster.fencing_time.count();
    is_confirmed_ = false;
  }
  if (has_met_peer) {
    waiting_ = {};
    // The guard may have given the record back since it said yes.
    was_permitted_ = witness_.permits = false;
  }
  if (proof_ != Proof::kNone && (has_met_peer || drbd.disk < DiskState::kConsistent)) {
    proof_ = Proof::kNone;
    lease_end_.reset();
  }
  const bool is_absent = absence_of_peer(seen.cluster) != Proof::kNone;
  const bool outlives =
      linked_while_absent_.track(is_absent && drbd.is_linked(), seen.now) > kLeaseMargin;
  is_absence_refuted_ = is_absent && (is_absence_refuted_ || has_met_peer || outlives);
}

bool WriteRule::is_complete(const DrbdState& drbd) const {
  // DRBD calls even a stale copy up to date when it connects to a secondary without a disk.
  return drbd.is_linked() && drbd.is_up_to_date() &&
         (drbd.peer_disk >= DiskState::kInconsistent || drbd.is_primary || drbd.is_peer_primary ||
          (has_lease() && may_take_over()));
}

void WriteRule::follow_lease(const Observation& seen) {
  const std::optional<PeerMessage>& peer = seen.cluster.peer;
  if (!seen.drbd.is_up_to_date() || seen.events.was_degraded || lease_end_ < seen.now) {
    lease_end_.reset();
  }
  if (peer && peer->is_alone && !seen.drbd.is_linked()) {
    lease_end_.reset();
    proof_ = Proof::kNone;
  }
  if (peer && peer->confirms == message_.token && is_complete(seen.drbd)) is_confirmed_ = true;
  if (is_confirmed_) lease_end_ = seen.now + seen.cluster.fencing_time;
}

std::optional<Seconds> WriteRule::wait_limit(const ClusterFacts& cluster) const {
  if (witness_.is_used) return std::nullopt;
  // In both cases this node may count as fenced while it still runs.
  if (!cluster.has_quorum || cluster.fencing == Fencing::kLeavesNodeRunning) return std::nullopt;
  return std::max(granted_lease_, cluster.fencing_time) + kLeaseMargin;
}

Proof WriteRule::find_proof(const Observation& seen) const {
  const DrbdState& drbd = seen.drbd;
  const std::optional<PeerMessage>& peer = seen.cluster.peer;
  if (drbd.is_linked() || !drbd.is_up_to_date() || !(drbd.is_primary || has_lease()) ||
      (peer && peer->is_alone)) {
    return Proof::kNone;
  }
  const Proof absence = absence_of_peer(seen.cluster);
  if (absence != Proof::kNone && !is_absence_refuted_) return absence;
  if (peer && peer->yields_to == message_.token) return Proof::kPeerYielded;
  const std::optional<Seconds> limit = wait_limit(seen.cluster);
  return limit && waiting_.elapsed() >= *limit ? Proof::kLeaseExpired : Proof::kNone;
}

void WriteRule::follow_witness(const Observation& seen, bool wants_to_write) {
  const DrbdState& drbd = seen.drbd;
  const std::optional<PeerMessage>& peer = seen.cluster.peer;
  if (drbd.is_linked() || drbd.is_ahead()) return;
  // The record should also tell of a person's decision, because the peer may boot alone later.
  asks_guard_ = proof_ == Proof::kConsent;
  if (asks_guard_ || (proof_ == Proof::kPeerYielded && drbd.is_primary)) return;
  proof_ = Proof::kNone;
  const bool is_eligible = drbd.is_primary ? drbd.is_up_to_date() : is_marked();
  if (!is_eligible || (peer && peer->is_alone)) return;
  if (drbd.is_primary && peer && peer->yields_to == message_.token) {
    proof_ = Proof::kPeerYielded;
    return;
  }
  const bool awaits_yield = drbd.is_primary && peer && waiting_.elapsed() < kTimeToYield;
  asks_guard_ = was_permitted_ || (wants_to_write && is_marked() && !awaits_yield);
  if (!asks_guard_ || !witness_.permits) return;
  proof_ = Proof::kSole;
  was_permitted_ = true;
}

void WriteRule::answer_peer(const Observation& seen, bool wants_to_write) {
  const DrbdState& drbd = seen.drbd;
  message_.is_linked = drbd.is_linked();
  message_.is_primary = drbd.is_primary;
  message_.uses_witness = witness_.is_used;
  message_.is_alone = drbd.is_ahead() || proof_ != Proof::kNone;
  const bool is_undecided = !drbd.is_linked() && !message_.is_alone;
  message_.asks = is_undecided && wants_to_write && drbd.is_up_to_date() &&
                  (drbd.is_primary || (has_lease() && !witness_.is_used));
  message_.confirms.clear();
  message_.yields_to.clear();
  if (!seen.cluster.peer) return;
  const PeerMessage& peer = *seen.cluster.peer;
  if (peer.is_linked && drbd.is_linked() && drbd.peer_disk == DiskState::kUpToDate) {
    message_.confirms = peer.token;
    const Seconds wanted(std::min(peer.lease_seconds.value_or(0), kLongestLeaseSeconds));
    granted_lease_ = std::max(granted_lease_, wanted);
  }
  const bool has_right = witness_.is_used ? is_marked() : has_lease();
  const bool gives_way = !has_right || (peer.asks && (peer.is_primary || !message_.asks));
  if (is_undecided && !drbd.is_primary && !peer.is_linked && gives_way && !was_permitted_) {
    lease_end_.reset();
    message_.asks = false;
    mark_.drop();
    if (!witness_.is_marked) message_.yields_to = peer.token;
  }
}

bool WriteRule::consent(const Observation& seen) {
  const std::optional<PeerMessage>& peer = seen.cluster.peer;
  if (!seen.cluster.is_known || seen.drbd.is_linked() || seen.drbd.disk < DiskState::kConsistent ||
      (seen.witness.is_barred && !peer) ||
      (peer && (peer->is_primary || peer->is_alone || peer->can_serve))) {
    return false;
  }
  proof_ = Proof::kConsent;
  return true;
}

}  // namespace systole::mirror
