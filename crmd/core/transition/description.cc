#include "crmd/core/transition/description.h"

#include <string>
#include <utility>

#include "crmd/core/replication/bootstrap.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/cib/sections.h"

namespace systole::crmd {
namespace {

/// The release whose behaviour this one reproduces; tools compare it.
constexpr std::string_view kVersion = "2.1.5-a3f44794f94";

void merge_configuration(const TransitionContext& state, const xml::Document& configuration) {
  message::CibChange change;
  change.now = state.now;
  change.request.operation = "cib_modify";
  change.request.section = "configuration";
  change.request.options = (cib::CallOption::kCanCreate | cib::CallOption::kQuorumOverride).bits();
  change.request.input = configuration.compact();
  change.request.user = "hacluster";
  change.request.client = "crmd";
  state.multicast(change);
}

xml::Element known_nodes(const Replica& replica) {
  return cib::find_section(replica.document.root(), *cib::section_named("nodes"));
}

/// Adds entries for the nodes that lack one: for all of the nodelist, or those that came since.
bool add_nodes(const Replica& replica, const Coordination& coordination, bool all,
               xml::Element configuration) {
  const xml::Element known = known_nodes(replica);
  xml::Element nodes = configuration.append("nodes");
  for (const ConfiguredNode& node : replica.nodelist) {
    // A node that was removed while it was away stays removed until it comes back.
    if (!all && !coordination.arrived.contains(node.number)) continue;
    const xml::Element entry =
        known ? known.first_child("node", node_id(node.number)) : xml::Element();
    // Its name is on its way when the coordinator has just heard of it.
    const std::string name =
        replica.names.contains(node.number) ? node_name(replica, node.number) : node.name;
    if (name.empty() || (entry && entry.attribute_or("uname", "") == name)) continue;
    xml::Element added = nodes.append("node");
    added.set_attribute("id", node_id(node.number));
    added.set_attribute("uname", name);
  }
  return static_cast<bool>(nodes.first_child());
}

bool add_options(const TransitionContext& state, xml::Element configuration) {
  xml::Element set = configuration.append("crm_config").append("cluster_property_set");
  set.set_attribute("id", kOptions);
  const auto add = [&](std::string_view name, std::string_view value) {
    if (value.empty() || cluster_property(state.replica, name, "") == value) return;
    xml::Element pair = set.append("nvpair");
    pair.set_attribute("id", std::string(kOptions) + "-" + std::string(name));
    pair.set_attribute("name", name);
    pair.set_attribute("value", value);
  };
  add("have-watchdog", state.boot.watchdog > Milliseconds::zero() ? "true" : "false");
  add("dc-version", kVersion);
  add("cluster-infrastructure", "corosync");
  add("cluster-name", state.boot.cluster_name);
  return static_cast<bool>(set.first_child());
}

}  // namespace

void describe_cluster(const TransitionContext& state) {
  Coordination& coordination = state.coordination;
  // Without quorum only what no replica has yet: a node that was removed may be unknown here.
  if (!state.replica.quorate && known_nodes(state.replica) &&
      known_nodes(state.replica).first_child())
    return;
  if (coordination.described && coordination.arrived.empty()) return;
  const bool all = !std::exchange(coordination.described, true);
  const xml::Document configuration = xml::Document::create("configuration");
  const bool options = all && add_options(state, configuration.root());
  if (!options) configuration.root().remove_children();
  const bool nodes = add_nodes(state.replica, state.coordination, all, configuration.root());
  coordination.arrived.clear();
  if (options || nodes) merge_configuration(state, configuration);
}

}  // namespace systole::crmd
