#include "tests/simulation/installation.h"

#include <algorithm>

#include "lib/base/check.h"

namespace systole::simulation {

Installation::Installation(const Options& options, Surroundings& surroundings)
    : world(options.seed, options.verbose),
      blueprint(draw_blueprint(options, world.random(), world.extra())),
      network(world, blueprint.quorum, blueprint.nodes),
      audit(world, blueprint, network),
      recorders(world, options.seed, blueprint.nodes),
      site{world, blueprint, network, audit, recorders, surroundings, {}} {
  for (std::uint32_t i = 1; i <= blueprint.nodes; ++i) {
    machines.push_back(std::make_unique<Machine>(site, NodeNumber(i)));
  }
  for (const std::string& name : blueprint.remote_names()) {
    remotes.push_back(std::make_unique<RemoteMachine>(world, audit, name));
    remotes.back()->keep_off(name == kGuest);
  }
  if (blueprint.node_change == Blueprint::NodeChange::kAdd) {
    outsider = std::make_unique<Machine>(site, NodeNumber(blueprint.nodes + 1));
  }
  list_hosts();
  network.watch_quorum([this](NodeNumber node) { machine(node).quorum_changed(); });
}

void Installation::list_hosts() {
  hosts.clear();
  site.nodes.clear();
  for (const auto& one : machines) {
    hosts.push_back(one.get());
    site.nodes.push_back(
        {one->number(), one->name(), network.votequorum().votes_of(one->number())});
  }
  for (const auto& one : remotes) hosts.push_back(one.get());
}

Machine& Installation::machine(NodeNumber number) {
  const auto found =
      std::ranges::find_if(machines, [&](const auto& one) { return one->number() == number; });
  CHECK(found != machines.end());
  return **found;
}

Host& Installation::host(std::string_view name) {
  if (outsider && outsider->name() == name) return *outsider;
  const auto found = std::find_if(hosts.begin(), hosts.end(),
                                  [&](const Host* one) { return one->name() == name; });
  CHECK(found != hosts.end());
  return **found;
}

void Installation::run_for(Microseconds time) {
  const Microseconds end = world.now() + time;
  while (!world.violation() && world.run_next(end)) {
    ++events;
    after_event();
  }
}

bool Installation::run_until(const std::function<bool()>& done, Microseconds limit) {
  const Microseconds end = world.now() + limit;
  while (!world.violation() && world.now() < end) {
    if (done()) return true;
    run_for(250ms);
  }
  return false;
}

}  // namespace systole::simulation
