#include "tests/simulation/witness/drbd.h"

#include <algorithm>
#include <tuple>

namespace systole::simulation {

using mirror::DiskState;

bool DrbdModel::link_works() const {
  return sides_[0].state.is_linked() && sides_[1].state.is_linked() && has_path();
}

void DrbdModel::changed(std::size_t side, std::string_view what) {
  world_.trace(room_.machine(side).name(), " drbd ", name_, ": ", what);
  at(side).on_change();
}

void DrbdModel::tick() {
  for (const std::size_t side : {0U, 1U}) {
    Side& own = at(side);
    if (!own.is_up || !room_.runs(side)) continue;
    if (own.has_disk() && room_.has(own.failed_disk)) lose_disk(side);
    if (link_works()) {
      own.link_timeout = world_.now() + world_.between(2s, 3s);
      if (own.state.link == mirror::Link::kSyncSource && world_.now() >= resync_end_ &&
          !room_.has(slow_resync))
        finish_resync(side);
    } else if (own.state.is_linked() && (has_path() || world_.now() >= own.link_timeout)) {
      lose_link(side, mirror::Link::kConnecting);
    }
    if (own.runs_handler) poll_handler(side);
  }
  const bool both_try = at(0).state.link == mirror::Link::kConnecting &&
                        at(1).state.link == mirror::Link::kConnecting;
  if (both_try && has_path() && world_.chance(25)) shake_hands();
}

void DrbdModel::lose_link(std::size_t side, mirror::Link next) {
  Side& own = at(side);
  own.state.link = next;
  own.state.is_peer_primary = false;
  if (own.state.peer_disk >= DiskState::kConsistent || own.state.peer_disk == DiskState::kDiskless)
    own.state.peer_disk = DiskState::kUnknown;
  own.runs_handler = own.state.is_suspended =
      own.state.is_primary && own.state.is_up_to_date() && !own.state.is_ahead();
  changed(side, own.state.is_suspended ? "disconnected and suspended" : "disconnected");
}

DrbdModel::Disk DrbdModel::stored_disk(std::size_t side) const {
  const Side& own = sides_.at(side);
  Disk disk = own.disk;
  if (!own.has_disk()) return disk;
  disk.state = std::min(own.state.disk, DiskState::kConsistent);
  disk.is_peer_outdated = own.state.peer_disk == DiskState::kInconsistent ||
                          own.state.peer_disk == DiskState::kOutdated;
  disk.is_crashed_primary = disk.is_crashed_primary || own.state.is_primary;
  return disk;
}

/// DRBD calls no handler for this, and goes on with the other disk.
void DrbdModel::lose_disk(std::size_t side) {
  Side& own = at(side);
  own.disk = stored_disk(side);
  own.runs_handler = own.state.is_suspended = false;
  if (own.state.is_linked()) own.state.link = mirror::Link::kEstablished;
  degrade(side, DiskState::kDiskless);
  if (!link_works()) return;
  Side& peer = at(1 - side);
  peer.state.link = mirror::Link::kEstablished;
  peer.state.peer_disk = DiskState::kDiskless;
  changed(1 - side, "the peer has lost its disk");
}

void DrbdModel::attach(std::size_t side) {
  Side& own = at(side);
  if (own.has_disk() || room_.has(own.failed_disk)) return;
  if (own.state.is_linked() && !(link_works() && at(1 - side).state.is_up_to_date())) return;
  const bool is_ahead = own.disk.is_peer_outdated && own.disk.state == DiskState::kConsistent;
  own.state.disk = is_ahead ? DiskState::kUpToDate : own.disk.state;
  own.state.peer_disk = is_ahead ? DiskState::kOutdated : DiskState::kUnknown;
  changed(side, "attached");
  if (own.state.is_linked()) shake_hands();
}

void DrbdModel::degrade(std::size_t side, DiskState state) {
  Side& own = at(side);
  own.state.disk = state;
  own.events.was_degraded = true;
  changed(side, state == DiskState::kDiskless ? "diskless" : "behind");
}

void DrbdModel::poll_handler(std::size_t side) {
  Side& own = at(side);
  const mirror::Answer answer = own.ask_handler();
  own.runs_handler = answer == mirror::Answer::kWait;
  if (answer != mirror::Answer::kYes) return;
  own.state.peer_disk = DiskState::kOutdated;
  own.state.is_suspended = false;
  own.disk.has_new_generation = true;
  changed(side, "resumes alone");
  check_writer(side);
}

void DrbdModel::shake_hands() {
  if (at(0).state.is_primary && at(1).state.is_primary) {
    // Without allow-two-primaries, DRBD refuses the state in which they would be connected.
    for (const std::size_t side : {0U, 1U}) lose_link(side, mirror::Link::kStandAlone);
    return;
  }
  for (const std::size_t side : {0U, 1U}) {
    if (!at(side).has_disk()) return connect_without_disk(side);
  }
  if (at(0).disk.has_changes && at(1).disk.has_changes)
    return world_.violate(name_, " has a split brain");
  const auto rank = [](const Side& side) {
    return std::tuple(side.state.disk != DiskState::kInconsistent, side.disk.resyncs,
                      side.disk.has_changes, side.disk.has_new_generation,
                      side.disk.is_crashed_primary);
  };
  const std::size_t source = rank(at(1)) > rank(at(0)) ? 1 : 0;
  if (rank(at(0)) == rank(at(1))) return finish_resync(source);
  Side& target = at(1 - source);
  if (target.state.is_primary && target.state.is_up_to_date() && !target.state.is_linked()) {
    // DRBD refuses to overwrite a primary.
    for (const std::size_t side : {0U, 1U}) lose_link(side, mirror::Link::kStandAlone);
    return;
  }
  target.events.was_degraded = true;
  resync_end_ = world_.now() + world_.between(0s, world_.chance(80) ? 2s : 15s);
  establish(source, mirror::Link::kSyncSource);
  establish(1 - source, mirror::Link::kSyncTarget);
}

/// DRBD has nothing to compare the remaining copy with, and calls even a stale one up to date.
void DrbdModel::connect_without_disk(std::size_t diskless) {
  Side& peer = at(1 - diskless);
  // A primary knows which generation it has shown to its file system.
  if (peer.state.disk < DiskState::kOutdated ||
      (at(diskless).state.is_primary && (peer.state.is_primary || !peer.disk.missing.empty())))
    return;
  for (const std::size_t side : {0U, 1U}) establish(side, mirror::Link::kEstablished);
  at(diskless).state.disk = peer.state.peer_disk = DiskState::kDiskless;
}

void DrbdModel::establish(std::size_t side, mirror::Link link) {
  Side& own = at(side);
  own.state = {
      .link = link,
      .is_primary = own.state.is_primary,
      .is_peer_primary = at(1 - side).state.is_primary,
      .disk = link == mirror::Link::kSyncTarget ? DiskState::kInconsistent : DiskState::kUpToDate,
      .peer_disk =
          link == mirror::Link::kSyncSource ? DiskState::kInconsistent : DiskState::kUpToDate};
  own.events.was_linked = true;
  own.runs_handler = false;
  own.link_timeout = world_.now() + 3s;
  if (link == mirror::Link::kSyncTarget)
    own.disk.has_new_generation = own.disk.has_changes = own.disk.is_crashed_primary = false;
  changed(side, link == mirror::Link::kEstablished ? "connected" : "resyncing");
}

void DrbdModel::finish_resync(std::size_t source) {
  Disk& from = at(source).disk;
  Disk& to = at(1 - source).disk;
  const bool is_resync = at(source).state.link == mirror::Link::kSyncSource;
  if (is_resync && !from.missing.empty())
    world_.violate("a resync of ", name_, " has lost a completed write");
  if (std::exchange(to.needs_all_blocks, false) || from.resyncs != to.resyncs) {
    room_.note(1 - source, "full resyncs");
    to.missing.clear();
  }
  std::erase_if(to.missing, [&](std::uint64_t block) {
    return from.bitmap.contains(block) || to.bitmap.contains(block);
  });
  to.resyncs = from.resyncs += is_resync ? 1 : 0;
  for (const std::size_t side : {0U, 1U}) {
    Disk& disk = at(side).disk;
    disk.bitmap.clear();
    disk.has_new_generation = disk.has_changes = disk.is_crashed_primary = false;
    establish(side, mirror::Link::kEstablished);
  }
}

void DrbdModel::up(std::size_t side) {
  Side& own = at(side);
  if (std::exchange(own.is_up, true)) return;
  attach(side);
  own.events = {};
}

void DrbdModel::lose_power(std::size_t side) {
  Side& own = at(side);
  if (!std::exchange(own.is_up, false)) return;
  own.disk = stored_disk(side);
  own.state = {};
  own.runs_handler = false;
  changed(side, "down");
}

bool DrbdModel::down(std::size_t side) {
  if (!demote(side)) return false;
  if (link_works()) {
    // A primary lets its peer go only as outdated.
    if (at(1 - side).state.is_primary && at(1 - side).state.is_up_to_date()) {
      if (at(side).state.disk >= DiskState::kConsistent) degrade(side, DiskState::kOutdated);
      at(1 - side).state.peer_disk = at(side).state.disk;
    }
    lose_link(1 - side, mirror::Link::kConnecting);
  }
  lose_power(side);
  return true;
}

bool DrbdModel::run(std::size_t side, mirror::Job job) {
  mirror::DrbdState& state = at(side).state;
  if (job == mirror::Job::kDisconnect) lose_link(side, mirror::Link::kStandAlone);
  if (job == mirror::Job::kAttach) attach(side);
  if (job == mirror::Job::kInvalidate) {
    if (state.link != mirror::Link::kStandAlone || state.is_primary || !at(side).has_disk())
      return false;
    at(side).disk.needs_all_blocks = true;
    at(side).disk.has_changes = false;
    state.peer_disk = DiskState::kUnknown;
    room_.note(side, "invalidations");
    degrade(side, DiskState::kInconsistent);
  }
  if (job == mirror::Job::kOutdate && !state.is_linked() && !state.is_primary &&
      state.disk >= DiskState::kConsistent)
    degrade(side, DiskState::kOutdated);
  if (job == mirror::Job::kConnect && !state.is_linked()) {
    state.link = mirror::Link::kConnecting;
    changed(side, "connecting");
  }
  return true;
}

bool DrbdModel::promote(std::size_t side) {
  Side& own = at(side);
  if (own.state.disk < DiskState::kConsistent) return false;
  if (own.state.is_linked()) {
    if (!link_works() || own.state.is_peer_primary) return false;
    at(1 - side).state.is_peer_primary = true;
    changed(1 - side, "the peer is primary");
  } else {
    if (!own.state.is_ahead() && own.ask_handler() != mirror::Answer::kYes) return false;
    own.state.disk = DiskState::kUpToDate;
    own.state.peer_disk = DiskState::kOutdated;
    own.disk.has_new_generation = true;
    room_.note(side, "takeovers");
  }
  own.state.is_primary = true;
  changed(side, "primary");
  check_writer(side);
  return true;
}

bool DrbdModel::demote(std::size_t side) {
  mirror::DrbdState& state = at(side).state;
  if (state.is_suspended || (state.is_linked() && !link_works())) return false;
  if (!std::exchange(state.is_primary, false)) return true;
  changed(side, "secondary");
  if (link_works()) {
    at(1 - side).state.is_peer_primary = false;
    changed(1 - side, "the peer is secondary");
  }
  return true;
}

bool DrbdModel::fails_requests(std::size_t side) const {
  const mirror::DrbdState& state = sides_.at(side).state;
  return !state.is_up_to_date() && state.peer_disk != DiskState::kUpToDate;
}

bool DrbdModel::can_write(std::size_t side) const {
  const mirror::DrbdState& state = sides_.at(side).state;
  return state.is_primary && !state.is_suspended && !fails_requests(side) &&
         (!state.is_linked() || link_works());
}

void DrbdModel::check_writer(std::size_t side) {
  if (can_write(1 - side)) world_.violate(name_, " has two writers");
  const std::size_t read = at(side).state.is_up_to_date() ? side : 1 - side;
  if (!at(read).disk.missing.empty())
    world_.violate("the stale copy of ", name_, " serves on ", room_.machine(side).name());
}

void DrbdModel::write(std::size_t side) {
  if (!can_write(side)) return;
  check_writer(side);
  const std::uint64_t block = ++completed_writes_;
  const auto gets_it = [&](std::size_t each) {
    return at(each).has_disk() && (each == side || at(side).state.is_linked());
  };
  for (const std::size_t each : {0U, 1U}) {
    Disk& disk = at(each).disk;
    if (!gets_it(each)) {
      disk.missing.insert(block);
      continue;
    }
    ++at(each).writes;
    if (gets_it(1 - each)) continue;
    disk.bitmap.insert(block);
    disk.has_new_generation = disk.has_changes = true;
  }
}

DrbdModel::Snapshot DrbdModel::take_snapshot(std::size_t side) const {
  return {stored_disk(side), completed_writes_};
}

void DrbdModel::restore(std::size_t side, const Snapshot& snapshot) {
  Disk& disk = at(side).disk = snapshot.disk;
  for (std::uint64_t block = snapshot.completed_writes + 1; block <= completed_writes_; ++block)
    disk.missing.insert(block);
}

void DrbdModel::format() {
  for (Side& side : sides_) side.disk = {};
}

void DrbdModel::check_both_copies() {
  for (const std::size_t side : {0U, 1U}) {
    if (at(side).disk.missing.empty()) continue;
    world_.violate("the copy of ", name_, " on ", room_.machine(side).name(),
                   " counts as current, but lacks writes");
  }
}

}  // namespace systole::simulation
