#include "crmd/prediction/what_if/fence_paths.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "fencing/core/watchdog.h"
#include "fencing/shell/cib_reader.h"
#include "lib/base/duration.h"
#include "lib/base/strings.h"
#include "lib/cib/properties.h"

namespace systole::crmd::what_if {

namespace {

using fencing::Device;
using std::chrono::milliseconds;

/// Only the presence of a watchdog matters here, so sbd's default stands for its timeout.
constexpr milliseconds kWatchdogTimeout{5000};

bool has_host_list(const Device& device) {
  return device.host_check() == fencing::HostCheck::kStaticList;
}

bool guards(const Device& device, std::string_view target) {
  return !has_host_list(device) || device.lists_target(target);
}

FencePaths::Path delay_of(const Device& device, std::string_view target) {
  // Most fence agents also wait by themselves, for the seconds in their parameter "delay".
  const auto own = base::parse_duration(device.parameter("delay"));
  const milliseconds earliest = device.delay_for(target, 0) + (own ? *own : milliseconds(0));
  const milliseconds span = device.delay_max() - device.delay_base(target);
  return {{}, earliest, earliest + std::max(span, milliseconds(0))};
}

}  // namespace

struct FencePaths::Data {
  /// By node, the devices that it may use.
  std::map<std::string, std::vector<Device>, std::less<>> devices;
  fencing::Topology topology;
  fencing::NodeAttributes attributes;

  /// The alternatives in the fencer's order. All devices of one alternative must succeed.
  std::vector<std::vector<std::string>> routes(std::string_view target) const {
    std::vector<std::vector<std::string>> found;
    for (const fencing::Level& level : topology.levels_of(std::string(target), attributes)) {
      found.push_back(level.devices);
    }
    if (!found.empty()) return found;
    std::set<std::pair<bool, std::string>> ids;
    for (const auto& [node, usable] : devices) {
      for (const Device& device : usable) {
        if (guards(device, target)) ids.emplace(fencing::is_watchdog(device), device.id);
      }
    }
    for (const auto& [is_watchdog, id] : ids) found.push_back({id});
    return found;
  }

  const Device* usable_device(const Request& request, const std::string& id) const {
    for (const std::string& node : request.executors) {
      const auto usable = devices.find(node);
      if (usable == devices.end()) continue;
      const auto device = std::ranges::find(usable->second, id, &Device::id);
      if (device != usable->second.end() && guards(*device, request.target)) return &*device;
    }
    return nullptr;
  }

  Path follow(const Request& request, const std::vector<std::string>& route) const {
    std::optional<Path> first;
    for (const std::string& id : route) {
      if (id == request.broken_device) return {base::cat("device ", id, " does not work")};
      const Device* device = usable_device(request, id);
      if (device == nullptr) return {base::cat("no remaining node may use device ", id, " for it")};
      if (fencing::is_watchdog(*device) && !devices.contains(request.target)) {
        return {"a watchdog does not fence remote nodes"};
      }
      if (fencing::is_watchdog(*device) && !request.watchdog_proves) {
        return {"a watchdog proves nothing while both sides can have quorum"};
      }
      if (!first) first = delay_of(*device, request.target);
    }
    return first.value_or(Path{"a fencing level has no device"});
  }
};

FencePaths::FencePaths(xml::Element cib, const NodeNames& nodes) {
  auto data = std::make_shared<Data>();
  const bool watchdog = cib::property_is_true(cib, "have-watchdog");
  for (const std::string& node : nodes) {
    fencing::Configuration configuration = fencing::read_configuration(cib, node);
    fencing::configure_watchdog(configuration, watchdog ? kWatchdogTimeout : milliseconds(0));
    data->devices[node] = std::move(configuration.devices);
    if (node != nodes.front()) continue;
    data->attributes = std::move(configuration.node_attributes);
    for (fencing::Level& level : configuration.levels) {
      // The fencer ignores an invalid level, too.
      if (!data->topology.add(std::move(level))) continue;
    }
  }
  data_ = std::move(data);
}

FencePaths::Path FencePaths::find(const Request& request) const {
  std::vector<std::string> obstacles;
  for (const std::vector<std::string>& route : data_->routes(request.target)) {
    Path path = data_->follow(request, route);
    if (path.obstacle.empty()) return path;
    obstacles.push_back(std::move(path.obstacle));
  }
  return {obstacles.empty() ? "no fence device guards it" : base::join(obstacles, ", and ")};
}

std::vector<std::string> FencePaths::devices_for(const std::string& target) const {
  std::vector<std::string> ids;
  for (const std::vector<std::string>& route : data_->routes(target)) {
    for (const std::string& id : route) {
      if (id != fencing::kWatchdogDevice && std::ranges::count(ids, id) == 0) ids.push_back(id);
    }
  }
  return ids;
}

std::vector<std::string> FencePaths::devices_without_host_list() const {
  std::set<std::string> ids;
  for (const auto& [node, usable] : data_->devices) {
    for (const Device& device : usable) {
      if (!has_host_list(device) && !fencing::is_watchdog(device)) ids.insert(device.id);
    }
  }
  return {ids.begin(), ids.end()};
}

}  // namespace systole::crmd::what_if
