#pragma once

#include <string_view>
#include <vector>

#include "crmd/core/interlock/ledger.h"

/// The gate for every start, promotion and migration (rules 1, 2, 6, 9 and 15).
namespace systole::crmd::interlock {

struct Verdict {
  /// The claims that are in the way. One without a resource is a machine whose state is unknown.
  /// One without a machine is the lack of quorum.
  std::vector<Place> obstacles;
  /// The stopped services whose right to a restart has to end first.
  std::vector<Place> rights;

  bool passes() const { return obstacles.empty(); }
};

/// If `vacated` names a machine, the verdict is that after a stop there.
Verdict judge(const Ledger& ledger, const Operation& operation, std::string_view vacated = {});

}  // namespace systole::crmd::interlock
