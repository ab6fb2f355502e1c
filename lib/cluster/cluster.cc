#include "lib/cluster/cluster.h"

#include <algorithm>

namespace systole::cluster {

bool expected_votes_allow_split(const Quorum& quorum, const std::vector<ConfiguredNode>& nodes) {
  // The nodes that left lost quorum, and cannot regain it before they have seen all nodes.
  if (quorum.last_man_standing && quorum.wait_for_all) return false;
  std::uint64_t total = quorum.device_votes;
  std::uint64_t present = 0;
  for (const ConfiguredNode& node : nodes) {
    total += node.votes;
    if (std::ranges::binary_search(quorum.members, node.number)) present += node.votes;
  }
  return quorum.expected_votes < total && 2 * present <= total;
}

}  // namespace systole::cluster
