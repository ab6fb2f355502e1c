#include "tests/simulation/cib_facts.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::simulation {
namespace {

xml::Element section_of(xml::Element cib, std::string_view name) {
  return cib.first_child("configuration").first_child(name);
}

std::string_view entry_value(xml::Element entry, std::string_view sets, std::string_view name) {
  // A renumbered node may have two sets. The first one counts.
  for (const xml::Element set : entry.children(sets)) {
    for (const xml::Element pair : set.children("nvpair")) {
      if (pair.attribute("name") == name) return pair.attribute_or("value", "");
    }
  }
  return {};
}

std::string_view node_value(xml::Element cib, std::string_view node, std::string_view sets,
                            std::string_view name) {
  const xml::Element nodes = section_of(cib, "nodes");
  const xml::Element own = nodes.first_child("node", node);
  std::string_view value = own ? entry_value(own, sets, name) : std::string_view();
  // Below protocol level 4, a restored entry keeps its foreign id.
  const xml::Element state = state_of(cib, node);
  for (const xml::Element entry : nodes.children("node")) {
    if (value.empty() && state && entry.attribute("uname") == state.attribute("uname")) {
      value = entry_value(entry, sets, name);
    }
  }
  return value;
}

}  // namespace

std::string_view value_of(xml::Element cib, std::string_view id) {
  const xml::Element pair = xml::find(cib.first_child("configuration"), "nvpair", id);
  return pair ? pair.attribute_or("value", "") : std::string_view();
}

bool is_configured(xml::Element cib, std::string_view primitive) {
  return static_cast<bool>(xml::find(section_of(cib, "resources"), "primitive", primitive));
}

std::string configured_id(xml::Element cib, const std::string& primitive) {
  if (is_configured(cib, primitive)) return primitive;
  const std::string renamed = base::cat(primitive, kRenamedSuffix);
  return is_configured(cib, renamed) ? renamed : std::string();
}

bool is_in_effect(xml::Element cib, const Blueprint& blueprint,
                  const Blueprint::Constraint& constraint) {
  if (constraint.form != Blueprint::Form::kGroup) {
    return static_cast<bool>(
        section_of(cib, "constraints").first_child(constraint.element(), constraint.id));
  }
  const xml::Element group =
      section_of(cib, "resources").first_child("group", blueprint.resources[constraint.primary].id);
  return group && group.first_child("primitive", blueprint.resources[constraint.dependent].id);
}

bool has_node(xml::Element cib, base::NodeNumber number) {
  return static_cast<bool>(section_of(cib, "nodes").first_child("node", base::cat(number.value())));
}

bool is_granted(xml::Element cib) {
  const xml::Element tickets = cib.first_child("status").first_child("tickets");
  const xml::Element state = tickets ? tickets.first_child("ticket_state", kTicket) : tickets;
  return state && state.attribute("granted") == "true";
}

bool is_in_maintenance(xml::Element cib, std::string_view node) {
  return value_of(cib, "modes-maintenance-mode") == "on" ||
         node_value(cib, node, "instance_attributes", "maintenance") == "on";
}

bool is_in_maintenance(xml::Element cib, std::string_view node,
                       const Blueprint::Resource& resource) {
  return is_in_maintenance(cib, node) || value_of(cib, resource.id + "-meta-maintenance") == "on";
}

int capacity_of(xml::Element cib, std::string_view node) {
  return base::parse_integer<int>(node_value(cib, node, "utilization", "cpu")).value_or(0);
}

xml::Element state_of(xml::Element cib, std::string_view node) {
  return cib.first_child("status").first_child("node_state", node);
}

namespace {

/// What follows the prefix in the names of the node's transient attributes.
std::vector<std::string> attributes_after(xml::Element cib, std::string_view node,
                                          std::string_view prefix) {
  xml::Element set = state_of(cib, node);
  if (set) set = set.first_child("transient_attributes");
  if (set) set = set.first_child("instance_attributes");
  std::vector<std::string> rests;
  if (!set) return rests;
  for (const xml::Element pair : set.children("nvpair")) {
    const std::string_view name = pair.attribute_or("name", "");
    if (name.starts_with(prefix) && !pair.attribute_or("value", "").empty())
      rests.emplace_back(name.substr(prefix.size()));
  }
  return rests;
}

}  // namespace

std::vector<std::string> spared_stops(xml::Element cib, std::string_view node) {
  return attributes_after(cib, node, "systole-spared-stop-1-");
}

bool has_kept_services(xml::Element cib, std::string_view node) {
  return !attributes_after(cib, node, "systole-kept-services-1").empty();
}

xml::Element last_operation(xml::Element cib, std::string_view node, const std::string& primitive) {
  const xml::Element state = state_of(cib, node);
  const xml::Element last = state ? xml::find(state, "lrm_rsc_op", primitive + "_last_0") : state;
  const bool probing =
      last && last.attribute("operation") == "monitor" && last.attribute("op-status") == "-1";
  return probing ? xml::Element() : last;
}

bool has_result(xml::Element cib, std::string_view node, const std::string& primitive) {
  const xml::Element state = state_of(cib, node);
  return last_operation(cib, node, primitive) ||
         (state && xml::find(state, "lrm_rsc_op", primitive + "_last_failure_0"));
}

bool has_failed(xml::Element cib, std::string_view node, const Blueprint::Resource& resource) {
  return std::ranges::any_of(resource.primitives, [&](const std::string& primitive) {
    const xml::Element last = last_operation(cib, node, configured_id(cib, primitive));
    if (!last || last.attribute("op-status") == "-1") return false;
    const std::string_view code = last.attribute_or("rc-code", "");
    const bool is_absent = code == "7" || code == "5" || code == "2";
    return code != "0" && !(last.attribute("operation") == "monitor" && is_absent);
  });
}

}  // namespace systole::simulation
