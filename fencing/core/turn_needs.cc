#include "fencing/core/turn_needs.h"

#include <algorithm>
#include <set>

#include "fencing/core/profile.h"
#include "fencing/core/watchdog.h"
#include "lib/base/duration.h"
#include "lib/model/fence_method.h"

namespace systole::fencing {
namespace {

using namespace std::chrono_literals;

using DeviceLevel = std::vector<const Device*>;

std::vector<DeviceLevel> devices_by_level(const std::vector<Level>& levels,
                                          const std::vector<Device>& devices,
                                          const std::string& target) {
  std::vector<DeviceLevel> found(levels.size());
  for (const Device& device : devices) {
    if (is_watchdog(device) || !may_cover(device, target)) continue;
    if (levels.empty()) found.push_back({&device});
    for (std::size_t i = 0; i < levels.size(); ++i) {
      if (std::ranges::count(levels[i].devices, device.id) > 0) found[i].push_back(&device);
    }
  }
  return found;
}

/// How long kdump or a ping takes if the target is alive.
milliseconds observing_time(const Device& device) {
  if (model::fence_method(device.agent) != model::FenceMethod::kKdump) {
    return profile_of(device).answer_time;
  }
  const milliseconds wait = base::parse_duration(device.parameter("timeout")).value_or(60s);
  return std::min(std::clamp<milliseconds>(wait, 0s, 1h) * device.tries_of(Action::kReboot),
                  device.timeout_of(Action::kOff, 60s));
}

Schedule needs_of(const std::vector<DeviceLevel>& levels) {
  const auto cuts = [](const Device* device) { return cuts_off(*device); };
  const bool has_fallback = std::ranges::count_if(levels, [&](const DeviceLevel& level) {
                              return std::ranges::any_of(level, cuts);
                            }) > 1;
  milliseconds observing{0};
  milliseconds asking{0};
  milliseconds switching{0};
  bool shares_session = false;
  for (const DeviceLevel& level : levels) {
    milliseconds of_level{0};
    for (const Device* device : level) {
      if (!cuts(device)) {
        observing += observing_time(*device);
        continue;
      }
      const Profile profile = profile_of(*device);
      shares_session = shares_session || profile.has_one_session();
      // The devices of all levels are asked at the same time.
      asking = std::max(asking, has_fallback || profile.has_one_session() ? profile.silence_limit()
                                                                          : profile.answer_time);
      of_level += profile.power_off_time;
    }
    switching = std::max(switching, of_level);
  }
  const milliseconds ready = observing + asking;
  // A late first answer can also mean that the network has only just returned.
  const milliseconds rejoining =
      observing > 0s || shares_session ? std::min(ready, kRejoinTime) : 1s;
  // The margins cover nodes that notice the split at different times.
  return {.lead = ready + rejoining + 1s, .turn = switching > 0s ? switching * 3 / 2 + 2s : 0s};
}

Topology topology_of(const Configuration& configuration) {
  Topology topology;
  // The fencer ignores a malformed level too.
  for (const Level& level : configuration.levels) (void)topology.add(level).ok();
  return topology;
}

const Device* first_that_cuts_off(const std::vector<DeviceLevel>& levels) {
  for (const DeviceLevel& level : levels) {
    for (const Device* device : level) {
      if (cuts_off(*device)) return device;
    }
  }
  return nullptr;
}

}  // namespace

bool fence_at_the_same_time(const Configuration& configuration,
                            const std::vector<Device>& devices) {
  const Topology topology = topology_of(configuration);
  std::set<milliseconds> delays;
  for (const auto& [target, id] : configuration.node_ids) {
    const Device* device = first_that_cuts_off(devices_by_level(
        topology.levels_of(target, configuration.node_attributes), devices, target));
    if (device == nullptr || device->delay_max() > device->delay_for(target, 0)) return false;
    delays.insert(device->delay_for(target, 0) +
                  base::parse_duration(device->parameter("delay")).value_or(0ms));
  }
  return delays.size() == 1;
}

Schedule turn_needs(const Configuration& configuration, const std::vector<Device>& devices) {
  const Topology topology = topology_of(configuration);
  Schedule needs;
  for (const auto& [target, id] : configuration.node_ids) {
    const Schedule own = needs_of(devices_by_level(
        topology.levels_of(target, configuration.node_attributes), devices, target));
    needs = {.lead = std::max(needs.lead, own.lead), .turn = std::max(needs.turn, own.turn)};
  }
  return needs;
}

}  // namespace systole::fencing
