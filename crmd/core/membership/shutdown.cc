#include "crmd/core/membership/shutdown.h"

#include "crmd/core/replication/change.h"

namespace systole::crmd {
namespace {

constexpr TimerId kShutdownTimer{TimerId::Kind::kShutdown, 0};

}  // namespace

void on_shutdown_request(const MembershipContext& state, const event::ShutdownRequested& request) {
  if (!request.remote.empty()) {
    state.multicast(message::ShutdownWish{state.now, request.remote});
    return;
  }
  if (state.shutdown.wished) return;
  state.shutdown.wished = true;
  if (state.agreement.phase == Agreement::Phase::kAlone) {
    state.exiting = true;
    state.out.push_back(
        effect::Exit{effect::After::kEnd, "shut down before it joined the cluster"});
    return;
  }
  state.multicast(message::ShutdownWish{state.now, {}});
  const Milliseconds time = property_duration(state.replica, "shutdown-escalation");
  if (time > Milliseconds::zero()) state.out.push_back(effect::ArmTimer{kShutdownTimer, time});
}

void on_shutdown_overdue(const MembershipContext& state, bool operations_go_on) {
  if (!fencing_enabled(state.replica) || operations_go_on) {
    state.out.push_back(effect::ArmTimer{kShutdownTimer, kStandstill});
    return;
  }
  // sbd would take the end of the daemons for a good one and disarm the watchdog, on which the
  // others count before they start what still runs here.
  const bool guarded = state.boot.watchdog > Milliseconds::zero();
  state.exiting = true;
  state.out.push_back(effect::Exit{guarded ? effect::After::kReset : effect::After::kStayDown,
                                   "the shutdown did not finish within shutdown-escalation; "
                                   "resources may still be active on this node"});
}

bool has_leave_order(xml::Element cib, NodeNumber node) {
  const xml::Element status = cib.first_child("status");
  if (!status) return false;
  const xml::Element entry = status.first_child("node_state", std::to_string(node.value()));
  // A node that left or was fenced earlier is expected down as well, but is not a member.
  return entry && entry.attribute("expected") == "down" && entry.attribute("join") == "member";
}

}  // namespace systole::crmd
