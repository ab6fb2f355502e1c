#include "tests/simulation/witness/room.h"

#include <algorithm>
#include <utility>

namespace systole::simulation {

void Room::begin(Spell& spell, Microseconds time) {
  spell.until = std::max(spell.until, world.now() + time);
  update_network();
  world.after(time, [this] { update_network(); });
}

bool Room::is_on_network(std::size_t side) const {
  const Place& place = places.at(side);
  return runs(side) && !has(place.without_carrier) && !has(place.port_blocked);
}

void Room::update_network() {
  const bool can_talk = nodes_can_talk();
  if (std::exchange(could_talk_, can_talk) == can_talk) return;
  world.trace(can_talk ? "the nodes can talk" : "the nodes cannot talk");
  at.network.set_partition({0, can_talk ? 0 : 1});
  // Corosync's timeouts end before or after those of DRBD.
  if (!can_talk) at.network.stall(world.between(1s, 6s));
}

void Room::note(std::size_t side, const std::string& event) {
  world.trace(machine(side).name(), " counts in ", event);
  ++counts[event];
}

}  // namespace systole::simulation
