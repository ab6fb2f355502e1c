#include "crmd/shell/carrier/address_resources.h"

#include <algorithm>
#include <string_view>

#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"
#include "lib/cib/fencing_need.h"
#include "lib/cib/properties.h"
#include "lib/cib/services.h"
#include "lib/model/carrier.h"
#include "lib/model/voter.h"

namespace systole::crmd {
namespace {

constexpr std::string_view kInstanceSets = "instance_attributes";

/// Adds the owner's values to those that take precedence. Returns false if a set has a rule.
bool add_plain_values(xml::Element configuration, xml::Element owner, std::string_view kind,
                      cib::Values& values) {
  if (!owner) return true;
  for (const xml::Element set : cib::ranked_sets(configuration, owner, kind)) {
    if (set.first_child("rule")) return false;
    cib::collect_values(configuration, set, values);
  }
  return true;
}

bool requires_fencing(xml::Element configuration, xml::Element primitive) {
  return cib::property_is_true(configuration.parent(), "stonith-enabled") &&
         cib::fencing_need(configuration, primitive) == cib::FencingNeed::kAlways;
}

void add_address_resource(xml::Element configuration, xml::Element primitive,
                          std::vector<AddressResource>& found) {
  cib::Values parameters;
  for (xml::Element owner = primitive; !owner.is("resources"); owner = owner.parent()) {
    if (!add_plain_values(configuration, owner, kInstanceSets, parameters)) return;
  }
  const std::string_view text = parameters["ip"];
  const std::string_view nic = parameters["nic"];
  const auto address = netlink::IpAddress::parse(text.substr(0, text.find('/')));
  if (!address || !base::parse_bool(parameters["check_carrier"]).value_or(true)) return;
  found.push_back({.id = std::string(primitive.id()),
                   .address = *address,
                   .nic = std::string(nic.substr(0, nic.find(':'))),
                   .needs_fencing = requires_fencing(configuration, primitive)});
}

void add_address_resources(xml::Element configuration, xml::Element parent,
                           std::vector<AddressResource>& found) {
  for (const xml::Element child : parent.children()) {
    if (child.is("group") || child.is("clone")) {
      add_address_resources(configuration, child, found);
    } else if (child.is("primitive") && !child.attribute("template")) {
      // A template's values are not read here, so the parameters of its users are uncertain.
      const model::AgentTraits traits = cib::traits_of(child);
      if (traits.is_native && traits.is(model::AgentRole::kAddress))
        add_address_resource(configuration, child, found);
    }
  }
}

}  // namespace

std::vector<AddressResource> read_address_resources(xml::Element root) {
  std::vector<AddressResource> found;
  const xml::Element configuration = root.first_child("configuration");
  const xml::Element resources =
      configuration ? configuration.first_child("resources") : configuration;
  if (resources) add_address_resources(configuration, resources, found);
  return found;
}

NodeCarriers read_node_carriers(xml::Element root, const std::string& node_id) {
  const xml::Element configuration = root.first_child("configuration");
  if (!configuration) return {};
  xml::Element transient = root.first_child("status");
  if (transient) transient = transient.first_child("node_state", node_id);
  if (transient) transient = transient.first_child("transient_attributes");
  xml::Element entry = configuration.first_child("nodes");
  if (entry) entry = entry.first_child("node", node_id);
  cib::Values values;
  add_plain_values(configuration, transient, kInstanceSets, values);
  add_plain_values(configuration, entry, kInstanceSets, values);
  NodeCarriers node{.is_standby =
                        base::parse_bool(values["standby"]).value_or(false) ||
                        base::parse_bool(values[model::kOnlyVotesAttribute]).value_or(false) ||
                        base::parse_bool(values["maintenance"]).value_or(false)};
  for (const std::string_view id : base::split(values[model::kNoCarrierAttribute], " ")) {
    node.lacking.emplace(id);
  }
  return node;
}

bool should_keep_address(const AddressResource& resource, const NodeCarriers& own,
                         const std::vector<NodeCarriers>& peers) {
  // Our report has not passed through Corosync, so the peers' reports may be stuck too.
  if (!own.lacking.contains(resource.id)) return true;
  return std::ranges::none_of(peers, [&](const NodeCarriers& peer) {
    if (peer.is_standby) return false;
    // A lost peer that need not fence us starts the service, which would then run twice.
    return peer.is_present ? !peer.lacking.contains(resource.id) : !resource.needs_fencing;
  });
}

}  // namespace systole::crmd
