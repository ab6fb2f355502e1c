#pragma once

#include <set>
#include <string>

#include "crmd/core/operations/operation_state.h"

/// In maintenance, an administrator may stop, move, promote or reconfigure a service. When the
/// maintenance ends, all members therefore erase its records, and the next plan probes it.
namespace systole::crmd {

struct Maintenance {
  std::set<std::string, std::less<>> resources;
  std::set<std::string> nodes;
};

Maintenance maintenance_in(const interlock::Rules& rules);

/// Call it after the ledger has got new rules, and before show_claims().
void probe_after_maintenance(const OperationContext& state, const Maintenance& before);

/// Whether the resource was redefined in the maintenance that `probe` follows, and not refreshed. A
/// service that its old definition finds must then be restarted, as after any other change.
bool owes_restart(const Replica& replica, const Operation& probe);

}  // namespace systole::crmd
