#include "crmd/core/handover.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "crmd/core/membership/membership.h"
#include "crmd/core/membership/roster.h"
#include "crmd/core/membership/shutdown.h"
#include "crmd/core/node_events.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/wire/codec.h"
#include "lib/base/strings.h"
#include "lib/model/scalars.h"
#include "lib/xml/document.h"
#include "lib/xml/write.h"

namespace systole::crmd {
namespace {

constexpr std::uint32_t kHandoverFormat = 1;
constexpr std::string_view kTicketState = "ticket_state";

struct HandoverRecord {
  std::string incarnation;
  std::uint64_t ring = 0;
  message::Handover content;
};

template <typename Codec>
void code_handover(Codec& codec, HandoverRecord& v) {
  codec(v.incarnation, v.ring, v.content.tickets, v.content.ticket_holders, v.content.stopped);
}

xml::Element tickets_of(const Replica& replica) {
  const xml::Element status = replica.document.root().first_child("status");
  return status ? status.first_child("tickets") : xml::Element();
}

bool has_ticket(const Replica& replica, std::string_view id) {
  const xml::Element tickets = tickets_of(replica);
  return tickets && tickets.first_child(kTicketState, id);
}

/// Removes from the text of a `tickets` element the tickets for which `is_void` holds.
template <typename Predicate>
void remove_tickets(std::string& text, const Predicate& is_void) {
  if (text.empty()) return;
  const base::Result<xml::Document> tickets = xml::Document::parse(std::exchange(text, {}));
  if (!tickets) return;
  const xml::Document kept = xml::Document::create("tickets");
  for (const xml::Element ticket : tickets->root().children(kTicketState)) {
    if (!is_void(ticket)) kept.root().append_copy(ticket);
  }
  if (kept.root().first_child()) text = kept.compact();
}

/// Higher for a state that lets more run.
int ticket_rank(xml::Element ticket) {
  if (!ticket) return 0;
  if (!model::is_true(ticket.attribute_or("granted", "false"))) return 1;
  return model::is_true(ticket.attribute_or("standby", "false")) ? 2 : 3;
}

/// The tickets of all members that offer some. Nothing if a node that may have seen a later change
/// is not among those members.
std::vector<xml::Document> offered_tickets(const Agreement& agreement) {
  std::vector<xml::Document> offers;
  const auto offers_tickets = [&](NodeNumber node) {
    const auto summary = agreement.summaries.find(node);
    return summary != agreement.summaries.end() && !summary->second.handover.tickets.empty();
  };
  for (const auto& [node, summary] : agreement.summaries) {
    if (!offers_tickets(node)) continue;
    base::Result<xml::Document> tickets = xml::Document::parse(summary.handover.tickets);
    if (!tickets || !std::ranges::all_of(summary.handover.ticket_holders, offers_tickets))
      return {};
    offers.push_back(std::move(tickets).value());
  }
  return offers;
}

void restore_tickets(ControllerState& state) {
  const std::vector<xml::Document> offers = offered_tickets(state.agreement);
  // A cluster that has acted on the loss of a ticket does not get it back.
  if (offers.empty() || state.operations.under_way) return;
  const xml::Document status = xml::Document::create("status");
  xml::Element restored = status.root().append("tickets");
  for (const xml::Element first : offers.front().root().children(kTicketState)) {
    // The offers differ if the controllers died while a change was being delivered.
    xml::Element weakest = first;
    for (const xml::Document& offer : offers) {
      const xml::Element other = offer.root().first_child(kTicketState, first.id());
      if (ticket_rank(other) < ticket_rank(weakest)) weakest = other;
    }
    if (!weakest || has_ticket(state.replica, first.id())) continue;
    restored.append_copy(weakest);
    state.step().log(base::LogLevel::kNotice,
                     base::cat("restored ticket ", first.id(), " from the previous controllers"));
  }
  if (restored.first_child()) modify_status(state.replica_context(), status, Cause::kOutside);
}

void restore_stopped_node(ControllerState& state, NodeNumber node, const std::string& name) {
  if (state.members.peers.contains(node)) return;
  // A controller that runs there and says nothing has not stopped.
  if (std::ranges::binary_search(state.agreement.group, node)) return;
  const auto known = state.replica.names.find(node);
  const bool same_node = known != state.replica.names.end() ? known->second == name
                                                            : !node_number(state.replica, name);
  if (!same_node) return;
  set_name(state.replica, node, name);
  Peer& peer = state.members.peers[node];
  peer.state = Peer::State::kLeft;
  peer.leaving = true;
}

/// The nodes that cannot start services until this node, which is leaving, starts again. There are
/// none unless it is the last to leave: only then does every other node have to wait for it, or
/// fence it, before it starts anything.
std::map<NodeNumber, std::string> nodes_that_stay_stopped(const ControllerState& state) {
  if (!state.replica.quorate || state.quorum.ring == 0) return {};
  if (!unseen_nodes(state.replica, state.members).empty()) return {};
  const bool erased = fencing_erases_record(state);
  const bool pending_is_fenced =
      property_duration(state.replica, "node-pending-timeout") > Milliseconds::zero();
  if (pending_is_fenced && !erased) return {};
  std::map<NodeNumber, std::string> nodes;
  for (const auto& [node, peer] : state.members.peers) {
    if (node == state.self()) continue;
    const bool down = peer.state == Peer::State::kLeft || peer.state == Peer::State::kFenced ||
                      (peer.state == Peer::State::kMember && peer.leaving);
    if (!down) return {};
    // A member of Corosync would see this node as pending; any other node would fence it.
    if (!erased && !state.quorum.members.contains(node)) continue;
    // The history of a node that was stopped in maintenance mode is not in the record.
    if (may_run_services(state.replica, node) || !state.replica.names.contains(node)) continue;
    const auto row = state.ledger.rows.find(node_name(state.replica, node));
    if (row == state.ledger.rows.end() || !row->second.claims.empty()) continue;
    nodes[node] = node_name(state.replica, node);
  }
  return nodes;
}

/// Whether a stopped node could have started services only after ending this boot. The copy of the
/// ledger survives a clean stop only where a fencing would erase it (rule 14 of the interlock).
bool had_to_fence_this_node(const ControllerState& state, const std::string& node) {
  const std::optional<interlock::Copy>& copy = state.ledger.own.copy;
  return copy && copy->rows.contains(node) && copy->rows.at(node).claims.empty() &&
         fencing_enabled(state.replica) && property_is_true(state.replica, "startup-fencing");
}

bool have_all_others_stayed_stopped(const ControllerState& state) {
  const auto& stopped = state.handover.inherited.stopped;
  return !stopped.empty() && state.agreement.group.size() == 1 &&
         std::ranges::all_of(state.replica.nodelist, [&](const ConfiguredNode& node) {
           const auto found = stopped.find(node.number);
           return node.number == state.self() ||
                  (found != stopped.end() && had_to_fence_this_node(state, found->second));
         });
}

/// A node holds the tickets from the moment at which it could be sent the status, until a group
/// with quorum has continued without it.
void follow_ticket_holders(ControllerState& state) {
  std::set<NodeNumber>& holders = state.handover.ticket_holders;
  const Agreement& agreement = state.agreement;
  if (agreement.synchronized() && state.replica.quorate) {
    if (std::ranges::equal(holders, agreement.view)) return;
    holders.clear();
  }
  holders.insert(agreement.view.begin(), agreement.view.end());
}

std::string current_record(const ControllerState& state) {
  HandoverRecord record;
  const xml::Element tickets = tickets_of(state.replica);
  if (state.exiting && has_leave_order(state.replica.document.root(), state.self())) {
    record.ring = state.quorum.ring;
    record.content.stopped = nodes_that_stay_stopped(state);
  } else if (state.replica.live && tickets && tickets.first_child()) {
    record.content.tickets = xml::to_string(tickets);
    record.content.ticket_holders = state.handover.ticket_holders;
  }
  if (record.content.tickets.empty() && record.content.stopped.empty()) return {};
  record.incarnation = state.boot.incarnation;
  Encoder encoder;
  std::uint32_t format = kHandoverFormat;
  encoder(format);
  code_handover(encoder, record);
  return encoder.take();
}

}  // namespace

bool fencing_erases_record(const ControllerState& state) {
  return state.boot.watchdog == Milliseconds::zero() &&
         !state.attributes.table.attributes().contains("#node-unfenced");
}

void load_handover(ControllerState& state, std::string_view record) {
  if (record.empty()) return;
  Decoder decoder(record);
  std::uint32_t format = 0;
  HandoverRecord loaded;
  decoder(format);
  code_handover(decoder, loaded);
  if (format != kHandoverFormat || !decoder.at_end()) {
    state.step().log(base::LogLevel::kWarning,
                     "the handover record of the previous controller is damaged or has an unknown "
                     "format, ignoring");
    return;
  }
  if (loaded.incarnation != state.boot.incarnation) return;
  // While the cluster manager was stopped, another site may have been given the tickets.
  if (!state.boot.respawned) loaded.content.tickets.clear();
  state.handover.inherited = std::move(loaded.content);
  state.handover.inherited_ring = loaded.ring;
}

void offer_handover(const ControllerState& state, message::Summary& summary) {
  summary.handover = state.handover.inherited;
  // In another ring, the stopped nodes may have had a partition of their own in between.
  if (state.quorum.ring != state.handover.inherited_ring) {
    std::erase_if(summary.handover.stopped,
                  [&](const auto& node) { return !had_to_fence_this_node(state, node.second); });
  }
  // Booth writes when its lease ends, and cannot revoke a ticket while no controller answers.
  remove_tickets(summary.handover.tickets, [&](xml::Element ticket) {
    const std::int64_t expires =
        base::parse_integer<std::int64_t>(ticket.attribute_or("expires", "")).value_or(0);
    return expires > 0 && expires <= wall_seconds(state.now);
  });
}

void accept_handovers(ControllerState& state) {
  state.handover.resumes_alone = have_all_others_stayed_stopped(state);
  state.handover.inherited.stopped.clear();
  restore_tickets(state);
  for (const auto& [member, summary] : state.agreement.summaries) {
    for (const auto& [node, name] : summary.handover.stopped) {
      restore_stopped_node(state, node, name);
    }
  }
}

void update_handover(ControllerState& state) {
  if (state.agreement.synchronized()) {
    // Whatever the group says of a ticket is newer than what this node has inherited.
    remove_tickets(state.handover.inherited.tickets, [&](xml::Element ticket) {
      return state.operations.under_way || has_ticket(state.replica, ticket.id());
    });
  }
  follow_ticket_holders(state);
  std::string record = current_record(state);
  if (record == state.handover.written) return;
  state.handover.written = record;
  state.out.insert(state.out.begin(), effect::Handover{std::move(record)});
}

}  // namespace systole::crmd
