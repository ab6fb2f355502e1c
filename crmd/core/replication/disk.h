#pragma once

#include <string>

#include "crmd/core/replication/storage_state.h"
#include "crmd/core/wire/event.h"

/// This node's disk: one write at a time, and the newest next.
namespace systole::crmd {

/// The part of a version that is stored: status changes do not count.
Version stored_part(Version version);

/// The document without its status.
std::string stored_text(const cib::Document& document);

/// Writes replica and stamp, now or when the write in progress is done.
void persist(const StorageContext& state);

/// A write has ended; false where it is not the one in progress. One that failed is tried again.
bool finish_write(const StorageContext& state, const event::Persisted& event);

/// The write in progress is overdue. Returns false if the disk's health does not change by that.
bool mark_stalled(Disk& disk);

void on_persist_retry(const StorageContext& state);

/// The version was lowered: what is on the disk, or on its way there, holds nothing of the newest
/// configuration, however high its version.
void disregard_disk(const StorageContext& state);

}  // namespace systole::crmd
