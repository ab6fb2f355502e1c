#include "crmd/core/replication/durability.h"

#include <algorithm>

#include "crmd/core/replication/ancestry.h"
#include "crmd/core/replication/bootstrap.h"
#include "crmd/core/replication/disk.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/redundancy.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

void tell_what_is_stored(const StorageContext& state) {
  if (!state.agreement.synchronized()) return;
  const Durability& durability = state.storage.durability;
  const Disk::Content& stored = state.storage.disk.content;
  if (durability.phase != Durability::Phase::kNone &&
      stored.stamp.promised >= durability.generation &&
      !durability.promised.contains(state.self())) {
    state.multicast(message::Promised{durability.generation});
  }
  if (state.agreement.level == 1) {
    state.multicast(message::Durable{false, {}, stored.stamp.generation, stored.version});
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

/// No majority of disks can be reached, whatever happens: changes are provisional.
bool only_provisional(const StorageContext& state) {
  return !state.replica.quorate || state.agreement.view.size() < state.storage.durability.needed;
}

bool on_enough_disks(const Durability& durability, const Version& version) {
  const auto has_it = [&](const auto& entry) { return entry.second >= version; };
  const auto disks = std::count_if(durability.durable.begin(), durability.durable.end(), has_it);
  return static_cast<std::size_t>(disks) >= durability.needed;
}

bool safe(const StorageContext& state, const PendingCall& call) {
  if (state.agreement.level > 1) return is_stored_redundantly(state.storage, call.change);
  const Version& version = call.version;
  const Durability& durability = state.storage.durability;
  if (only_provisional(state)) {
    const Disk::Content& stored = state.storage.disk.content;
    return stored.stamp.provisional == state.replica.stamp.provisional && stored.version >= version;
  }
  return durability.established() && on_enough_disks(durability, version);
}

/// Uses as many disks from now on. Where no majority can be reached any more, a change that it may
/// lack is provisional.
void need_disks(const StorageContext& state, std::uint32_t disks) {
  Durability& durability = state.storage.durability;
  const bool undecided = state.agreement.level == 1 && durability.established() &&
                         !on_enough_disks(durability, state.replica.stamp.base);
  durability.needed = disks;
  if (undecided && only_provisional(state)) state.replica.stamp.provisional = true;
}

/// The version was lowered: the newest contains what waits.
void wait_for(const StorageContext& state, const Version& newest) {
  for (auto& [token, call] : state.storage.calls) {
    if (call.applied) call.version = newest;
  }
}

/// So many members cannot write that waiting is of no use.
bool hopeless(const StorageContext& state) {
  if (state.agreement.level > 1) return have_all_disks_failed(state.storage);
  const Durability& durability = state.storage.durability;
  if (only_provisional(state)) return durability.failed.contains(state.self());
  const auto works = [&](NodeNumber node) { return !durability.failed.contains(node); };
  const auto& view = state.agreement.view;
  return static_cast<std::size_t>(std::count_if(view.begin(), view.end(), works)) <
         state.storage.durability.needed;
}

}  // namespace

void answer_waiting(const StorageContext& state) {
  // Whether a change is provisional is known when the members have agreed.
  if (!state.agreement.synchronized()) return;
  const bool lost = hopeless(state);
  for (auto call = state.storage.calls.begin(); call != state.storage.calls.end();) {
    PendingCall& pending = call->second;
    if (!pending.applied || (!lost && !safe(state, pending))) {
      ++call;
      continue;
    }
    if (!safe(state, pending)) {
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
    wait_for(state, after);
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
  need_disks(state, disks);
  durability.promised.clear();
  durability.durable.clear();
  durability.failed.clear();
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
  need_disks(state, disks);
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
  if (!event.error) {
    state.storage.durability.failed.erase(state.self());
    tell_what_is_stored(state);
  } else {
    state.storage.durability.failed.insert(state.self());
    if (state.agreement.synchronized() && state.agreement.level == 1) {
      state.multicast(message::Durable{true, event.error->message, 0, {}});
    }
  }
  tell_stored(state);
  answer_waiting(state);
}

void on_disk_stalled(const StorageContext& state) {
  if (mark_stalled(state.storage.disk)) tell_stored(state);
}

void on_durable(const StorageContext& state, NodeNumber sender, const message::Durable& message) {
  Durability& durability = state.storage.durability;
  if (message.failed) {
    durability.failed.insert(sender);
    if (sender != state.self()) {
      state.log(base::LogLevel::kWarning,
                base::cat("node ", node_name(state.replica, sender),
                          " cannot write the CIB to disk: ", message.reason));
    }
  } else {
    durability.failed.erase(sender);
    if (durability.established() && message.generation == state.replica.stamp.generation) {
      Version& version = durability.durable[sender];
      version = std::max(version, message.version);
    }
  }
  answer_waiting(state);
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

void answer_when_durable(const StorageContext& state, CallToken token, CibAnswer answer,
                         const Version& version) {
  PendingCall& pending = state.storage.calls[token.value()];
  pending.applied = true;
  pending.version = stored_part(version);
  pending.change = state.storage.disk.change;
  pending.answer = std::move(answer);
  // The lineage records that the change was made without quorum, whatever happens before the
  // answer.
  pending.answer.provisional = state.agreement.level > 1 && !state.replica.quorate;
  answer_waiting(state);
}

}  // namespace systole::crmd
