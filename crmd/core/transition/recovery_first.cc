#include "crmd/core/transition/recovery_first.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace systole::crmd {
namespace {

using ResourceNames = std::set<std::string_view>;

ResourceNames failed_resources(const AttributeTable& table) {
  constexpr std::string_view kPrefix = "fail-count-";
  ResourceNames failed;
  const auto& attributes = table.attributes();
  for (auto entry = attributes.lower_bound(std::string(kPrefix));
       entry != attributes.end() && entry->first.starts_with(kPrefix); ++entry) {
    const auto is_set = [](const auto& node) { return node.second.value.has_value(); };
    if (std::ranges::none_of(entry->second.nodes, is_set)) continue;
    const std::string_view subject = std::string_view(entry->first).substr(kPrefix.size());
    failed.insert(subject.substr(0, subject.find('#')));
  }
  return failed;
}

/// A lost node's resources count as stopped when its fencing ends.
void add_resources_of_fenced_nodes(const model::TransitionGraph& graph, ResourceNames& names) {
  std::unordered_set<std::uint32_t> fencings;
  for (const model::Synapse& synapse : graph.synapses) {
    if (synapse.action.kind == model::GraphActionKind::kFence) fencings.insert(synapse.action.id);
  }
  if (fencings.empty()) return;
  constexpr std::string_view kStop = "_stop_0";
  for (const model::Synapse& synapse : graph.synapses) {
    const std::string_view key = synapse.action.key;
    const auto is_fencing = [&](std::uint32_t id) { return fencings.contains(id); };
    if (key.ends_with(kStop) && std::ranges::any_of(synapse.inputs, is_fencing)) {
      names.insert(key.substr(0, key.size() - kStop.size()));
    }
  }
}

/// The ids of the actions of these resources, and of all actions that they wait for.
std::unordered_set<std::uint32_t> actions_needed_by(const model::TransitionGraph& graph,
                                                    const ResourceNames& resources) {
  std::unordered_map<std::uint32_t, const model::Synapse*> by_id;
  std::vector<std::uint32_t> open;
  for (const model::Synapse& synapse : graph.synapses) {
    const model::GraphAction& action = synapse.action;
    by_id.emplace(action.id, &synapse);
    if (action.resource && resources.contains(action.resource->id)) open.push_back(action.id);
  }
  std::unordered_set<std::uint32_t> needed;
  while (!open.empty()) {
    const auto found = by_id.find(open.back());
    open.pop_back();
    if (found == by_id.end() || !needed.insert(found->first).second) continue;
    open.insert(open.end(), found->second->inputs.begin(), found->second->inputs.end());
  }
  return needed;
}

}  // namespace

void put_recoveries_first(model::TransitionGraph& graph, const AttributeTable& attributes) {
  ResourceNames resources = failed_resources(attributes);
  add_resources_of_fenced_nodes(graph, resources);
  if (resources.empty()) return;
  // What a recovery interrupts has to run again, too.
  std::unordered_set<std::uint32_t> urgent = actions_needed_by(graph, resources);
  for (const model::Synapse& synapse : graph.synapses) {
    const model::GraphAction& action = synapse.action;
    if (action.resource && action.operation == "stop" && urgent.contains(action.id)) {
      resources.insert(action.resource->id);
    }
  }
  urgent = actions_needed_by(graph, resources);
  std::stable_partition(
      graph.synapses.begin(), graph.synapses.end(),
      [&](const model::Synapse& synapse) { return urgent.contains(synapse.action.id); });
}

}  // namespace systole::crmd
