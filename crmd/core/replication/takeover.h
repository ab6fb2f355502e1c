#pragma once

#include <string>

#include "crmd/core/replication/storage_state.h"
#include "lib/base/result.h"

/// The last step of a round of agreement: this node takes over the status of the authority and the
/// configuration of the member that was chosen for it.
namespace systole::crmd {

/// Replaces the configuration by `text`, which has `stamp`, and keeps the status.
base::Result<void> adopt_configuration(const StorageContext& state, const std::string& text,
                                       const Stamp& stamp);

/// Takes the lineage of the configuration that the round has chosen. Call it once the replica is
/// the group's.
void adopt_lineage(const StorageContext& state);

/// The replica was `old` before this round replaced it. Tells the clients, and saves `old` as a
/// conflict file if it has changes that are lost.
void finish_takeover(const StorageContext& state, const cib::Document& old);

/// Asks for the configuration of `document` to be saved as a conflict file.
void keep_as_conflict(const StorageContext& state, const cib::Document& document);

}  // namespace systole::crmd
