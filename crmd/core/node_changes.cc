#include "crmd/core/node_changes.h"

#include <algorithm>

#include "crmd/core/membership/naming.h"
#include "crmd/core/membership/node_entries.h"
#include "crmd/core/membership/roster.h"
#include "crmd/core/transition/description.h"
#include "lib/cib/transaction.h"

namespace systole::crmd {
namespace {

/// Stands in Coordination::sent until the names are delivered.
constexpr const char* kNodeNamesKey = "node-names";

}  // namespace

NodeChanges::NodeChanges(ControllerState& state, NodeNumber sender,
                         const message::CibChange& message, const cib::Request& request)
    : message_(message), request_(request) {
  const bool deletes = request.operation == cib::Operation::kDelete ||
                       request.operation == cib::Operation::kDeleteAlt ||
                       cib::is_transaction(request);
  if (deletes && message.request.client != "crmd") with_entry_ = nodes_with_entry(state.replica);
  if (!is_description(message)) return;
  // The description goes by id, and would give the attributes of one node to another.
  correct_node_entries(state.membership_context(), request.origin.node, message.now);
  add_described_nodes(state.membership_context(), request.input);
  if (sender == state.self()) description_delivered(state.transition_context());
}

void NodeChanges::finish(ControllerState& state, const cib::Outcome& outcome) const {
  if (!outcome.changed || !outcome.configuration_changed) return;
  correct_node_entries(state.membership_context(), request_.origin.node, message_.now);
  note_deleted_entries(state.membership_context(), with_entry_);
  // A node that stays on the roster gets its entry back, so that it is fenced.
  if (!state.replica.quorate &&
      !std::ranges::includes(nodes_with_entry(state.replica), with_entry_)) {
    state.coordination.described = false;
  }
  update_roster(state.membership_context());
}

void announce_node_names(ControllerState& state) {
  if (tell_node_names(state.membership_context())) state.coordination.sent.insert(kNodeNamesKey);
}

void handle_node_names(ControllerState& state, NodeNumber sender,
                       const message::NodeNames& message) {
  on_node_names(state.membership_context(), sender, message);
  if (sender == state.self()) state.coordination.sent.erase(kNodeNamesKey);
}

}  // namespace systole::crmd
