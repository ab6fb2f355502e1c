#pragma once

#include <cstdint>

#include "crmd/core/replication/storage_state.h"
#include "crmd/core/wire/message.h"

/// Decides when a configuration change is on enough disks to be
/// acknowledged.
///
/// A change needs a majority of the configured nodes. If fewer members have a working disk, it
/// needs all of those, and at least one. That is safe because a change on one disk is never
/// dropped: when nodes meet, it wins or goes to a conflict file (ancestry.h).
namespace systole::crmd {

/// A round is complete: its configuration has to reach the disks again.
void restart_redundancy(const StorageContext& state);

/// Tells the group what this node's disk holds and whether it works.
void tell_stored(const StorageContext& state);

void on_stored(const StorageContext& state, NodeNumber sender, const message::Stored& message);

/// Whether enough members have stored `change`, which is a value of Disk::change.
bool is_stored_redundantly(const Storage& storage, std::uint64_t change);

/// Whether the last write has failed on every member, so that waiting is pointless.
bool have_all_disks_failed(const Storage& storage);

}  // namespace systole::crmd
