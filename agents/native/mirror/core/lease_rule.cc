#include "agents/native/mirror/core/lease_rule.h"

#include <algorithm>

#include "lib/base/check.h"
#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

/// Keeps a damaged message from overflowing a duration.
constexpr std::int64_t kLongestLeaseSeconds = std::int64_t{1} << 32;

Proof absence_of_peer(const ClusterFacts& cluster) {
  if (cluster.peer_node == PeerNode::kOff) return Proof::kPeerOff;
  return cluster.peer && cluster.peer->has_stopped ? Proof::kPeerStopped : Proof::kNone;
}

}  // namespace

void LeaseRule::observe(const Observation& seen) {
  follow_link(seen);
  follow_lease(seen);
  confirm_peer(seen);
  waiting_.track(seen.drbd.is_primary && !seen.drbd.is_linked(), seen.now);
  message_.asks = false;
  message_.yields_to.clear();
  last_time_ = seen.now;
  last_drbd_ = seen.drbd;
}

void LeaseRule::decide(const Observation& seen, bool wants_to_write) {
  const DrbdState& drbd = seen.drbd;
  if (proof_ == Proof::kNone) proof_ = find_proof(seen);
  CHECK(proof_ == Proof::kNone || !drbd.is_linked());
  if (drbd.is_linked() || drbd.is_ahead() || proof_ != Proof::kNone) return;
  message_.asks = wants_to_write && drbd.is_up_to_date() && (drbd.is_primary || has_lease());
  const std::optional<PeerMessage>& peer = seen.cluster.peer;
  if (!peer || drbd.is_primary || peer->is_linked) return;
  if (!has_lease() || (peer->asks && (peer->is_primary || !message_.asks))) {
    lease_end_.reset();
    message_.asks = false;
    message_.yields_to = peer->token;
  }
}

void LeaseRule::follow_link(const Observation& seen) {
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
  if (has_met_peer) waiting_ = {};
  if (proof_ != Proof::kNone && (has_met_peer || drbd.disk < DiskState::kConsistent)) {
    proof_ = Proof::kNone;
    lease_end_.reset();
  }
  const bool is_absent = absence_of_peer(seen.cluster) != Proof::kNone;
  const bool outlives =
      linked_while_absent_.track(is_absent && drbd.is_linked(), seen.now) > kLeaseMargin;
  is_absence_refuted_ = is_absent && (is_absence_refuted_ || has_met_peer || outlives);
}

bool LeaseRule::is_complete(const DrbdState& drbd) const {
  // DRBD calls even a stale copy up to date when it connects to a secondary without a disk.
  return drbd.is_linked() && drbd.is_up_to_date() &&
         (drbd.peer_disk >= DiskState::kInconsistent || drbd.is_primary || drbd.is_peer_primary ||
          has_lease());
}

void LeaseRule::follow_lease(const Observation& seen) {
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

std::optional<Seconds> LeaseRule::wait_limit(const ClusterFacts& cluster) const {
  // In both cases this node may count as fenced while it still runs.
  if (!cluster.has_quorum || cluster.fencing == Fencing::kLeavesNodeRunning) return std::nullopt;
  return std::max(granted_lease_, cluster.fencing_time) + kLeaseMargin;
}

Proof LeaseRule::find_proof(const Observation& seen) const {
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

void LeaseRule::confirm_peer(const Observation& seen) {
  const std::optional<PeerMessage>& peer = seen.cluster.peer;
  message_.confirms.clear();
  if (!peer || !peer->is_linked || !seen.drbd.is_linked() ||
      seen.drbd.peer_disk != DiskState::kUpToDate) {
    return;
  }
  message_.confirms = peer->token;
  const Seconds wanted(std::min(peer->lease_seconds.value_or(0), kLongestLeaseSeconds));
  granted_lease_ = std::max(granted_lease_, wanted);
}

}  // namespace systole::mirror
