#pragma once

#include <optional>
#include <set>
#include <string>

#include "crmd/core/replication/agreement_state.h"
#include "crmd/core/replication/replica.h"
#include "crmd/core/wire/event.h"
#include "crmd/core/wire/message.h"

/// What the alert agents of this node are told. Each node tells what it has seen itself, and of
/// what all nodes see alike one node tells alone; nothing is told again to who takes a replica
/// over, since only deliveries and what the node itself sees are told.
namespace systole::crmd {

/// Corosync's members are about to become `members`, and nothing of the quorum is noted yet. Every
/// node tells whom it has lost, those with quorum who has come.
void alert_of_members(const ReplicaContext& state, const LocalQuorum& quorum,
                      const std::set<NodeNumber>& members);

/// Every node tells of a fencing, whoever asked for it.
void alert_of_fencing(const ReplicaContext& state, const event::FenceObserved& fencing);

/// The node whose executor had the operation tells its result, before it is recorded. Probes that
/// found what was expected are no news.
void alert_of_result(const ReplicaContext& state, NodeNumber sender, const message::Result& message,
                     bool is_repeated);

/// For the coordinator: tells of a value that the CIB is about to show; a null one is deleted.
void alert_of_attribute(const ReplicaContext& state, const std::string& node,
                        const std::string& name, const std::optional<std::string>& value);

}  // namespace systole::crmd
