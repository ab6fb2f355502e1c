#include "crmd/core/replication/redundancy.h"

#include <algorithm>
#include <cstddef>

#include "crmd/core/replication/node_names.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

std::size_t count_disks(const Redundancy& redundancy, DiskHealth health) {
  return static_cast<std::size_t>(
      std::count_if(redundancy.members.begin(), redundancy.members.end(),
                    [&](const auto& entry) { return entry.second.health == health; }));
}

}  // namespace

void restart_redundancy(const StorageContext& state) {
  Redundancy& redundancy = state.storage.redundancy;
  redundancy.first_change = ++state.storage.disk.change;
  redundancy.members.clear();
  for (const NodeNumber node : state.agreement.view) redundancy.members[node] = {};
  // A disk that hangs will not report by finishing a write.
  if (state.storage.disk.health != DiskHealth::kWorking) tell_stored(state);
}

void tell_stored(const StorageContext& state) {
  if (!state.agreement.synchronized()) return;
  message::Stored stored;
  stored.round = state.agreement.round;
  stored.health = state.storage.disk.health;
  const std::uint64_t change = state.storage.disk.content.change;
  if (change >= state.storage.redundancy.first_change) {
    stored.changes = change - state.storage.redundancy.first_change;
  }
  state.multicast(stored);
}

void on_stored(const StorageContext& state, NodeNumber sender, const message::Stored& message) {
  if (message.round != state.agreement.round) return;
  Redundancy::Member& member = state.storage.redundancy.members[sender];
  const bool degraded = message.health != DiskHealth::kWorking;
  if (sender != state.self() && degraded && member.health == DiskHealth::kWorking) {
    state.log(
        base::LogLevel::kWarning,
        base::cat("node ", node_name(state.replica, sender), " cannot write the CIB to disk; ",
                  "configuration changes are stored on fewer nodes"));
  }
  member = {message.changes, message.health};
}

bool is_stored_redundantly(const Storage& storage, std::uint64_t change) {
  const Redundancy& redundancy = storage.redundancy;
  // A change from an earlier round is part of the configuration that this round began with.
  const std::uint64_t wanted = std::max(change, redundancy.first_change) - redundancy.first_change;
  const auto copies = std::count_if(
      redundancy.members.begin(), redundancy.members.end(),
      [&](const auto& entry) { return entry.second.changes && *entry.second.changes >= wanted; });
  const std::size_t needed = std::min<std::size_t>(storage.durability.needed,
                                                   count_disks(redundancy, DiskHealth::kWorking));
  return static_cast<std::size_t>(copies) >= std::max<std::size_t>(needed, 1);
}

bool have_all_disks_failed(const Storage& storage) {
  return count_disks(storage.redundancy, DiskHealth::kFailed) == storage.redundancy.members.size();
}

}  // namespace systole::crmd
