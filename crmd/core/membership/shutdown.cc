#include "crmd/core/membership/shutdown.h"

#include "crmd/core/attributes/attributes.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/transition/coordination.h"

namespace systole::crmd {
namespace {

constexpr TimerId kShutdownTimer{TimerId::Kind::kShutdown, 0};
constexpr Milliseconds kDefaultEscalation = std::chrono::minutes(20);
/// After so long without an operation, none follows from the last one.
constexpr Milliseconds kStandstill = std::chrono::seconds(10);

/// A database that is given an hour to stop is not to be fenced in the middle of that.
bool operations_go_on(const ControllerState& state) {
  if (!state.replica.in_flight.empty()) return true;
  const Milliseconds pause = kStandstill + property_duration(state, "transition-delay", {});
  return state.last_operation_end && state.now.steady - *state.last_operation_end < pause;
}

}  // namespace

void on_shutdown_request(ControllerState& state, const event::ShutdownRequested& request) {
  if (!request.remote.empty()) {
    state.multicast(message::ShutdownWish{state.now, request.remote});
    return;
  }
  if (state.shutdown_wished) return;
  state.shutdown_wished = true;
  if (state.agreement.phase == Agreement::Phase::kAlone) {
    state.exiting = true;
    state.out.push_back(
        effect::Exit{effect::After::kEnd, "shut down before it joined the cluster"});
    return;
  }
  state.multicast(message::ShutdownWish{state.now, {}});
  const Milliseconds time = property_duration(state, "shutdown-escalation", kDefaultEscalation);
  if (time > Milliseconds::zero()) state.out.push_back(effect::ArmTimer{kShutdownTimer, time});
}

void on_shutdown_wish(ControllerState& state, NodeNumber sender,
                      const message::ShutdownWish& message) {
  const std::string node = message.remote.empty() ? node_name(state, sender) : message.remote;
  set_attribute(state, node, "shutdown", std::to_string(wall_seconds(message.now)));
}

void on_shutdown_overdue(ControllerState& state) {
  if (!fencing_enabled(state) || operations_go_on(state)) {
    state.out.push_back(effect::ArmTimer{kShutdownTimer, kStandstill});
    return;
  }
  // sbd would take the end of the daemons for a good one and disarm the watchdog, on which the
  // others count before they start what still runs here.
  const bool guarded = state.boot.watchdog > Milliseconds::zero();
  state.exiting = true;
  state.out.push_back(effect::Exit{
      guarded ? effect::After::kReset : effect::After::kStayDown,
      "the shutdown has not ended within shutdown-escalation; resources may still run here"});
}

bool has_leave_order(xml::Element cib, NodeNumber node) {
  const xml::Element status = cib.first_child("status");
  if (!status) return false;
  const xml::Element entry = status.first_child("node_state", std::to_string(node.value()));
  // A node that left or was fenced earlier is expected down as well, but is not a member.
  return entry && entry.attribute("expected") == "down" && entry.attribute("join") == "member";
}

}  // namespace systole::crmd
