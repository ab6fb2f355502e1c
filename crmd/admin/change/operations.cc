#include "crmd/admin/change/operations.h"

#include "crmd/admin/change/cluster_parts.h"
#include "crmd/admin/change/editing.h"
#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"

namespace systole::crmd::change {
namespace {

using base::cat;

base::Error unknown_node(std::string_view node) {
  return {base::Errc::kNotFound, cat("the configuration has no node '", node, "'")};
}

/// Remote and guest nodes exist without an entry in `<nodes>`.
bool defines_remote_node(xml::Element element, std::string_view name) {
  if (element.is("primitive") && element.id() == name && element.attribute("type") == "remote") {
    return true;
  }
  if (element.is("nvpair") && element.attribute("name") == "remote-node") {
    return element.attribute("value") == name;
  }
  for (const xml::Element child : element.children()) {
    if (defines_remote_node(child, name)) return true;
  }
  return false;
}

xml::Element child_with_id(xml::Element parent, std::string_view tag, const std::string& id) {
  xml::Element child = parent.first_child(tag, id);
  if (child) return child;
  child = parent.append(tag);
  child.set_attribute("id", id);
  return child;
}

xml::Element standby_pair(xml::Element configuration, xml::Element node) {
  for (const xml::Element set : cib::ranked_sets(configuration, node, "instance_attributes")) {
    if (set.first_child("rule") || set.parent() != node) continue;
    for (const xml::Element pair : set.children("nvpair")) {
      if (pair.attribute("name") == "standby") return pair;
    }
  }
  const std::string set_id = cat("nodes-", node.id());
  xml::Element pair = child_with_id(child_with_id(node, "instance_attributes", set_id), "nvpair",
                                    set_id + "-standby");
  pair.set_attribute("name", "standby");
  return pair;
}

}  // namespace

base::Result<xml::Element> node_entry(xml::Element configuration, std::string_view node) {
  xml::Element entry = find_node(configuration, node);
  if (!entry) {
    const xml::Element nodes = configuration.first_child("nodes");
    if (!nodes || !defines_remote_node(configuration, node)) return unknown_node(node);
    entry = child_with_id(nodes, "node", std::string(node));
    entry.set_attribute("uname", node);
    entry.set_attribute("type", "remote");
  }
  return entry;
}

bool has_node(xml::Element configuration, std::string_view node) {
  return find_node(configuration, node) || defines_remote_node(configuration, node);
}

base::Result<void> put_in_standby(xml::Element configuration, std::string_view node) {
  const auto entry = node_entry(configuration, node);
  if (!entry) return entry.error();
  xml::Element pair = standby_pair(configuration, *entry);
  if (!base::parse_bool(pair.attribute_or("value", "")).value_or(false)) {
    pair.set_attribute("value", "on");
  }
  return {};
}

base::Result<void> move_resource(xml::Element configuration, std::string_view resource,
                                 std::string_view node) {
  const xml::Element constraints = configuration.first_child("constraints");
  if (!constraints || !find_resource(configuration, resource)) {
    return {base::Errc::kNotFound, cat("the configuration has no resource '", resource, "'")};
  }
  const xml::Element entry = find_node(configuration, node);
  if (!entry && !defines_remote_node(configuration, node)) return unknown_node(node);
  const std::string_view name = entry ? entry.attribute_or("uname", node) : node;
  if (xml::Element ban =
          constraints.first_child("rsc_location", cat("cli-ban-", resource, "-on-", name))) {
    ban.remove();
  }
  const std::string id = cat("cli-prefer-", resource);
  xml::Element location = child_with_id(constraints, "rsc_location", id);
  location.remove_children();
  location.set_attribute("rsc", resource);
  location.set_attribute("role", "Started");
  location.set_attribute("node", name);
  location.set_attribute("score", "INFINITY");
  return {};
}

}  // namespace systole::crmd::change
