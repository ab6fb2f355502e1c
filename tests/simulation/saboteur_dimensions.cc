// The faults of the dimensions. They strike beside the others, at times of their own.
#include <algorithm>

#include "tests/simulation/saboteur.h"

namespace systole::simulation {

void Saboteur::strike_dimension() {
  if (!active_) return;
  using enum Dimension;
  Random& random = world_.extra();
  std::vector<Dimension> choices;
  for (const Dimension dimension : {kResourceChanges, kNodeChanges, kUtilization, kAntiColocation,
                                    kTickets, kMaintenance, kUnfencing, kOneWay}) {
    if (at_.blueprint.has(dimension)) choices.push_back(dimension);
  }
  if (choices.empty()) return;
  const Dimension dimension = random.one_of(choices);
  world_.after(random.between(1ms, random.chance(30) ? 1s : 10s), [this, dimension] {
    if (active_ && world_.now() >= quiet_until_) strike_in(dimension);
    strike_dimension();
  });
}

void Saboteur::strike_in(Dimension dimension) {
  Random& random = world_.extra();
  if (dimension == Dimension::kOneWay) return lose_one_way();
  if (dimension == Dimension::kNodeChanges && random.chance(70)) {
    if (!must_stay_whole()) node_changes_.begin();
    return;
  }
  if (dimension == Dimension::kTickets && random.chance(20)) return kill_all_controllers();
  const bool provokes = random.chance(50);
  if (provokes) provoke_slow_stop();
  world_.after(provokes ? random.between(20ms, 1500ms) : 0us, [this, dimension] {
    if (active_) administrator_.change(dimension);
  });
}

/// The status, and with it the tickets, is then in no controller's memory.
void Saboteur::kill_all_controllers() {
  if (must_stay_whole()) return;
  for (const auto& machine : at_.machines) {
    if (machine->has_controller()) world_.count(Fault::kControllerKilled);
    machine->kill(Daemon::kController);
  }
}

/// Moves a running service, so that the next change finds its stop in flight.
void Saboteur::provoke_slow_stop() {
  Random& random = world_.extra();
  const std::string& primitive = random.one_of(at_.blueprint.resources).primitives.back();
  for (const auto& machine : at_.machines) {
    if (!machine->services().at(primitive).healthy) continue;
    machine->services().delay_next("stop", primitive, random.between(2s, 6s));
    administrator_.put_in_standby(*machine);
    return;
  }
}

/// Kronosnet uses a link only while its pings are answered, so a loss in one direction takes the
/// link down at both ends. A node that is deaf or mute is then cut off, but one side notices later.
void Saboteur::lose_one_way() {
  const std::size_t nodes = at_.machines.size();
  if (must_stay_whole() || nodes < 2) return;
  Random& random = world_.extra();
  const std::size_t first = random.next() % nodes;
  const Machine& from = *at_.machines[first];
  const Machine& to = *at_.machines[(first + 1 + random.next() % (nodes - 1)) % nodes];
  world_.count(Fault::kOneWayLoss);
  if (nodes > 2 && random.chance(50)) {
    world_.trace("packets from ", from.name(), " to ", to.name(), " are lost");
    return flap(from.number(), to.number(), static_cast<int>(random.between(1, 4)));
  }
  world_.trace("the network of ", from.name(), " works in one direction only");
  const Microseconds lag = random.between(1s, 3s);
  at_.network.isolate(from.number(), (random.chance(50) ? from : to).number(), lag);
}

/// Totem cannot agree on a ring while two nodes have no link and a third reaches both. It delivers
/// nothing for a while, forms a ring without one of the two or with all, and begins again.
void Saboteur::flap(NodeNumber a, NodeNumber b, int rounds) {
  if (!active_ || must_stay_whole()) return;
  if (rounds == 0) return heal_network();
  Random& random = world_.extra();
  const Microseconds stall = random.between(500ms, 6s);
  const NodeNumber left_out = random.one_of<NodeNumber>({a, b, NodeNumber()});
  world_.trace("Corosync stalls, and then leaves out node ", left_out.value());
  at_.network.stall(stall);
  if (left_out == NodeNumber()) {
    at_.network.heal();
  } else {
    at_.network.isolate(left_out, left_out, 0s);
  }
  world_.after(stall + random.between(10ms, 3s), [this, a, b, rounds] { flap(a, b, rounds - 1); });
}

}  // namespace systole::simulation
