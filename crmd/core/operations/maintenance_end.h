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

/// The nodes that have the transient attribute `maintenance`.
std::set<std::string> nodes_in_transient_maintenance(const OperationContext& state);

/// Call it after the ledger has got new rules, and before show_claims().
void probe_after_maintenance(const OperationContext& state, const Maintenance& before);

/// Erases one record with its failures, and keeps its definition for owes_restart().
void erase_for_probe(const OperationContext& state, const interlock::Place& place);

/// Call it before the result of a probe is recorded. The last failure before the end of a
/// maintenance returns to the record, where it explains the fail count and keeps `on-fail` in
/// force. Before that result, plans would take it for the present state.
void restore_earlier_failure(const OperationContext& state, const Operation& probe);

/// Whether the resource was redefined in the maintenance that `probe` follows, and not refreshed. A
/// service that its old definition finds must then be restarted, as after any other change.
bool owes_restart(const Replica& replica, const Operation& probe);

}  // namespace systole::crmd
