#include "agents/native/mirror/core/copy.h"

#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

/// A request for a promotion counts for this long.
constexpr Seconds kPromotionLasts{2};
/// Two copies that start together have met by then.
constexpr Seconds kMeetingTime{10};
/// A primary uses its peer's disk for this long, while it tries to attach its own. Then it moves.
constexpr Seconds kDisklessService{30};
/// A peer that yields ends the wait sooner than this, which needs no alarm.
constexpr Seconds kShortestReportedWait{2};
/// A new watcher has the peer's count by then. Until then, only the agent connects.
constexpr Seconds kComparisonTime{2};
constexpr std::int64_t kLowPercent = 10;
constexpr std::int64_t kEnoughPercent = 12;

}  // namespace

Decision Copy::step(const Observation& seen, const Limits& limits, Request request) {
  if (request == Request::kPromote) promoting_until_ = seen.now + kPromotionLasts;
  if (request == Request::kPause) repairs_.pause(seen.now);
  if (request == Request::kPause) rollback_.prepare_stop(seen.now);
  if (request == Request::kRelease) repairs_.release();
  if (request == Request::kRelease) source_failures_.allow_one_more();
  if (request == Request::kConsent) consent(seen);
  if (request == Request::kDiscard) rollback_.discard();
  observe(seen);

  const Repairs::Findings findings{
      .is_stalled = stall_.is_stalled(),
      .has_split_brain = has_split_brain(seen),
      .may_write_alone = may_write_alone(seen),
      .takes_over = takes_over(seen),
      .may_connect = may_connect() && running_.elapsed() >= kComparisonTime,
      .has_gone_back = rollback_.has_gone_back(),
      .needs_invalidation = rollback_.needs_invalidation(),
      .is_link_unfit = link_.drops_large_packets(),
      .write_wait = writes_.waiting_time()};
  Decision decision{.state = state_of(seen),
                    .report = report_of(seen),
                    .message = message_of(seen),
                    .can_serve = can_serve(seen),
                    .wants_fencing = wants_fencing(seen, limits),
                    .proof = proof(seen),
                    .job = repairs_.next_job(seen, findings),
                    .answer = answer_to(seen, request),
                    .question = witness_rule_.question(),
                    .count = rollback_.wanted_count(),
                    .rollback = rollback_.finding(),
                    .wants_link_test = link_.wants_test(),
                    .source_failures = source_failures_.count()};
  if (decision.job == Job::kNone && stall_.is_steady() &&
      verification_.take_turn(seen, limits.verify_days)) {
    decision.job = Job::kVerify;
  }
  return decision;
}

/// A person's decision counts, unless the copy is unusable or the peer serves.
void Copy::consent(const Observation& seen) {
  const std::optional<PeerMessage>& peer = seen.cluster.peer;
  if (!seen.cluster.is_known || seen.drbd.is_linked() || seen.drbd.disk < DiskState::kConsistent ||
      (peer && (peer->is_primary || peer->is_alone || peer->can_serve))) {
    return;
  }
  has_rival_ = found_split_brain_ = false;
  has_consent_ = true;
  if (seen.witness.is_used) {
    witness_rule_.consent();
  } else {
    window_rule_.consent();
  }
}

void Copy::observe(const Observation& seen) {
  const DrbdState& drbd = seen.drbd;
  stall_.observe(seen.activity, seen.now);
  source_failures_.observe(drbd);
  writes_.observe(seen);
  link_.observe(seen, writes_);
  verification_.observe(seen, is_held(seen.now));
  has_consent_ = has_consent_ && !drbd.is_linked();
  rollback_.observe(seen, has_consent_);
  const bool is_promoted = seen.now < promoting_until_ && !is_barred_by_rollback();
  const bool wants_to_write = (drbd.is_primary || is_promoted) && !stall_.is_stalled();
  window_rule_.observe(seen);
  if (seen.witness.is_used) {
    window_rule_.abstain();
    witness_rule_.observe(seen, wants_to_write);
  } else {
    window_rule_.decide(seen, wants_to_write);
    witness_rule_ = {};
  }
  const bool is_peer_alone = seen.cluster.peer && seen.cluster.peer->is_alone;
  has_rival_ = !drbd.is_linked() && (has_rival_ || is_peer_alone);
  found_split_brain_ = !drbd.is_linked() && (found_split_brain_ || seen.events.found_split_brain);
  superseded_.track(seen.witness.is_used && is_peer_alone && drbd.is_primary && drbd.is_suspended,
                    seen.now);
  running_.track(true, seen.now);
  diskless_.track(drbd.disk == DiskState::kDiskless, seen.now);
  suspended_.track(drbd.is_primary && drbd.is_suspended, seen.now);
}

bool Copy::takes_over(const Observation& seen) const {
  return seen.witness.is_used && seen.now < promoting_until_ && !seen.drbd.is_primary &&
         seen.cluster.peer_node == PeerNode::kOff;
}

bool Copy::has_split_brain(const Observation& seen) const {
  return found_split_brain_ || rollback_.finding() == Rollback::kUnclear ||
         (!seen.drbd.is_linked() && seen.cluster.peer && seen.cluster.peer->has_split_brain);
}

Proof Copy::proof(const Observation& seen) const {
  const bool is_only_listed = witness_rule_.is_permitted() && !seen.drbd.is_linked();
  return is_only_listed ? Proof::kOnlyListed : window_rule_.proof();
}

/// Whether a proof would let this copy be promoted while it is disconnected.
bool Copy::may_take_over(const Observation& seen) const {
  return seen.witness.is_used ? witness_rule_.may_take_over(seen) && !has_rival_
                              : window_rule_.is_window_open();
}

/// The copy is connected, and may be promoted.
bool Copy::is_complete(const Observation& seen) const {
  const DrbdState& drbd = seen.drbd;
  if (!seen.witness.is_used) return window_rule_.is_complete(drbd);
  return drbd.is_linked() && (drbd.is_in_sync() || witness_rule_.is_permitted());
}

bool Copy::may_write_alone(const Observation& seen) const {
  if (proof(seen) != Proof::kNone) return true;
  // Beside a witness, DRBD's own flag is no proof.
  if (seen.witness.is_used) return false;
  // A person may have started the other copy while this one was off, so a peer that is about to
  // start gets the time to say so.
  const bool awaits_peer = seen.cluster.peer_node == PeerNode::kOnline &&
                           (!seen.cluster.peer || seen.cluster.peer->has_stopped) &&
                           running_.elapsed() < kMeetingTime;
  return seen.drbd.is_ahead() && seen.cluster.is_known && !has_rival_ && !awaits_peer;
}

bool Copy::can_serve(const Observation& seen) const {
  const DrbdState& drbd = seen.drbd;
  if (drbd.is_primary) {
    return drbd.is_up_to_date() ||
           (drbd.peer_disk == DiskState::kUpToDate && diskless_.elapsed() < kDisklessService);
  }
  if (stall_.is_stalled() || is_barred_by_rollback()) return false;
  if (drbd.is_linked()) return is_complete(seen);
  // The score lets the cluster plan the takeover together with the fencing.
  const bool expects_proof = seen.cluster.fencing != Fencing::kDisabled || seen.cluster.peer;
  return may_write_alone(seen) || (may_take_over(seen) && expects_proof);
}

/// Nothing else frees a service that waits for a disk. After a forced detach, DRBD panics the
/// kernel as soon as the disk completes an old request.
bool Copy::wants_fencing(const Observation& seen, const Limits& limits) const {
  const ClusterFacts& cluster = seen.cluster;
  // A suspended primary cannot flush, so it cannot stop either.
  if (superseded_.elapsed() >= kMeetingTime && !cluster.is_in_maintenance) return true;
  if (!seen.drbd.is_primary || limits.stall_limit <= Seconds() || !cluster.peer ||
      cluster.fencing != Fencing::kStopsNode || cluster.is_in_maintenance)
    return false;
  // When the last disk fails, DRBD may never end a write. Its process cannot even be killed.
  if (seen.drbd.disk == DiskState::kDiskless && !seen.drbd.is_linked())
    return writes_.waiting_time() >= limits.stall_limit;
  return stall_.is_stalled() && stall_.time_without_progress() >= limits.stall_limit &&
         cluster.peer->is_ready && cluster.is_peer_all_current;
}

PeerMessage Copy::message_of(const Observation& seen) const {
  const DrbdState& drbd = seen.drbd;
  PeerMessage message = window_rule_.message();
  message.is_linked = drbd.is_linked();
  message.is_connecting = drbd.link == Link::kConnecting;
  message.is_primary = drbd.is_primary;
  // DRBD's flag alone must not keep a peer from serving that is known to have the newer data.
  const bool is_superseded =
      !drbd.is_primary && (!seen.witness.is_listed || is_barred_by_rollback());
  message.is_alone = (drbd.is_ahead() && !is_superseded) || proof(seen) != Proof::kNone;
  message.can_serve = can_serve(seen);
  message.is_ready = window_rule_.is_window_open() && stall_.is_steady();
  message.has_split_brain = found_split_brain_ || rollback_.finding() == Rollback::kUnclear;
  message.is_intact = drbd.disk >= DiskState::kOutdated;
  message.uses_witness = seen.witness.is_used;
  return message;
}

std::string Copy::state_of(const Observation& seen) const {
  const DrbdState& drbd = seen.drbd;
  if (drbd.disk == DiskState::kDiskless) return "diskless";
  if (drbd.link == Link::kStandAlone || has_split_brain(seen)) return "standalone";
  if (drbd.link == Link::kSyncTarget) return base::cat("syncing ", drbd.percent);
  if (drbd.disk < DiskState::kConsistent || is_barred_by_rollback()) return "outdated";
  if (drbd.is_primary) {
    return suspended_.elapsed() >= kShortestReportedWait ? "disconnected" : "current";
  }
  if (!drbd.is_linked()) return may_write_alone(seen) ? "current" : "disconnected";
  if (window_rule_.is_window_open() && may_take_over(seen)) return "current";
  // Without its takeover window or its place on the list, the copy could not take over yet.
  return is_complete(seen) ? "syncing 100" : "disconnected";
}

model::MirrorReport Copy::report_of(const Observation& seen) {
  const DrbdState& drbd = seen.drbd;
  const std::optional<PeerMessage>& peer = seen.cluster.peer;
  model::MirrorReport report{
      .is_primary = drbd.is_primary,
      .writes_wait = suspended_.elapsed() >= kShortestReportedWait && !stall_.is_stalled(),
      .is_half_copied = drbd.disk == DiskState::kInconsistent && drbd.link != Link::kSyncTarget,
      .has_split_brain = has_split_brain(seen),
      .is_stalled = stall_.is_stalled(),
      .writes_hang = writes_.do_writes_hang() && !stall_.has_hitch(),
      .is_frozen = writes_.is_frozen(),
      .link_fault = std::string(link_.fault()),
      .verified_at = record().verified};
  const auto limit = seen.witness.is_used ? std::nullopt : window_rule_.wait_limit(seen.cluster);
  if (limit && report.writes_wait) report.wait_limit = limit->count();
  const bool is_blocked = !drbd.is_primary && !drbd.is_linked() && !can_serve(seen) &&
                          drbd.disk >= DiskState::kOutdated && !report.is_stalled &&
                          !(peer && (peer->can_serve || peer->is_alone || peer->is_primary));
  const Milliseconds blocked = blocked_.track(is_blocked, seen.now);
  report.needs_consent =
      is_blocked && (blocked >= kMeetingTime || seen.cluster.peer_node != PeerNode::kOnline);
  if (seen.file_system && drbd.is_primary) {
    const std::int64_t free = seen.file_system->free_percent;
    is_low_on_space_ = free < (is_low_on_space_ ? kEnoughPercent : kLowPercent);
    report.free_percent = free;
    report.is_low_on_space = is_low_on_space_;
    report.has_file_system_errors = seen.file_system->has_errors;
  }
  if (drbd.disk == DiskState::kDiskless ? source_failures_.count() > 0
                                        : source_failures_.forbid_resync() && !drbd.is_linked())
    report.disk_fault = model::disk_fault::kUnreadable;
  if (drbd.link == Link::kVerifying) report.verify_percent = Verification::percent(drbd);
  if (drbd.is_in_sync() && drbd.out_of_sync_kib > 0) report.differing_kib = drbd.out_of_sync_kib;
  return report;
}

Answer Copy::answer_to(const Observation& seen, Request request) const {
  const DrbdState& drbd = seen.drbd;
  switch (request) {
    case Request::kPromote:
      if (is_barred_by_rollback()) return Answer::kNo;
      if (drbd.is_linked())
        return is_complete(seen) && !drbd.is_peer_primary ? Answer::kYes : Answer::kWait;
      if (may_write_alone(seen)) return Answer::kYes;
      return may_take_over(seen) || running_.elapsed() < kMeetingTime ? Answer::kWait : Answer::kNo;
    case Request::kWriteAlone:
      if (may_write_alone(seen)) return Answer::kYes;
      return drbd.is_primary && !drbd.is_linked() ? Answer::kWait : Answer::kNo;
    case Request::kConsent:
      if (witness_rule_.question() == GuardQuestion::kOverride) return Answer::kWait;
      if (drbd.is_primary || may_write_alone(seen) || is_complete(seen)) return Answer::kYes;
      return seen.cluster.is_known ? Answer::kNo : Answer::kWait;
    case Request::kConnect:
      return may_connect() ? Answer::kYes : Answer::kNo;
    case Request::kDiscard:
      return rollback_.finding() == Rollback::kNone ? Answer::kYes : Answer::kWait;
    case Request::kPause:
      return seen.is_job_running || rollback_.delays_stop(seen) ? Answer::kWait : Answer::kYes;
    case Request::kNone:
    case Request::kRelease:
      break;
  }
  return Answer::kYes;
}

}  // namespace systole::mirror
