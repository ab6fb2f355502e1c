#include "lib/cluster/cluster.h"

#include <algorithm>

namespace systole::cluster {

bool expected_votes_allow_split(const Quorum& quorum, const std::vector<ConfiguredNode>& nodes) {
  std::uint64_t total = quorum.device_votes;
  std::uint64_t present = 0;
  for (const ConfiguredNode& node : nodes) {
    total += node.votes;
    if (std::ranges::binary_search(quorum.members, node.number)) present += node.votes;
  }
  if (quorum.last_man_standing) {
    // The absent nodes may have lowered their expected votes, which is invisible here. Even with
    // wait_for_all, a node can leave their quorate partition and bring its quorum to this one.
    const std::uint64_t smallest_quorum = quorum.auto_tie_breaker ? 1 : 2;
    return !quorum.wait_for_all || total - present >= smallest_quorum;
  }
  // Until Corosync has seen all votes, it may expect one less and still demand the same quorum.
  return quorum.expected_votes / 2 < total / 2 && 2 * present <= total;
}

}  // namespace systole::cluster
