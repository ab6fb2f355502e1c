#include "crmd/cli/check/fence_paths.h"

#include <algorithm>

#include "crmd/cli/check/fixes.h"
#include "fencing/core/plan.h"
#include "fencing/core/watchdog.h"
#include "lib/base/strings.h"

namespace systole::crmd::check_command {
namespace {

const fencing::Device& implicit_watchdog() {
  static const fencing::Device kDevice = [] {
    fencing::Device device;
    device.id = fencing::kWatchdogDevice;
    device.agent = fencing::kWatchdogAgent;
    return device;
  }();
  return kDevice;
}

bool may_fence(const Facts& facts, const fencing::Device& device, const std::string& target) {
  if (fencing::is_watchdog(device) &&
      (!wants_watchdog(facts) || watchdog_obstacle(facts) != WatchdogObstacle::kNone ||
       !facts.fencers.contains(target))) {
    return false;
  }
  return device.host_check() != fencing::HostCheck::kStaticList || device.lists_target(target);
}

}  // namespace

std::vector<fencing::Level> fence_levels(const Facts& facts, const std::string& target) {
  if (facts.fencers.empty()) return {};
  const fencing::Configuration& configuration = facts.fencers.begin()->second;
  fencing::Topology topology;
  // The fencer ignores a malformed level too.
  for (const fencing::Level& level : configuration.levels) (void)topology.add(level).ok();
  return topology.levels_of(target, configuration.node_attributes);
}

std::vector<std::pair<std::string, const fencing::Device*>> fence_offers(
    const Facts& facts, const std::string& target) {
  std::vector<std::pair<std::string, const fencing::Device*>> offers;
  for (const auto& fencer : facts.fencers) {
    if (fencer.first == target) continue;
    const auto offer = [&](const fencing::Device& device) {
      if (may_fence(facts, device, target)) offers.emplace_back(fencer.first, &device);
    };
    for (const fencing::Device& device : fencer.second.devices) offer(device);
    if (!fencer.second.watchdog_configured) offer(implicit_watchdog());
  }
  return offers;
}

std::vector<FenceRoute> fence_routes(const Facts& facts, const std::string& target) {
  fencing::PlanInput input;
  input.action = fencing::Action::kOff;
  input.levels = fence_levels(facts, target);
  std::map<std::string, const fencing::Device*> devices;
  for (const auto& [node, device] : fence_offers(facts, target)) {
    // Which node offers a device makes no difference to the routes.
    if (devices.emplace(device->id, device).second) {
      input.answers[base::NodeNumber(1)].push_back({.device = device->id});
    }
  }
  std::vector<FenceRoute> routes;
  for (const fencing::Route& route : fencing::make_plan(input).routes) {
    FenceRoute& steps = routes.emplace_back();
    for (const fencing::Step& step : route.steps) steps.push_back(devices.at(step.device));
  }
  return routes;
}

std::vector<std::string> fence_targets(const Facts& facts) {
  std::vector<std::string> targets;
  if (facts.fencers.empty()) return targets;
  for (const auto& fencer : facts.fencers) {
    // Nobody could fence the only cluster node, and nobody would take over its resources.
    if (facts.fencers.size() > 1) targets.push_back(fencer.first);
  }
  for (const policy::Node& node : facts.status.nodes) {
    if (node.kind == policy::NodeKind::kRemote) targets.emplace_back(node.name);
  }
  return targets;
}

base::WatchdogTimeout watchdog_property(const Facts& facts) {
  return base::parse_watchdog_timeout(
      facts.properties.value_or(property_spelling(facts, "stonith-watchdog-timeout"), ""));
}

bool wants_watchdog(const Facts& facts) {
  return facts.status.options.fencing_enabled &&
         watchdog_property(facts) != base::WatchdogTimeout();
}

WatchdogObstacle watchdog_obstacle(const Facts& facts) {
  if (facts.corosync && facts.corosync->two_node) return WatchdogObstacle::kTwoNode;
  if (facts.sbd && !facts.sbd->devices.empty()) return WatchdogObstacle::kDisks;
  if (facts.sbd && facts.sbd->watchdog_device == "/dev/null") return WatchdogObstacle::kNoDevice;
  // The cluster writes this property, so a configuration that has never run lacks it.
  const bool no_sbd =
      facts.properties.contains("have-watchdog") && !facts.status.options.have_watchdog;
  return no_sbd ? WatchdogObstacle::kNoSbd : WatchdogObstacle::kNone;
}

Milliseconds watchdog_wait(const Facts& facts) {
  Milliseconds sync_timeout{};
  if (facts.corosync && facts.corosync->device) sync_timeout = facts.corosync->device->sync_timeout;
  return fencing::time_until_reset(
      watchdog_property(facts), facts.sbd.value_or(SbdSettings()).watchdog_timeout, sync_timeout);
}

Milliseconds duration_parameter(const fencing::Device& device, std::string_view name) {
  return base::parse_duration(device.parameter(name)).value_or(Milliseconds::zero());
}

FenceDelay fence_delay(const fencing::Device& device, const std::string& target) {
  const Milliseconds own = duration_parameter(device, "delay");
  const Milliseconds least = device.delay_for(target, 0);
  return {.least = own + least, .most = own + std::max(least, device.delay_max())};
}

Milliseconds priority_delay(const Facts& facts) {
  const bool has_priorities =
      std::any_of(facts.primitives.begin(), facts.primitives.end(), [&](policy::RscId id) {
        const policy::Resource& resource = facts.status.resource(id);
        return !resource.is_fence_device() && resource.priority != base::Score();
      });
  return Milliseconds(has_priorities ? facts.status.options.priority_fencing_delay_ms : 0);
}

fencing::Action fence_action(const Facts& facts, const fencing::Device& device) {
  return device.effective_action(facts.status.options.fence_with_off ? fencing::Action::kOff
                                                                     : fencing::Action::kReboot);
}

Milliseconds fence_timeout(const Facts& facts, const fencing::Device& device) {
  const auto property = base::parse_duration(facts.status.options.fencing_timeout);
  return device.timeout_of(fence_action(facts, device), property.value_or(Milliseconds(60000)));
}

bool is_sbd_device(const fencing::Device& device) {
  return device.agent == "fence_sbd" || device.agent == "external/sbd";
}

Milliseconds sbd_msgwait(const Facts& facts) {
  Milliseconds longest{};
  if (!facts.sbd) return longest;
  for (const SbdHeader& header : facts.sbd->headers) longest = std::max(longest, header.msgwait);
  return longest;
}

}  // namespace systole::crmd::check_command
