// systole fence remove: the edit, and the reasons against it.

#include <algorithm>

#include "crmd/admin/change/editing.h"
#include "crmd/admin/cli/fence/actions.h"
#include "crmd/admin/cli/fence/witness.h"
#include "crmd/admin/fences/witness_paths.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"

namespace systole::crmd::fence_command {
namespace {

/// A level that has lost a device would report a success that it has not earned, so it goes too.
/// Only a ping can leave a level, because it switches nothing.
void remove_from_levels(xml::Element configuration, std::string_view id, bool is_ping) {
  xml::Element topology = configuration.first_child("fencing-topology");
  if (!topology || !topology.first_child("fencing-level")) return;
  for (xml::Element level : change::elements_in(topology)) {
    const auto listed = base::split(level.attribute_or("devices", ""), ",");
    std::vector<std::string> devices(listed.begin(), listed.end());
    if (std::erase(devices, id) == 0) continue;
    if (is_ping && !devices.empty()) {
      level.set_attribute("devices", base::join(devices, ","));
    } else {
      level.remove();
    }
  }
  if (!topology.first_child("fencing-level")) topology.remove();
}

/// The outermost group or clone that has no other primitive, or else the device itself.
xml::Element with_wrappers(xml::Element device) {
  const auto is_primitive = [](xml::Element each) { return each.is("primitive"); };
  while (!device.parent().is("resources") &&
         std::ranges::count_if(change::elements_in(device.parent()), is_primitive) == 1) {
    device = device.parent();
  }
  return device;
}

base::Result<void> remove_device(xml::Element configuration, const std::string& id,
                                 Remarks& remarks) {
  const auto device = change::find_resource(configuration, id);
  if (!device) {
    remarks.warnings.push_back(
        base::cat("There is no fence device '", id, "'; see systole fence list."));
    remove_from_levels(configuration, id, false);
    return {};
  }
  if (!cib::traits_of(*device).is(model::AgentRole::kFenceDevice)) {
    return {base::Errc::kUsage, base::cat(id, " is not a fence device; see systole fence list")};
  }
  const facts::FenceMethod method = facts::fence_method(device->attribute_or("type", ""));
  remove_from_levels(configuration, id, method == facts::FenceMethod::kPing);
  change::remove_resource(configuration, with_wrappers(*device));
  return {};
}

/// Why `node` needs the devices that `before` has and `after` lacks; empty if it does not.
std::string objection_to_removal(const facts::FenceRoutes& before, const facts::FenceRoutes& after,
                                 const std::string& node, facts::Situation situation) {
  for (const bool with_faults : {true, false}) {
    situation.with_faults = with_faults;
    if (!before.routes(node, situation).empty() && after.routes(node, situation).empty()) {
      return base::cat(node, " could no longer be fenced");
    }
  }
  const fencing::Device* ping = after.false_success(node, situation);
  if (ping != nullptr && before.false_success(node, situation) == nullptr) {
    return base::cat("the ping of ", ping->id, " would count as the fencing of ", node);
  }
  // When its last level has gone, the fencer takes any one device of the node to be enough.
  if (!after.levels(node).empty()) return "";
  for (const fencing::Level& level : before.levels(node)) {
    for (const facts::FenceRoute& route : after.routes(node, situation)) {
      const std::string& id = route.front()->id;
      if (std::ranges::count(level.devices, id) == 0) continue;
      return base::cat(id, " alone would count as the fencing of ", node, ", which now needs ",
                       base::join(level.devices, " and "));
    }
  }
  return "";
}

bool has_device(xml::Element configuration, std::string_view id) {
  if (!configuration) return false;
  const auto found = change::find_resource(configuration, id);
  return found && cib::traits_of(*found).is(model::AgentRole::kFenceDevice);
}

}  // namespace

base::Result<int> remove_devices(cli::Call& call, const std::vector<std::string>& ids) {
  auto application = change::Application::open(call);
  const auto input = application ? application->source().read_cib() : application.error();
  if (!input) return input.error();
  // An ordinary device may have that name too.
  if (std::ranges::count(ids, fences::kWitnessWord) > 0 &&
      !has_device(input->document.root().first_child("configuration"), fences::kWitnessWord)) {
    if (ids.size() > 1) return {base::Errc::kUsage, "remove the witness with a command of its own"};
    return remove_witness(call, *application);
  }
  const facts::Source& source = application->source();
  const std::vector<std::string> members = facts::cluster_nodes(*input->snapshot);
  const std::vector<std::string> targets = fence_targets(policy::read_status(*input->snapshot));
  const auto sbd = source.sbd().value_or({}).value;
  const facts::Situation situation = facts::single_failure(source.corosync().value_or({}).value);
  Remarks remarks;
  const auto edit = [&](xml::Element configuration) -> base::Result<void> {
    remarks = {};
    const facts::FenceRoutes before(configuration.parent(), members, sbd);
    for (const std::string& id : ids) {
      if (auto removed = remove_device(configuration, id, remarks); !removed) return removed;
    }
    const facts::FenceRoutes after(configuration.parent(), members, sbd);
    for (const std::string& node : targets) {
      if (auto clause = objection_to_removal(before, after, node, situation); !clause.empty()) {
        remarks.objections.push_back(std::move(clause));
      } else if (after.needs_own_power(node, situation) &&
                 !before.needs_own_power(node, situation)) {
        remarks.warnings.push_back(facts::pulled_plug_text({node}));
      }
    }
    return {};
  };
  auto plan = application->plan({.edit = edit});
  if (!plan) return plan.error();
  report(remarks, *plan);
  change::object_to_outages(plan->prediction, *plan);
  return application->complete(*std::move(plan));
}

}  // namespace systole::crmd::fence_command
