#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tests/unit/crmd/core/group.h"

/// Steps that tests of joining and leaving nodes have in common.
namespace systole::crmd::scenes {

/// Whether the node's configuration has the property that Group::option() sets.
inline bool has_option(Group& group, std::uint32_t node, const std::string& name) {
  return group.cib(node).find(base::cat("\"o-", name, "\"")) != std::string::npos;
}

/// The given members see the others leave Corosync.
inline void lose(Group& group, const std::vector<std::uint32_t>& members,
                 const std::vector<std::uint32_t>& lost, bool quorate = true) {
  std::vector<event::Departure> left;
  left.reserve(lost.size());
  for (const std::uint32_t node : lost) {
    left.push_back({NodeNumber(node), event::LeaveReason::kNodeDown});
  }
  group.view(members, {}, left, quorate);
}

/// Tells `node` which nodes Corosync has, with quorum.
inline void tell_corosync_members(Group& group, std::uint32_t node,
                                  const std::vector<std::uint32_t>& members) {
  event::QuorumChanged quorum{.quorate = true, .members = {}, .expected_votes = 0};
  for (const std::uint32_t member : members) quorum.members.emplace_back(member);
  group.handle(node, quorum);
}

/// The coordinator `by` learns that `target`, which has left the group, was fenced.
inline void fence(Group& group, std::uint32_t by, std::uint32_t target) {
  group.pass(std::chrono::minutes(2));
  group.handle(by, event::FenceObserved{base::cat("node", target), "reboot", true, "operator"});
}

/// The multicast messages of one kind that a node has sent since the last clear().
template <typename Kind>
std::vector<Kind> sent(const Group& group, std::uint32_t node) {
  std::vector<Kind> found;
  for (const effect::Multicast& multicast : group.effects<effect::Multicast>(node)) {
    const base::Result<Message> message = decode(multicast.bytes);
    if (const auto* kind = message ? std::get_if<Kind>(&*message) : nullptr) found.push_back(*kind);
  }
  return found;
}

}  // namespace systole::crmd::scenes
