#include "tests/simulation/witness/pair.h"

#include <utility>

namespace systole::simulation {

WitnessPair::WitnessPair(Installation& installation)
    : at(installation),
      world(at.world),
      layout(draw_layout(world.random())),
      room(at),
      etcd(room),
      troubles(room, etcd, mirrors, nodes) {
  for (std::size_t i = 0; i < layout.mirrors; ++i) mirrors.emplace_back(room, layout.services[i]);
  for (const std::size_t side : {0U, 1U}) nodes.emplace_back(room, side, layout, etcd, mirrors);
  at.after_event = [this] { check(); };
}

void WitnessPair::tick() {
  world.after(200ms, [this] { tick(); });
  for (DrbdModel& drbd : mirrors) drbd.tick();
}

void WitnessPair::check() {
  for (std::size_t i = 0; i < layout.services.size(); ++i) {
    if (nodes[0].has_address(i) && nodes[1].has_address(i))
      world.violate("the address of ", layout.services[i], " is on both nodes");
  }
  if (nodes[0].report().is_sole && nodes[1].report().is_sole) world.violate("both nodes are sole");
}

void WitnessPair::set_up() {
  for (Host* host : at.hosts) host->boot();
  tick();
  at.run_for(8s);
  configure();
}

void WitnessPair::configure() {
  crmd::event::CibCall call{crmd::CallToken(++changes_), {}};
  call.request.operation = "cib_replace";
  call.request.section = "configuration";
  call.request.input = configuration_of(layout);
  world.show(call.request.input);
  room.machine(room.machine(0).is_working() ? 0 : 1).daemon().post(std::move(call));
  at.run_for(5s);
}

std::optional<std::size_t> WitnessPair::server_of(std::size_t service) {
  for (const std::size_t side : {0U, 1U}) {
    if (nodes[side].serves(service)) return side;
  }
  return std::nullopt;
}

bool WitnessPair::all_serve() {
  for (std::size_t i = 0; i < layout.services.size(); ++i) {
    if (layout.stopped_service != i && !server_of(i)) return false;
  }
  return true;
}

/// Empty if the cluster is at rest, and either node could take over.
std::string_view WitnessPair::unsettled() {
  if (!all_serve()) return "a service does not run";
  for (const std::size_t side : {0U, 1U}) {
    Machine& machine = room.machine(side);
    const model::WitnessReport& report = nodes[side].report();
    if (!machine.is_working() || !report.hears_peer) return "a node is missing";
    if (machine.fencer().has_operations()) return "a fencing does not end";
    for (std::size_t i = 0; i < mirrors.size(); ++i) {
      if (layout.stopped_service != i && !nodes[side].copy(i).is_current())
        return "a copy is not current";
    }
    if (!report.is_clear || report.is_barred) return "a node stays sole or barred";
    if (!etcd.is_wiped() && !report.trouble.empty()) return "the witness does not work";
    if (report.is_peer_unleased) return "a node serves without a lease";
  }
  for (const auto& entry : etcd.record().owners) {
    const bool is_removed = layout.stopped_service && witness::mirror_of_right(entry.first) ==
                                                          layout.services[*layout.stopped_service];
    const bool is_unleased = witness::is_lease_right(entry.first) && !layout.is_covered;
    if (!etcd.is_wiped() && !is_removed && !is_unleased) return "the record is not free";
  }
  return world.now() - world.active_at() < 3s ? "the cluster stays busy" : "";
}

bool WitnessPair::settle() {
  // This is less than cluster-recheck-interval, which must not be needed.
  if (!at.run_until([this] { return unsettled().empty(); }, 600s)) {
    world.violate("all faults have ended, but ", unsettled());
    return false;
  }
  world.trace("the cluster has settled");
  for (std::size_t i = 0; i < mirrors.size(); ++i) {
    if (layout.stopped_service != i) mirrors[i].check_both_copies();
  }
  if (!etcd.is_wiped()) return !world.violation();
  etcd.create_record();
  return settle();
}

}  // namespace systole::simulation
