#include "crmd/facts/fence_routes.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "crmd/facts/fence_agents.h"
#include "crmd/facts/witness_reports.h"
#include "fencing/core/plan.h"
#include "fencing/core/watchdog.h"
#include "fencing/shell/cib_reader.h"
#include "fencing/shell/standing.h"
#include "lib/base/strings.h"
#include "lib/cib/properties.h"
#include "lib/cib/witness_scope.h"

namespace systole::crmd::facts {
namespace {

using fencing::Device;

const Device& implicit_watchdog() {
  static const Device kDevice = [] {
    Device device;
    device.id = fencing::kWatchdogDevice;
    device.agent = fencing::kWatchdogAgent;
    return device;
  }();
  return kDevice;
}

const Device& implicit_witness() {
  static const Device kDevice = [] {
    Device device;
    device.id = kWitnessDevice;
    return device;
  }();
  return kDevice;
}

Watchdog judge_watchdog(xml::Element cib, const std::optional<SbdSettings>& sbd) {
  const std::string_view timeout = cib::property_text(cib, "stonith-watchdog-timeout");
  if (base::parse_watchdog_timeout(timeout) == base::WatchdogTimeout()) return Watchdog::kOff;
  if (sbd && !sbd->devices.empty()) return Watchdog::kDisks;
  if (sbd && sbd->watchdog_device == "/dev/null") return Watchdog::kNoDevice;
  if (sbd && !sbd->follows_cluster) return Watchdog::kNotFollowing;
  // The cluster writes this property. If it then finds no sbd, its services exit.
  if (!cib::property_setting(cib, model::property_named("have-watchdog")))
    return Watchdog::kAssumed;
  return cib::property_is_true(cib, "have-watchdog") ? Watchdog::kWorks : Watchdog::kNoSbd;
}

bool only_pings(const FenceRoute& route) {
  return std::ranges::all_of(route, [](const Device* device) {
    return fence_method(device->agent) == FenceMethod::kPing;
  });
}

/// The parameters that choose what a device switches for `target`. Empty if they do not tell.
std::map<std::string, std::string> outlet_of(const Device& device, const std::string& target) {
  if (!device.lists_target(target)) return {};
  std::map<std::string, std::string> outlet = device.parameters;
  std::erase_if(outlet, [](const auto& each) {
    return each.first.starts_with("pcmk_") || each.first == "delay";
  });
  if (fence_method(device.agent) == FenceMethod::kOnBoard) {
    if (!outlet.contains("ip") && !outlet.contains("ipaddr")) return {};
  } else if (!outlet.contains("plug") && !outlet.contains("port")) {
    outlet["plug"] = device.port_of(target);
  }
  outlet[""] = device.agent;
  return outlet;
}

using DeviceUse = std::pair<std::string, std::string>;

std::map<DeviceUse, std::string> find_shared_outlets(
    const std::map<std::string, fencing::Configuration>& fencers) {
  std::map<std::string, const Device*> devices;
  for (const fencing::Configuration& fencer : std::views::values(fencers)) {
    for (const Device& device : fencer.devices) devices.emplace(device.id, &device);
  }
  std::map<std::map<std::string, std::string>, DeviceUse> first_uses;
  std::map<DeviceUse, std::string> shared;
  for (const auto& [id, device] : devices) {
    for (const std::string& node : std::views::keys(fencers)) {
      const auto outlet = outlet_of(*device, node);
      if (outlet.empty()) continue;
      const DeviceUse& first = first_uses.try_emplace(outlet, id, node).first->second;
      // One device for several nodes may choose by the node's name.
      if (first.second == node || (first.first == id && device->port_of(node) == node)) continue;
      shared[{id, node}] = first.second;
      shared[first] = node;
    }
  }
  return shared;
}

}  // namespace

std::vector<std::string> cluster_nodes(const model::Snapshot& snapshot) {
  std::vector<std::string> nodes;
  for (const model::NodeConfig& node : snapshot.nodes) {
    if (node.type != "remote" && !node.name.empty()) nodes.emplace_back(node.name);
  }
  return nodes;
}

bool uses_two_node(const corosync_conf::Settings& corosync) {
  const bool has_device = corosync.device && !corosync.last_man_standing;
  return corosync.two_node && corosync.nodes.size() <= 2 && !has_device &&
         !corosync.auto_tie_breaker;
}

bool quorum_is_exclusive(const corosync_conf::Settings& corosync, std::size_t absent) {
  if (uses_two_node(corosync)) return false;
  if (!corosync.last_man_standing) return true;
  return corosync.wait_for_all && absent < (corosync.auto_tie_breaker ? 1U : 2U);
}

Situation single_failure(const std::optional<corosync_conf::Settings>& corosync) {
  return {.watchdog_proves = !corosync || quorum_is_exclusive(*corosync, 1)};
}

Situation failure_now(const std::optional<corosync_conf::Settings>& corosync) {
  Situation situation = single_failure(corosync);
  situation.with_faults = true;
  return situation;
}

FenceRoutes::FenceRoutes(xml::Element cib, const std::vector<std::string>& nodes,
                         const std::optional<SbdSettings>& sbd)
    : faults_(fencing::read_faults(cib)), watchdog_(judge_watchdog(cib, sbd)) {
  for (const std::string& node : nodes) fencers_[node] = fencing::read_configuration(cib, node);
  if (fencers_.empty()) return;
  shared_outlets_ = find_shared_outlets(fencers_);
  // The fencer ignores a malformed level too.
  for (const fencing::Level& level : fencers_.begin()->second.levels)
    (void)topology_.add(level).ok();
  has_witness_ = fencers_.size() == 2 && cib::has_witness(cib);
  if (!has_witness_) return;
  guards_ = read_guard_states(cib);
  for (const cib::UncoveredResource& each : cib::read_witness_scope(cib).uncovered)
    uncovered_.push_back(each.id);
}

FenceRoutes::GuardStates FenceRoutes::read_guard_states(xml::Element cib) {
  GuardStates states;
  for (const auto& [node, report] : read_witness_reports(cib)) {
    states.obstacles[node] =
        report ? model::witness_obstacle(*report) : "it has not reported on the witness";
    if (report && report->is_sole) states.sole = node;
  }
  return states;
}

std::string FenceRoutes::witness_refusal(const std::string& target,
                                         const Situation& situation) const {
  if (!has_witness_ || !fencers_.contains(target)) return {};
  const std::string& first = fencers_.begin()->first;
  const std::string& peer = first == target ? fencers_.rbegin()->first : first;
  const auto found = guards_.obstacles.find(peer);
  if (!situation.with_faults || found == guards_.obstacles.end()) return {};
  // A guard learns only with its next question that the other node has become sole.
  const std::string reason = found->second.empty() && is_sole(target)
                                 ? model::witness_obstacle({.is_barred = true})
                                 : found->second;
  return reason.empty() ? "" : base::cat(peer, " may not go on alone, because ", reason);
}

bool FenceRoutes::has_faults_of(xml::Element cib) const {
  return faults_ == fencing::read_faults(cib) &&
         (!has_witness_ || guards_ == read_guard_states(cib));
}

std::vector<fencing::Level> FenceRoutes::levels(const std::string& target) const {
  if (fencers_.empty()) return {};
  return topology_.levels_of(target, fencers_.begin()->second.node_attributes);
}

/// The devices of one fencer that are meant for `target`.
FenceRoute FenceRoutes::guards(const fencing::Configuration& fencer,
                               const std::string& target) const {
  const bool has_watchdog = watchdog_ == Watchdog::kWorks || watchdog_ == Watchdog::kAssumed;
  FenceRoute devices;
  for (const Device& device : fencer.devices) {
    if (fencing::is_watchdog(device) && !has_watchdog) continue;
    if (fencing::may_cover(device, target)) devices.push_back(&device);
  }
  if (has_watchdog && !fencer.watchdog_configured) devices.push_back(&implicit_watchdog());
  return devices;
}

/// The reported fault that keeps `executor` from using the device; empty if there is none.
std::string FenceRoutes::fault_of(const std::string& executor, const Device& device,
                                  const std::string& target, const Situation& situation) const {
  using Kind = fencing::DeviceFault::Kind;
  const auto fault = std::ranges::find_if(faults_, [&](const fencing::DeviceFault& each) {
    const bool is_own = base::equal_ignoring_case(each.reporter, executor);
    if (each.kind == Kind::kNoVote)
      return is_own && fencers_.size() == 2 && fencers_.contains(target);
    return each.device == device.id && base::equal_ignoring_case(each.target, target) &&
           (is_own || each.kind != Kind::kFailing);
  });
  return situation.with_faults && fault != faults_.end() ? fault->reason : "";
}

/// Why a device that is meant for `target` does not fence it; empty if it does.
std::string FenceRoutes::refusal(const Device& device, const std::string& target,
                                 const Situation& situation) const {
  const FenceMethod method = fence_method(device.agent);
  if (method == FenceMethod::kOnBoard && situation.power_lost) {
    return base::cat("device ", device.id, " has no power either if the node's plug is pulled");
  }
  if (method == FenceMethod::kKdump) {
    return base::cat("device ", device.id, " only detects a node that writes a crash dump");
  }
  if (device.id == situation.broken_device)
    return base::cat("device ", device.id, " does not work");
  if (const auto other = shared_outlets_.find({device.id, target});
      other != shared_outlets_.end()) {
    return base::cat("device ", device.id, " has the same address and plug for ", target,
                     " as are set for ", other->second, ", so one of them is wrong");
  }
  if (!fencing::is_watchdog(device)) return {};
  if (!fencers_.contains(target)) return "a watchdog does not fence remote nodes";
  return situation.watchdog_proves ? ""
                                   : "a watchdog proves nothing while both sides can have quorum";
}

std::vector<std::pair<std::string, const Device*>> FenceRoutes::offers(
    const std::string& target, const Situation& situation) const {
  std::vector<std::pair<std::string, const Device*>> found;
  for (const auto& [node, fencer] : fencers_) {
    const bool takes_part = situation.executors == nullptr
                                ? node != target
                                : std::ranges::count(*situation.executors, node) > 0;
    if (!takes_part) continue;
    for (const Device* device : guards(fencer, target)) {
      if (refusal(*device, target, situation).empty() &&
          fault_of(node, *device, target, situation).empty()) {
        found.emplace_back(node, device);
      }
    }
  }
  return found;
}

std::vector<FenceRoute> FenceRoutes::planned_routes(const std::string& target,
                                                    const Situation& situation) const {
  fencing::PlanInput input;
  input.action = fencing::Action::kOff;
  input.levels = levels(target);
  std::map<std::string, const Device*> devices;
  for (const auto& [node, device] : offers(target, situation)) {
    // Which node offers a device makes no difference to the routes.
    if (devices.emplace(device->id, device).second) {
      input.answers[base::NodeNumber(1)].push_back({.device = device->id});
    }
  }
  std::vector<FenceRoute> found;
  for (const fencing::Route& route : fencing::make_plan(input).routes) {
    FenceRoute& steps = found.emplace_back();
    for (const fencing::Step& step : route.steps) steps.push_back(devices.at(step.device));
  }
  return found;
}

std::vector<FenceRoute> FenceRoutes::routes(const std::string& target,
                                            const Situation& situation) const {
  if (!witness_refusal(target, situation).empty()) return {};
  std::vector<FenceRoute> found = device_routes(target, situation);
  if (witness_suffices() && fencers_.contains(target)) found.push_back({&implicit_witness()});
  return found;
}

std::vector<FenceRoute> FenceRoutes::device_routes(const std::string& target,
                                                   const Situation& situation) const {
  std::vector<FenceRoute> found = planned_routes(target, situation);
  std::erase_if(found, only_pings);
  return found;
}

const Device* FenceRoutes::false_success(const std::string& target,
                                         const Situation& situation) const {
  const std::vector<FenceRoute> found = planned_routes(target, situation);
  const auto ping = std::ranges::find_if(found, only_pings);
  if (ping == found.end()) return nullptr;
  // Without levels, the order depends on where the devices were last monitored.
  return ping == found.begin() || levels(target).empty() ? ping->front() : nullptr;
}

bool FenceRoutes::needs_own_power(const std::string& target, Situation situation) const {
  if (routes(target, situation).empty()) return false;
  situation.power_lost = true;
  return routes(target, situation).empty();
}

const Device* FenceRoutes::find_device(std::string_view id) const {
  for (const auto& [node, fencer] : fencers_) {
    const auto found = std::ranges::find(fencer.devices, id, &Device::id);
    if (found != fencer.devices.end()) return &*found;
  }
  return id == fencing::kWatchdogDevice ? &implicit_watchdog() : nullptr;
}

std::vector<std::vector<std::string>> FenceRoutes::configured_routes(
    const std::string& target) const {
  std::vector<std::vector<std::string>> found;
  for (const fencing::Level& level : levels(target)) found.push_back(level.devices);
  if (!found.empty()) return found;
  std::set<std::pair<bool, std::string>> ids;
  for (const auto& [node, fencer] : fencers_) {
    for (const Device* device : guards(fencer, target)) {
      ids.emplace(fencing::is_watchdog(*device), device->id);
    }
  }
  for (const auto& [is_watchdog, id] : ids) found.push_back({id});
  return found;
}

std::string FenceRoutes::obstacle(const std::string& target, const Situation& situation) const {
  if (std::string reason = witness_refusal(target, situation); !reason.empty()) return reason;
  std::map<std::string, std::string> refusals;
  for (const auto& [node, fencer] : fencers_) {
    for (const Device* device : guards(fencer, target)) {
      std::string& reason = refusals[device->id];
      if (reason.empty()) reason = refusal(*device, target, situation);
      if (reason.empty() && node != target) reason = fault_of(node, *device, target, situation);
    }
  }
  std::set<std::string> offered;
  for (const auto& [node, device] : offers(target, situation)) offered.insert(device->id);
  std::vector<std::string> reasons;
  for (const std::vector<std::string>& route : configured_routes(target)) {
    const auto id =
        std::ranges::find_if(route, [&](const auto& at) { return !offered.contains(at); });
    std::string& reason = reasons.emplace_back(
        id == route.end() ? "a fencing level has no device that fences" : refusals[*id]);
    if (reason.empty()) reason = base::cat("no remaining node may use device ", *id, " for it");
  }
  reasons.erase(std::unique(reasons.begin(), reasons.end()), reasons.end());
  if (reasons.empty()) reasons.emplace_back("no fence device covers it");
  if (!uncovered_.empty() && fencers_.contains(target))
    reasons.push_back(base::cat("the witness does not cover ", base::join(uncovered_, ", ")));
  return base::join(reasons, ", and ");
}

std::string pulled_plug_text(const std::vector<std::string>& nodes) {
  return base::cat("If the plug of ", base::join(nodes, " or "),
                   " is pulled, the node cannot be fenced, because its IPMI or other management "
                   "controller loses power too.");
}

FenceDelay fence_delay(const Device& device, const std::string& target) {
  const auto own = base::parse_duration(device.parameter("delay")).value_or({});
  const base::Milliseconds least = device.delay_for(target, 0);
  return {.least = own + least, .most = own + std::max(least, device.delay_max())};
}

}  // namespace systole::crmd::facts
