#pragma once

#include <string>

#include "crmd/core/operations/operation_state.h"

/// A resource that is deleted while it runs loses its settings, but still has to be stopped. Its
/// track record keeps what that needs.
namespace systole::crmd {

/// Call it after the ledger has got new rules, and before show_claims().
void note_deleted_resources(const OperationContext& state, const interlock::Rules& before);

/// Whether the cluster managed the resource when it was deleted. People delete an unmanaged
/// resource and its record in order to keep the service.
bool is_owed_a_stop(const Replica& replica, const std::string& resource);
void give_up_stop(const OperationContext& state, const std::string& resource);

/// Its own timeout, but at least model::kDeletedStopTimeout.
Milliseconds stop_timeout_of_deleted(const Replica& replica, const std::string& resource);

/// A person has removed this node from the cluster, and so its claims end.
void release_claims_of_removed(const OperationContext& state, const std::string& node);

}  // namespace systole::crmd
