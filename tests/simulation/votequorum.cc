#include "tests/simulation/votequorum.h"

#include <algorithm>
#include <array>
#include <utility>

namespace systole::simulation {
namespace {

/// In the order of the enumerators.
constexpr std::array<std::string_view, 8> kModeNames = {
    "majority",    "two-node",          "two-node-no-wait", "device",
    "tie-breaker", "last-man-standing", "weighted",         "lowered-votes"};

}  // namespace

std::string_view to_string(QuorumMode mode) {
  return kModeNames.at(static_cast<std::size_t>(mode));
}

std::optional<QuorumMode> quorum_mode_named(std::string_view name) {
  const auto* const found = std::find(kModeNames.begin(), kModeNames.end(), name);
  if (found == kModeNames.end()) return std::nullopt;
  return static_cast<QuorumMode>(found - kModeNames.begin());
}

std::uint32_t Votequorum::votes_of(crmd::NodeNumber node) const {
  return mode_ == QuorumMode::kWeighted && node.value() == 1 ? std::max(nodes_ - 1, 2U) : 1;
}

std::uint32_t Votequorum::votes_of(const Partition& partition) const {
  std::uint32_t votes = mode_ == QuorumMode::kDevice && partition == device_voters_ ? 1 : 0;
  for (const crmd::NodeNumber node : partition) votes += votes_of(node);
  return votes;
}

std::uint32_t Votequorum::configured_votes() const {
  return nodes_ - 1 + votes_of(crmd::NodeNumber(1)) + (mode_ == QuorumMode::kDevice ? 1 : 0);
}

bool Votequorum::is_quorate(crmd::NodeNumber node) const {
  const auto found = state_.find(node);
  return found != state_.end() && found->second.quorate;
}

std::uint32_t Votequorum::expected_votes(crmd::NodeNumber node) const {
  const auto found = state_.find(node);
  return found == state_.end() ? configured_votes()
                               : found->second.lowered_votes.value_or(configured_votes());
}

void Votequorum::set_nodes(std::uint32_t nodes) {
  if (std::exchange(nodes_, nodes) == nodes) return;
  for (auto& [node, state] : state_) state.lowered_votes.reset();
}

void Votequorum::unblock(const Partition& partition) {
  if (mode_ != QuorumMode::kTwoNode && mode_ != QuorumMode::kLoweredVotes) return;
  unblocked_ = true;
  for (const crmd::NodeNumber node : partition) {
    state_[node].has_seen_all = true;
    state_[node].lowered_votes = votes_of(partition);
  }
}

void Votequorum::window_passed(const Partition& partition) {
  if (mode_ != QuorumMode::kLastManStanding) return;
  for (const crmd::NodeNumber node : partition) {
    if (is_quorate(node)) state_[node].lowered_votes = std::max(votes_of(partition), 2U);
  }
}

/// The largest partition gets the vote. In a tie it stays where it is, or goes to the lowest id.
void Votequorum::move_device_vote(const std::vector<Partition>& partitions) {
  const auto claim = [&](const Partition& partition) {
    return std::make_tuple(partition.size(), partition == device_voters_,
                           -static_cast<std::int64_t>(partition.front().value()));
  };
  const auto best =
      std::max_element(partitions.begin(), partitions.end(),
                       [&](const Partition& a, const Partition& b) { return claim(a) < claim(b); });
  device_voters_ = device_reachable_ && best != partitions.end() ? *best : Partition();
}

bool Votequorum::has_quorum(const Partition& partition) {
  const std::uint32_t votes = votes_of(partition);
  std::uint32_t expected = votes;
  bool has_seen_all = partition.size() == nodes_;
  // Nodes without quorum adopt the expected votes of a quorate partition that they join.
  const bool had_quorum = std::any_of(partition.begin(), partition.end(),
                                      [&](crmd::NodeNumber node) { return is_quorate(node); });
  for (const crmd::NodeNumber node : partition) {
    if (!had_quorum || is_quorate(node)) expected = std::max(expected, expected_votes(node));
    has_seen_all = has_seen_all || state_[node].has_seen_all;
  }
  for (const crmd::NodeNumber node : partition) {
    state_[node].has_seen_all = has_seen_all;
    state_[node].lowered_votes = expected;
  }
  const bool majority = 2 * votes > expected;
  switch (mode_) {
    case QuorumMode::kTwoNode:
      return has_seen_all;
    case QuorumMode::kTwoNodeNoWait:
      return true;
    case QuorumMode::kTieBreaker:
      return majority || (2 * votes == expected && partition.front().value() == 1);
    case QuorumMode::kLastManStanding:
      return majority && has_seen_all;
    default:
      return majority;
  }
}

void Votequorum::recalculate(const std::vector<Partition>& partitions) {
  move_device_vote(partitions);
  int quorums = 0;
  for (const Partition& partition : partitions) {
    const bool quorate = has_quorum(partition);
    if (quorate && ++quorums > 1) had_two_quorums_ = true;
    for (const crmd::NodeNumber node : partition) {
      state_[node].quorate = quorate;
      // With wait_for_all, a node that loses quorum waits for all nodes again.
      if (!quorate) state_[node].has_seen_all = false;
    }
  }
}

}  // namespace systole::simulation
