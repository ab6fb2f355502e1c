#include "agents/native/mirror/core/mark.h"

namespace systole::mirror {

void Mark::observe(const Observation& seen, bool is_confirmed, bool may_be_stopping) {
  const DrbdState& drbd = seen.drbd;
  if (!is_set_) is_set_ = seen.witness.is_marked;
  const bool has_stopped =
      may_be_stopping && !drbd.is_linked() && drbd.disk == DiskState::kDiskless;
  const bool is_behind = seen.events.was_behind || drbd.disk < DiskState::kConsistent;
  const bool has_rival = !drbd.is_linked() && seen.cluster.peer && seen.cluster.peer->is_alone;
  const bool is_peer_behind =
      drbd.peer_disk == DiskState::kInconsistent || drbd.peer_disk == DiskState::kOutdated;
  if (!seen.witness.is_used || (is_behind && !has_stopped) || has_rival) {
    is_set_ = false;
  } else if (drbd.is_up_to_date() && (is_confirmed || is_peer_behind)) {
    is_set_ = true;
  }
}

}  // namespace systole::mirror
