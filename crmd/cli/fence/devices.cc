#include "crmd/cli/fence/devices.h"

#include <algorithm>

#include "fencing/core/device.h"
#include "lib/base/strings.h"

namespace systole::crmd::fence_command {
namespace {

using plan_command::kInstance;

constexpr std::string_view kHostList = "pcmk_host_list";

/// Returns whether the node was its only target.
bool remove_from_host_list(xml::Element device, const std::string& node) {
  std::vector<std::string> hosts =
      fencing::parse_host_list(plan_command::value_of(device, kInstance, kHostList).value_or(""));
  const auto is_node = [&](const std::string& host) {
    return base::equal_ignoring_case(host, node);
  };
  if (std::erase_if(hosts, is_node) == 0) return false;
  // A device with an empty list would count as able to fence any node.
  if (!hosts.empty()) plan_command::set_value(device, kInstance, kHostList, base::join(hosts, " "));
  return hosts.empty();
}

/// The parameters by which a device finds the machine that it switches.
std::string wiring_of(xml::Element device) {
  std::string text(device.attribute_or("type", ""));
  for (const char* name : {"ip", "ipaddr", "ipport", "target", "plug", "port"}) {
    text += base::cat(" ", plan_command::value_of(device, kInstance, name).value_or(""));
  }
  return text;
}

/// Such a device would report that it has fenced one node, after it has switched off another.
base::Result<void> check_wiring(xml::Element configuration, xml::Element own,
                                const DevicePlan& device, const ocf::Metadata& metadata) {
  const auto has = [&](const char* name) { return device.parameters.contains(name); };
  // The agents that take an address in the place of a plug are those for a single machine.
  const bool is_single = metadata.parameter("port_as_ip") != nullptr && !has("port_as_ip");
  if (!is_single && !has("plug") && !has("port")) return {};
  if (device.targets.size() > 1) {
    return {base::Errc::kUsage, base::cat("this device switches one machine; give each node its ",
                                          "own, as NODE=", is_single ? "ADDRESS" : "PLUG")};
  }
  for (const xml::Element other : plan_command::elements_in(configuration)) {
    if (other == own || !other.is("primitive") || wiring_of(other) != wiring_of(own)) continue;
    const std::string_view hosts = plan_command::value_of(other, kInstance, kHostList).value_or("");
    if (hosts.empty() || base::equal_ignoring_case(hosts, device.targets.front())) continue;
    return {base::Errc::kUsage, base::cat(device.targets.front(), " and ", hosts,
                                          " cannot have the same address and plug")};
  }
  return {};
}

}  // namespace

base::Result<void> put_device(xml::Element configuration, const DevicePlan& device,
                              const ocf::Metadata& metadata) {
  const ocf::AgentName agent{"stonith", "", device.agent};
  xml::Element primitive = plan_command::find_resource(configuration, device.id).value_or({});
  if (primitive ? plan_command::agent_of(primitive) != agent
                : plan_command::has_id(configuration, device.id)) {
    return {base::Errc::kExists, base::cat("the id ", device.id, " is in use for something else")};
  }
  if (!primitive) {
    primitive = plan_command::append_primitive(configuration.first_child("resources"), device.id,
                                               agent, metadata);
    if (device.avoids_target) {
      xml::Element ban = plan_command::append_with_id(configuration.first_child("constraints"),
                                                      "rsc_location", device.id + "-placement");
      ban.set_attribute("rsc", device.id);
      ban.set_attribute("node", device.targets.front());
      ban.set_attribute("score", "-INFINITY");
    }
  }
  for (const auto& [name, value] : device.parameters) {
    plan_command::set_value(primitive, kInstance, name, value);
  }
  plan_command::set_value(primitive, kInstance, kHostList, base::join(device.targets, " "));
  if (const ocf::ActionMetadata* on = metadata.action("on"); on != nullptr && on->automatic) {
    plan_command::set_value(primitive, plan_command::kMeta, "provides", "unfencing");
  }
  return {};
}

base::Result<void> check_devices(xml::Element configuration, const std::vector<DevicePlan>& devices,
                                 const ocf::Metadata& metadata) {
  for (const DevicePlan& device : devices) {
    const auto own = plan_command::find_resource(configuration, device.id);
    auto sound = own ? check_wiring(configuration, *own, device, metadata) : own.error();
    if (!sound) return sound;
  }
  return {};
}

void enable_fencing(xml::Element configuration) {
  for (const std::string_view name : {"stonith-enabled", "fencing-enabled"}) {
    const auto value = plan_command::value_of(configuration.first_child("crm_config"),
                                              plan_command::kProperties, name);
    if (base::parse_bool(value.value_or("")) == false) {
      plan_command::set_property(configuration, name, "true");
    }
  }
}

void remove_target(xml::Element configuration, const std::string& node) {
  std::vector<xml::Element> useless;
  for (const xml::Element element : plan_command::elements_in(configuration)) {
    const bool is_device = element.is("primitive") && element.attribute("class") == "stonith";
    if (is_device && remove_from_host_list(element, node) && element.parent().is("resources")) {
      useless.push_back(element);
    }
  }
  for (const xml::Element device : useless) plan_command::remove_resource(configuration, device);
  xml::Element topology = configuration.first_child("fencing-topology");
  if (!topology) return;
  const auto levels = topology.children();
  for (xml::Element level : std::vector<xml::Element>(levels.begin(), levels.end())) {
    if (base::equal_ignoring_case(level.attribute_or("target", ""), node)) level.remove();
  }
}

}  // namespace systole::crmd::fence_command
