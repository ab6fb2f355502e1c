#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "policy/view/view.h"

namespace systole::crmd::facts {

struct NodeTurn {
  std::string node;
  std::chrono::milliseconds begins{};  ///< after the split
};

/// When each of two nodes would fence the other if they lost contact and kept their service
/// networks, the winner first. Empty if `length` is zero, fencing is off, or the cluster does not
/// consist of two online nodes. The fencers decide alike, in fencing::read_standing().
std::vector<NodeTurn> predict_turns(const policy::view::View& view,
                                    std::chrono::milliseconds length);

/// Adds to the planned fencing of a lost node, one of two, why it may not begin at once.
void explain_turns(policy::view::View& view);

}  // namespace systole::crmd::facts
