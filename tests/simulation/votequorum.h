#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "crmd/core/wire/types.h"

namespace systole::simulation {

/// The quorum options of votequorum(5) and corosync-qdevice(8).
enum class QuorumMode : std::uint8_t {
  kMajority,
  kTwoNode,          ///< two_node, which implies wait_for_all; operators may unblock a node
  kTwoNodeNoWait,    ///< two_node with wait_for_all turned off
  kDevice,           ///< a quorum device with one vote and the ffsplit algorithm
  kTieBreaker,       ///< auto_tie_breaker for the lowest node id
  kLastManStanding,  ///< with wait_for_all, as votequorum(5) recommends
  kWeighted,         ///< node 1 has more votes than any other
  kLoweredVotes,     ///< a majority, but operators may lower the expected votes
};

std::string_view to_string(QuorumMode mode);
std::optional<QuorumMode> quorum_mode_named(std::string_view name);

/// Decides which partitions have quorum.
class Votequorum {
 public:
  using Partition = std::vector<crmd::NodeNumber>;  ///< ascending

  Votequorum(QuorumMode mode, std::uint32_t nodes) : mode_(mode), nodes_(nodes) {}

  /// Corosync has started on `node`, without any memory of earlier memberships.
  void restart(crmd::NodeNumber node) { state_.erase(node); }

  /// Takes the current partitions of all running nodes.
  void recalculate(const std::vector<Partition>& partitions);

  /// The following take effect at the next recalculate().
  void set_device_reachable(bool reachable) { device_reachable_ = reachable; }
  /// Corosync has reloaded a node list of this length, which sets the expected votes.
  void set_nodes(std::uint32_t nodes);
  /// What `pcs quorum unblock` does. Has no effect in modes without operators.
  void unblock(const Partition& partition);
  /// The partition has been stable for last_man_standing_window.
  void window_passed(const Partition& partition);

  /// Whether an operator has ever lowered the expected votes.
  bool was_unblocked() const { return unblocked_; }
  /// Whether two partitions have ever had quorum at the same time.
  bool had_two_quorums() const { return had_two_quorums_; }
  bool is_quorate(crmd::NodeNumber node) const;
  std::uint32_t expected_votes(crmd::NodeNumber node) const;
  std::uint32_t votes_of(crmd::NodeNumber node) const;

 private:
  struct NodeState {
    bool has_seen_all = false;
    std::optional<std::uint32_t> lowered_votes;
    bool quorate = false;
  };

  std::uint32_t votes_of(const Partition& partition) const;
  std::uint32_t configured_votes() const;
  void move_device_vote(const std::vector<Partition>& partitions);
  bool has_quorum(const Partition& partition);

  QuorumMode mode_;
  std::uint32_t nodes_;
  std::map<crmd::NodeNumber, NodeState> state_;
  bool unblocked_ = false;
  bool had_two_quorums_ = false;
  bool device_reachable_ = true;
  Partition device_voters_;  ///< the partition that has the device's vote
};

}  // namespace systole::simulation
