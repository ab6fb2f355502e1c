#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "crmd/prediction/components.h"
#include "policy/plan.h"

namespace systole::crmd::what_if {

/// What the plan of the settled cluster says about which resources can affect which. Threads share
/// it and only read it.
class Slicer {
 public:
  /// Nothing if the cluster has a feature that lets any resource affect any other, or has work
  /// left. `settled` must outlive the result.
  static std::optional<Slicer> create(const model::Snapshot& settled);

 private:
  friend class Slice;
  /// A top-level resource, and the load that its placement has added to each node.
  struct Turn {
    model::Text resource;
    std::vector<int> added;
  };

  Slicer(policy::Plan plan, std::vector<Turn> turns, const std::vector<policy::RscId>& swayed);

  policy::Plan plan_;
  std::vector<Turn> turns_;
  prediction::Components components_;
  /// By component: every slice has it, because it has a fence device or follows the nodes' loads.
  std::vector<bool> always_;
};

/// The part of the cluster that the failure of one resource can change. Plans for it are those for
/// the whole cluster without the other resources, which all stay where they are.
class Slice {
 public:
  Slice(const Slicer& slicer, std::string_view resource);

  bool has(std::string_view resource) const;
  /// The settled cluster with only these resources.
  model::Snapshot snapshot() const;

  /// Plans for snapshot() or a later state of it, with the other resources' load on the nodes.
  policy::Plan plan(const model::Snapshot& state);
  /// Whether a plan has changed a node, or otherwise reached beyond the slice. All are then void.
  bool has_leaked() const { return has_leaked_; }
  /// Whether the other resources' load may have decided a placement.
  bool was_swayed() const { return was_swayed_; }

 private:
  const Slicer& slicer_;
  std::vector<bool> included_;  ///< by component
  bool has_leaked_ = false;
  bool was_swayed_ = false;
};

}  // namespace systole::crmd::what_if
