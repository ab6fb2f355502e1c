#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "lib/model/graph.h"

namespace systole::model {

inline constexpr std::string_view kFenceTask = "stonith";

/// The configured id of a resource that may have the number of an instance.
std::string_view without_instance(std::string_view resource);

/// Whether the task leaves every resource where it is, in the role that it has.
bool only_observes(std::string_view task);

bool is_probe(const GraphAction& action);

/// Whether the action changes a resource, or depends on a correct idea of its state.
bool has_effect(const GraphAction& action);

/// Whether the action starts, promotes or migrates a resource on or to `node`, or does so on a
/// remote node that is reached through it, or connects to it.
bool brings_service_to(const GraphAction& action, std::string_view node);

/// An index of a plan by units: the top-level resources, with their actions and their ties.
/// A *place* is the index of a synapse in the graph.
class PlanUnits {
 public:
  using UnitId = Ties::UnitId;
  using Names = std::unordered_map<std::string_view, UnitId>;

  /// Towards what a unit depends on, and towards what depends on it.
  enum Direction : std::uint8_t { kUp, kDown };

  struct Unit {
    std::array<std::vector<UnitId>, 2> ties;  ///< by direction
    std::vector<std::size_t> actions;         ///< places
    bool uses_capacity = false;
    bool has_effect = false;
  };

  /// A resource of the graph or of `other_resources` that is not configured gets a unit of its own.
  /// The graph and the names must outlive the index.
  PlanUnits(const TransitionGraph& graph, const std::vector<std::string_view>& other_resources);

  const TransitionGraph& graph() const { return graph_; }
  std::size_t places() const { return graph_.synapses.size(); }
  const GraphAction& action_at(std::size_t place) const { return graph_.synapses[place].action; }
  std::optional<UnitId> unit_at(std::size_t place) const { return unit_of_action_[place]; }
  /// The places of the actions that have the action at `place` as an input.
  const std::vector<std::size_t>& dependents(std::size_t place) const { return dependents_[place]; }

  std::size_t size() const { return units_.size(); }
  const Unit& unit(UnitId id) const { return units_[id]; }
  bool is_configured(UnitId id) const { return id < graph_.ties.units.size(); }
  /// The units by the configured ids of their primitives.
  const Names& names() const { return unit_by_name_; }
  /// `resource` must be one that the constructor has seen.
  UnitId unit_named(std::string_view resource) const;
  /// The unit that holds the connection, if `node` is a remote node.
  std::optional<UnitId> connection_of(std::string_view node) const;

  /// The units in `open` and all that ties lead to from them, except those that were seen before.
  std::vector<UnitId> closure(std::vector<UnitId> open, Direction direction,
                              std::vector<bool>& seen) const;

 private:
  UnitId add_unit(std::string_view resource);
  void add_tie(UnitId dependent, UnitId other);
  void read_actions();

  const TransitionGraph& graph_;
  std::vector<Unit> units_;
  Names unit_by_name_;
  Names connections_;                                  ///< by node name
  std::vector<std::optional<UnitId>> unit_of_action_;  ///< by place
  std::vector<std::vector<std::size_t>> dependents_;   ///< by place
};

}  // namespace systole::model
