#include "crmd/core/transition/description.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "crmd/core/membership/node_entries.h"
#include "crmd/core/membership/roster.h"
#include "crmd/core/replication/bootstrap.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

/// The release whose behaviour this one reproduces; tools compare it.
constexpr std::string_view kVersion = "2.1.5-a3f44794f94";
/// Stands in Coordination::sent until the description is delivered. A plan that is made before
/// that could overlook a node that has to be fenced.
constexpr const char* kDescriptionKey = "description";

void merge_configuration(const TransitionContext& state, const xml::Document& configuration) {
  message::CibChange change;
  change.now = state.now;
  change.request.operation = "cib_modify";
  change.request.section = "configuration";
  change.request.options = (cib::CallOption::kCanCreate | cib::CallOption::kQuorumOverride).bits();
  change.request.input = configuration.compact();
  change.request.user = "hacluster";
  change.request.client = "crmd";
  state.coordination.sent.insert(kDescriptionKey);
  state.multicast(change);
}

/// Whether the nodes that are not on the roster may have joined a partition without a member of
/// this group knowing it.
bool may_have_missed_joins(const TransitionContext& state) {
  const Members& members = state.members;
  if (!state.operations.under_way) {
    // The nodes off the roster could have had quorum among themselves.
    if (2 * members.roster.size() <= state.replica.nodelist.size()) return true;
    const bool fenced_unseen = std::ranges::any_of(members.peers, [](const auto& entry) {
      return entry.second.state == Peer::State::kFenced && entry.second.incarnation.empty();
    });
    if (fenced_unseen) return true;
  }
  if (!state.coordination.startup_over) return false;
  // Nothing is started until a pending node has joined and has brought its roster.
  const bool waits =
      property_duration(state.replica, "node-pending-timeout") == Milliseconds::zero();
  return std::ranges::any_of(unseen_nodes(state.replica, members), [&](NodeNumber node) {
    return !waits || !state.quorum.members.contains(node) || state.agreement.silent.contains(node);
  });
}

/// The nodes without an entry that need startup fencing all the same.
std::set<NodeNumber> doubted_nodes(const TransitionContext& state) {
  std::set<NodeNumber> nodes = presumably_new_nodes(state.replica, state.members);
  if (!nodes.empty() && !may_have_missed_joins(state)) nodes.clear();
  return nodes;
}

/// The name for the entry of a node; empty if it is not to have one under this id.
std::string entry_name(const TransitionContext& state, const ConfiguredNode& node) {
  const bool named = state.replica.names.contains(node.number);
  const bool seen = state.members.peers.contains(node.number);
  if (named && seen) return node_name(state.replica, node.number);
  if (is_known_by_another_id(state.replica, state.members, node)) return {};
  // The group's name for it may be outdated; the nodelist's is then on its way.
  return named && node.name.empty() ? node_name(state.replica, node.number) : node.name;
}

/// Appends an entry for each of `wanted` that lacks one, or whose name another entry has too.
void add_nodes(const TransitionContext& state, const std::set<NodeNumber>& wanted,
               xml::Element nodes) {
  const std::vector<xml::Element> entries = node_entries(state.replica);
  for (const ConfiguredNode& node : state.replica.nodelist) {
    const std::string name = wanted.contains(node.number) ? entry_name(state, node) : std::string();
    if (name.empty()) continue;
    bool found = false;
    bool has_namesake = false;
    for (const xml::Element entry : entries) {
      const std::string_view uname = entry.attribute_or("uname", "");
      if (entry.id() == node_id(node.number)) {
        found = found || uname == name;
      } else if (base::equal_ignoring_case(uname, name)) {
        has_namesake = true;
      }
    }
    if (found && !has_namesake) continue;
    xml::Element added = nodes.append("node");
    added.set_attribute("id", node_id(node.number));
    added.set_attribute("uname", name);
  }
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
  if (!state.replica.quorate && !node_entries(state.replica).empty()) return;
  if (coordination.sent.contains(kDescriptionKey)) return;
  std::set<NodeNumber> wanted = doubted_nodes(state);
  // A node without a name gets no entry. It would stay doubted, and no plan would ever be made.
  for (const ConfiguredNode& node : state.replica.nodelist) {
    if (wanted.contains(node.number) && entry_name(state, node).empty()) wanted.erase(node.number);
  }
  for (const NodeNumber node : std::exchange(coordination.arrived, {})) {
    // It may have been removed since.
    if (state.members.peers.contains(node)) wanted.insert(node);
  }
  if (coordination.described && wanted.empty()) return;
  const bool all = !std::exchange(coordination.described, true);
  // A node that has joined may take over the id, and with it the entry, of one on the roster.
  wanted.insert(state.members.roster.begin(), state.members.roster.end());
  if (all) {
    for (const auto& [node, peer] : state.members.peers) wanted.insert(node);
  }
  const xml::Document configuration = xml::Document::create("configuration");
  const bool options = all && add_options(state, configuration.root());
  if (!options) configuration.root().remove_children();
  const xml::Element nodes = configuration.root().append("nodes");
  add_nodes(state, wanted, nodes);
  if (options || nodes.first_child()) merge_configuration(state, configuration);
}

bool is_description(const message::CibChange& change) {
  return change.token == 0 && change.request.client == "crmd" &&
         change.request.section == "configuration";
}

void description_delivered(const TransitionContext& state) {
  state.coordination.sent.erase(kDescriptionKey);
}

}  // namespace systole::crmd
