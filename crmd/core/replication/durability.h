#pragma once

#include <cstdint>

#include "crmd/core/replication/storage_state.h"
#include "crmd/core/wire/event.h"
#include "crmd/core/wire/message.h"

/// Which configuration is on how many disks, and who may be told that his change is safe.
///
/// Each quorate view takes a generation, which a majority of disks promises before it is used.
/// Where quorum is a majority, the next quorate view shares a node with that majority and so takes
/// a higher one.
///
/// Two quorate partitions need not share a node, so the generation only ranks the status.
/// ancestry.h chooses the configuration, and redundancy.h decides when a change is acknowledged.
namespace systole::crmd {

/// The replica's configuration was changed by a request just applied; `before` is the version that
/// it had. A change that lowers the version begins a generation: within one, higher versions are
/// newer.
void configuration_changed(const StorageContext& state, const Version& before);

/// A view has one replica now. With quorum it starts to prepare a generation, which `disks` nodes
/// must promise.
void begin_generation(const StorageContext& state, std::uint64_t highest_promise,
                      std::uint32_t disks);

/// Quorum is gone, so further changes are provisional.
void end_generation(const StorageContext& state, std::uint32_t disks);

/// A node was fenced. Where the quorum rules let each of two halves act, it may have used this
/// view's generation as well: what this view has comes before that.
void renew_generation(const StorageContext& state);

void on_persisted(const StorageContext& state, const event::Persisted& event);
void on_disk_stalled(const StorageContext& state);
void on_promised(const StorageContext& state, NodeNumber sender, const message::Promised& message);

/// Answers the client once the change that was just applied is safe.
void answer_when_durable(const StorageContext& state, CallToken token, CibAnswer answer);

/// Answers the clients whose changes have become safe, or cannot become safe.
void answer_waiting(const StorageContext& state);

}  // namespace systole::crmd
