#include "lib/model/abandoned_stops.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "lib/model/kept_ties.h"
#include "lib/model/plan_units.h"

namespace systole::model {
namespace {

std::optional<std::uint32_t> fencing_of(const TransitionGraph& graph, std::string_view node) {
  for (const Synapse& synapse : graph.synapses) {
    const GraphAction& action = synapse.action;
    if (action.kind == GraphActionKind::kFence && action.node == node &&
        attribute_of(action, "CRM_meta_stonith_action") != "on") {
      return action.id;
    }
  }
  return std::nullopt;
}

/// The ids of the actions that `id` waits for, directly or not.
std::set<std::uint32_t> actions_before(const TransitionGraph& graph, std::uint32_t id) {
  std::map<std::uint32_t, const Synapse*> by_id;
  for (const Synapse& synapse : graph.synapses) by_id.emplace(synapse.action.id, &synapse);
  std::set<std::uint32_t> found;
  for (std::vector<std::uint32_t> open = {id}; !open.empty();) {
    const auto synapse = by_id.find(open.back());
    open.pop_back();
    if (synapse == by_id.end()) continue;
    for (const std::uint32_t input : synapse->second->inputs) {
      if (found.insert(input).second) open.push_back(input);
    }
  }
  return found;
}

/// Without a list of names, any resource may be a dependency.
bool takes_dependency_away(const GraphAction& action, const std::optional<KeptTies>& ties) {
  if (action.kind != GraphActionKind::kResource || !action.resource) return false;
  if (action.operation != "stop" && action.operation != "demote") return false;
  return !ties || std::ranges::count(ties->dependencies, without_instance(action.resource->id)) > 0;
}

}  // namespace

void order_after_abandoned_stops(TransitionGraph& graph, const std::vector<UnfinishedWork>& stops) {
  std::optional<TieWriter> writer;
  for (const UnfinishedWork& stop : stops) {
    const std::optional<std::uint32_t> fencing = fencing_of(graph, stop.node);
    if (!fencing || stop.kept_ties.empty()) continue;
    if (!writer) writer.emplace(graph.ties);
    if (writer->text_for(stop.resource) == stop.kept_ties) continue;
    const std::optional<KeptTies> ties = read_kept_ties(stop.kept_ties);
    const std::set<std::uint32_t> earlier = actions_before(graph, *fencing);
    for (Synapse& synapse : graph.synapses) {
      if (!takes_dependency_away(synapse.action, ties) || earlier.contains(synapse.action.id))
        continue;
      const auto place = std::ranges::lower_bound(synapse.inputs, *fencing);
      if (place == synapse.inputs.end() || *place != *fencing)
        synapse.inputs.insert(place, *fencing);
    }
  }
}

}  // namespace systole::model
