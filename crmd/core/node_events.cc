#include "crmd/core/node_events.h"

#include <algorithm>
#include <optional>
#include <string>

#include "crmd/core/attributes/attributes.h"
#include "crmd/core/attributes/node_lifecycle.h"
#include "crmd/core/interlock/members.h"
#include "crmd/core/ledger_events.h"
#include "crmd/core/membership/member_states.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/membership/node_entries.h"
#include "crmd/core/membership/pending_nodes.h"
#include "crmd/core/membership/watchdog.h"
#include "crmd/core/operations/executor_link.h"
#include "crmd/core/operations/failed_connections.h"
#include "crmd/core/operations/gated_orders.h"
#include "crmd/core/operations/history.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/node_reports.h"
#include "crmd/core/operations/offline_records.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/operations/shown_claims.h"
#include "crmd/core/operations/track_records.h"
#include "crmd/core/replication/ancestry.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/durability.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/replication/recording.h"
#include "crmd/core/reports.h"
#include "crmd/core/transition/coordination.h"
#include "crmd/core/transition/fences.h"
#include "crmd/core/transition/repeated_fencings.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

/// An entry may name a node that is no longer in the nodelist, so that the group has no number for
/// it. Without a state of its own, every plan would wait for its fencing again.
void record_unlisted_node(ControllerState& state, const std::string& name) {
  if (coordinator_of(state.agreement, state.members) != state.self()) return;
  for (const xml::Element entry : node_entries(state.replica)) {
    // The id of a remote node is its name, also if its entry lacks the type.
    if (is_remote_entry(entry) || entry.id() == name || entry.attribute("uname") != name) continue;
    const bool id_is_taken = std::ranges::any_of(
        state.replica.names, [&](const auto& known) { return node_id(known.first) == entry.id(); });
    const xml::Document status = xml::Document::create("status");
    xml::Element node = status.root().append("node_state");
    node.set_attribute("id", id_is_taken ? name : entry.id());
    node.set_attribute("uname", name);
    node.set_attribute("in_ccm", "false");
    node.set_attribute("crmd", "offline");
    node.set_attribute("join", "down");
    node.set_attribute("expected", "down");
    return request_status_change(state.membership_context(), status);
  }
}

/// False when the fencing did not hit the boot of its target that the group knows.
bool record_fencing(ControllerState& state, const message::Fenced& message) {
  const bool awaited = awaits_fencing(state.coordination, message);
  const std::optional<NodeNumber> node = node_number(state.replica, message.target);
  if (!node) {
    if (!node_state(state.replica, message.target)) record_unlisted_node(state, message.target);
    return remote_node_fenced(state.operation_context(), message, awaited);
  }
  if (!mark_fenced(state.membership_context(), *node, message)) return false;
  if (state.exiting) return true;
  const Cause cause = awaited ? Cause::kExpected : Cause::kOutside;
  reprobe_disturbed(state.operation_context());
  clear_history(state.operation_context(), *node, cause);
  clear_attributes(state.attribute_context(), *node, cause);
  show_members(state.membership_context(), cause);
  pass_reports_on(state);
  // A partition that waits for a pending node fences the absent ones, but runs nothing yet.
  if (!shows_pending_nodes(state.replica, state.members))
    note_fencing(state.storage_context(), message.now);
  renew_generation(state.storage_context());
  return true;
}

}  // namespace

void handle_report(ControllerState& state, NodeNumber sender, const message::Report& message) {
  const std::optional<Rejoin> rejoin =
      accept_report(state.membership_context(), sender, message.incarnation);
  if (!rejoin) return;
  using Kind = history::NodeChange::Kind;
  if (rejoin->booted) record_unseen_boot(state.membership_context(), sender, Kind::kLost);
  apply_report(state.operation_context(), sender, message, *rejoin);
  forget_seen_fencing(state.observations, node_name(state.replica, sender));
  if (rejoin->booted) record_unseen_boot(state.membership_context(), sender, Kind::kJoined);
  show_members(state.membership_context());
  pass_reports_on(state);
  write_attributes_of(state.attribute_context(), node_name(state.replica, sender));
  show_claims(state.operation_context());
  note_working_resources(state.operation_context());
  if (sender == state.self()) finish_own_report(state.operation_context());
  need_plan(state.transition_context(), Urgency::kHard);
}

void handle_fenced(ControllerState& state, const message::Fenced& message) {
  forget_seen_fencing(state.observations, message.target);
  bool counts = true;
  if (message.succeeded && message.action == "on") {
    record_unfencing(state.attribute_context(), message);
  } else if (message.succeeded && is_void_fencing(state.ledger, message.target, message.stamp)) {
    state.step().log(base::LogLevel::kNotice,
                     base::cat("the fencing of ", message.target,
                               " does not count, because the members have changed meanwhile"));
    note_fencing_void(state.transition_context(), message.target);
    counts = false;
  } else if (message.succeeded) {
    effect::Record record = fenced_record(state.replica, message);
    counts = record_fencing(state, message);
    if (counts) state.out.push_back(std::move(record));
    if (counts && !state.exiting) {
      note_fencing(state.ledger, message.target, message.stamp);
      update_ledger(state);
      tell_ended_pins(state.operation_context());
    }
  }
  pass_reports_on(state);
  fencing_told(state.transition_context(), message, counts);
}

void handle_leave(ControllerState& state, NodeNumber sender, const message::Leave& message) {
  const auto peer = state.members.peers.find(message.target);
  const bool is_valid = message.round == state.agreement.round &&
                        coordinator_of(state.agreement, state.members) == sender &&
                        peer != state.members.peers.end();
  // A shutdown does not stop unmanaged resources, and they are started elsewhere once the node is
  // gone and its fencing counts.
  if (is_valid && peer->second.condemned && may_run_services(state.replica, message.target)) {
    if (message.target == state.self()) {
      state.exiting = true;
      state.out.push_back(effect::Exit{
          effect::After::kReset,
          "this node was reported as fenced and still runs resources that are not managed"});
      return;
    }
    // The group waits until the node has left Corosync, not only until its controller has ended.
    return;
  }
  if (is_valid && !peer->second.condemned && postpones_leave(state, message.target)) return;
  if (is_valid && message.target == state.self()) {
    // sbd stops watching after a clean shutdown, and a node that is cut off cannot tell the others.
    if (may_be_counted_as_reset(state.membership_context()) && keeps_own_services(state)) {
      state.exiting = true;
      state.out.push_back(effect::Exit{effect::After::kReset,
                                       "this node has lost quorum and still runs resources that "
                                       "are not managed; the other nodes count on its watchdog"});
      return;
    }
    forget_own_failed_connections(state.operation_context());
    send_goodbye(state);
  }
  on_leave_order(state.membership_context(), sender, message);
}

bool may_run_services(const Replica& replica, NodeNumber node) {
  const xml::Element resources = recorded_resources(replica, node_id(node));
  if (!resources) return false;
  for (const xml::Element resource : resources.children("lrm_resource")) {
    if (resource.attribute("class") != "stonith" && may_be_running(resource)) return true;
  }
  return false;
}

void handle_quorum(ControllerState& state, NodeNumber sender, const message::Quorum& message) {
  const bool known =
      message.quorate == state.replica.quorate && message.disks == state.storage.durability.needed;
  if (coordinator_of(state.agreement, state.members) != sender || known) return;
  state.replica.quorate = message.quorate;
  if (message.quorate) {
    begin_generation(state.storage_context(), state.storage.durability.generation, message.disks);
  } else {
    end_generation(state.storage_context(), message.disks);
  }
  show_members(state.membership_context());
  update_ledger(state);
  // It may have changed again since this was sent.
  tell_quorum(state.membership_context(), state.storage.durability.needed);
}

}  // namespace systole::crmd
