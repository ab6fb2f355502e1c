#include "tests/simulation/witness/troubles.h"

#include <algorithm>
#include <array>

namespace systole::simulation {

namespace {

/// In the order of the enumerators.
constexpr auto kTroubleNames = std::to_array<std::string_view>({"hang",
                                                                "pulled-plug",
                                                                "pulled-cable",
                                                                "split",
                                                                "pause",
                                                                "reboot",
                                                                "clean-stop",
                                                                "dead-corosync",
                                                                "broken-mirror-link",
                                                                "power-failure",

                                                                "killed-guard",
                                                                "killed-watchers",
                                                                "stalled-var",
                                                                "full-var",
                                                                "read-only-var",
                                                                "failed-disk",
                                                                "unreachable-witness",
                                                                "dead-witness",
                                                                "slow-witness",
                                                                "full-witness",
                                                                "wiped-witness",
                                                                "switch-restart"});
static_assert(static_cast<std::size_t>(Trouble::kSwitchRestart) + 1 == kTroubleNames.size());

}  // namespace

Trouble Troubles::draw(Trouble first, Trouble last) {
  return static_cast<Trouble>(
      world_.random().between(static_cast<int>(first), static_cast<int>(last)));
}

bool Troubles::is_possible(Trouble trouble, std::size_t side) const {
  using enum Trouble;
  const std::array of_processes{kHang,         kPause,       kCleanStop,
                                kDeadCorosync, kKilledGuard, kKilledWatchers};
  return std::ranges::count(of_processes, trouble) == 0 || room_.machine(side).is_working();
}

void Troubles::cause(Trouble trouble, std::size_t side, Microseconds time) {
  using enum Trouble;
  if (!is_possible(trouble, side)) return;
  const std::string name = base::cat("fault ", kTroubleNames.at(static_cast<std::size_t>(trouble)));
  ++room_.counts[name];
  world_.trace(name, " at ", room_.machine(side).name(), " for ", time / 1ms, " ms");
  Room::Place& place = room_.places.at(side);
  switch (trouble) {
    case kHang:
      return hang(side, time);
    case kPulledPlug:
      return unplug(side, time);
    case kPulledCable:
      return room_.begin(place.without_carrier, time);
    case kSplit:
      return room_.begin(room_.split, time);
    case kPause:
      return nodes_[side].pause(time);
    case kReboot:
      return room_.machine(side).crash(world_.between(2s, 20s));
    case kCleanStop:
      return nodes_[side].shut_down(time);
    case kDeadCorosync:
      return nodes_[side].kill_corosync(time);
    case kBrokenMirrorLink:
      if (world_.chance(50)) room_.begin(mirrors_.front().broken_link, time);
      return room_.begin(mirrors_.back().broken_link, time);
    case kPowerFailure:
      unplug(side, time);
      unplug(1 - side, time / 20);
      return room_.begin(etcd_.dead, world_.between(0s, time / 3));
    case kSwitchRestart:
      return restart_switch(time);
    case kKilledGuard:
      return nodes_[side].kill_guard(world_.chance(60) ? 200ms : time);
    case kKilledWatchers:
      return nodes_[side].kill_watchers();
    case kStalledVar:
      return room_.begin(place.var_stalled, time);
    case kFullVar:
      return room_.begin(place.var_full, time);
    case kReadOnlyVar:
      return room_.begin(place.var_read_only, time);
    case kFailedDisk:
      if (world_.chance(50)) room_.begin(mirrors_.front().at(side).failed_disk, time);
      return room_.begin(mirrors_.back().at(side).failed_disk, time);
    case kUnreachableWitness:
      return room_.begin(place.without_witness, time);
    case kDeadWitness:
      return room_.begin(etcd_.dead, time);
    case kSlowWitness:
      return room_.begin(etcd_.slow, time);
    case kFullWitness:
      return room_.begin(etcd_.full, time);
    case kWipedWitness:
      return etcd_.wipe();
  }
}

void Troubles::unplug(std::size_t side, Microseconds time) {
  room_.begin(room_.places.at(side).unplugged, time);
  room_.machine(side).keep_off(true);
  room_.machine(side).crash(0s);
  world_.after(time + 2s, [this, side] {
    if (room_.has(room_.places.at(side).unplugged)) return;
    room_.machine(side).keep_off(false);
    room_.machine(side).boot();
  });
}

/// Somebody resets the machine in the end.
void Troubles::hang(std::size_t side, Microseconds time) {
  nodes_[side].pause(time + 1s);
  world_.after(time, [this, side] {
    if (!room_.runs(side)) room_.machine(side).crash(5s);
  });
}

void Troubles::restart_switch(Microseconds time) {
  const Microseconds spread = std::min<Microseconds>(time * 3 / 4, 25s);
  for (Room::Place& place : room_.places) {
    room_.begin(place.without_carrier, time - spread);
    room_.begin(place.port_blocked, world_.between(time - spread, time));
  }
  room_.begin(etcd_.dead, world_.between(time - spread, time));
}

}  // namespace systole::simulation
