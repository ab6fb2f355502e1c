#pragma once

#include <string_view>

#include "crmd/core/state.h"

/// Preserves the two parts of the status that probes cannot find out again, for the case that no
/// controller is left to tell them: the tickets, and which nodes were stopped cleanly.
///
/// Each controller leaves a small record for its successor on the same node. The successors offer
/// their records in their summaries, and the group accepts those that cannot be
/// outdated. Decisions 0017 (tickets) and 0033 (stopped nodes) explain the conditions.
namespace systole::crmd {

/// Whether a fencing of this node ends its boot, and with it the record. Fabric fencing does not,
/// and sbd does not reset a node whose cluster manager was stopped.
bool fencing_erases_record(const ControllerState& state);

/// Reads the record of the previous controller. One that cannot be used is logged and ignored.
void load_handover(ControllerState& state, std::string_view record);

/// Adds to this node's summary what it has inherited.
void offer_handover(const ControllerState& state, message::Summary& summary);

/// Applies the offers of the round's members. Call it before the members are settled.
void accept_handovers(ControllerState& state);

/// Adds the effect that brings the record up to date. Call it at the end of every step. The effect
/// comes first, so that no client learns of a revoked ticket that the record shows as granted.
void update_handover(ControllerState& state);

}  // namespace systole::crmd
