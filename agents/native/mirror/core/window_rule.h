#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "agents/native/mirror/core/observation.h"
#include "agents/native/mirror/core/proof.h"

namespace systole::mirror {

/// A primary waits this much longer than its peer's window lasts. DRBD needs up to 3 s to notice a
/// dead link, and a pause of up to kLongestStep goes unnoticed. The rest is for the clocks' rates.
inline constexpr Seconds kWindowMargin{10};

/// The rule without a witness: a copy writes alone only when the other copy can no longer be
/// promoted without a person.
///
/// A standby may take over only while its takeover window is open. The window exists only in this
/// object, so a reboot ends it. doc/internals/mirror.md has the argument; change
/// tests/simulation/models/mirror.pml before you change this class.
class WindowRule {
 public:
  /// `run_id` must differ from that of each earlier watcher.
  explicit WindowRule(std::string run_id) : run_id_(std::move(run_id)) {}

  /// Follows the link and renews the windows. Call it beside a witness too, which may be removed.
  void observe(const Observation& seen);
  /// Looks for a proof, and yields to the peer. Call it after observe(), unless a witness decides.
  /// `wants_to_write`: the copy is primary or about to be promoted, and its disk works.
  void decide(const Observation& seen, bool wants_to_write);
  /// A witness decides, so no earlier proof counts.
  void abstain() { proof_ = Proof::kNone; }

  /// A person wants to go on with this copy.
  void consent() { proof_ = Proof::kConsent; }

  /// Lasts until the copies connect again.
  Proof proof() const { return proof_; }
  bool is_window_open() const { return window_end_.has_value(); }
  /// The copy is connected, and is known to have every completed write.
  bool is_complete(const DrbdState& drbd) const;
  /// How long a primary waits for a silent peer; nothing if it waits without a limit.
  std::optional<Seconds> wait_limit(const ClusterFacts& cluster) const;
  /// Has the fields that belong to the rule.
  const PeerMessage& message() const { return message_; }

 private:
  void follow_link(const Observation& seen);
  void follow_window(const Observation& seen);
  void confirm_peer(const Observation& seen);
  Proof find_proof(const Observation& seen) const;

  std::string run_id_;
  std::uint64_t tokens_ = 0;
  Milliseconds last_time_{};
  DrbdState last_drbd_;
  PeerMessage message_;

  /// The peer has confirmed the present token, so the window is renewed while the link lasts.
  bool is_confirmed_ = false;
  std::optional<Milliseconds> window_end_;
  Seconds granted_window_{};  ///< the longest that the peer has ever got from this watcher
  Stopwatch waiting_;

  /// DRBD has shown that the peer runs, although the cluster says that it is off or has stopped.
  bool is_absence_refuted_ = false;
  Stopwatch linked_while_absent_;
  Proof proof_ = Proof::kNone;
};

}  // namespace systole::mirror
