#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "agents/native/mirror/core/mark.h"
#include "agents/native/mirror/core/observation.h"

namespace systole::mirror {

/// A primary waits this much longer than its peer's lease lasts. DRBD needs up to 3 s to notice a
/// dead link, and a pause of up to kLongestStep goes unnoticed. The rest is for the clocks' rates.
inline constexpr Seconds kLeaseMargin{10};

/// Why the other copy can no longer be promoted without a person.
enum class Proof : std::uint8_t {
  kNone,
  kPeerOff,
  kPeerStopped,
  kPeerYielded,
  kLeaseExpired,
  kSole,     ///< the guard lets this node go on alone
  kConsent,  ///< a person has taken the responsibility
};

/// A copy writes alone only when the other copy can no longer be promoted without a person.
///
/// A standby may take over only while it has a lease. The lease exists only in this object, so a
/// reboot ends it. doc/internals/mirror.md has the argument; change tests/models/mirror.pml before
/// you change this class. With a witness, a Mark takes the place of the lease.
class WriteRule {
 public:
  /// `run_id` must differ from that of each earlier watcher.
  explicit WriteRule(std::string run_id) : run_id_(std::move(run_id)) {}

  /// `wants_to_write`: the copy is primary or about to be promoted, and its disk works.
  void observe(const Observation& seen, bool wants_to_write, bool may_be_stopping = false);

  /// Accepts a person's decision to go on with this copy, unless it is unusable or the peer serves.
  bool consent(const Observation& seen);

  /// Lasts until the copies connect again.
  Proof proof() const { return proof_; }
  bool has_lease() const { return lease_end_.has_value(); }
  bool is_marked() const { return mark_.is_set(); }
  /// Whether a proof would let this copy be promoted while it is disconnected.
  bool may_take_over() const {
    return witness_.is_used ? is_marked() && !witness_.is_barred : has_lease();
  }
  /// Whether the copy wants to write alone, and needs the guard's permission for that.
  bool asks_guard() const { return asks_guard_; }

  /// The copy is connected, and is known to have every completed write.
  bool is_complete(const DrbdState& drbd) const;
  /// How long a primary waits for a silent peer; nothing if it waits without a limit.
  std::optional<Seconds> wait_limit(const ClusterFacts& cluster) const;
  /// Has the fields that belong to the rule.
  const PeerMessage& message() const { return message_; }

 private:
  void follow_link(const Observation& seen);
  void follow_lease(const Observation& seen);
  Proof find_proof(const Observation& seen) const;
  void follow_witness(const Observation& seen, bool wants_to_write);
  void answer_peer(const Observation& seen, bool wants_to_write);

  std::string run_id_;
  std::uint64_t tokens_ = 0;
  Milliseconds last_time_{};
  DrbdState last_drbd_;
  PeerMessage message_;

  /// The peer has confirmed the present token, so the lease is renewed while the link lasts.
  bool is_confirmed_ = false;
  std::optional<Milliseconds> lease_end_;
  Seconds granted_lease_{};  ///< the longest that the peer has ever got from this watcher
  Stopwatch waiting_;

  /// DRBD has shown that the peer runs, although the cluster says that it is off or has stopped.
  bool is_absence_refuted_ = false;
  Stopwatch linked_while_absent_;
  Proof proof_ = Proof::kNone;

  WitnessFacts witness_;
  Mark mark_;
  bool asks_guard_ = false;
  bool was_permitted_ = false;  ///< since the last link; DRBD's handler may have had its yes
};

}  // namespace systole::mirror
