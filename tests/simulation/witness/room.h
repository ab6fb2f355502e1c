#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "tests/simulation/installation.h"

namespace systole::simulation {

/// A fault that ends by itself. Overlapping ones end with the last.
struct Spell {
  Microseconds until{};
};

/// The cables, the switch and the condition of both machines. A side is a node's index, 0 or 1.
class Room {
 public:
  struct Place {
    Spell without_carrier;
    Spell port_blocked;  ///< it has a carrier, but the switch does not forward yet
    Spell without_witness;
    Spell paused;
    Spell unplugged;
    Spell var_stalled;
    Spell var_full;
    Spell var_read_only;  ///< a boot ends it
    /// What the guard is told. The model of Corosync has timeouts of its own.
    base::Milliseconds tolerance = 3s;
  };

  explicit Room(Installation& installation) : at(installation), world(installation.world) {}

  void begin(Spell& spell, Microseconds time);
  bool has(const Spell& spell) const { return world.now() < spell.until; }
  Microseconds rest_of(const Spell& spell) const {
    return has(spell) ? spell.until - world.now() : 0us;
  }

  Machine& machine(std::size_t side) const { return *at.machines.at(side); }
  bool runs(std::size_t side) const {
    return machine(side).powered() && !has(places.at(side).paused);
  }
  bool is_on_network(std::size_t side) const;
  bool nodes_can_talk() const { return is_on_network(0) && is_on_network(1) && !has(split); }
  /// Tells Corosync of a change of nodes_can_talk().
  void update_network();

  /// Counts an event, and adds it to the trace.
  void note(std::size_t side, const std::string& event);

  Installation& at;
  World& world;
  std::array<Place, 2> places;
  Spell split;
  std::map<std::string, std::uint64_t> counts;

 private:
  bool could_talk_ = true;
};

}  // namespace systole::simulation
