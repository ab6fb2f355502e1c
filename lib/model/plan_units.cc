#include "lib/model/plan_units.h"

#include "lib/base/check.h"

namespace systole::model {

std::string_view without_instance(std::string_view resource) {
  return resource.substr(0, resource.find(':'));
}

bool only_observes(std::string_view task) {
  return task == "monitor" || task == "cancel";
}

bool is_probe(const GraphAction& action) {
  return action.resource && action.operation == "monitor" &&
         attribute_of(action, "CRM_meta_interval", "0") == "0";
}

bool has_effect(const GraphAction& action) {
  // The fencing of a guest is a pseudo-action.
  if (action.kind == GraphActionKind::kPseudo) return action.operation == kFenceTask;
  return !only_observes(action.operation);
}

bool brings_service_to(const GraphAction& action, std::string_view node) {
  if (action.kind != GraphActionKind::kResource || !action.resource) return false;
  const Text task = action.operation;
  if (task == "migrate_to") return attribute_of(action, "CRM_meta_migrate_target") == node;
  if (task != "start" && task != "promote" && task != "migrate_from") return false;
  return action.node == node || action.router_node == node ||
         (action.resource->type == "remote" && action.resource->id == node);
}

PlanUnits::PlanUnits(const TransitionGraph& graph,
                     const std::vector<std::string_view>& other_resources)
    : graph_(graph), units_(graph.ties.units.size()) {
  unit_by_name_.insert(graph.ties.primitives.begin(), graph.ties.primitives.end());
  connections_.insert(graph.ties.remote_nodes.begin(), graph.ties.remote_nodes.end());
  for (UnitId id = 0; id < graph.ties.units.size(); ++id) {
    units_[id].uses_capacity = graph.ties.units[id].uses_capacity;
    for (const UnitId other : graph.ties.units[id].depends_on) add_tie(id, other);
  }
  // The operations of a deleted connection are in the unit of its name.
  for (const auto& [node, connection] : graph.ties.remote_nodes) {
    if (const UnitId named = add_unit(node); named != connection) {
      add_tie(named, connection);
      add_tie(connection, named);
    }
  }
  read_actions();
  for (const std::string_view resource : other_resources) add_unit(resource);
}

PlanUnits::UnitId PlanUnits::unit_named(std::string_view resource) const {
  const auto found = unit_by_name_.find(without_instance(resource));
  CHECK(found != unit_by_name_.end());
  return found->second;
}

std::optional<PlanUnits::UnitId> PlanUnits::connection_of(std::string_view node) const {
  const auto found = connections_.find(node);
  if (found == connections_.end()) return std::nullopt;
  return found->second;
}

std::vector<PlanUnits::UnitId> PlanUnits::closure(std::vector<UnitId> open, Direction direction,
                                                  std::vector<bool>& seen) const {
  std::vector<UnitId> found;
  while (!open.empty()) {
    const UnitId id = open.back();
    open.pop_back();
    if (seen[id]) continue;
    seen[id] = true;
    found.push_back(id);
    const std::vector<UnitId>& next = units_[id].ties[direction];
    open.insert(open.end(), next.begin(), next.end());
  }
  return found;
}

PlanUnits::UnitId PlanUnits::add_unit(std::string_view resource) {
  const auto [entry, is_new] =
      unit_by_name_.try_emplace(without_instance(resource), static_cast<UnitId>(units_.size()));
  if (is_new) units_.emplace_back();
  return entry->second;
}

void PlanUnits::add_tie(UnitId dependent, UnitId other) {
  units_[dependent].ties[kUp].push_back(other);
  units_[other].ties[kDown].push_back(dependent);
}

void PlanUnits::read_actions() {
  std::unordered_map<std::uint32_t, std::size_t> place_by_id;
  for (std::size_t place = 0; place < places(); ++place) {
    const GraphAction& action = action_at(place);
    place_by_id[action.id] = place;
    const std::optional<UnitId> id =
        action.resource ? add_unit(action.resource->id) : graph_.synapses[place].unit;
    unit_of_action_.push_back(id);
    if (!id) continue;
    units_[*id].actions.push_back(place);
    if (!has_effect(action)) continue;
    units_[*id].has_effect = true;
    if (const auto connection = connection_of(action.node)) add_tie(*id, *connection);
  }
  dependents_.resize(places());
  for (std::size_t place = 0; place < places(); ++place) {
    for (const std::uint32_t input : graph_.synapses[place].inputs) {
      const auto source = place_by_id.find(input);
      if (source != place_by_id.end()) dependents_[source->second].push_back(place);
    }
  }
}

}  // namespace systole::model
