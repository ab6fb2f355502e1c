#pragma once

#include <cstddef>
#include <optional>
#include <unordered_map>
#include <vector>

#include "policy/status/status.h"

namespace systole::crmd::prediction {

/// The resources of a cluster, in sets that no constraint or container connects with each other.
class Components {
 public:
  using Id = std::size_t;

  explicit Components(const policy::Status& status);

  /// By the id of a configured resource or of one of its instances.
  std::optional<Id> of_resource(model::Text id) const;
  /// By the position in Snapshot::constraints. Nothing for one that names no resource.
  std::optional<Id> of_constraint(std::size_t position) const { return constraints_[position]; }
  /// Each id is less than this.
  std::size_t id_limit() const { return leaders_.size(); }
  /// `whole`, the snapshot of the status, with only the components that `included` marks.
  model::Snapshot part_of(const model::Snapshot& whole, const std::vector<bool>& included) const;

 private:
  Id leader_of(Id id) const;
  void join(Id a, Id b) { leaders_[leader_of(a)] = leader_of(b); }
  std::optional<Id> join_names(const policy::Status& status, const std::vector<model::Text>& names);

  /// A union-find forest over the positions in Snapshot::resources; flat after construction.
  std::vector<Id> leaders_;
  std::unordered_map<model::Text, Id> by_name_;
  std::vector<std::optional<Id>> constraints_;
};

/// Whether a rule or colocation may read a fail count or a promotion score. The failure of one
/// resource can then move another, which no constraint connects with it.
bool reads_attributes_of_resources(const model::Snapshot& snapshot);

}  // namespace systole::crmd::prediction
