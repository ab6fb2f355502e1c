#include "fencing/shell/standing.h"

#include <algorithm>
#include <cstdint>
#include <map>

#include "lib/base/duration.h"
#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"
#include "lib/cib/properties.h"
#include "lib/cib/services.h"
#include "lib/model/survivor.h"

namespace systole::fencing {
namespace {

xml::Element child_of(xml::Element parent, std::string_view name) {
  return parent ? parent.first_child(name) : parent;
}

std::vector<xml::Element> children_of(xml::Element parent, std::string_view name) {
  std::vector<xml::Element> found;
  if (!parent) return found;
  for (const xml::Element child : parent.children(name)) found.push_back(child);
  return found;
}

cib::Values values_of(xml::Element cib, xml::Element owner, std::string_view kind) {
  cib::Values values;
  const xml::Element configuration = child_of(cib, "configuration");
  if (!owner || !configuration) return values;
  for (const xml::Element set : cib::ranked_sets(configuration, owner, kind)) {
    cib::collect_values(configuration, set, values);
  }
  return values;
}

/// By Corosync's id.
std::map<std::uint32_t, xml::Element> cluster_node_entries(xml::Element cib) {
  std::map<std::uint32_t, xml::Element> entries;
  for (const xml::Element node :
       children_of(child_of(child_of(cib, "configuration"), "nodes"), "node")) {
    const auto id = base::parse_integer<std::uint32_t>(node.id());
    if (id && node.attribute("type") != "remote") entries[*id] = node;
  }
  return entries;
}

xml::Element state_entry_of(xml::Element cib, std::string_view node) {
  for (const xml::Element state : children_of(child_of(cib, "status"), "node_state")) {
    if (base::equal_ignoring_case(state.attribute_or("uname", ""), node)) return state;
  }
  return {};
}

std::int64_t call_id(xml::Element entry) {
  return base::parse_integer<std::int64_t>(entry.attribute_or("call-id", "")).value_or(-1);
}

/// 0 for a resource that is stopped or has failed.
int weight_of_record(xml::Element record) {
  const std::vector<xml::Element> entries = children_of(record, "lrm_rsc_op");
  if (entries.empty() || record.attribute("class") == "stonith") return 0;
  const xml::Element last = std::ranges::max(entries, {}, call_id);
  const std::string_view operation = last.attribute_or("operation", "");
  const std::string_view code = last.attribute_or("rc-code", "");
  if (code == "8" || (code == "0" && operation == "promote"))
    return model::weight_of_resource(true);
  return code == "0" && operation != "stop" && operation != "migrate_to"
             ? model::weight_of_resource(false)
             : 0;
}

int weight_of_node(xml::Element node_state) {
  int sum = 0;
  for (const xml::Element record :
       children_of(child_of(child_of(node_state, "lrm"), "lrm_resources"), "lrm_resource")) {
    sum += weight_of_record(record);
  }
  return sum;
}

bool is_drained(xml::Element cib, xml::Element entry, xml::Element node_state) {
  cib::Values values =
      values_of(cib, child_of(node_state, "transient_attributes"), "instance_attributes");
  values.merge(values_of(cib, entry, "instance_attributes"));
  return base::parse_bool(values["standby"]).value_or(false) ||
         (!values["shutdown"].empty() && values["shutdown"] != "0");
}

void collect_addresses(xml::Element cib, xml::Element parent, std::vector<ServiceAddress>& out) {
  for (const xml::Element resource : parent.children()) {
    const std::string_view role = values_of(cib, resource, "meta_attributes")["target-role"];
    if (base::equal_ignoring_case(role, "Stopped")) continue;
    if (resource.is("group") || resource.is("clone")) collect_addresses(cib, resource, out);
    const model::AgentTraits traits = cib::traits_of(resource);
    if (!resource.is("primitive") || !traits.is(model::AgentRole::kAddress)) continue;
    cib::Values parameters = values_of(cib, resource, "instance_attributes");
    const std::string_view address = parameters[traits.identity];
    if (address.empty()) continue;
    const std::string_view interface = parameters["nic"];
    out.push_back({std::string(address.substr(0, address.find('/'))),
                   std::string(interface.substr(0, interface.find(':')))});
  }
}

}  // namespace

std::chrono::milliseconds read_turn(xml::Element cib) {
  constexpr std::chrono::milliseconds kLongest = std::chrono::hours(1);
  const auto turn = base::parse_duration(cib::property_text(cib, kTurnProperty));
  return std::clamp(turn.value_or({}), std::chrono::milliseconds(0), kLongest);
}

std::vector<Contender> read_contenders(xml::Element cib) {
  const xml::Element status = child_of(cib, "status");
  std::vector<Contender> nodes;
  for (const auto& [id, entry] : cluster_node_entries(cib)) {
    const xml::Element state = status ? status.first_child("node_state", entry.id()) : status;
    nodes.push_back({.name = std::string(entry.attribute_or("uname", "")),
                     .id = id,
                     .weight = weight_of_node(state),
                     .is_drained = is_drained(cib, entry, state)});
  }
  return nodes;
}

std::vector<DeviceFault> read_faults(xml::Element cib, std::string_view node) {
  std::vector<DeviceFault> faults;
  for (const xml::Element state : children_of(child_of(cib, "status"), "node_state")) {
    const bool is_wanted = node.empty()
                               ? state.attribute("crmd") != "offline"
                               : base::equal_ignoring_case(state.attribute_or("uname", ""), node);
    if (!is_wanted) continue;
    cib::Values values =
        values_of(cib, child_of(state, "transient_attributes"), "instance_attributes");
    for (DeviceFault& fault : parse_faults_value(values[kFaultsAttribute])) {
      if (node.empty()) fault.reporter = state.attribute_or("uname", "");
      faults.push_back(std::move(fault));
    }
  }
  return faults;
}

std::string_view read_transient_attribute(xml::Element cib, std::string_view node,
                                          std::string_view name) {
  return values_of(cib, child_of(state_entry_of(cib, node), "transient_attributes"),
                   "instance_attributes")[name];
}

std::vector<std::string_view> read_active_resources(xml::Element cib, std::string_view node) {
  std::vector<std::string_view> ids;
  for (const xml::Element record : children_of(
           child_of(child_of(state_entry_of(cib, node), "lrm"), "lrm_resources"), "lrm_resource")) {
    const std::vector<xml::Element> entries = children_of(record, "lrm_rsc_op");
    if (entries.empty()) continue;
    const xml::Element last = std::ranges::max(entries, {}, call_id);
    const bool is_unfinished = std::ranges::any_of(entries, [&](xml::Element entry) {
      const bool counts = call_id(entry) < 0 || call_id(entry) == call_id(last);
      return counts && entry.attribute("operation") != "monitor" &&
             entry.attribute("rc-code") != "0";
    });
    if (is_unfinished || weight_of_record(record) > 0) ids.push_back(record.id());
  }
  return ids;
}

Standing read_standing(xml::Element cib, std::string_view node) {
  return standing_of(read_contenders(cib), node);
}

std::vector<ServiceAddress> read_service_addresses(xml::Element cib) {
  std::vector<ServiceAddress> addresses;
  const xml::Element resources = child_of(child_of(cib, "configuration"), "resources");
  if (resources) collect_addresses(cib, resources, addresses);
  return addresses;
}

}  // namespace systole::fencing
