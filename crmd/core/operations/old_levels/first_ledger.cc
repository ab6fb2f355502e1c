#include "crmd/core/operations/old_levels/first_ledger.h"

#include "crmd/core/membership/membership.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/offline_records.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"

namespace systole::crmd {
namespace {

bool was_last_promoted(xml::Element record) {
  const xml::Element last = record.first_child("lrm_rsc_op", std::string(record.id()) + "_last_0");
  return last && (last.attribute("operation") == "promote" || last.attribute("rc-code") == "8");
}

void add_recorded_services(const OperationContext& state, const std::string& id,
                           interlock::Row& row) {
  const xml::Element records = recorded_resources(state.replica, id);
  if (!records) return;
  const auto running = state.operations.running.find(id);
  for (const xml::Element record : records.children("lrm_resource")) {
    if (!may_outlast_manager(record)) continue;
    const std::string resource(record.id());
    interlock::Claim& claim = row.claims[resource];
    if (claim.level == interlock::Level::kNone) {
      claim.level =
          was_last_promoted(record) ? interlock::Level::kPromoted : interlock::Level::kActive;
      claim.unsure = true;
      claim.service.agent = {std::string(record.attribute_or("class", "")),
                             std::string(record.attribute_or("provider", "")),
                             std::string(record.attribute_or("type", ""))};
      if (running != state.operations.running.end() && running->second.contains(resource)) {
        claim.service.parameters = running->second.at(resource);
      }
    }
    const bool is_settled =
        is_recorded_as_active(record) && claim.proofs.empty() && !claim.departing;
    if (row.state == interlock::Row::State::kPresent && is_settled) claim.right = claim.level;
  }
}

}  // namespace

interlock::Rows seed_ledger(const OperationContext& state,
                            std::map<std::string, interlock::Offer>& offers) {
  using RowState = interlock::Row::State;
  interlock::Rows rows;
  for (const auto& [node, peer] : state.members.peers) {
    const std::string name = node_name(state.replica, node);
    if (const auto offer = offers.find(name); offer != offers.end()) {
      // A copy knows nothing of what was done at the lower level.
      offer->second.copy.reset();
      if (offer->second.row && peer.state == Peer::State::kMember) {
        add_recorded_services(state, node_id(node), *offer->second.row);
      }
    } else if (peer.state != Peer::State::kLost) {
      rows[name].state = is_gone_without_goodbye(peer) ? RowState::kSilent : RowState::kDown;
      add_recorded_services(state, node_id(node), rows[name]);
    }
  }
  // A node that is no longer in the nodelist has no peer, and may have been confirmed as down.
  if (const xml::Element status = state.replica.document.root().first_child("status")) {
    for (const xml::Element entry : status.children("node_state")) {
      const std::string name(entry.attribute_or("uname", ""));
      const bool is_down =
          entry.attribute("in_ccm") == "false" && entry.attribute("expected") == "down";
      if (is_down && !node_number(state.replica, name)) rows[name].state = RowState::kDown;
    }
  }
  state.ledger.own.copy.reset();
  for (const std::string& name : remote_nodes(state.replica)) {
    if (!state.ledger.rules.remotes.contains(name)) continue;
    rows[name].state = RowState::kRemote;
    add_recorded_services(state, name, rows[name]);
  }
  return rows;
}

}  // namespace systole::crmd
