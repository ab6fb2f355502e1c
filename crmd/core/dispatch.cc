#include "crmd/core/dispatch.h"

#include "crmd/core/attributes/attribute_queue.h"
#include "crmd/core/attributes/attributes.h"
#include "crmd/core/attributes/node_lifecycle.h"
#include "crmd/core/calls.h"
#include "crmd/core/interlock/claims.h"
#include "crmd/core/ledger_events.h"
#include "crmd/core/membership/condemnation.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/membership/node_removal.h"
#include "crmd/core/membership/pending_nodes.h"
#include "crmd/core/node_changes.h"
#include "crmd/core/node_events.h"
#include "crmd/core/operations/deleted_resources.h"
#include "crmd/core/operations/gated_orders.h"
#include "crmd/core/operations/history.h"
#include "crmd/core/operations/kept_services.h"
#include "crmd/core/operations/node_reports.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/operations/resource_requests.h"
#include "crmd/core/operations/shown_claims.h"
#include "crmd/core/replication/agreement.h"
#include "crmd/core/replication/durability.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/replication/redundancy.h"
#include "crmd/core/replication/silence.h"
#include "crmd/core/reports.h"
#include "crmd/core/rounds.h"
#include "crmd/core/transition/coordination.h"
#include "crmd/core/transition/coordinator_watch.h"
#include "crmd/core/transition/fences.h"

namespace systole::crmd {
namespace {

/// Overloads for every kind of message that waits for the agreement.
struct Applier {
  ControllerState& state;
  NodeNumber sender;

  void operator()(const message::Report& m) const { handle_report(state, sender, m); }
  void operator()(const message::CibChange& m) const { on_cib_change(state, sender, m); }
  void operator()(const message::Retired&) const {}
  void operator()(const message::Promised& m) const {
    on_promised(state.storage_context(), sender, m);
  }
  void operator()(const message::Quorum& m) const { handle_quorum(state, sender, m); }
  void operator()(const message::AttributeChanges& m) const {
    apply_attribute_changes(state, sender, m);
  }
  void operator()(const message::AttributeFlush& m) const {
    on_attribute_flush(state.attribute_context(), m);
  }
  void operator()(const message::Execute& m) const {
    on_execute(state.operation_context(), sender, m);
    if (m.operation.task == "delete") show_claims(state.operation_context(), m.operation.resource);
  }
  void operator()(const message::Cancel& m) const {
    on_cancel(state.operation_context(), sender, m);
  }
  void operator()(const message::Leave& m) const { handle_leave(state, sender, m); }
  void operator()(const message::GivenUp& m) const {
    on_given_up(state.membership_context(), sender, m);
    update_ledger(state);
  }
  void operator()(const message::Result& m) const {
    keep_or_release_result(state.operation_context(), sender, m);
    enter_result(state.operation_context(), sender, m);
    const Operation& operation = m.result.operation;
    if (take_receipt(state.membership_context(), sender, m)) {
      on_result(state.operation_context(), sender, m,
                expects_result(state.transition_context(), operation.transition_key));
    } else {
      repeat_overwritten_result(state.operation_context(), sender, m);
    }
    show_claims(state.operation_context(), is_connection(operation) ? "" : operation.resource);
  }
  void operator()(const message::ClaimsSaved& m) const {
    note_saved(state.ledger, m.transition_key, node_name(state.replica, sender));
    execute_saved_orders(state.operation_context());
  }
  void operator()(const message::Unpinned& m) const {
    unpin(state.ledger, {m.machine, m.resource}, m.transition_key);
    show_claims(state.operation_context(), m.resource);
  }
  void operator()(const message::OperationLost& m) const {
    on_operation_lost(state.operation_context(), m);
    show_claims(state.operation_context(), m.operation.resource);
  }
  void operator()(const message::Fenced& m) const { handle_fenced(state, m); }
  void operator()(const message::Condemned& m) const {
    if (on_condemned(state.membership_context(), m))
      shut_down_condemned(state.attribute_context(), m);
  }
  void operator()(const message::Resource& m) const {
    if (const auto asked = on_resource(state.operation_context(), sender, m))
      state.questions[m.token] = {*asked, m.request};
    show_claims(state.operation_context(), m.request.resource);
    if (m.request.task == ResourceRequest::Task::kReleaseClaim)
      show_kept_services(state.operation_context());
  }
  void operator()(const message::ResourceReply& m) const { on_resource_reply(state, m); }
  void operator()(const message::Ping& m) const {
    if (sender == state.self()) note_working_ring(state.transition_context());
    on_ping(state, sender, m);
  }
  void operator()(const message::Pong& m) const { on_pong(state, m); }
  void operator()(const message::ShutdownWish& m) const {
    on_shutdown_wish(state.attribute_context(), sender, m);
  }
  void operator()(const message::RemoveNode& m) const {
    const std::optional<NodeNumber> node = node_named(state.replica, m.name, m.id);
    if (node && !check_claims_of_removed(state, node_name(state.replica, *node))) return;
    const std::optional<std::string> name = on_remove_node(state.membership_context(), m);
    if (!node || !name) return;
    state.attributes.table.erase_node(*name);
    release_claims_of_removed(state.operation_context(), *name);
    update_ledger(state);
  }
  void operator()(const message::NodeNames& m) const { handle_node_names(state, sender, m); }
  void operator()(const message::Pending& m) const {
    for (const NodeNumber node : on_pending(state.membership_context(), sender, m)) {
      state.attributes.table.mark_unwritten(node_name(state.replica, node));
    }
  }
  void operator()(const message::Stored& m) const {
    on_stored(state.storage_context(), sender, m);
    answer_waiting(state.storage_context());
  }
  // Of the agreement itself: handled before.
  void operator()(const message::SyncBegin&) const {}
  void operator()(const message::Summary&) const {}
  void operator()(const message::ReplicaImage&) const {}
  void operator()(const message::Configuration&) const {}
  void operator()(const message::Goodbye&) const {}
};

}  // namespace

void dispatch(ControllerState& state, NodeNumber sender, Message message) {
  if (state.exiting) return;
  if (const auto* begin = std::get_if<message::SyncBegin>(&message)) {
    handle_sync_begin(state, sender, *begin);
    return;
  }
  if (!in_view(state.agreement, sender)) return;
  note_word(state.transition_context(), sender, message);
  if (is_sign_of_life(message)) {
    on_sign_of_life(state.agreement_context(), sender,
                    reporting_members(state.agreement, state.members));
  } else if (auto* summary = std::get_if<message::Summary>(&message)) {
    handle_summary(state, sender, std::move(*summary));
  } else if (const auto* goodbye = std::get_if<message::Goodbye>(&message)) {
    handle_goodbye(state, sender, *goodbye);
  } else if (const auto* image = std::get_if<message::ReplicaImage>(&message)) {
    if (on_replica_image(state.agreement_context(), sender, *image))
      complete_when_transferred(state);
  } else if (const auto* configuration = std::get_if<message::Configuration>(&message)) {
    if (on_configuration(state.agreement_context(), sender, *configuration))
      complete_when_transferred(state);
  } else {
    const bool own_attributes =
        sender == state.self() && std::holds_alternative<message::AttributeChanges>(message);
    if (!hold(state.agreement_context(), sender, message))
      std::visit(Applier{state, sender}, message);
    if (own_attributes) on_own_attributes_delivered(state.attribute_context());
  }
  pass_reports_on(state);
}

}  // namespace systole::crmd
