#pragma once

#include <string>

#include "crmd/core/state.h"
#include "lib/base/result.h"
#include "lib/cib/request.h"

/// Tells the interlock's ledger (crmd/core/interlock/members.h) of rounds, members and the
/// configuration.
namespace systole::crmd {

/// Returns this node's offer for its summary.
std::string offer_claims(ControllerState& state);

/// Builds the group's ledger at the end of a round, after the members are settled.
void merge_claims(ControllerState& state);

/// Call it when the quorum, the configuration or the state of a node may have changed. A node that
/// the ledger does not know then stops counting as down in the status.
void update_ledger(ControllerState& state, bool configuration_changed = false);

/// Applies the changes. The end of a maintenance that they cause has the resources probed.
void apply_attribute_changes(ControllerState& state, NodeNumber sender,
                             const message::AttributeChanges& message);

/// Whether this node may run services after its cluster manager has ended. The ledger also knows
/// those whose resources were deleted in maintenance.
bool keeps_own_services(const ControllerState& state);

/// Whether a valid order to leave has to be repeated by a later plan (rule 14).
bool postpones_leave(ControllerState& state, NodeNumber node);
void send_goodbye(ControllerState& state);
/// Unlike other messages it is applied during a round too, because its sender cannot repeat it.
void handle_goodbye(ControllerState& state, NodeNumber sender, const message::Goodbye& message);

/// Refuses the removal of a stopped node that may still run a configured service.
base::Result<void> check_claims_of_removed(const ControllerState& state, const std::string& node);
base::Result<void> check_claims_of_deleted(const ControllerState& state,
                                           const cib::Request& request);

/// Adds the effects that bring the file up to date, before all others. Call it at the end of every
/// step.
void save_claims(ControllerState& state);

}  // namespace systole::crmd
