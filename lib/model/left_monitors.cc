#include "lib/model/left_monitors.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

namespace systole::model {
namespace {

/// A monitor of the role Stopped expects 7, and is right where its resource does not run.
bool expects_resource_behind_connection(const Synapse& synapse) {
  const GraphAction& action = synapse.action;
  return !action.router_node.empty() && action.kind == GraphActionKind::kResource &&
         action.resource && action.operation == "monitor" &&
         attribute_of(action, "CRM_meta_interval", "0") != "0" &&
         attribute_of(action, "CRM_meta_op_target_rc") != "7";
}

/// Where a graph ends resources, and where it starts them.
class Departures {
 public:
  explicit Departures(const TransitionGraph& graph) {
    for (const Synapse& synapse : graph.synapses) add(synapse.action);
  }

  bool has_left(const GraphAction& monitor) const {
    const Place place(monitor.resource->id, monitor.node);
    return !started_.contains(place) &&
           (stopped_.contains(place) || fenced_.contains(monitor.node));
  }

 private:
  using Place = std::pair<std::string_view, std::string_view>;  ///< a resource and a node

  void add(const GraphAction& action) {
    if (action.operation == "stonith" && attribute_of(action, "CRM_meta_stonith_action") != "on")
      fenced_.insert(action.node);
    if (!action.resource) return;
    if (action.operation == "stop") stopped_.emplace(action.resource->id, action.node);
    if (action.operation == "start" || action.operation == "migrate_from")
      started_.emplace(action.resource->id, action.node);
  }

  std::set<Place> started_;
  std::set<Place> stopped_;
  std::set<std::string_view> fenced_;
};

}  // namespace

void drop_monitors_left_behind(TransitionGraph& graph) {
  if (std::ranges::none_of(graph.synapses, expects_resource_behind_connection)) return;
  const Departures departures(graph);
  for (Synapse& synapse : graph.synapses) {
    if (!expects_resource_behind_connection(synapse) || !departures.has_left(synapse.action))
      continue;
    GraphAction pseudo;
    pseudo.id = synapse.action.id;
    pseudo.operation = synapse.action.operation;
    pseudo.key = synapse.action.key;
    synapse.action = std::move(pseudo);
  }
}

}  // namespace systole::model
