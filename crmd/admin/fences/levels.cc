#include "crmd/admin/fences/levels.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "crmd/admin/change/editing.h"
#include "lib/base/strings.h"

namespace systole::crmd::fences {
namespace {

using facts::FenceMethod;
using LevelDevices = std::vector<LevelDevice>;

bool has_method(const LevelDevices& level, FenceMethod method) {
  return std::ranges::count(level, method, &LevelDevice::method) > 0;
}

bool is_ping(const LevelDevice& device) {
  return device.method == FenceMethod::kPing;
}

bool cuts_power(const LevelDevices& level) {
  return has_method(level, FenceMethod::kExternalPower) || has_method(level, FenceMethod::kOnBoard);
}

bool is_watchdog_level(const LevelDevices& level) {
  return has_method(level, FenceMethod::kWatchdog);
}

bool stops_running_node(const LevelDevices& level) {
  return cuts_power(level) || has_method(level, FenceMethod::kStorage) || is_watchdog_level(level);
}

/// Whether the level has nothing but `device` and pings.
bool is_level_of(const LevelDevices& level, const LevelDevice& device) {
  return std::ranges::all_of(
      level, [&](const LevelDevice& each) { return each == device || is_ping(each); });
}

std::string joined_ids(const LevelDevices& level, std::string_view separator) {
  std::vector<std::string> ids;
  std::ranges::transform(level, std::back_inserter(ids), &LevelDevice::id);
  return base::join(ids, separator);
}

}  // namespace

NodeLevels::NodeLevels(const facts::FenceRoutes& routes, std::string node)
    : node_(std::move(node)) {
  std::vector<Level> found;
  for (const std::vector<std::string>& ids : routes.configured_routes(node_)) {
    Level& level = found.emplace_back();
    for (const std::string& id : ids) {
      const fencing::Device* device = routes.find_device(id);
      level.push_back({id, facts::fence_method(device != nullptr ? device->agent : "")});
    }
  }
  if (!routes.levels(node_).empty()) {
    configured_ = found;
    levels_ = std::move(found);
    return;
  }
  std::stable_partition(found.begin(), found.end(), stops_running_node);
  for (const Level& level : found) insert(level.front());
}

bool NodeLevels::supports(FenceMethod method) const {
  if (method == FenceMethod::kPing) return std::ranges::any_of(levels_, cuts_power);
  return method != FenceMethod::kKdump || std::ranges::any_of(levels_, stops_running_node);
}

std::string NodeLevels::possible_partner(const LevelDevice& device) const {
  if (device.method != FenceMethod::kExternalPower || contains(device)) return "";
  for (const Level& level : levels_) {
    const auto other = std::ranges::find(level, device.method, &LevelDevice::method);
    if (other != level.end()) return other->id;
  }
  return "";
}

base::Result<void> NodeLevels::add(const LevelDevice& device, Relation relation) {
  if (relation == Relation::kSecondSupply) return add_second_supply(device);
  if (relation == Relation::kFallback) return add_fallback(device);
  insert(device);
  return {};
}

bool NodeLevels::contains(const LevelDevice& device) const {
  return std::ranges::any_of(levels_, [&](const Level& level) {
    return std::ranges::count(level, device.id, &LevelDevice::id) > 0;
  });
}

void NodeLevels::insert(const LevelDevice& device) {
  needs_levels_ = needs_levels_ || !stops_running_node({device});
  if (is_ping(device)) {
    insert_ping(device);
    return;
  }
  if (contains(device)) return;
  Level level;
  // Without the pings, a node that has lost its network would go on to fence with the new device.
  const auto first = std::ranges::find_if(levels_, cuts_power);
  if (first != levels_.end() && cuts_power({device})) {
    std::ranges::copy_if(*first, std::back_inserter(level), is_ping);
  }
  level.push_back(device);
  const auto place = device.method == FenceMethod::kKdump
                         ? levels_.begin()
                         : std::ranges::find_if(levels_, is_watchdog_level);
  levels_.insert(place, std::move(level));
}

void NodeLevels::insert_ping(const LevelDevice& ping) {
  std::erase_if(levels_, [&](const Level& level) { return is_level_of(level, ping); });
  // A level of several devices is switched off and on again. With storage, that would give the
  // node its access back, or leave it off.
  for (Level& level : levels_) {
    if (cuts_power(level) && std::ranges::count(level, ping) == 0)
      level.insert(level.begin(), ping);
  }
}

base::Result<void> NodeLevels::add_second_supply(const LevelDevice& device) {
  std::erase_if(levels_, [&](const Level& level) { return is_level_of(level, device); });
  if (contains(device)) return {};
  const auto last = std::find_if(levels_.rbegin(), levels_.rend(), [](const Level& level) {
    return has_method(level, FenceMethod::kExternalPower);
  });
  if (last == levels_.rend()) {
    return {base::Errc::kUsage, base::cat(node_, " has no other power switch; add the switch of ",
                                          "its first supply without --second-supply")};
  }
  last->push_back(device);
  return {};
}

base::Result<void> NodeLevels::add_fallback(const LevelDevice& device) {
  const auto first = std::ranges::find_if(levels_, stops_running_node);
  if (first != levels_.end() && is_level_of(*first, device) && !is_watchdog_level(*first)) {
    levels_.erase(first);
  }
  const auto comes_before = [](const Level& level) {
    return stops_running_node(level) && !is_watchdog_level(level);
  };
  if (std::ranges::none_of(levels_, comes_before)) {
    return {base::Errc::kUsage,
            base::cat(node_, " has no other fence device; add the first one without --fallback")};
  }
  insert(device);
  return {};
}

base::Result<bool> NodeLevels::write(xml::Element configuration) const {
  std::size_t devices = 0;
  for (const Level& level : levels_) devices += is_watchdog_level(level) ? 0 : level.size();
  if (levels_ == configured_ || (configured_.empty() && devices <= 1 && !needs_levels_))
    return false;
  if (std::ssize(levels_) > fencing::kLastLevel) {
    return {base::Errc::kTooLarge,
            base::cat(node_, " cannot have more than ", fencing::kLastLevel, " fencing levels")};
  }
  // Levels for a pattern or an attribute stay for the other nodes. Those for a name override them.
  remove_levels(configuration, node_);
  xml::Element topology = configuration.first_child("fencing-topology");
  if (!topology) topology = configuration.append("fencing-topology");
  int index = fencing::kFirstLevel;
  for (const Level& level : levels_) {
    xml::Element row = change::append_with_id(topology, "fencing-level",
                                              base::cat("fence-level-", node_, "-", index));
    row.set_attribute("target", node_);
    row.set_attribute("index", base::cat(index++));
    row.set_attribute("devices", joined_ids(level, ","));
  }
  return true;
}

std::string NodeLevels::describe() const {
  std::vector<std::string> parts;
  parts.reserve(levels_.size());
  for (const Level& level : levels_) parts.push_back(joined_ids(level, " and "));
  return base::cat(node_, " is fenced by ", base::join(parts, "; if that fails, by "), ".");
}

void remove_levels(xml::Element configuration, const std::string& node) {
  const xml::Element topology = configuration.first_child("fencing-topology");
  if (!topology) return;
  const auto levels = topology.children();
  for (xml::Element level : std::vector<xml::Element>(levels.begin(), levels.end())) {
    if (base::equal_ignoring_case(level.attribute_or("target", ""), node)) level.remove();
  }
}

}  // namespace systole::crmd::fences
