#include "agents/native/mirror/core/witness_rule.h"

#include <utility>

namespace systole::mirror {

void WitnessRule::observe(const Observation& seen, bool wants_to_write) {
  const DrbdState& drbd = seen.drbd;
  const bool has_connected = !std::exchange(was_linked_, drbd.is_linked()) && drbd.is_linked();
  const bool has_rival = !drbd.is_linked() && seen.cluster.peer && seen.cluster.peer->is_alone;
  const bool is_usable = drbd.disk >= DiskState::kConsistent && !has_rival;
  const bool is_needed = is_usable && !(drbd.is_linked() && drbd.is_in_sync());
  // After a connection, the guard may have listed the peer again since it said yes.
  if (!is_needed || has_connected || seen.events.was_linked) {
    is_permitted_ = false;
  } else {
    is_permitted_ = seen.witness.permits || (is_permitted_ && seen.witness.is_listed);
  }
  if (is_needed && question_ == GuardQuestion::kOverride && !seen.witness.permits) return;
  const bool asks =
      drbd.is_peer_behind() || (wants_to_write && (drbd.is_primary || may_take_over(seen)));
  question_ = is_needed && asks ? GuardQuestion::kWriteAlone : GuardQuestion::kNone;
}

bool WitnessRule::may_take_over(const Observation& seen) const {
  // The list names nodes. A disk without a count has never been seen in sync on this one.
  const bool is_known_disk = seen.counts.own.has_value() || seen.drbd.is_peer_behind();
  return seen.drbd.disk >= DiskState::kConsistent &&
         (is_permitted_ || (seen.witness.is_listed && is_known_disk));
}

}  // namespace systole::mirror
