#include "crmd/admin/change/cluster_parts.h"

#include <algorithm>
#include <array>

#include "crmd/admin/change/witness_consent.h"
#include "lib/base/strings.h"
#include "lib/model/witness.h"
#include "lib/xml/children.h"
#include "lib/xml/document.h"
#include "lib/xml/xpath.h"

namespace systole::crmd::change {
namespace {

constexpr std::array<std::string_view, 5> kMaintainedProperties = {
    "have-watchdog", "dc-version", "cluster-infrastructure", "cluster-name", "last-lrm-refresh"};

std::string_view pair_name(xml::Element pair) {
  return pair.attribute_or("name", "");
}

std::vector<xml::Element> maintained_pairs(xml::Element configuration) {
  std::vector<xml::Element> pairs;
  const xml::Element section = configuration.first_child("crm_config");
  if (!section) return pairs;
  for (const xml::Element set : section.children("cluster_property_set")) {
    for (const xml::Element pair : set.children("nvpair")) {
      if (is_maintained_property(pair_name(pair))) {
        pairs.push_back(pair);
      }
    }
  }
  return pairs;
}

xml::Document without_maintained_properties(xml::Element configuration) {
  xml::Document copy = xml::Document::copy_of(configuration);
  for (xml::Element pair : maintained_pairs(copy.root())) {
    xml::Element set = pair.parent();
    pair.remove();
    if (set.nodes().empty()) set.remove();
  }
  return copy;
}

/// Gives the nodes of `wanted` that the cluster knows by name their real ids.
base::Result<void> match_nodes(xml::Element wanted, xml::Element current, Warnings& warnings) {
  const xml::Element known_nodes = current.first_child("nodes");
  for (xml::Element node : wanted.first_child("nodes").children("node")) {
    const std::string name(node.attribute_or("uname", ""));
    if (name.empty()) continue;  // The schema reports it.
    if (find_node(wanted, name) != node) {
      return {base::Errc::kNotUnique, base::cat("node '", name, "' is listed twice")};
    }
    if (const xml::Element known = find_node(current, name)) {
      node.set_attribute("id", known.id());
      node.set_attribute("uname", known.attribute_or("uname", ""));
    } else if (const xml::Element owner = known_nodes.first_child("node", node.id())) {
      return {base::Errc::kNotUnique,
              base::cat("node '", name, "' has the id ", node.id(), ", which belongs to node '",
                        owner.attribute_or("uname", ""),
                        "' in the cluster; correct the name, or leave the node out")};
    } else if (node.attribute("type") != "remote" && known_nodes.first_child()) {
      warnings.push_back(base::cat("The cluster does not know node ", name,
                                   ". A configured node that does not join can be fenced."));
    }
  }
  return {};
}

base::Result<void> keep_nodes(xml::Element wanted, xml::Element current, Warnings& warnings) {
  const xml::Element known_nodes = current.first_child("nodes");
  if (!known_nodes) return {};
  if (!wanted.first_child("nodes")) wanted.append("nodes");
  xml::Element nodes = wanted.first_child("nodes");
  const bool lists_nodes = static_cast<bool>(nodes.first_child());
  if (auto matched = match_nodes(wanted, current, warnings); !matched) return matched;
  for (const xml::Element node : known_nodes.children("node")) {
    if (nodes.first_child("node", node.id())) continue;
    xml::insert_at_same_place(nodes, node);
    if (!lists_nodes || node.attribute("type") == "remote") continue;
    warnings.push_back(base::cat("Node ", node.attribute_or("uname", node.id()),
                                 " is not in the new configuration, but it is kept. To remove a "
                                 "node, use systole cluster remove."));
  }
  xml::reorder_children(nodes, xml::Children(known_nodes).keys_shared_with(xml::Children(nodes)));
  return {};
}

void insert_pair(xml::Element section, xml::Element pair) {
  xml::Element set = section.first_child("cluster_property_set", pair.parent().id());
  if (!set) {
    set = xml::insert_at_same_place(section, pair.parent());
    set.remove_children();
  }
  xml::insert_at_same_place(set, pair);
}

/// The property must agree with the files on the nodes, which no configuration changes.
void keep_witness(xml::Element wanted, xml::Element current, Warnings& warnings) {
  const auto pairs = [](xml::Element configuration) {
    return xml::xpath(configuration,
                      base::cat("crm_config/*/nvpair[@name='", model::kWitnessProperty, "']"))
        .value_or({});
  };
  const auto value = [](xml::Element pair) { return pair.attribute_or("value", ""); };
  const xml::Element section = wanted.first_child("crm_config");
  if (!section || std::ranges::equal(pairs(wanted), pairs(current), {}, value, value)) return;
  for (xml::Element pair : pairs(wanted)) pair.remove();
  for (const xml::Element pair : pairs(current)) insert_pair(section, pair);
  warnings.push_back(
      base::cat("The property ", model::kWitnessProperty,
                " stays as it is. To change the witness, use systole fence add or remove."));
}

void warn_of_lost_cover(xml::Element wanted, xml::Element current, Warnings& warnings) {
  if (!current.parent() || !wanted.parent() || !cib::has_witness(current.parent())) return;
  const cib::WitnessScope before = cib::read_witness_scope(current.parent());
  for (const cib::UncoveredResource& each : cib::read_witness_scope(wanted.parent()).uncovered) {
    if (std::ranges::count(before.uncovered, each) == 0)
      warnings.push_back(uncovered_clause(each) +
                         ", so every failover will need a power device or sbd.");
  }
}

}  // namespace

base::Result<void> keep_cluster_parts(xml::Element wanted, xml::Element current,
                                      Warnings& warnings) {
  if (auto kept = keep_nodes(wanted, current, warnings); !kept) return kept;
  keep_maintained_properties(wanted, current);
  keep_witness(wanted, current, warnings);
  warn_of_lost_cover(wanted, current, warnings);
  xml::reorder_children(wanted, xml::Children(current).keys_shared_with(xml::Children(wanted)));
  return {};
}

void keep_maintained_properties(xml::Element wanted, xml::Element current) {
  const xml::Element section = wanted.first_child("crm_config");
  if (!section) return;
  const std::vector<xml::Element> kept = maintained_pairs(current);
  for (xml::Element pair : maintained_pairs(wanted)) {
    const auto replaces = [&](xml::Element other) { return pair_name(other) == pair_name(pair); };
    if (std::any_of(kept.begin(), kept.end(), replaces)) pair.remove();
  }
  for (const xml::Element pair : kept) insert_pair(section, pair);
}

bool same_but_for_maintained_properties(xml::Element a, xml::Element b) {
  return xml::same_content(a, b) || xml::same_content(without_maintained_properties(a).root(),
                                                      without_maintained_properties(b).root());
}

xml::Element find_node(xml::Element configuration, std::string_view name) {
  const xml::Element nodes = configuration.first_child("nodes");
  if (!nodes) return {};
  for (const xml::Element node : nodes.children("node")) {
    if (base::equal_ignoring_case(node.attribute_or("uname", ""), name)) return node;
  }
  return {};
}

bool is_maintained_property(std::string_view name) {
  return std::ranges::count(kMaintainedProperties, name) > 0;
}

}  // namespace systole::crmd::change
