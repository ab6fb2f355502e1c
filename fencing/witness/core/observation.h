#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "fencing/witness/core/memory.h"
#include "lib/base/duration.h"
#include "lib/model/drbd_state.h"

namespace systole::witness {

/// What this node's DRBD shows of one mirror.
enum class CopyState : std::uint8_t {
  kUnknown,     ///< stopped or disconnected
  kInSync,      ///< connected, and both copies are up to date
  kAhead,       ///< the peer's copy is behind, or has no disk
  kCatchingUp,  ///< this copy is behind, and is being brought up to date or bypassed
  kBypassed,    ///< a secondary without a disk, whose peer DRBD calls up to date
  kBehind,
};

CopyState copy_state_of(const model::DrbdState& drbd);

/// What the CIB said last.
struct Configuration {
  std::string peer{};  ///< the other node, if there are exactly two
  /// A node that boots alone may have an empty or an old CIB. Without quorum, the guard therefore
  /// concludes nothing from what the CIB lacks.
  bool has_quorum = false;
  bool has_one_node = false;
  bool fences_by_lease = false;  ///< see cib::fences_by_lease()
  std::vector<std::string> mirrors{};
  bool has_unmirrored_service = false;

  bool operator==(const Configuration&) const = default;
};

/// The shell makes an observation after it has received the event of a step.
struct Observation {
  base::Milliseconds now{};  ///< since the boot, including the time of a suspension
  std::string name{};        ///< of this node; empty until Corosync has run
  std::string id{};          ///< of the record
  /// Corosync's, as last known. The default gives the fixed term.
  base::Milliseconds tolerance = std::chrono::seconds(6);
  bool is_armed = true;
  bool has_carrier = true;                    ///< on the interface that leads to the witness
  std::optional<bool> is_peer_member{};       ///< nothing while Corosync does not run
  base::Milliseconds corosync_answered_at{};  ///< see Decision::probes_corosync
  bool has_manager = false;                   ///< the controller runs
  bool is_drained = false;
  std::int64_t running = 0;  ///< the resources that are active or starting here, by the CIB
  /// The leased addresses, also expired ones, and the DRBD primaries. Without a controller, also
  /// the units that run.
  std::int64_t in_kernel = 0;
  Configuration configuration{};
  std::map<std::string, CopyState, std::less<>> copies{};  ///< by mirror
  std::optional<Promises> saved{};  ///< on the disk; nothing during a write and after a failed one
};

}  // namespace systole::witness
