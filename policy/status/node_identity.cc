#include "policy/status/node_identity.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <tuple>
#include <unordered_map>
#include <unordered_set>

#include "lib/base/strings.h"
#include "lib/model/scalars.h"
#include "policy/status/node_named.h"

namespace systole::policy {
namespace {

/// The entries and the states that have one name.
struct Namesakes {
  std::vector<const model::NodeConfig*> configs;
  std::vector<const model::NodeState*> states;
};

bool has_controller_state(const model::NodeState& state) {
  return !state.remote && !state.crmd.empty();
}

bool shows_online(const model::NodeState& state) {
  return membership_time(state.in_ccm, 1) > 0 && (state.remote || process_time(state.crmd) > 0);
}

/// A lost node comes before a stopped one, because it may still run services. Among equals the
/// later state is the newer.
const model::NodeState* newest_state(const Namesakes& namesakes) {
  const auto rank = [&](const model::NodeState* state) {
    const bool has_entry = std::ranges::any_of(
        namesakes.configs, [&](const auto* config) { return config->id == state->id; });
    return std::make_tuple(shows_online(*state), state->expected == "member",
                           !state->in_ccm.empty(), has_entry);
  };
  const model::NodeState* best = nullptr;
  for (const model::NodeState* state : namesakes.states) {
    if (best == nullptr || rank(state) >= rank(best)) best = state;
  }
  return best;
}

NodeIdentity identity_of(const model::NodeConfig& config, const model::NodeState* state) {
  return {config.name, config.id, config.type == "remote" ? NodeKind::kRemote : NodeKind::kCluster,
          &config, state};
}

NodeIdentity merge_namesakes(const Namesakes& namesakes) {
  const model::NodeState* state = newest_state(namesakes);
  const auto fit = [&](const model::NodeConfig* config) {
    return std::make_tuple(state != nullptr && config->id == state->id,
                           (config->type == "remote") == (state != nullptr && state->remote));
  };
  NodeIdentity node = identity_of(**std::ranges::max_element(namesakes.configs, {}, fit), state);
  node.config = *std::ranges::max_element(namesakes.configs, {}, [&](const auto* config) {
    return std::make_pair(!config->attributes.empty() || !config->utilization.empty(), fit(config));
  });
  if (state == nullptr || state->id.empty() || state->in_ccm.empty()) return node;
  node.name = state->name;
  node.id = state->id;
  if (shows_online(*state)) node.kind = state->remote ? NodeKind::kRemote : NodeKind::kCluster;
  return node;
}

/// Two machines can join with names that differ only in case. Each may run services.
void add_other_machines(const Namesakes& namesakes, std::vector<NodeIdentity>& nodes) {
  std::vector<model::Text> spellings{nodes.back().name};
  for (const model::NodeConfig* config : namesakes.configs) {
    if (std::ranges::find(spellings, config->name) != spellings.end()) continue;
    const auto own = std::ranges::find_if(namesakes.states, [&](const auto* state) {
      return state->id == config->id && state->name == config->name && state->expected == "member";
    });
    if (own == namesakes.states.end()) continue;
    spellings.push_back(config->name);
    nodes.push_back(identity_of(*config, *own));
  }
}

/// A state whose name no entry has, or that has none, belongs to the entry with its id.
void match_by_id(const std::vector<const model::NodeState*>& states,
                 std::vector<NodeIdentity>& nodes) {
  std::unordered_set<model::Text> taken;
  for (const NodeIdentity& node : nodes) {
    if (node.state != nullptr) taken.insert(node.id);
  }
  for (NodeIdentity& node : nodes) {
    if (node.state != nullptr) continue;
    if (taken.contains(node.id)) {
      node.id = node.name;
      continue;
    }
    for (const model::NodeState* state : states) {
      if (state->id == node.id) node.state = state;
    }
  }
}

}  // namespace

std::vector<NodeIdentity> identify_nodes(const model::Snapshot& snapshot) {
  std::vector<Namesakes> groups;
  std::unordered_map<std::string, std::size_t> places;
  for (const model::NodeConfig& config : snapshot.nodes) {
    if (config.type != "remote" && !config.type.empty() && config.type != "member") break;
    const std::size_t place =
        config.name.empty()
            ? groups.size()
            : places.try_emplace(base::to_lower(config.name), groups.size()).first->second;
    if (place == groups.size()) groups.emplace_back();
    groups[place].configs.push_back(&config);
  }
  std::vector<const model::NodeState*> unmatched;
  for (const model::NodeState& state : snapshot.states) {
    const auto place = places.find(base::to_lower(state.name));
    (place == places.end() ? unmatched : groups[place->second].states).push_back(&state);
  }
  std::vector<NodeIdentity> nodes;
  for (const Namesakes& namesakes : groups) {
    nodes.push_back(merge_namesakes(namesakes));
    add_other_machines(namesakes, nodes);
  }
  match_by_id(unmatched, nodes);
  return nodes;
}

std::optional<NodeId> node_of_state(const Status& status, const model::NodeState& state) {
  const auto found = status.node_by_id.find(state.id);
  const std::optional<NodeId> by_id =
      found == status.node_by_id.end() ? std::nullopt : std::optional(found->second);
  if (by_id && status.node(*by_id).state == &state) return by_id;
  for (const std::optional<NodeId>& id : {by_id, node_named(status, state.name)}) {
    if (!id) continue;
    const Node& node = status.node(*id);
    // The nodes that resources define have no entry, so they get their states here.
    const bool is_open = node.is_remote_kind() && (node.state == nullptr || !node.state->remote);
    if (node.state == &state || is_open) return id;
  }
  return std::nullopt;
}

bool is_seen_cluster_node(const Status& status, model::Text name) {
  const std::optional<NodeId> id = node_named(status, name);
  if (!id) return false;
  const Node& node = status.node(*id);
  return node.kind == NodeKind::kCluster && node.state != nullptr &&
         has_controller_state(*node.state);
}

std::int64_t membership_time(model::Text text, std::int64_t now) {
  if (text.empty()) return -1;
  if (const auto flag = base::parse_bool(text); flag && text != "1" && text != "0") {
    return *flag ? now : 0;
  }
  return model::leading_time(text).value_or(-1);
}

std::int64_t process_time(model::Text text) {
  if (text == "online") return 1;
  if (text.empty() || text == "offline") return 0;
  return model::leading_integer(text).value_or(0);
}

}  // namespace systole::policy
