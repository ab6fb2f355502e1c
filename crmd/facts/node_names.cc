#include "crmd/facts/node_names.h"

#include <arpa/inet.h>

#include "lib/base/strings.h"

namespace systole::crmd::facts {
namespace {

bool has_node_id(const corosync_conf::Node& node, std::uint32_t id) {
  if (node.id != 0) return node.id == id;
  in_addr address{};
  if (node.links.empty() ||
      ::inet_pton(AF_INET, node.links.begin()->second.c_str(), &address) != 1) {
    return false;
  }
  // Corosync's clear_node_high_bit may have removed this bit.
  constexpr std::uint32_t kHighBit = 1U << 31U;
  return (ntohl(address.s_addr) | kHighBit) == (id | kHighBit);
}

}  // namespace

bool is_unnamed(const corosync_conf::Node& node) {
  return !node.links.empty() && node.name == node.links.begin()->second;
}

corosync_conf::Settings with_cib_names(corosync_conf::Settings settings,
                                       const model::Snapshot& snapshot) {
  for (corosync_conf::Node& node : settings.nodes) {
    for (const model::NodeConfig& entry : snapshot.nodes) {
      const auto id = base::parse_integer<std::uint32_t>(entry.id);
      if (!id || entry.name.empty() || entry.type == "remote" || !has_node_id(node, *id)) continue;
      node.id = *id;
      if (is_unnamed(node)) node.name = entry.name;
    }
  }
  return settings;
}

}  // namespace systole::crmd::facts
