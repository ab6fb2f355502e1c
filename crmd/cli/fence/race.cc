#include "crmd/cli/fence/race.h"

#include <algorithm>

#include "crmd/cli/fence_test/ask_fencer.h"
#include "crmd/cli/nodes/timeouts.h"
#include "crmd/cli/plan/editing.h"
#include "crmd/facts/fence_routes.h"
#include "lib/base/cib_duration.h"

namespace systole::crmd::fence_command {
namespace {

/// How one of the two nodes is fenced.
struct Side {
  std::string node;
  fencing::Device device;
  facts::FenceDelay delay;
};

/// The node that wins comes first. Empty if there is no race.
std::vector<Side> sides_of(xml::Element configuration, const corosync_conf::Settings& cluster) {
  if (!has_race(cluster)) return {};
  const std::vector<std::string> names = {cluster.nodes[0].name, cluster.nodes[1].name};
  const facts::FenceRoutes fencing(configuration.parent(), names, {});
  std::vector<Side> sides;
  for (const std::string& name : names) {
    const std::vector<facts::FenceRoute> routes = fencing.routes(name);
    if (routes.empty() || routes.front().empty()) return {};
    const fencing::Device& device = *routes.front().front();
    sides.push_back({name, device, facts::fence_delay(device, name)});
  }
  if (sides[1].delay.least > sides[0].delay.least) std::swap(sides[0], sides[1]);
  return sides;
}

void write_delay(xml::Element configuration, const std::vector<Side>& sides,
                 base::Milliseconds delay) {
  const auto device = plan_command::find_resource(configuration, sides[0].device.id);
  if (!device) return;
  std::string value =
      base::cat(sides[0].node, ":", base::cib_duration(sides[1].delay.most + delay));
  const base::Milliseconds kept = sides[0].device.delay_base(sides[1].node);
  if (sides[1].device.id == sides[0].device.id && kept > base::Milliseconds()) {
    value += base::cat(";", sides[1].node, ":", base::cib_duration(kept));
  }
  plan_command::set_value(*device, plan_command::kInstance, "pcmk_delay_base", value);
}

}  // namespace

bool has_race(const corosync_conf::Settings& cluster) {
  return cluster.nodes.size() == 2 && facts::uses_two_node(cluster);
}

base::Milliseconds measure_race_delay(const corosync_conf::Settings& cluster) {
  std::vector<std::string> names;
  names.reserve(cluster.nodes.size());
  for (const corosync_conf::Node& node : cluster.nodes) names.push_back(node.name);
  const auto test = fence_test_command::ask_fencer(names, std::chrono::seconds(20)).value_or({});
  base::Milliseconds slowest{};
  for (const model::FenceTestTarget& target : test.targets) {
    for (const model::FencePath& path : target.paths) {
      if (path.works()) slowest = std::max(slowest, path.duration);
    }
  }
  const base::Milliseconds measured = nodes::race_delay(slowest, cluster.token);
  return slowest > base::Milliseconds() ? measured : std::max(measured, kCautiousDelay);
}

void prevent_race(xml::Element configuration, const corosync_conf::Settings& cluster,
                  base::Milliseconds delay) {
  const std::vector<Side> sides = sides_of(configuration, cluster);
  if (sides.empty()) return;
  const auto is_random = [](const Side& side) { return side.delay.least != side.delay.most; };
  if (std::ranges::any_of(sides, is_random) || sides[0].delay.least != sides[1].delay.least) return;
  write_delay(configuration, sides, delay);
}

void lengthen_race_delay(xml::Element configuration, const corosync_conf::Settings& cluster,
                         base::Milliseconds delay) {
  const std::vector<Side> sides = sides_of(configuration, cluster);
  if (sides.empty() || sides[0].device.delay_max() > base::Milliseconds()) return;
  const base::Milliseconds lead = sides[0].delay.least - sides[1].delay.most;
  if (lead > base::Milliseconds() && lead < delay) write_delay(configuration, sides, delay);
}

void shorten_race_delay(xml::Element configuration, const corosync_conf::Settings& cluster,
                        base::Milliseconds before) {
  const std::vector<Side> sides = sides_of(configuration, cluster);
  if (sides.empty() || sides[0].device.delay_max() > base::Milliseconds()) return;
  const base::Milliseconds lead = sides[0].delay.least - sides[1].delay.most;
  const base::Milliseconds for_device = lead - nodes::race_delay({}, before);
  if (before <= cluster.token || for_device < base::Milliseconds()) return;
  write_delay(configuration, sides, for_device + nodes::race_delay({}, cluster.token));
}

void set_race_delay(xml::Element configuration, const corosync_conf::Settings& cluster,
                    base::Milliseconds delay) {
  const std::vector<Side> sides = sides_of(configuration, cluster);
  if (!sides.empty()) write_delay(configuration, sides, delay);
}

}  // namespace systole::crmd::fence_command
