#include "crmd/core/replication/durability.h"

#include <algorithm>

#include "crmd/core/replication/ancestry.h"
#include "crmd/core/replication/bootstrap.h"
#include "crmd/core/replication/disk.h"
#include "crmd/core/replication/redundancy.h"

namespace systole::crmd {
namespace {

void tell_promise(const StorageContext& state) {
  if (!state.agreement.synchronized()) return;
  const Durability& durability = state.storage.durability;
  const Disk::Content& stored = state.storage.disk.content;
  if (durability.phase != Durability::Phase::kNone &&
      stored.stamp.promised >= durability.generation &&
      !durability.promised.contains(state.self())) {
    state.multicast(message::Promised{durability.generation});
  }
}

/// After a gap in the chain of majorities, an absent node may have a higher generation of which no
/// member knows. The chain therefore begins again only when all nodes are present.
void note_established(const StorageContext& state) {
  const Durability& durability = state.storage.durability;
  std::uint64_t& generation = state.replica.stamp.lineage.majority_generation;
  const bool chained =
      generation != 0 || state.agreement.view.size() >= state.replica.nodelist.size();
  if (chained && is_majority_of_nodes(state.replica, durability.promised.size())) {
    generation = durability.generation;
  }
}

}  // namespace

void answer_waiting(const StorageContext& state) {
  // Whether a change is provisional is known when the members have agreed.
  if (!state.agreement.synchronized()) return;
  const bool lost = have_all_disks_failed(state.storage);
  for (auto call = state.storage.calls.begin(); call != state.storage.calls.end();) {
    PendingCall& pending = call->second;
    const bool safe = pending.applied && is_stored_redundantly(state.storage, pending.change);
    if (!pending.applied || (!lost && !safe)) {
      ++call;
      continue;
    }
    if (!safe) {
      pending.answer.error =
          base::Error{base::Errc::kNoSpace,
                      "the change is in effect, but too few nodes could write it to disk: it is "
                      "lost if they lose power"};
    }
    pending.answer.provisional = pending.answer.provisional || !state.replica.quorate;
    state.out.push_back(effect::ReplyCib{CallToken(call->first), std::move(pending.answer)});
    call = state.storage.calls.erase(call);
  }
}

void configuration_changed(const StorageContext& state, const Version& before) {
  ++state.storage.disk.change;
  note_configured(state.replica);
  const Version after = stored_part(state.replica.document.version());
  if (after <= stored_part(before)) {
    disregard_disk(state);
    if (state.storage.durability.established()) {
      begin_generation(state, state.storage.durability.generation, state.storage.durability.needed);
      return;
    }
  }
  if (state.storage.durability.established()) {
    state.replica.stamp.base = after;
  } else {
    state.replica.stamp.provisional = true;
  }
  persist(state);
}

void begin_generation(const StorageContext& state, std::uint64_t highest_promise,
                      std::uint32_t disks) {
  Durability& durability = state.storage.durability;
  durability.needed = disks;
  durability.promised.clear();
  durability.phase =
      state.replica.quorate ? Durability::Phase::kPreparing : Durability::Phase::kNone;
  durability.generation = state.replica.quorate ? highest_promise + 1 : highest_promise;
  if (state.replica.quorate) {
    state.replica.stamp.promised = std::max(state.replica.stamp.promised, durability.generation);
    // A list of one or two nodes has no majority, even if all of them are present.
    if (!is_majority_of_nodes(state.replica, state.replica.nodelist.size())) {
      state.replica.stamp.lineage.majority_generation = 0;
    }
  }
  persist(state);
}

void end_generation(const StorageContext& state, std::uint32_t disks) {
  state.storage.durability.needed = disks;
  state.storage.durability.phase = Durability::Phase::kNone;
  persist(state);
  answer_waiting(state);
}

void renew_generation(const StorageContext& state) {
  const Durability& durability = state.storage.durability;
  if (durability.phase == Durability::Phase::kNone) return;
  begin_generation(state, durability.generation, durability.needed);
}

void on_persisted(const StorageContext& state, const event::Persisted& event) {
  if (!finish_write(state, event)) return;
  if (!event.error) tell_promise(state);
  tell_stored(state);
  answer_waiting(state);
}

void on_disk_stalled(const StorageContext& state) {
  if (mark_stalled(state.storage.disk)) tell_stored(state);
}

void on_promised(const StorageContext& state, NodeNumber sender, const message::Promised& message) {
  Durability& durability = state.storage.durability;
  if (durability.phase == Durability::Phase::kNone || message.generation != durability.generation)
    return;
  durability.promised.insert(sender);
  if (durability.established() || durability.promised.size() < durability.needed) return;
  durability.phase = Durability::Phase::kEstablished;
  state.replica.stamp.generation = durability.generation;
  note_established(state);
  state.replica.stamp.base = stored_part(state.replica.document.version());
  state.replica.stamp.provisional = false;
  state.replica.stamp.from_outside = false;
  state.replica.continued = true;
  persist(state);
}

void answer_when_durable(const StorageContext& state, CallToken token, CibAnswer answer) {
  PendingCall& pending = state.storage.calls[token.value()];
  pending.applied = true;
  pending.change = state.storage.disk.change;
  pending.answer = std::move(answer);
  // The lineage records that the change was made without quorum, whatever happens before the
  // answer.
  pending.answer.provisional = !state.replica.quorate;
  answer_waiting(state);
}

}  // namespace systole::crmd
