#include "crmd/tickler/service_addresses.h"

#include <algorithm>
#include <vector>

#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"
#include "lib/cib/services.h"
#include "lib/netlink/ipvs/table.h"

namespace systole::tickler {
namespace {

void collect_primitives(xml::Element parent, std::vector<xml::Element>& primitives) {
  for (const xml::Element child : parent.children()) {
    if (child.is("primitive")) primitives.push_back(child);
    if (child.is("group") || child.is("clone") || child.is("master"))
      collect_primitives(child, primitives);
  }
}

/// The values that the sets of a primitive, its template and its parent have for a parameter.
std::vector<std::string_view> parameter_values(xml::Element configuration, xml::Element primitive,
                                               std::string_view name,
                                               std::string_view kind = "instance_attributes") {
  const auto pattern = primitive.attribute("template");
  const xml::Element resources = configuration.first_child("resources");
  std::vector<std::string_view> found;
  for (const xml::Element owner :
       {primitive, pattern ? resources.first_child("template", *pattern) : xml::Element(),
        primitive.parent()}) {
    if (!owner) continue;
    for (const xml::Element set : cib::ranked_sets(configuration, owner, kind)) {
      cib::Values values;
      cib::collect_values(configuration, set, values);
      if (const auto value = values.find(name); value != values.end())
        found.push_back(value->second);
    }
  }
  return found;
}

bool has_value(const std::vector<std::string_view>& values, bool wanted) {
  return std::ranges::any_of(
      values, [&](std::string_view value) { return base::parse_bool(value) == wanted; });
}

bool tolerates_other_holders(xml::Element configuration, xml::Element primitive, bool is_ipv6) {
  if (cib::has_instances(primitive)) return true;
  // A stateless address skips the check at its start only because a hung node still answers.
  if (!cib::traits_of(primitive).is_native ||
      has_value(parameter_values(configuration, primitive, "stateless", "meta_attributes"), true))
    return false;
  return is_ipv6 ? has_value(parameter_values(configuration, primitive, "nodad"), true)
                 : has_value(parameter_values(configuration, primitive, "run_arping"), false);
}

void collect_virtual_addresses(const std::vector<std::string_view>& values,
                               std::set<netlink::IpAddress>& addresses) {
  for (const std::string_view value : values) {
    for (const std::string_view word : base::split(value, " ,\t\n")) {
      if (const auto service = ipvs::parse_service_id(word))
        addresses.insert(service->endpoint.address);
    }
  }
}

}  // namespace

ServiceAddresses read_service_addresses(xml::Element configuration) {
  std::vector<xml::Element> primitives;
  if (const xml::Element resources = configuration.first_child("resources"))
    collect_primitives(resources, primitives);
  ServiceAddresses addresses;
  std::set<netlink::IpAddress> exempt;
  for (const xml::Element primitive : primitives) {
    const model::AgentTraits traits = cib::traits_of(primitive);
    const auto values_of = [&](std::string_view name) {
      return parameter_values(configuration, primitive, name);
    };
    if (traits.is(model::AgentRole::kDirector))
      collect_virtual_addresses(values_of(traits.identity), exempt);
    if (!traits.is(model::AgentRole::kAddress)) continue;
    const bool is_exempt =
        cib::has_instances(primitive) || has_value(values_of("lvs_support"), true);
    const bool is_on_loopback = std::ranges::count(values_of("nic"), "lo") != 0;
    for (const std::string_view value : values_of(traits.identity)) {
      const auto address = netlink::IpAddress::parse(value.substr(0, value.find('/')));
      if (!address) continue;
      (is_exempt ? exempt : addresses.all).insert(*address);
      if (is_on_loopback) addresses.on_loopback.insert(*address);
      addresses.every.insert(*address);
      if (!is_on_loopback && !tolerates_other_holders(configuration, primitive, address->is_ipv6()))
        addresses.defended.emplace(*address, primitive.id());
    }
  }
  for (const netlink::IpAddress& address : exempt) addresses.all.erase(address);
  return addresses;
}

}  // namespace systole::tickler
