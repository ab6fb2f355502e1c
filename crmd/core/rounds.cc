#include "crmd/core/rounds.h"

#include <map>
#include <utility>

#include "crmd/core/attributes/attribute_queue.h"
#include "crmd/core/attributes/node_lifecycle.h"
#include "crmd/core/calls.h"
#include "crmd/core/dispatch.h"
#include "crmd/core/handover.h"
#include "crmd/core/image.h"
#include "crmd/core/ledger_events.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/membership/pending_nodes.h"
#include "crmd/core/membership/roster.h"
#include "crmd/core/node_changes.h"
#include "crmd/core/operations/executor_link.h"
#include "crmd/core/operations/node_reports.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/renumbering.h"
#include "crmd/core/replication/agreement.h"
#include "crmd/core/replication/ancestry.h"
#include "crmd/core/replication/disk.h"
#include "crmd/core/replication/durability.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/redundancy.h"
#include "crmd/core/replication/silence.h"
#include "crmd/core/replication/takeover.h"
#include "crmd/core/replication/usable_cib.h"
#include "crmd/core/reports.h"
#include "crmd/core/transition/coordination.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

/// Whether this node was in a working partition until this round. The nodes that have just left
/// were part of that partition, too.
bool was_working(const ControllerState& state) {
  const Durability& durability = state.storage.durability;
  const bool had_majority = state.replica.quorate && durability.established() &&
                            2 * std::size_t{durability.needed} > state.replica.nodelist.size();
  return had_majority ||
         is_working_partition(state.replica, state.members, state.operations.under_way);
}

void send_summary(ControllerState& state) {
  message::Summary summary;
  summary.round = state.agreement.round;
  summary.valid = state.replica.live;
  summary.name = own_name(state.replica, state.self());
  summary.stamp = state.replica.stamp;
  summary.version = state.replica.document.version();
  summary.digest = replica_digest(state);
  summary.continued = state.replica.continued;
  summary.seniority = seniority_of_coordinator(state.agreement, state.members);
  const auto self = state.members.peers.find(state.self());
  if (self != state.members.peers.end()) summary.own_seniority = self->second.seniority;
  const auto boot = state.members.boots.find(state.self());
  if (boot != state.members.boots.end()) summary.present = state.now.steady - boot->second.since;
  summary.incarnation = state.boot.incarnation;
  summary.feature_set = cib::kFeatureSet;
  summary.capacity = state.boot.capacity;
  summary.has_watchdog = state.boot.watchdog > Milliseconds::zero();
  summary.attributes = state.attributes.table.values_of(node_name(state.replica, state.self()));
  summary.protocol = state.boot.protocol;
  summary.user_digest = user_digest(state.replica.document);
  summary.working = was_working(state);
  summary.roster = state.members.roster;
  offer_handover(state, summary);
  summary.claims = offer_claims(state);
  state.step().multicast(summary);
}

/// Applies what the round has decided and transferred. After an error the controller must exit.
base::Result<void> take_over_replica(ControllerState& state) {
  const Agreement& agreement = state.agreement;
  const bool outdated = agreement.outdated.contains(state.self());
  if (!outdated && !agreement.configuration) {
    adopt_lineage(state.storage_context());
    return {};
  }
  const cib::Document old = state.replica.document.clone();
  if (outdated && agreement.image) {
    OwnReport report = own_report(state.replica, state.operations, state.self());
    if (auto adopted = adopt_image(state, *agreement.image); !adopted) return adopted;
    state.operations.report = std::move(report);
    report_remote_resources(state.operation_context(), old.root());
  }
  if (agreement.configuration) {
    const Stamp& stamp = agreement.summaries.at(agreement.source).stamp;
    if (auto adopted =
            adopt_configuration(state.storage_context(), *agreement.configuration, stamp);
        !adopted)
      return adopted;
  }
  // The other configuration may lack nodes and properties that the coordinator has added here, and
  // the other replica may have members that have joined without quorum and so have no entry.
  if (outdated || agreement.configuration) state.coordination.described = false;
  if (!require_usable_cib(state.replica_context())) return {};
  adopt_lineage(state.storage_context());
  finish_takeover(state.storage_context(), old);
  return {};
}

/// Applies what the summaries say of members and their attributes, and what waited.
void complete_round(ControllerState& state) {
  follow_renumbered_nodes(state);
  finish_round(state.agreement_context());
  if (merge_rosters(state.membership_context())) state.coordination.described = false;
  accept_handovers(state);
  adopt_own_values(state.attribute_context());
  settle_members(state.membership_context());
  pass_reports_on(state);
  merge_claims(state);
  pass_reports_on(state);
  restart_redundancy(state.storage_context());
  begin_generation(state.storage_context(), highest_promise(state.agreement),
                   state.agreement.round_disks);
  send_report(state.operation_context());
  watch_silence(state.agreement_context());
  start_coordination(state.transition_context());
  send_attributes_first(state.attribute_context());
  for (auto& [sender, message] : std::exchange(state.agreement.held, {})) {
    dispatch(state, sender, std::move(message));
  }
  // The held messages may include earlier names, which must not pass for these.
  announce_node_names(state);
  send_waiting_attributes(state.attribute_context());
  // What executors told meanwhile.
  reconcile_operations(state.operation_context());
  answer_unheard(state);
  check_absent_nodes(state.membership_context());
  tell_quorum(state.membership_context(), state.storage.durability.needed);
}

}  // namespace

void handle_view(ControllerState& state, const event::ViewChanged& event) {
  note_departures(state.membership_context(), event);
  pass_reports_on(state);
  note_unheard(state, event);
  for (const NodeNumber node : event.joined) state.delays.forget(node);
  if (!event.joined.empty()) state.ledger.own.saw_join = true;
  pause_coordination(state.transition_context());
  state.attributes.published = false;
  on_view(state.agreement_context(), event);
  if (state.agreement.phase == Agreement::Phase::kAlone) return;
  restart_attribute_queue(state.attribute_context());
  for (const message::Result& result : std::exchange(state.executors.local.unsent, {})) {
    state.step().multicast(result);
  }
}

void handle_sync_begin(ControllerState& state, NodeNumber sender,
                       const message::SyncBegin& message) {
  const bool was_synchronized = state.agreement.synchronized();
  if (!on_sync_begin(state.agreement_context(), sender, message)) return;
  if (was_synchronized) pause_coordination(state.transition_context());
  pass_reports_on(state);
  send_summary(state);
}

void handle_summary(ControllerState& state, NodeNumber sender, message::Summary message) {
  if (!on_summary(state.agreement_context(), sender, std::move(message)) ||
      !decide(state.agreement_context()))
    return;
  const Agreement& agreement = state.agreement;
  if (agreement.authority == state.self() && !agreement.outdated.empty()) {
    state.step().multicast(message::ReplicaImage{agreement.round, encode_image(state)});
  }
  if (agreement.source == state.self() && needs_configuration(agreement)) {
    state.step().multicast(
        message::Configuration{agreement.round, stored_text(state.replica.document)});
  }
  complete_when_transferred(state);
}

void complete_when_transferred(ControllerState& state) {
  if (!missing_senders(state.agreement).empty()) return;
  if (const base::Result<void> done = take_over_replica(state); !done) {
    state.exiting = true;
    state.out.push_back(effect::Exit{effect::After::kRestart,
                                     base::cat("cannot take over the replica of node ",
                                               node_name(state.replica, state.agreement.authority),
                                               ": ", done.error().message)});
    return;
  }
  if (!state.exiting) complete_round(state);
}

}  // namespace systole::crmd
