#include "tests/simulation/installation.h"

#include <algorithm>

#include "lib/base/check.h"

namespace systole::simulation {
namespace {

std::vector<cluster::ConfiguredNode> node_list(const Blueprint& blueprint,
                                               const Votequorum& votes) {
  std::vector<cluster::ConfiguredNode> nodes;
  for (std::uint32_t i = 1; i <= blueprint.nodes; ++i) {
    nodes.push_back({NodeNumber(i), base::cat("node", i), votes.votes_of(NodeNumber(i))});
  }
  return nodes;
}

}  // namespace

Installation::Installation(const Options& options, Surroundings& surroundings)
    : world(options.seed, options.verbose),
      blueprint(draw_blueprint(options, world.random())),
      network(world, blueprint.quorum, blueprint.nodes),
      audit(world, blueprint, network),
      site{world, blueprint,    network,
           audit, surroundings, node_list(blueprint, network.votequorum())} {
  for (const cluster::ConfiguredNode& node : site.nodes) {
    hosts.push_back(machines.emplace_back(std::make_unique<Machine>(site, node.number)).get());
  }
  for (std::uint32_t i = 1; i <= blueprint.remotes; ++i) {
    remotes.push_back(std::make_unique<RemoteMachine>(world, audit, base::cat("remote", i)));
    hosts.push_back(remotes.back().get());
  }
  network.watch_quorum([this](NodeNumber node) { machine(node).quorum_changed(); });
}

Host& Installation::host(std::string_view name) {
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
