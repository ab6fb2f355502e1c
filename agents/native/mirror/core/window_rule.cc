#include "agents/native/mirror/core/window_rule.h"

#include <algorithm>

#include "lib/base/check.h"
#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

/// Keeps a damaged message from overflowing a duration.
constexpr std::int64_t kLongestWindowSeconds = std::int64_t{1} << 32;

Proof absence_of_peer(const ClusterFacts& cluster) {
  if (cluster.peer_node == PeerNode::kOff) return Proof::kPeerOff;
  return cluster.peer && cluster.peer->has_stopped ? Proof::kPeerStopped : Proof::kNone;
}

}  // namespace

void WindowRule::observe(const Observation& seen) {
  follow_link(seen);
  follow_window(seen);
  confirm_peer(seen);
  waiting_.track(seen.drbd.is_primary && !seen.drbd.is_linked(), seen.now);
  message_.asks = false;
  message_.yields_to.clear();
  last_time_ = seen.now;
  last_drbd_ = seen.drbd;
}

void WindowRule::decide(const Observation& seen, bool wants_to_write) {
  const DrbdState& drbd = seen.drbd;
  if (proof_ == Proof::kNone) proof_ = find_proof(seen);
  CHECK(proof_ == Proof::kNone || !drbd.is_linked());
  if (drbd.is_linked() || drbd.is_ahead() || proof_ != Proof::kNone) return;
  message_.asks = wants_to_write && drbd.is_up_to_date() && (drbd.is_primary || is_window_open());
  const std::optional<PeerMessage>& peer = seen.cluster.peer;
  if (!peer || drbd.is_primary || peer->is_linked) return;
  if (!is_window_open() || (peer->asks && (peer->is_primary || !message_.asks))) {
    window_end_.reset();
    message_.asks = false;
    message_.yields_to = peer->token;
  }
}

void WindowRule::follow_link(const Observation& seen) {
  const DrbdState& drbd = seen.drbd;
  const bool has_met_peer = seen.events.was_linked || (drbd.is_linked() && !last_drbd_.is_linked());
  // After a pause, DRBD still shows a link that the peer may have given up long ago.
  const bool was_paused = seen.now - last_time_ > kLongestStep;
  if (has_met_peer || was_paused || seen.events.was_degraded || drbd.disk != last_drbd_.disk ||
      drbd.is_linked() != last_drbd_.is_linked() ||
      message_.window_seconds != seen.cluster.fencing_time.count()) {
    message_.token = base::cat(run_id_, ".", ++tokens_);
    message_.window_seconds = seen.cluster.fencing_time.count();
    is_confirmed_ = false;
  }
  if (has_met_peer) waiting_ = {};
  if (proof_ != Proof::kNone && (has_met_peer || drbd.disk < DiskState::kConsistent)) {
    proof_ = Proof::kNone;
    window_end_.reset();
  }
  const bool is_absent = absence_of_peer(seen.cluster) != Proof::kNone;
  const bool outlives =
      linked_while_absent_.track(is_absent && drbd.is_linked(), seen.now) > kWindowMargin;
  is_absence_refuted_ = is_absent && (is_absence_refuted_ || has_met_peer || outlives);
}

bool WindowRule::is_complete(const DrbdState& drbd) const {
  // DRBD calls even a stale copy up to date when it connects to a secondary without a disk.
  return drbd.is_linked() && drbd.is_up_to_date() &&
         (drbd.peer_disk >= DiskState::kInconsistent || drbd.is_primary || drbd.is_peer_primary ||
          is_window_open());
}

void WindowRule::follow_window(const Observation& seen) {
  const std::optional<PeerMessage>& peer = seen.cluster.peer;
  if (!seen.drbd.is_up_to_date() || seen.events.was_degraded || window_end_ < seen.now) {
    window_end_.reset();
  }
  if (peer && peer->is_alone && !seen.drbd.is_linked()) {
    window_end_.reset();
    proof_ = Proof::kNone;
  }
  if (peer && peer->confirms == message_.token && is_complete(seen.drbd)) is_confirmed_ = true;
  if (is_confirmed_) window_end_ = seen.now + seen.cluster.fencing_time;
}

std::optional<Seconds> WindowRule::wait_limit(const ClusterFacts& cluster) const {
  // In both cases this node may count as fenced while it still runs.
  if (!cluster.has_quorum || cluster.fencing == Fencing::kLeavesNodeRunning) return std::nullopt;
  return std::max(granted_window_, cluster.fencing_time) + kWindowMargin;
}

Proof WindowRule::find_proof(const Observation& seen) const {
  const DrbdState& drbd = seen.drbd;
  const std::optional<PeerMessage>& peer = seen.cluster.peer;
  if (drbd.is_linked() || !drbd.is_up_to_date() || !(drbd.is_primary || is_window_open()) ||
      (peer && peer->is_alone)) {
    return Proof::kNone;
  }
  const Proof absence = absence_of_peer(seen.cluster);
  if (absence != Proof::kNone && !is_absence_refuted_) return absence;
  if (peer && peer->yields_to == message_.token) return Proof::kPeerYielded;
  const std::optional<Seconds> limit = wait_limit(seen.cluster);
  return limit && waiting_.elapsed() >= *limit ? Proof::kWindowExpired : Proof::kNone;
}

void WindowRule::confirm_peer(const Observation& seen) {
  const std::optional<PeerMessage>& peer = seen.cluster.peer;
  message_.confirms.clear();
  if (!peer || !peer->is_linked || !seen.drbd.is_linked() ||
      seen.drbd.peer_disk != DiskState::kUpToDate) {
    return;
  }
  message_.confirms = peer->token;
  const Seconds wanted(std::min(peer->window_seconds.value_or(0), kLongestWindowSeconds));
  granted_window_ = std::max(granted_window_, wanted);
}

}  // namespace systole::mirror
