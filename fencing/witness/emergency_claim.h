#pragma once

#include <string>
#include <vector>

#include "fencing/witness/core/memory.h"
#include "fencing/witness/hand_over.h"
#include "lib/model/witness.h"

namespace systole::witness {

/// A node without a guard that is about to serve and to write alone (`systole emergency start`).
struct EmergencyClaim {
  std::string node;
  std::vector<std::string> mirrors{};
  Promises promises{};  ///< as the node's last guard has saved them for this record
};

/// What the record and the promises say about the claim. It sets `trouble`, `holder`, `is_barred`
/// and `unlisted`.
model::WitnessReport judge_claim(const RecordResult& read, const EmergencyClaim& claim);

enum class PeerRights : bool { kRespected, kOverruled };

/// Names the node in the record as sole, and as the owner of the only current copies. The peer then
/// neither goes on alone nor promotes its copies. The node's next guard finds the record as after a
/// reboot of a sole node, and gives the rights back when the copies are in sync.
base::Result<void> record_claim(const CallRecord& call, const EmergencyClaim& claim,
                                PeerRights peer);

}  // namespace systole::witness
