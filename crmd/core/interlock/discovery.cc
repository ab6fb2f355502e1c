#include "crmd/core/interlock/discovery.h"

#include <vector>

#include "lib/base/score.h"
#include "lib/model/scalars.h"

namespace systole::crmd::interlock {
namespace {

using Ids = std::set<std::string_view>;
using Edges = std::multimap<std::string_view, std::string_view>;

/// The ids of resources, templates, tags and constraints, and how they refer to each other.
struct References {
  Edges contains;
  Edges needs;  ///< includes `contains`
  Ids restricted;
  Ids bundles;
  bool restricts_by_pattern = false;

  void add_part(std::string_view whole, std::string_view part, bool needs_whole) {
    contains.emplace(whole, part);
    needs.emplace(whole, part);
    if (needs_whole) needs.emplace(part, whole);
  }

  void read_location(xml::Element location) {
    if (location.attribute_or("resource-discovery", "always") == "always") return;
    restricted.insert({location.id(), location.attribute_or("rsc", "")});
    restricts_by_pattern = restricts_by_pattern || location.attribute("rsc-pattern").has_value();
  }

  void read(xml::Element parent) {
    for (const xml::Element child : parent.children()) {
      const std::string_view id = child.id();
      if (child.is("primitive") || child.is("group") || child.is("obj_ref")) {
        if (!parent.is("resources")) add_part(parent.id(), id, true);
        if (const auto pattern = child.attribute("template")) add_part(*pattern, id, true);
      } else if (child.is("resource_ref")) {
        add_part(parent.parent().id(), id, !parent.parent().is("rsc_location"));
      } else if (child.is("rsc_order")) {
        needs.emplace(child.attribute_or("then", id), child.attribute_or("first", id));
      } else if (child.is("rsc_colocation")) {
        needs.emplace(child.attribute_or("rsc", id), child.attribute_or("with-rsc", id));
      } else if (child.is("rsc_location")) {
        read_location(child);
      } else if (child.is("bundle")) {
        bundles.insert(id);
      }
      if (!child.is("primitive")) read(child);
    }
  }
};

Ids closure(Ids ids, const Edges& edges) {
  std::vector<std::string_view> open(ids.begin(), ids.end());
  while (!open.empty()) {
    const auto [begin, end] = edges.equal_range(open.back());
    open.pop_back();
    for (auto edge = begin; edge != end; ++edge) {
      if (ids.insert(edge->second).second) open.push_back(edge->second);
    }
  }
  return ids;
}

bool turns_discovery_off(xml::Element element) {
  if (element.attribute("name") == "resource-discovery-enabled") {
    return !model::is_true(element.attribute_or("value", ""));
  }
  for (const xml::Element child : element.children()) {
    if (turns_discovery_off(child)) return true;
  }
  return false;
}

void restrict_discovery(xml::Element location, ResourceRule& rule) {
  rule.restricts_discovery = true;
  const std::string node(location.attribute_or("node", ""));
  if (node.empty() || location.attribute_or("rsc-pattern", ".*") != ".*") return;
  if (location.attribute("resource-discovery") == "exclusive") {
    rule.only_discovered_on.insert(node);
    return;
  }
  rule.undiscovered_on.insert(node);
  const auto score = base::parse_score(location.attribute_or("score", ""));
  if (score && score->is_minus_infinity() && location.attribute_or("role", "Started") == "Started")
    rule.excluded_from.insert(node);
}

}  // namespace

void add_discovery(xml::Element configuration, Rules& rules) {
  const xml::Element constraints = configuration.first_child("constraints");
  if (!constraints) return;
  References references;
  for (const xml::Element location : constraints.children("rsc_location")) {
    if (location.attribute_or("resource-discovery", "always") == "always") continue;
    if (location.attribute("rsc-pattern")) {
      for (auto& [id, rule] : rules.resources) restrict_discovery(location, rule);
      continue;
    }
    if (references.restricted.empty()) references.read(configuration);
    for (const std::string_view id :
         closure({location.id(), location.attribute_or("rsc", "")}, references.contains)) {
      const auto rule = rules.resources.find(id);
      if (rule != rules.resources.end()) restrict_discovery(location, rule->second);
    }
  }
}

void add_candidates(xml::Element configuration, Rules& rules) {
  if (rules.remotes.empty()) return;
  References references;
  references.read(configuration);
  if (references.restricts_by_pattern) return;
  const Ids restricted = closure(references.restricted, references.contains);
  const Ids bundled = closure(references.bundles, references.contains);
  Ids connections;
  Ids all;
  for (const auto& [name, remote] : rules.remotes) {
    if (remote.machine.empty()) connections.insert(name);
    all.insert(remote.machine.empty() ? name : remote.machine);
  }
  const Ids before_remote_nodes = closure(connections, references.needs);
  const Ids before_guests = closure(all, references.needs);
  const xml::Element nodes = configuration.first_child("nodes");
  for (auto& [name, remote] : rules.remotes) {
    const xml::Element node = nodes ? nodes.first_child("node", name) : nodes;
    if (node && turns_discovery_off(node)) continue;
    const std::string_view bundle = std::string_view(name).substr(0, name.rfind('-'));
    if (!remote.machine.empty() && references.bundles.contains(bundle)) {
      const auto inner = references.contains.find(bundle);
      if (inner != references.contains.end()) remote.candidates.emplace(inner->second);
      continue;
    }
    const Ids& needed = remote.machine.empty() ? before_remote_nodes : before_guests;
    for (const auto& [id, rule] : rules.resources) {
      // The id of a container is that of its bundle, its technology and a number.
      const std::string_view owner =
          std::string_view(id).substr(0, id.rfind("-" + rule.agent.type));
      if (needed.contains(id) || restricted.contains(id) || bundled.contains(owner)) continue;
      remote.candidates.insert(id);
    }
  }
}

}  // namespace systole::crmd::interlock
