#include "crmd/core/operations/old_levels/absent_nodes.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include "crmd/core/membership/node_entries.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/replication/agreement.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::crmd {
namespace {

/// Each view with quorum promises more than all its members have, so the promises order the views.
/// They can be equal for two views if these shared only a node without a controller.
bool may_know_more(const OperationContext& state, const Peer& own, const Peer& adopted) {
  const Agreement& agreement = state.agreement;
  const Stamp& ours = agreement.summaries.at(state.self()).stamp;
  const Stamp& theirs = agreement.summaries.at(agreement.authority).stamp;
  const std::uint64_t newest = std::max(theirs.promised, theirs.generation);
  if (ours.promised <= ours.generation || ours.promised < newest) return false;
  return ours.promised > newest || own.incarnation != adopted.incarnation;
}

/// A probe that is under way may still find the resource.
bool is_not_known_as_stopped(xml::Element record) {
  for (const xml::Element entry : record.children("lrm_rsc_op")) {
    if (is_pending(entry)) return true;
  }
  return may_be_running(record);
}

void doubt_old_records(const OperationContext& state, NodeNumber node, xml::Element old_records) {
  const xml::Document status = xml::Document::create("status");
  xml::Element lrm = append_node_state(state.replica, status.root(), node).append("lrm");
  lrm.set_attribute("id", node_id(node));
  const xml::Element doubts = lrm.append("lrm_resources");
  for (const xml::Element record : old_records.children("lrm_resource")) {
    if (!is_not_known_as_stopped(record)) continue;
    const xml::Element adopted = recorded_resource(state.replica, node_id(node), record.id());
    if (adopted && may_be_running(adopted)) continue;
    // A doubt counts only in a record without results.
    if (adopted && quotable(record.id())) {
      request_deletion(state,
                       base::cat(node_state_path(node), "/lrm/lrm_resources/lrm_resource[@id='",
                                 record.id(), "']"));
    }
    append_doubt(doubts, record);
  }
  if (doubts.first_child()) request_status_change(state, status);
}

}  // namespace

void report_absent_nodes(const OperationContext& state, xml::Element old_cib,
                         const std::map<NodeNumber, Peer>& old_peers) {
  if (has_interlock(state.agreement)) return;
  const xml::Element old_status = old_cib.first_child("status");
  if (!old_status) return;
  for (const auto& [node, peer] : state.members.peers) {
    const bool is_down = peer.state == Peer::State::kLeft || peer.state == Peer::State::kFenced;
    const auto own = old_peers.find(node);
    if (!is_down || own == old_peers.end() || in_view(state.agreement, node)) continue;
    if (!may_know_more(state, own->second, peer)) continue;
    const xml::Element entry = old_status.first_child("node_state", node_id(node));
    const xml::Element history = entry ? entry.first_child("lrm") : entry;
    const xml::Element records = history ? history.first_child("lrm_resources") : history;
    if (records) doubt_old_records(state, node, records);
  }
}

}  // namespace systole::crmd
