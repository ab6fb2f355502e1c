#include "crmd/core/transition/repeated_fencings.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

constexpr int kMostUnconfirmedFencings = 3;
constexpr Milliseconds kRepeatPause = std::chrono::minutes(5);

/// Whether the node has been lost since its last fencing. The members' states are kept outside the
/// CIB, so they are right even if the status cannot be written.
bool was_lost_again(const TransitionContext& state, const std::string& target,
                    const UnconfirmedFencing& last) {
  const std::optional<NodeNumber> node = node_number(state.replica, target);
  if (!node) {
    return remote_incarnation(state.operations, target) != last.remote_incarnation &&
           state.replica.document.version() != last.version;
  }
  const auto peer = state.members.peers.find(*node);
  // A fencing that the group has accepted leaves an entry, until the node is removed or another
  // partition's state wins.
  if (peer == state.members.peers.end()) return true;
  return peer->second.state == Peer::State::kLost || peer->second.state == Peer::State::kOverdue;
}

/// The status has the last fencing of this remote node, so a new demand has another cause.
bool is_recorded_as_fenced(const Replica& replica, const std::string& target) {
  if (node_number(replica, target)) return false;
  const xml::Element entry = node_state(replica, target);
  return entry && entry.attribute_or("node_fenced", "0") != "0";
}

/// Without quorum a plan does not fence absent nodes, whatever the status says of them.
bool plans_could_fence(const TransitionContext& state, const std::string& target) {
  const std::optional<NodeNumber> node = node_number(state.replica, target);
  return state.replica.quorate || (node && in_view(state.agreement, *node));
}

bool fences_node(const model::TransitionGraph& graph, const std::string& target) {
  return std::ranges::any_of(graph.synapses, [&](const auto& synapse) {
    const model::GraphAction& action = synapse.action;
    return action.kind == model::GraphActionKind::kFence && action.node == target &&
           attribute_of(action, "CRM_meta_stonith_action") != "on";
  });
}

}  // namespace

void note_fencing_succeeded(const TransitionContext& state, const std::string& target) {
  UnconfirmedFencing& last = state.coordination.unconfirmed_fencings[target];
  last = {.count = last.count + 1,
          .last_plan = state.coordination.plans,
          .next_try = state.now.steady,
          .remote_incarnation = remote_incarnation(state.operations, target),
          .version = state.replica.document.version()};
}

void note_fencing_accepted(const TransitionContext& state, const std::string& target) {
  const auto last = state.coordination.unconfirmed_fencings.find(target);
  if (last == state.coordination.unconfirmed_fencings.end()) return;
  last->second.next_try = state.now.steady + kRepeatPause;
  // A timer that is already armed fires before the new time, so another one is needed.
  last->second.reported = false;
}

void note_fencing_void(const TransitionContext& state, const std::string& target) {
  // The reboot of a cluster node changes the members itself, so that could go on for ever.
  if (node_number(state.replica, target)) return;
  const auto last = state.coordination.unconfirmed_fencings.find(target);
  if (last != state.coordination.unconfirmed_fencings.end() && last->second.count > 0)
    --last->second.count;
}

void note_planned_fencings(const TransitionContext& state, const model::TransitionGraph& graph) {
  std::erase_if(state.coordination.unconfirmed_fencings, [&](const auto& entry) {
    return state.coordination.plans > entry.second.last_plan &&
           plans_could_fence(state, entry.first) && !fences_node(graph, entry.first);
  });
}

bool withholds_fencing(const TransitionContext& state, const std::string& target) {
  Coordination& coordination = state.coordination;
  const auto found = coordination.unconfirmed_fencings.find(target);
  if (found == coordination.unconfirmed_fencings.end()) return false;
  UnconfirmedFencing& last = found->second;
  if (was_lost_again(state, target, last)) {
    coordination.unconfirmed_fencings.erase(found);
    return false;
  }
  const bool exhausted = last.count >= kMostUnconfirmedFencings;
  const bool due =
      last.next_try <= state.now.steady || is_recorded_as_fenced(state.replica, target);
  if (!exhausted && due) return false;
  if (std::exchange(last.reported, true)) return true;
  state.log(
      base::LogLevel::kCritical,
      base::cat("node ", target, " was fenced, but the cluster status still demands its fencing; ",
                exhausted ? "not fencing it again" : "waiting 5 minutes before fencing it again",
                ". Look for earlier errors about the status"));
  if (!exhausted) {
    state.out.push_back(effect::ArmTimer{{TimerId::Kind::kFence, coordination.next_fence++},
                                         last.next_try - state.now.steady});
  }
  return true;
}

}  // namespace systole::crmd
