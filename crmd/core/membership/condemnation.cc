#include "crmd/core/membership/condemnation.h"

#include "crmd/core/replication/node_names.h"
#include "lib/base/strings.h"
#include "lib/cib/properties.h"

namespace systole::crmd {
namespace {

/// Where a device says that the node is dead, the others wait for its end a little longer only.
constexpr Milliseconds kTimeToLeave = std::chrono::seconds(10);
/// A person's word is not acted upon before the node is gone: there is time for a good end.
constexpr Milliseconds kTimeToLeaveByHand = std::chrono::seconds(60);

void reset(const MembershipContext& state, std::string reason) {
  state.exiting = true;
  state.out.push_back(effect::Exit{effect::After::kReset, std::move(reason)});
}

/// A device's word is acted upon sooner than a person's.
bool says_more(const Peer& peer, bool by_hand) {
  return !peer.condemned || (peer.condemned_by_hand && !by_hand);
}

}  // namespace

bool on_condemned(const MembershipContext& state, const message::Condemned& message) {
  const std::optional<NodeNumber> node = node_number(state.replica, message.target);
  if (!node) return false;
  const auto known = state.members.peers.find(*node);
  if (known == state.members.peers.end()) return false;
  Peer& peer = known->second;
  const bool meant = peer.state == Peer::State::kMember && peer.incarnation == message.incarnation;
  if (!meant || !says_more(peer, message.by_hand)) return false;
  peer.condemned = true;
  peer.condemned_by_hand = message.by_hand;
  state.log(base::LogLevel::kCritical,
            base::cat("node ", message.target, " is still running although ",
                      message.by_hand ? "an administrator" : "a fence device",
                      " reported it as fenced; shutting down cluster services on that node"));
  return true;
}

void watch_own_condemnation(const MembershipContext& state) {
  if (state.exiting || !state.agreement.synchronized()) return;
  const auto self = state.members.peers.find(state.self());
  if (self == state.members.peers.end() || !self->second.condemned) {
    // Another partition's replica has won, which knows nothing of it.
    if (state.shutdown.time_to_leave)
      state.out.push_back(effect::CancelTimer{{TimerId::Kind::kReset, 0}});
    state.shutdown.time_to_leave.reset();
    return;
  }
  if (base::equal_ignoring_case(cib::property_text(state.replica.document.root(), "fence-reaction"),
                                "panic")) {
    reset(state, "this node was reported as fenced, and fence-reaction is set to panic");
    return;
  }
  const Milliseconds time = self->second.condemned_by_hand ? kTimeToLeaveByHand : kTimeToLeave;
  if (state.shutdown.time_to_leave && *state.shutdown.time_to_leave <= time) return;
  state.shutdown.time_to_leave = time;
  state.out.push_back(effect::ArmTimer{{TimerId::Kind::kReset, 0}, time});
}

void on_reset_timer(const MembershipContext& state) {
  if (!state.shutdown.time_to_leave) return;
  reset(state, "this node was reported as fenced and could not stop its resources in time");
}

}  // namespace systole::crmd
