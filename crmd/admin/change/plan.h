#pragma once

#include <cstdint>
#include <map>

#include "crmd/admin/change/progress.h"
#include "crmd/admin/machines/step.h"

namespace systole::crmd::change {

/// The order in which steps run. A service is interrupted only after the rest has succeeded.
enum class Phase : std::uint8_t {
  kSettings,
  kPreparation,
  kEarlyStop,     ///< the cluster stops resources, in a commit of its own
  kInterruption,  ///< programs stop that run outside of the cluster
  /// These change nothing. When they are taken back, they restore what the cluster has stopped.
  kRestoration,
  kDataMove,
  kGuardians,
  /// The commit and the wait for the cluster. A command that changes only the status puts its own
  /// step here, which then replaces the commit.
  kCommit,
  kAfterCommit,  ///< a failure is only a difference, because the change is in effect
};
using PhasedSteps = std::map<Phase, machines::Steps>;

/// Everything that a command will do. Building it changes nothing; Application shows and runs it.
struct Plan : Preview {
  ChangeRequest request{};
  PhasedSteps steps{};
  /// Another change follows, which must wait for this one despite --no-wait.
  bool must_settle = false;
  /// Ends the wait early. The steps after the commit are then left out, so that the runner can
  /// still take back those before it.
  Abandonment abandons{};
};

/// Reads the CIB and predicts the request. The plan has no steps yet.
inline base::Result<Plan> make_plan(const facts::Source& source, ChangeRequest request) {
  auto preview = make_preview({request, source});
  if (!preview) return preview.error();
  return Plan{*std::move(preview), std::move(request)};
}

}  // namespace systole::crmd::change
