#include "crmd/core/ledger_events.h"

#include <algorithm>
#include <utility>

#include "crmd/core/attributes/attributes.h"
#include "crmd/core/handover.h"
#include "crmd/core/interlock/members.h"
#include "crmd/core/interlock/store.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/membership/node_entries.h"
#include "crmd/core/operations/deleted_resources.h"
#include "crmd/core/operations/failed_stops.h"
#include "crmd/core/operations/gated_orders.h"
#include "crmd/core/operations/kept_services.h"
#include "crmd/core/operations/maintenance_end.h"
#include "crmd/core/operations/offline_records.h"
#include "crmd/core/operations/shown_claims.h"
#include "crmd/core/operations/track_records.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/cib/transaction.h"

namespace systole::crmd {
namespace {

interlock::Rules configured_rules(const ControllerState& state) {
  return interlock::read_rules(state.replica.document.root().first_child("configuration"));
}

interlock::Roll roll_of(const ControllerState& state) {
  const interlock::Rules& rules = state.ledger.rules;
  interlock::Roll roll;
  roll.quorate = state.replica.quorate;
  for (const xml::Element entry : node_entries(state.replica)) {
    const std::string name =
        known_spelling(state.replica, std::string(entry.attribute_or("uname", "")));
    const bool only_votes = rules.voters.contains(std::string(entry.attribute_or("uname", "")));
    const bool is_member =
        !is_remote_entry(entry) && entry.attribute("type") != "ping" && !only_votes;
    if (rules.startup_fencing && is_member && !name.empty() && !rules.remotes.contains(name)) {
      roll.nodes.insert(name);
    }
  }
  for (const auto& [node, peer] : state.members.peers) {
    if (!state.replica.names.contains(node) ||
        (!is_in_group(peer) && !is_gone_without_goodbye(peer)))
      continue;
    const std::string name = node_name(state.replica, node);
    roll.nodes.insert(name);
    if (!is_in_group(peer) && peer.state != Peer::State::kLost) roll.silent.insert(name);
  }
  return roll;
}

xml::Element state_of_named(const Replica& replica, const std::string& name) {
  const xml::Element status = replica.document.root().first_child("status");
  if (!status) return {};
  for (const xml::Element entry : status.children("node_state")) {
    if (entry.attribute("uname") == name) return entry;
  }
  return {};
}

/// A lost node is fenced. Any other counts as never seen: it is fenced too, or awaited while it is
/// a member of Corosync.
void stop_showing_as_down(ControllerState& state, const std::string& name) {
  const xml::Element entry = state_of_named(state.replica, name);
  if (!entry || entry.attribute("in_ccm") != "false" || entry.attribute("expected") == "member")
    return;
  const std::optional<NodeNumber> node = node_number(state.replica, name);
  const auto peer = node ? state.members.peers.find(*node) : state.members.peers.end();
  const bool is_peer = peer != state.members.peers.end();
  if (is_peer && peer->second.state == Peer::State::kGrace) return;
  state.step().log(
      base::LogLevel::kWarning,
      base::cat("node ", name, " may have run services since it was last known to be down"));
  if (is_peer && is_gone_without_goodbye(peer->second)) {
    const xml::Document status = xml::Document::create("status");
    xml::Element lost = append_node_state(state.replica, status.root(), peer->first);
    lost.set_attribute("join", "member");
    lost.set_attribute("expected", "member");
    return modify_status(state.replica_context(), status, Cause::kOutside);
  }
  if (is_peer) state.members.peers.erase(peer);
  state.members.pending_told = false;
  state.attributes.table.erase_node(name);
  state.coordination.unconfirmed_fencings.erase(name);
  if (quotable(entry.id()))
    delete_path(state.replica_context(), node_state_path(entry.id()), Cause::kOutside);
}

/// The nodes that cannot have started anything since the last node left; see handover.h.
interlock::Rows handed_over_rows(const Agreement& agreement) {
  interlock::Rows rows;
  for (const auto& [member, summary] : agreement.summaries) {
    for (const auto& [node, name] : summary.handover.stopped) {
      if (!std::ranges::binary_search(agreement.group, node))
        rows[name].state = interlock::Row::State::kDown;
    }
  }
  return rows;
}

}  // namespace

std::string offer_claims(ControllerState& state) {
  std::set<std::string> members;
  for (const NodeNumber node : state.agreement.view) {
    // The nodelist is ahead of the replica if nodes were renumbered.
    const std::string listed = known_spelling(state.replica, configured_name(state.replica, node));
    const bool is_known = state.ledger.rows.contains(listed) || !state.replica.names.contains(node);
    members.insert(is_known ? listed : node_name(state.replica, node));
  }
  state.executors.unsaved.clear();
  return encode_offer(make_offer(state.ledger, members));
}

void merge_claims(ControllerState& state) {
  const Agreement& agreement = state.agreement;
  interlock::Ledger& ledger = state.ledger;
  ledger.rules = configured_rules(state);
  state.operations.probe_pauses.clear();
  state.operations.postponed_leaves.clear();
  const std::string self = node_name(state.replica, state.self());
  std::map<std::string, interlock::Offer> offers;
  for (const auto& [node, summary] : agreement.summaries) {
    offers[node_name(state.replica, node)] = interlock::decode_offer(summary.claims);
  }
  ledger.own.name = self;
  merge_offers(ledger, offers, handed_over_rows(agreement),
               base::cat(agreement.round.process, ".", agreement.round.count));
  update_ledger(state);
  note_working_resources(state.operation_context());
}

void update_ledger(ControllerState& state, bool configuration_changed) {
  interlock::Ledger& ledger = state.ledger;
  if (state.exiting) return;
  if (configuration_changed) {
    const interlock::Rules before = ledger.rules;
    follow_rules(ledger, configured_rules(state));
    note_deleted_resources(state.operation_context(), before);
    retry_edited_resources(state.operation_context(), before);
    probe_after_maintenance(state.operation_context(), maintenance_in(before));
  }
  if (!ledger.active) return;
  follow_roll(ledger, roll_of(state));
  if (ledger.quorate && ledger.rules.enforced && ledger.rules.unconfigured.needs_fencing) {
    for (const std::string& name : unknown_nodes(ledger)) stop_showing_as_down(state, name);
  }
  show_claims(state.operation_context());
  show_kept_services(state.operation_context());
}

void apply_attribute_changes(ControllerState& state, NodeNumber sender,
                             const message::AttributeChanges& message) {
  const OperationContext context = state.operation_context();
  Maintenance ended{{}, nodes_in_transient_maintenance(context)};
  on_attribute_changes(context, sender, message);
  for (const std::string& node : nodes_in_transient_maintenance(context)) ended.nodes.erase(node);
  if (ended.nodes.empty() || !keeps_track_records(context)) return;
  probe_after_maintenance(context, ended);
  show_claims(context);
}

bool keeps_own_services(const ControllerState& state) {
  const interlock::Ledger& ledger = state.ledger;
  const auto may_run = [](const auto& entry) {
    return entry.second.level != interlock::Level::kNone;
  };
  return keeps_services(state.replica.document.root(), state.self()) ||
         (ledger.active && std::ranges::any_of(ledger.rows.at(ledger.own.name).claims, may_run));
}

bool postpones_leave(ControllerState& state, NodeNumber node) {
  if (!state.ledger.active) return false;
  if (has_unprobed_claims(state.operation_context(), node) &&
      state.operations.postponed_leaves.insert(node).second) {
    state.step().report(report::PlanNeeded{Urgency::kHard});
    return true;
  }
  // The last node has to hear the goodbyes of the others. Their departure causes another plan.
  return coordinator_of(state.agreement, state.members) == node &&
         std::ranges::any_of(state.members.peers, [&](const auto& entry) {
           return entry.first != node && entry.second.leaving &&
                  is_reachable(state.ledger, node_name(state.replica, entry.first));
         });
}

void send_goodbye(ControllerState& state) {
  if (!state.ledger.active) return;
  if (const auto row = say_goodbye(state.ledger, fencing_erases_record(state))) {
    state.step().multicast(message::Goodbye{encode_row(*row)});
  }
}

void handle_goodbye(ControllerState& state, NodeNumber sender, const message::Goodbye& message) {
  std::optional<interlock::Row> row = interlock::decode_row(message.row);
  if (!row) return;
  note_goodbye(state.ledger, node_name(state.replica, sender), *std::move(row));
  if (!state.agreement.synchronized()) return;
  update_ledger(state);
  execute_saved_orders(state.operation_context());
}

base::Result<void> check_claims_of_removed(const ControllerState& state, const std::string& node) {
  const interlock::Ledger& ledger = state.ledger;
  const auto row = ledger.rows.find(node);
  if (row == ledger.rows.end() || row->second.state != interlock::Row::State::kDown) return {};
  for (const auto& [id, claim] : row->second.claims) {
    if (claim.deleted || !ledger.rules.of(id).needs_fencing || !ledger.rules.enforced) continue;
    return {base::Errc::kBusy,
            base::cat(id, " may still run on node ", node,
                      ". If the node is off, run: systole cluster unblock --confirm ", node)};
  }
  return {};
}

base::Result<void> check_claims_of_deleted(const ControllerState& state,
                                           const cib::Request& request) {
  const bool deletes = request.operation == cib::Operation::kDelete ||
                       request.operation == cib::Operation::kDeleteAlt ||
                       cib::is_transaction(request);
  if (!deletes) return {};
  for (const xml::Element entry : node_entries(state.replica)) {
    base::Result<void> removable =
        check_claims_of_removed(state, std::string(entry.attribute_or("uname", "")));
    if (removable) continue;
    cib::Document trial = state.replica.document.clone();
    if (trial.apply(request).changed && !xml::find(trial.root(), "node", entry.id()))
      return removable;
  }
  return {};
}

void save_claims(ControllerState& state) {
  std::vector<effect::SaveClaims> writes = take_changes(state.ledger, state.boot.incarnation);
  state.out.insert(state.out.begin(), std::make_move_iterator(writes.begin()),
                   std::make_move_iterator(writes.end()));
}

}  // namespace systole::crmd
