#include "crmd/core/replication/node_names.h"

#include <string>

#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/cib/sections.h"

namespace systole::crmd {

std::string own_name(const Replica& replica, NodeNumber self) {
  for (const ConfiguredNode& node : replica.nodelist) {
    if (node.number == self) return node.name;
  }
  return std::to_string(self.value());
}

std::string configured_name(const Replica& replica, NodeNumber node) {
  for (const ConfiguredNode& configured : replica.nodelist) {
    if (configured.number == node && !configured.name.empty()) return configured.name;
  }
  const xml::Element nodes =
      cib::find_section(replica.document.root(), *cib::section_named("nodes"));
  const xml::Element entry = nodes ? nodes.first_child("node", node_id(node)) : xml::Element();
  return entry ? std::string(entry.attribute_or("uname", "")) : std::string();
}

std::string known_spelling(const Replica& replica, const std::string& name) {
  if (name.empty() || node_number(replica, name)) return name;
  for (const auto& [node, known] : replica.names) {
    if (base::equal_ignoring_case(known, name)) return known;
  }
  for (const std::string& known : remote_nodes(replica)) {
    if (base::equal_ignoring_case(known, name)) return known;
  }
  return name;
}

void take_own_names(Replica& replica, const Agreement& agreement) {
  for (const auto& [node, summary] : agreement.summaries) {
    if (!summary.name.empty()) set_name(replica, node, summary.name);
  }
}

void set_name(Replica& replica, NodeNumber node, const std::string& name) {
  std::erase_if(replica.names, [&](const auto& entry) { return entry.second == name; });
  replica.names[node] = name;
}

std::string node_name(const Replica& replica, NodeNumber node) {
  if (replica.live) {
    const auto known = replica.names.find(node);
    return known == replica.names.end() ? std::to_string(node.value()) : known->second;
  }
  const std::string name = configured_name(replica, node);
  return name.empty() ? std::to_string(node.value()) : name;
}

std::optional<NodeNumber> node_number(const Replica& replica, std::string_view name) {
  if (replica.live) {
    for (const auto& [node, known] : replica.names) {
      if (known == name) return node;
    }
    return std::nullopt;
  }
  for (const ConfiguredNode& configured : replica.nodelist) {
    if (!name.empty() && configured_name(replica, configured.number) == name) {
      return configured.number;
    }
  }
  return std::nullopt;
}

std::string remote_node_of(const Replica& replica, const std::string& node) {
  return node_number(replica, node) ? std::string() : node;
}

std::vector<std::string> remote_nodes(const Replica& replica) {
  std::vector<std::string> out;
  const xml::Element status = replica.document.root().first_child("status");
  if (!status) return out;
  for (const xml::Element node : status.children("node_state")) {
    const std::string name(node.id());
    if (node.attribute_or("remote_node", "") == "true" && !node_number(replica, name)) {
      out.push_back(name);
    }
  }
  return out;
}

std::string attribute_node_id(const Replica& replica, const std::string& node) {
  const std::optional<NodeNumber> number = node_number(replica, node);
  return number ? node_id(*number) : node;
}

std::optional<NodeNumber> node_named(const Replica& replica, const std::string& name,
                                     const std::string& id) {
  std::optional<NodeNumber> node = node_number(replica, name);
  if (node || id.empty()) return node;
  if (const auto number = base::parse_integer<std::uint32_t>(id)) node = NodeNumber(*number);
  return node;
}

}  // namespace systole::crmd
