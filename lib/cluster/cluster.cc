#include "lib/cluster/cluster.h"

#include <algorithm>

namespace systole::cluster {

bool expected_votes_allow_split(const Quorum& quorum, const std::vector<ConfiguredNode>& nodes) {
  // With wait_for_all, the nodes that left cannot regain quorum before they have seen all nodes.
  // Without it, the absent nodes may have lowered their expected votes, which is invisible here.
  if (quorum.last_man_standing) return !quorum.wait_for_all;
  std::uint64_t total = quorum.device_votes;
  std::uint64_t present = 0;
  for (const ConfiguredNode& node : nodes) {
    total += node.votes;
    if (std::ranges::binary_search(quorum.members, node.number)) present += node.votes;
  }
  return quorum.expected_votes < total && 2 * present <= total;
}

}  // namespace systole::cluster
