#include "crmd/admin/fences/race.h"

#include <algorithm>

#include "crmd/admin/change/editing.h"
#include "crmd/facts/fence_routes.h"
#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/cib/properties.h"

namespace systole::crmd::fences {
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
    facts::FenceRoute devices;
    for (const facts::FenceRoute& route : routes)
      devices.insert(devices.end(), route.begin(), route.end());
    std::erase_if(devices, [](const fencing::Device* each) { return !fencing::cuts_off(*each); });
    if (devices.empty()) return {};
    const fencing::Device& device = *devices.front();
    sides.push_back({name, device, facts::fence_delay(device, name)});
  }
  if (sides[1].delay.least > sides[0].delay.least) std::swap(sides[0], sides[1]);
  return sides;
}

void write_delay(xml::Element configuration, const std::vector<Side>& sides,
                 base::Milliseconds delay) {
  const auto device = change::find_resource(configuration, sides[0].device.id);
  if (!device) return;
  std::string value =
      base::cat(sides[0].node, ":", base::cib_duration(sides[1].delay.most + delay));
  const base::Milliseconds kept = sides[0].device.delay_base(sides[1].node);
  if (sides[1].device.id == sides[0].device.id && kept > base::Milliseconds()) {
    value += base::cat(";", sides[1].node, ":", base::cib_duration(kept));
  }
  change::set_value(*device, change::kInstance, "pcmk_delay_base", value);
}

base::Milliseconds delay_property(xml::Element configuration, std::string_view name) {
  return base::parse_duration(cib::property_text(configuration.parent(), name)).value_or({});
}

}  // namespace

bool has_race(const corosync_conf::Settings& cluster) {
  return cluster.nodes.size() == 2 && facts::uses_two_node(cluster);
}

base::Milliseconds cautious_delay(base::Milliseconds token) {
  // The nodes notice the split at different times, because one of them holds the token for up to a
  // fifth of its timeout.
  using std::chrono::seconds;
  return seconds(14) + std::max(std::chrono::ceil<seconds>(token / 4), seconds(1));
}

base::Milliseconds delay_for_power_off(base::Milliseconds power_off, base::Milliseconds token) {
  using std::chrono::seconds;
  return std::max(std::chrono::ceil<seconds>(2 * power_off + seconds(2) + token / 4), seconds(3));
}

void prevent_race(xml::Element configuration, const corosync_conf::Settings& cluster) {
  const std::vector<Side> sides = sides_of(configuration, cluster);
  if (sides.empty()) return;
  const auto is_random = [](const Side& side) { return side.delay.least != side.delay.most; };
  if (std::ranges::any_of(sides, is_random) || sides[0].delay.least != sides[1].delay.least ||
      delay_property(configuration, fencing::kTurnProperty) > base::Milliseconds()) {
    return;
  }
  const bool has_priorities =
      std::ranges::any_of(change::elements_in(configuration), [](xml::Element element) {
        return element.is("nvpair") && element.attribute("name") == "priority";
      });
  if (has_priorities && delay_property(configuration, "priority-fencing-delay").count() > 0) return;
  set_race_delay(configuration, cautious_delay(cluster.token));
}

void set_race_delay(xml::Element configuration, base::Milliseconds delay) {
  change::set_property(configuration, fencing::kTurnProperty, base::cib_duration(delay));
}

std::vector<std::string> warnings_about_delay(base::Milliseconds delay, base::Milliseconds token) {
  if (delay >= cautious_delay(token)) return {};
  const base::Milliseconds left = delay - std::chrono::seconds(2) - token / 4;
  return {left.count() > 0
              ? base::cat("With this delay, the nodes can switch each other off unless a power-off "
                          "takes less than ",
                          base::cib_duration(left), ".")
              : "This delay is too short to keep the nodes from switching each other off."};
}

void adapt_race_delay(xml::Element configuration, const corosync_conf::Settings& cluster,
                      base::Milliseconds before) {
  const base::Milliseconds none{};
  const base::Milliseconds change = cautious_delay(cluster.token) - cautious_delay(before);
  const auto may_change = [&](base::Milliseconds delay) {
    // A command that then failed has lengthened it already.
    if (change > none && delay == cautious_delay(cluster.token)) return false;
    return change > none || (change < none && delay + change > cluster.token / 4);
  };
  // Also with more than two nodes, because they may become two again.
  if (const auto turn = delay_property(configuration, fencing::kTurnProperty); turn > none) {
    if (!may_change(turn)) return;
    return set_race_delay(configuration, turn + change);
  }
  const std::vector<Side> sides = sides_of(configuration, cluster);
  if (sides.empty() || sides[0].device.delay_max() > none) return;
  const base::Milliseconds lead = sides[0].delay.least - sides[1].delay.most;
  if (lead > none && may_change(lead)) write_delay(configuration, sides, lead + change);
}

}  // namespace systole::crmd::fences
