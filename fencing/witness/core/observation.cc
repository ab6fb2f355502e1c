#include "fencing/witness/core/observation.h"

namespace systole::witness {

CopyState copy_state_of(const model::DrbdState& drbd) {
  using model::DiskState;
  if (drbd.is_linked() && drbd.is_in_sync()) return CopyState::kInSync;
  if (drbd.is_peer_behind()) return CopyState::kAhead;
  if (drbd.disk >= DiskState::kConsistent) return CopyState::kUnknown;
  if (!drbd.is_linked() || drbd.peer_disk != DiskState::kUpToDate) return CopyState::kBehind;
  // DRBD calls even a stale peer up to date when it connects to a secondary without a disk.
  const bool has_compared = drbd.disk != DiskState::kDiskless || drbd.is_primary;
  return has_compared ? CopyState::kCatchingUp : CopyState::kBypassed;
}

}  // namespace systole::witness
