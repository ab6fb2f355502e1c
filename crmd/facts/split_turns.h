#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "crmd/facts/fence_routes.h"
#include "policy/view/view.h"

namespace systole::crmd::facts {

/// Who wins a split. The order of the nodes comes from the fencer's own functions
/// (fencing/core/turns.h).

struct NodeTurn {
  std::string node;
  std::chrono::milliseconds begins{};  ///< after the split
};

/// For a predicted state, which has no CIB for fencing::read_contenders().
std::vector<fencing::Contender> contenders_in(const policy::view::View& view);

/// When each of two nodes would fence the other if they lost contact and kept their service
/// networks, the winner first. A node that cannot fence is left out. Empty unless they take turns.
std::vector<NodeTurn> predict_turns(const std::vector<fencing::Contender>& nodes,
                                    const FenceRoutes& fencing);

/// Which of two online nodes would survive, by the turns or by the quorum device. Without
/// `corosync`, two_node is assumed. Absent if something else decides.
std::optional<std::string> split_winner(const std::vector<fencing::Contender>& nodes,
                                        const FenceRoutes& fencing,
                                        const std::optional<corosync_conf::Settings>& corosync);

/// Whether there is a quorum device that nobody has told which side to prefer.
bool votes_for_lowest_id(const corosync_conf::Settings& corosync);

}  // namespace systole::crmd::facts
