#include "tests/simulation/witness/drbd.h"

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
    if (link_works()) {
      own.link_timeout = world_.now() + world_.between(2s, 3s);
      if (own.state.link == mirror::Link::kSyncSource && world_.now() >= resync_end_)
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
  if (own.state.peer_disk >= DiskState::kConsistent) own.state.peer_disk = DiskState::kUnknown;
  own.runs_handler = own.state.is_suspended = own.state.is_primary && !own.state.is_ahead();
  changed(side, own.state.is_suspended ? "disconnected and suspended" : "disconnected");
}

void DrbdModel::poll_handler(std::size_t side) {
  Side& own = at(side);
  const mirror::Answer answer = own.ask_handler();
  own.runs_handler = answer == mirror::Answer::kWait;
  if (answer != mirror::Answer::kYes) return;
  own.state.peer_disk = DiskState::kOutdated;
  own.state.is_suspended = false;
  own.has_new_generation = true;
  changed(side, "resumes alone");
  check_writer(side);
}

void DrbdModel::shake_hands() {
  if (at(0).has_changes && at(1).has_changes) return world_.violate(name_, " has a split brain");
  const auto rank = [](const Side& side) {
    return std::tuple(side.state.disk != DiskState::kInconsistent, side.has_changes,
                      side.has_new_generation, side.is_crashed_primary);
  };
  const std::size_t source = rank(at(1)) > rank(at(0)) ? 1 : 0;
  if (rank(at(0)) == rank(at(1))) return finish_resync(source);
  Side& target = at(1 - source);
  if (target.state.is_primary) {
    // DRBD refuses to overwrite a primary.
    for (const std::size_t side : {0U, 1U}) lose_link(side, mirror::Link::kStandAlone);
    return;
  }
  target.events.was_degraded = target.events.was_behind = true;
  resync_end_ = world_.now() + world_.between(0s, world_.chance(80) ? 2s : 15s);
  establish(source, mirror::Link::kSyncSource);
  establish(1 - source, mirror::Link::kSyncTarget);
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
  if (link != mirror::Link::kSyncSource)
    own.has_new_generation = own.has_changes = own.is_crashed_primary = false;
  changed(side, link == mirror::Link::kEstablished ? "in sync" : "resyncing");
}

void DrbdModel::finish_resync(std::size_t source) {
  if (at(source).last_write != completed_writes_)
    world_.violate("a resync of ", name_, " has lost a completed write");
  at(1 - source).last_write = at(source).last_write;
  for (const std::size_t side : {0U, 1U}) establish(side, mirror::Link::kEstablished);
}

void DrbdModel::up(std::size_t side) {
  Side& own = at(side);
  if (std::exchange(own.is_up, true)) return;
  own.events = {};
  own.state.link = mirror::Link::kConnecting;
  if (own.state.is_ahead()) {
    own.state.peer_disk = DiskState::kOutdated;
  } else if (own.state.is_up_to_date()) {
    own.state.disk = DiskState::kConsistent;
  }
}

void DrbdModel::lose_power(std::size_t side) {
  Side& own = at(side);
  if (std::exchange(own.state.is_primary, false)) own.is_crashed_primary = true;
  if (std::exchange(own.is_up, false)) lose_link(side, mirror::Link::kStandAlone);
}

bool DrbdModel::down(std::size_t side) {
  if (!demote(side)) return false;
  if (link_works()) {
    // A primary lets its peer go only as outdated.
    if (at(1 - side).state.is_primary) {
      outdate(side);
      at(1 - side).state.peer_disk = at(side).state.disk;
    }
    lose_link(1 - side, mirror::Link::kConnecting);
  }
  lose_power(side);
  return true;
}

void DrbdModel::outdate(std::size_t side) {
  Side& own = at(side);
  if (own.state.is_primary || own.state.disk < DiskState::kConsistent) return;
  own.state.disk = DiskState::kOutdated;
  own.events.was_degraded = own.events.was_behind = true;
  changed(side, "outdated");
}

void DrbdModel::run(std::size_t side, mirror::Job job) {
  mirror::DrbdState& state = at(side).state;
  if (job == mirror::Job::kDisconnect) lose_link(side, mirror::Link::kStandAlone);
  if (job == mirror::Job::kOutdate && !state.is_linked()) outdate(side);
  if (job == mirror::Job::kConnect && !state.is_linked()) {
    state.link = mirror::Link::kConnecting;
    changed(side, "connecting");
  }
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
    own.has_new_generation = true;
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

bool DrbdModel::can_write(std::size_t side) const {
  const mirror::DrbdState& state = sides_.at(side).state;
  return state.is_primary && !state.is_suspended && (!state.is_linked() || link_works());
}

void DrbdModel::check_writer(std::size_t side) {
  if (can_write(1 - side)) world_.violate(name_, " has two writers");
  if (at(side).last_write != completed_writes_)
    world_.violate("the stale copy of ", name_, " serves on ", room_.machine(side).name());
}

void DrbdModel::write(std::size_t side) {
  if (!can_write(side)) return;
  check_writer(side);
  Side& own = at(side);
  own.last_write = ++completed_writes_;
  if (own.state.link == mirror::Link::kEstablished) {
    at(1 - side).last_write = completed_writes_;
  } else {
    own.has_new_generation = own.has_changes = true;
  }
}

}  // namespace systole::simulation
