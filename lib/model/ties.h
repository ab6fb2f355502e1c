#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "lib/model/text.h"

namespace systole::model {

/// Which resources depend on which, whether or not a plan has actions for them (decision 0032).
///
/// A unit is a top-level resource with everything in it: a primitive, a group, a clone or a bundle.
/// Some units stand for no resource; they join two sets without a tie for each pair.
struct Ties {
  using UnitId = std::uint32_t;
  using Names = std::vector<std::pair<Text, UnitId>>;

  struct Unit {
    /// By an order or a colocation, or because it runs in a container or on a remote node.
    std::vector<UnitId> depends_on;
    /// So many of them, at the end, are only the connections of remote nodes on which it runs.
    std::size_t remote_ties = 0;
    /// Changes with the order constraints that the unit follows.
    std::uint64_t orders_digest = 0;
    bool uses_capacity = false;  ///< the placement strategy counts its utilization
  };

  std::vector<Unit> units;
  /// By configured id, without the number of an instance. Deleted resources are not listed.
  Names primitives;
  Names remote_nodes;        ///< by node name: the unit of the node's connection
  std::vector<Text> active;  ///< the primitives that run somewhere, by configured id
  /// By node name: the healthy units that the plan takes off a node which has no room left for
  /// them.
  Names displaced;
  /// The starts that the plan knows to be in flight, as the executor's name of the resource and the
  /// node. It treats such a resource as running.
  std::vector<std::pair<Text, Text>> starting;
};

}  // namespace systole::model
