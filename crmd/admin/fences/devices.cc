#include "crmd/admin/fences/devices.h"

#include <algorithm>

#include "crmd/admin/fences/levels.h"
#include "fencing/core/device.h"
#include "lib/base/strings.h"
#include "lib/text/masking.h"

namespace systole::crmd::fences {
namespace {

using change::kInstance;

constexpr std::string_view kHostList = "pcmk_host_list";

/// Returns whether the node was its only target.
bool remove_from_host_list(xml::Element device, const std::string& node) {
  std::vector<std::string> hosts =
      fencing::parse_host_list(change::value_of(device, kInstance, kHostList).value_or(""));
  const auto is_node = [&](const std::string& host) {
    return base::equal_ignoring_case(host, node);
  };
  if (std::erase_if(hosts, is_node) == 0) return false;
  // A device with an empty list would count as able to fence any node.
  if (!hosts.empty()) change::set_value(device, kInstance, kHostList, base::join(hosts, " "));
  return hosts.empty();
}

/// The parameters by which a device finds the machine that it switches.
std::string wiring_of(xml::Element device) {
  std::string text(device.attribute_or("type", ""));
  for (const char* name : {"ip", "ipaddr", "ipport", "target", "plug", "port"}) {
    text += base::cat(" ", change::value_of(device, kInstance, name).value_or(""));
  }
  return text;
}

/// Such a device would report that it has fenced one node, after it has switched off another.
base::Result<void> check_wiring(xml::Element configuration, xml::Element own,
                                const DevicePlan& device, const ocf::Metadata& metadata) {
  const auto has = [&](const char* name) { return device.parameters.contains(name); };
  // To all agents but this one, nodename is the target.
  if (has("nodename") && device.agent != "fence_pve" && device.targets.size() > 1) {
    return {base::Errc::kUsage,
            "with nodename, this device would fence the same machine for "
            "every node; leave the parameter out"};
  }
  // The agents that take an address in the place of a plug are those for a single machine.
  const bool is_single = metadata.parameter("port_as_ip") != nullptr && !has("port_as_ip");
  if (!is_single && !has("plug") && !has("port")) return {};
  if (device.targets.size() > 1) {
    return {base::Errc::kUsage, base::cat("this device switches one machine; give each node its ",
                                          "own, as NODE=", is_single ? "ADDRESS" : "PLUG")};
  }
  for (const xml::Element other : change::elements_in(configuration)) {
    if (other == own || !other.is("primitive") || wiring_of(other) != wiring_of(own)) continue;
    const std::string_view hosts = change::value_of(other, kInstance, kHostList).value_or("");
    if (hosts.empty() || base::equal_ignoring_case(hosts, device.targets.front())) continue;
    return {base::Errc::kUsage, base::cat(device.targets.front(), " and ", hosts,
                                          " cannot have the same address and plug")};
  }
  return {};
}

/// Whether a parameter selects the device, or the machine that it switches. For the names that we
/// do not know, that is assumed if the agent requires them.
bool is_wiring(const std::string& name, const ocf::Metadata& metadata) {
  constexpr std::string_view kKnown =
      "ip ipaddr ipport target plug port uuid switch socket devices nodename pve_node managed "
      "systems_uri auth_url region zone project namespace pcmk_host_map";
  if (std::ranges::count(base::split(kKnown, " "), name) > 0) return true;
  if (text::is_secret_name(name) || name == "username" || name == "login") return false;
  const ocf::ParameterMetadata* described = metadata.parameter(name);
  return described != nullptr && described->required && name != "ping_targets";
}

std::string wiring_changes(xml::Element primitive, const DevicePlan& device,
                           const ocf::Metadata& metadata) {
  std::vector<std::string> changes;
  for (const auto& [name, value] : device.parameters) {
    const auto present = change::value_of(primitive, kInstance, name);
    if (present == value || !is_wiring(name, metadata)) continue;
    changes.push_back(base::cat(name, " from ", present.value_or("its default"), " to ", value));
  }
  return text::mask_text(base::join(changes, ", "));
}

}  // namespace

std::optional<std::string> find_same_device(xml::Element configuration, const DevicePlan& device,
                                            const ocf::Metadata& metadata) {
  const ocf::AgentName agent{"stonith", "", device.agent};
  for (const xml::Element other : change::elements_in(configuration)) {
    if (!other.is("primitive") || change::agent_of(other) != agent) continue;
    const std::string_view id = other.id();
    // A device for all nodes keeps its id when the nodes change.
    const bool has_our_id =
        id == device.id || (id.starts_with(device.id + "-") &&
                            base::parse_integer<unsigned>(id.substr(device.id.size() + 1)));
    const std::vector<std::string> hosts =
        fencing::parse_host_list(change::value_of(other, kInstance, kHostList).value_or(""));
    if (!has_our_id && !std::ranges::is_permutation(hosts, device.targets)) continue;
    if (wiring_changes(other, device, metadata).empty()) return std::string(id);
  }
  return std::nullopt;
}

std::string rewiring(xml::Element configuration, const DevicePlan& device,
                     const ocf::Metadata& metadata) {
  const auto primitive = change::find_resource(configuration, device.id);
  return primitive ? wiring_changes(*primitive, device, metadata) : "";
}

std::string unused_device_id(xml::Element configuration, const std::string& wanted) {
  std::string id = wanted;
  for (int number = 2; change::has_id(configuration, id); ++number) {
    id = base::cat(wanted, "-", number);
  }
  return id;
}

base::Result<void> put_device(xml::Element configuration, const DevicePlan& device,
                              const ocf::Metadata& metadata) {
  const ocf::AgentName agent{"stonith", "", device.agent};
  xml::Element primitive = change::find_resource(configuration, device.id).value_or({});
  if (primitive ? change::agent_of(primitive) != agent : change::has_id(configuration, device.id)) {
    return {base::Errc::kExists, base::cat("the id ", device.id, " is in use for something else")};
  }
  if (!primitive) {
    primitive = change::append_primitive(configuration.first_child("resources"), device.id, agent,
                                         metadata);
    // Otherwise a device that was without power for a while would never be monitored again.
    change::set_value(primitive, change::kMeta, "failure-policy", "retry");
    // The status then forgets a short outage of the device after one minute, instead of five.
    change::set_value(primitive, change::kMeta, "failure-timeout", "60s");
    if (device.avoids_target) {
      xml::Element ban = change::append_with_id(configuration.first_child("constraints"),
                                                "rsc_location", device.id + "-placement");
      ban.set_attribute("rsc", device.id);
      ban.set_attribute("node", device.targets.front());
      ban.set_attribute("score", "-INFINITY");
    }
  }
  for (const auto& [name, value] : device.parameters) {
    change::set_value(primitive, kInstance, name, value);
  }
  change::set_value(primitive, kInstance, kHostList, base::join(device.targets, " "));
  if (const ocf::ActionMetadata* on = metadata.action("on"); on != nullptr && on->automatic) {
    change::set_value(primitive, change::kMeta, "provides", "unfencing");
  }
  return {};
}

base::Result<void> check_devices(xml::Element configuration, const std::vector<DevicePlan>& devices,
                                 const ocf::Metadata& metadata) {
  for (const DevicePlan& device : devices) {
    const auto own = change::find_resource(configuration, device.id);
    auto sound = own ? check_wiring(configuration, *own, device, metadata) : own.error();
    if (!sound) return sound;
  }
  return {};
}

void enable_fencing(xml::Element configuration) {
  for (const std::string_view name : {"stonith-enabled", "fencing-enabled"}) {
    const auto value =
        change::value_of(configuration.first_child("crm_config"), change::kProperties, name);
    if (base::parse_bool(value.value_or("")) == false) {
      change::set_property(configuration, name, "true");
    }
  }
}

void remove_target(xml::Element configuration, const std::string& node) {
  std::vector<xml::Element> useless;
  for (const xml::Element element : change::elements_in(configuration)) {
    const bool is_device = element.is("primitive") && element.attribute("class") == "stonith";
    if (is_device && remove_from_host_list(element, node) && element.parent().is("resources")) {
      useless.push_back(element);
    }
  }
  for (const xml::Element device : useless) change::remove_resource(configuration, device);
  remove_levels(configuration, node);
}

}  // namespace systole::crmd::fences
