#include "crmd/admin/cli/fence/arrangement.h"

#include <utility>

#include "lib/base/strings.h"

namespace systole::crmd::fence_command {
namespace {

constexpr std::string_view kRelationAdvice =
    " (add --second-supply if the node has two power supplies, or --fallback if either device "
    "can fence it)";

base::Result<void> extend_levels(xml::Element configuration, fences::NodeLevels levels,
                                 const fences::LevelDevice& device, fences::Relation relation,
                                 Remarks& remarks) {
  const auto added = levels.add(device, relation);
  const auto changed = added ? levels.write(configuration) : added.error();
  if (!changed) return changed.error();
  if (*changed) remarks.warnings.push_back(levels.describe());
  return {};
}

base::Result<void> drop_unsupported_targets(const facts::FenceRoutes& routes,
                                            fences::DevicePlan& device, Remarks& remarks) {
  const facts::FenceMethod method = facts::fence_method(device.agent);
  const std::string_view needed =
      method == facts::FenceMethod::kPing ? "a device that cuts its power" : "another fence device";
  const std::vector<std::string> wanted = std::exchange(device.targets, {});
  for (const std::string& node : wanted) {
    if (fences::NodeLevels(routes, node).supports(method)) {
      device.targets.push_back(node);
    } else {
      remarks.warnings.push_back(base::cat(node, " is left out, because it lacks ", needed, "."));
    }
  }
  if (!device.targets.empty()) return {};
  return {base::Errc::kUsage,
          base::cat(device.agent, " cannot stop a running node; first give each node ", needed)};
}

}  // namespace

base::Result<Remarks> Arrangement::add_devices(xml::Element configuration,
                                               std::vector<fences::DevicePlan> devices,
                                               const ocf::Metadata& metadata) const {
  const facts::FenceRoutes before(configuration.parent(), cluster_nodes, {});
  Remarks remarks;
  for (fences::DevicePlan& device : devices) {
    if (auto kept = drop_unsupported_targets(before, device, remarks); !kept) return kept.error();
    if (auto same = fences::find_same_device(configuration, device, metadata)) {
      device.id = *std::move(same);
    } else if (relation != fences::Relation::kUnstated) {
      device.id = fences::unused_device_id(configuration, device.id);
    } else if (const auto change = fences::rewiring(configuration, device, metadata);
               !change.empty()) {
      remarks.objections.push_back(
          base::cat(device.id, " would be rewired: ", change, kRelationAdvice));
    }
    if (auto put = fences::put_device(configuration, device, metadata); !put) return put.error();
    const fences::LevelDevice added{device.id, facts::fence_method(device.agent)};
    for (const std::string& node : device.targets) {
      const fences::NodeLevels levels(before, node);
      const std::string partner = levels.possible_partner(added);
      if (relation == fences::Relation::kUnstated && !partner.empty()) {
        remarks.objections.push_back(base::cat(node, " already has ", partner, kRelationAdvice));
      }
      const auto extended = extend_levels(configuration, levels, added, relation, remarks);
      if (!extended) return extended.error();
    }
  }
  if (auto sound = fences::check_devices(configuration, devices, metadata); !sound)
    return sound.error();
  return remarks;
}

base::Result<Remarks> Arrangement::add_watchdog(xml::Element configuration) const {
  const facts::FenceRoutes before(configuration.parent(), cluster_nodes, {});
  const fences::LevelDevice watchdog{std::string(fencing::kWatchdogDevice),
                                     facts::FenceMethod::kWatchdog};
  Remarks remarks;
  for (const std::string& node : cluster_nodes) {
    const auto extended = extend_levels(configuration, {before, node}, watchdog, relation, remarks);
    if (!extended) return extended.error();
  }
  return remarks;
}

}  // namespace systole::crmd::fence_command
