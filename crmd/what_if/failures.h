#pragma once

#include <cstddef>
#include <set>
#include <vector>

#include "crmd/what_if/baseline.h"

namespace systole::crmd::what_if {

/// Up to this number of nodes, every partition is tried. Six nodes have 202 partitions.
inline constexpr std::size_t kMostNodesForAllPartitions = 5;

/// The ways in which `nodes` can split. Beyond kMostNodesForAllPartitions these are the isolation
/// of each node, and the split into the first and the second half.
std::vector<std::vector<NodeNames>> partitions_of(const NodeNames& nodes);

/// The failures of the given kinds that can happen to the cluster, ordered by kind.
std::vector<Failure> list_failures(const Baseline& baseline, const std::set<FailureKind>& kinds);

}  // namespace systole::crmd::what_if
