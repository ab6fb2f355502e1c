#include "crmd/core/replication/agreement.h"

#include <algorithm>
#include <limits>
#include <tuple>

#include "crmd/core/attributes/attribute_queue.h"
#include "crmd/core/calls.h"
#include "crmd/core/dispatch.h"
#include "crmd/core/image.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/operations/executor_link.h"
#include "crmd/core/replication/ancestry.h"
#include "crmd/core/replication/bootstrap.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/disk.h"
#include "crmd/core/replication/durability.h"
#include "crmd/core/replication/negotiation.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/replication/redundancy.h"
#include "crmd/core/replication/silence.h"
#include "crmd/core/replication/takeover.h"
#include "crmd/core/transition/coordination.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

using Phase = Agreement::Phase;

/// votequorum has this long to say the same as CPG.
constexpr Milliseconds kRoundBound = std::chrono::seconds(5);

std::vector<NodeNumber> without(std::vector<NodeNumber> members,
                                const std::set<NodeNumber>& silent) {
  std::erase_if(members, [&](NodeNumber node) { return silent.contains(node); });
  return members;
}

/// In the view before this one, as far as its members are in this replica.
std::uint64_t seniority_of_coordinator(const ControllerState& state) {
  std::uint64_t best = std::numeric_limits<std::uint64_t>::max();
  for (const auto& [node, peer] : state.replica.peers) {
    const bool member = peer.state == Peer::State::kMember || peer.state == Peer::State::kReporting;
    if (member && in_view(state, node)) best = std::min(best, peer.seniority);
  }
  return best;
}

void send_summary(ControllerState& state) {
  message::Summary summary;
  summary.round = state.agreement.round;
  summary.valid = state.live;
  summary.name = own_name(state);
  summary.stamp = state.stamp;
  summary.version = state.replica.document.version();
  summary.digest = replica_digest(state);
  summary.continued = state.replica.continued;
  summary.seniority = seniority_of_coordinator(state);
  const auto self = state.replica.peers.find(state.self());
  if (self != state.replica.peers.end()) summary.own_seniority = self->second.seniority;
  const auto boot = state.boots.find(state.self());
  if (boot != state.boots.end()) summary.present = state.now.steady - boot->second.since;
  summary.incarnation = state.boot.incarnation;
  summary.feature_set = cib::kFeatureSet;
  summary.capacity = state.boot.capacity;
  summary.has_watchdog = state.boot.watchdog > Milliseconds::zero();
  summary.attributes = state.replica.attributes.values_of(node_name(state, state.self()));
  summary.protocol = state.boot.protocol;
  summary.user_digest = user_digest(state.replica.document);
  summary.working = is_working_partition(state);
  state.multicast(summary);
}

/// What cannot be delivered as it was meant after the members changed is sent again, except orders
/// of a coordinator, which belong to their view.
bool worth_resending(const Message& message) {
  return !std::holds_alternative<message::Execute>(message) &&
         !std::holds_alternative<message::Cancel>(message) &&
         !std::holds_alternative<message::Leave>(message) &&
         !std::holds_alternative<message::GivenUp>(message) &&
         !std::holds_alternative<message::Quorum>(message) &&
         !std::holds_alternative<message::Durable>(message) &&
         !std::holds_alternative<message::Promised>(message) &&
         !std::holds_alternative<message::Stored>(message) &&
         !std::holds_alternative<message::Pending>(message) &&
         !std::holds_alternative<message::Report>(message);
}

void send_held_again(ControllerState& state) {
  for (const auto& [sender, message] : state.agreement.held) {
    if (sender == state.self() && worth_resending(message)) state.multicast(message);
  }
  state.agreement.held.clear();
}

/// Applies what the summaries say of members and their attributes, and what waited.
void complete(ControllerState& state) {
  Agreement& agreement = state.agreement;
  agreement.phase = Phase::kDone;
  // Where votequorum still counts who went down, it may do so for good: they can be back without
  // their controllers.
  if (state.quorum.stale.empty()) {
    state.out.push_back(effect::CancelTimer{{TimerId::Kind::kSync, 0}});
  }
  state.live = true;
  take_own_names(state);
  state.replica.quorate = agreement.round_quorate;
  std::uint64_t promise = 0;
  for (const auto& [node, summary] : agreement.summaries) {
    promise = std::max({promise, summary.stamp.promised, summary.stamp.generation});
  }
  agreement.pending_told = false;
  settle_members(state);
  restart_redundancy(state);
  begin_generation(state, promise, agreement.round_disks);
  send_report(state);
  watch_silence(state);
  start_coordination(state);
  tell_node_names(state);
  std::vector<std::pair<NodeNumber, Message>> held;
  held.swap(agreement.held);
  for (auto& [sender, message] : held) dispatch(state, sender, std::move(message));
  send_waiting_attributes(state);
  // What executors told meanwhile.
  reconcile_operations(state);
  answer_unheard(state);
  check_absent_nodes(state);
  tell_quorum(state);
}

/// Where a cluster starts and something else than a controller wrote one of its configurations,
/// only their versions tell which is the newest, as with Pacemaker.
void disregard_outdated_stamps(std::map<NodeNumber, message::Summary>& summaries) {
  const auto is_continued = [](const auto& entry) { return entry.second.continued; };
  const auto is_outside = [](const auto& entry) { return entry.second.stamp.from_outside; };
  if (std::any_of(summaries.begin(), summaries.end(), is_continued)) return;
  if (std::none_of(summaries.begin(), summaries.end(), is_outside)) return;
  for (auto& [node, summary] : summaries) {
    summary.stamp.generation = 0;
    summary.stamp.base = {};
    summary.stamp.lineage.active_at = {};
  }
}

/// From level 2 on the configuration is chosen separately, so only the status is ranked here. The
/// generation comes first: an older status may say that a node is down which has joined since.
bool has_better_status(message::Summary a, NodeNumber node_a, message::Summary b,
                       NodeNumber node_b) {
  for (message::Summary* summary : {&a, &b}) {
    summary->stamp = {.generation = summary->stamp.generation, .base = {}};
    summary->version = {.num_updates = summary->version.num_updates};
  }
  return better(a, node_a, b, node_b);
}

void choose_authority(Agreement& agreement) {
  auto& summaries = agreement.summaries;
  agreement.has_release_one = false;
  for (auto& [node, summary] : summaries) {
    if (!summary.stamp.lineage.origin.empty()) continue;
    summary.stamp.lineage = untracked_lineage(summary.stamp, summary.version, {});
    agreement.has_release_one = true;
  }
  disregard_outdated_stamps(summaries);
  NodeNumber& authority = agreement.authority;
  authority = agreement.view.front();
  for (const NodeNumber node : agreement.view) {
    const bool wins =
        agreement.level == 1
            ? better(summaries[node], node, summaries[authority], authority)
            : has_better_status(summaries[node], node, summaries[authority], authority);
    if (wins) authority = node;
  }
  agreement.source = agreement.level == 1 ? authority : choose_configuration(summaries, authority);
}

/// Whether the members need the source's configuration, or only its lineage.
bool needs_configuration(const Agreement& agreement) {
  return agreement.summaries.at(agreement.source).digest !=
         agreement.summaries.at(agreement.authority).digest;
}

void complete_when_transferred(ControllerState& state) {
  Agreement& agreement = state.agreement;
  if (!missing_senders(agreement).empty()) return;
  const base::Result<void> done = take_over_replica(state);
  agreement.image.reset();
  agreement.configuration.reset();
  if (!done) {
    state.exiting = true;
    state.out.push_back(
        effect::Exit{effect::After::kRestart,
                     base::cat("cannot take over the replica of node ",
                               node_name(state, agreement.authority), ": ", done.error().message)});
    return;
  }
  complete(state);
}

void decide(ControllerState& state) {
  Agreement& agreement = state.agreement;
  if (!negotiate_level(state)) return;
  choose_authority(agreement);
  const message::Summary& best = agreement.summaries[agreement.authority];
  agreement.outdated.clear();
  for (const auto& [node, summary] : agreement.summaries) {
    if (summary.digest != best.digest || !summary.valid) agreement.outdated.insert(node);
  }
  agreement.outdated.erase(agreement.authority);
  agreement.phase = Phase::kImage;
  agreement.image.reset();
  agreement.configuration.reset();
  if (agreement.authority == state.self() && !agreement.outdated.empty()) {
    state.multicast(message::ReplicaImage{agreement.round, encode_image(state)});
  }
  if (agreement.source == state.self() && needs_configuration(agreement)) {
    state.multicast(message::Configuration{agreement.round, stored_text(state.replica.document)});
  }
  complete_when_transferred(state);
}

/// Nodes that CPG saw go down and votequorum still counts.
void note_stale_quorum(ControllerState& state, const event::ViewChanged& event) {
  for (const event::Departure& departure : event.left) {
    if (departure.reason == event::LeaveReason::kNodeDown &&
        state.quorum.members.contains(departure.node)) {
      state.quorum.stale.insert(departure.node);
    }
  }
  for (const NodeNumber node : event.members) state.quorum.stale.erase(node);
}

}  // namespace

bool better(const message::Summary& a, NodeNumber node_a, const message::Summary& b,
            NodeNumber node_b) {
  const auto rank = [](const message::Summary& s) {
    // Of replicas with one configuration that of the older cluster counts: a node that has booted
    // and been alone since must not make those that lived on its juniors. Of nodes that all were
    // alone the first counts, so that those that start one by one keep the coordinator they have.
    const auto age = std::numeric_limits<std::uint64_t>::max() - s.seniority;
    // What an administrator loads into the first node, while the others form a quorate partition
    // that nobody has configured yet, is all there is.
    return std::make_tuple(s.stamp.configured, s.stamp.generation, s.stamp.base,
                           s.version.admin_epoch, s.version.epoch, s.valid, s.continued, age,
                           s.present, s.version.num_updates);
  };
  const auto rank_a = rank(a);
  const auto rank_b = rank(b);
  if (rank_a != rank_b) return rank_a > rank_b;
  if (a.digest != b.digest) return a.digest > b.digest;
  return node_a < node_b;
}

std::set<NodeNumber> missing_senders(const Agreement& agreement) {
  std::set<NodeNumber> nodes;
  if (!agreement.outdated.empty() && !agreement.image) nodes.insert(agreement.authority);
  if (needs_configuration(agreement) && !agreement.configuration) nodes.insert(agreement.source);
  return nodes;
}

std::optional<bool> settled_quorum(const ControllerState& state) {
  const LocalQuorum& quorum = state.quorum;
  if (!quorum.known) return std::nullopt;
  for (const NodeNumber node : state.agreement.view) {
    if (!quorum.members.contains(node)) return std::nullopt;
  }
  // CPG says that these went down with their nodes, votequorum does not yet.
  if (!quorum.stale.empty()) return std::nullopt;
  return quorum.quorate;
}

void tell_quorum(ControllerState& state) {
  if (!state.synchronized() || state.exiting || coordinator_of(state) != state.self()) return;
  const std::optional<bool> quorate = settled_quorum(state);
  if (!quorate) return;
  const std::uint32_t disks = disks_to_ask_for(state);
  const bool known = *quorate == state.replica.quorate && disks == state.durability.needed;
  if (!known) state.multicast(message::Quorum{*quorate, disks});
}

void begin_round_if_ready(ControllerState& state, bool whatever_quorum_says) {
  Agreement& agreement = state.agreement;
  if (agreement.phase != Phase::kWaiting || agreement.begin_sent) return;
  if (agreement.view.front() != state.self()) return;
  const std::optional<bool> quorate = settled_quorum(state);
  if (!quorate && !whatever_quorum_says) return;
  agreement.begin_sent = true;
  begin_round(state, agreement.silent);
}

void begin_round(ControllerState& state, std::set<NodeNumber> silent) {
  Agreement& agreement = state.agreement;
  // After the bound votequorum's last word counts, whatever CPG says.
  const bool last_word = state.quorum.known && state.quorum.quorate;
  const message::RoundId round{state.self(), state.boot.process, ++agreement.begins};
  state.multicast(message::SyncBegin{round, agreement.group, std::move(silent),
                                     settled_quorum(state).value_or(last_word),
                                     disks_to_ask_for(state)});
}

void on_quorum_overdue(ControllerState& state) {
  state.quorum.stale.clear();
  begin_round_if_ready(state, true);
  tell_quorum(state);
}

void on_view(ControllerState& state, const event::ViewChanged& event) {
  Agreement& agreement = state.agreement;
  agreement.group = event.members;
  std::sort(agreement.group.begin(), agreement.group.end());
  send_held_again(state);
  note_departures(state, event);
  note_unheard(state, event);
  for (const event::Departure& departure : event.left) agreement.silent.erase(departure.node);
  for (const NodeNumber node : event.joined) agreement.silent.erase(node);
  agreement.view = without(agreement.group, agreement.silent);
  note_stale_quorum(state, event);
  pause_coordination(state);
  agreement.summaries.clear();
  agreement.outdated.clear();
  agreement.begin_sent = false;
  state.published = false;
  if (!in_view(state, state.self())) {
    agreement.phase = Phase::kAlone;
    return;
  }
  agreement.phase = Phase::kWaiting;
  state.out.push_back(effect::ArmTimer{{TimerId::Kind::kSync, 0}, kRoundBound});
  watch_silence(state);
  begin_round_if_ready(state, false);
}

void on_sync_begin(ControllerState& state, NodeNumber sender, const message::SyncBegin& message) {
  Agreement& agreement = state.agreement;
  if (agreement.phase == Phase::kAlone || message.members != agreement.group) return;
  const std::vector<NodeNumber> view = without(message.members, message.silent);
  if (view.empty() || sender != view.front()) return;
  if (message.silent.contains(state.self())) {
    leave_as_silent(state);
    return;
  }
  if (agreement.phase == Phase::kDone) pause_coordination(state);
  agreement.view = view;
  agreement.silent = message.silent;
  watch_silence(state);
  agreement.phase = Phase::kSummaries;
  agreement.round = message.round;
  agreement.round_quorate = message.quorate;
  agreement.round_disks = message.disks;
  agreement.summaries.clear();
  // sbd resets a node without quorum by what the CIB says, and the others count on that: it cannot
  // wait for a member that says nothing.
  if (state.live && !message.quorate) set_root_attribute(state, "have-quorum", "0");
  send_summary(state);
}

void on_summary(ControllerState& state, NodeNumber sender, message::Summary message) {
  Agreement& agreement = state.agreement;
  if (agreement.phase != Phase::kSummaries || message.round != agreement.round) return;
  if (!in_view(state, sender)) return;
  agreement.summaries[sender] = std::move(message);
  if (agreement.summaries.size() == agreement.view.size()) decide(state);
}

void on_replica_image(ControllerState& state, NodeNumber sender,
                      const message::ReplicaImage& message) {
  Agreement& agreement = state.agreement;
  if (agreement.phase != Phase::kImage || message.round != agreement.round ||
      sender != agreement.authority) {
    return;
  }
  agreement.image = message.image;
  complete_when_transferred(state);
}

void on_configuration(ControllerState& state, NodeNumber sender,
                      const message::Configuration& message) {
  Agreement& agreement = state.agreement;
  if (agreement.phase != Phase::kImage || message.round != agreement.round ||
      sender != agreement.source) {
    return;
  }
  agreement.configuration = message.text;
  complete_when_transferred(state);
}

bool hold(ControllerState& state, NodeNumber sender, Message& message) {
  if (state.synchronized()) return false;
  if (state.agreement.phase != Phase::kAlone) {
    state.agreement.held.emplace_back(sender, std::move(message));
  }
  return true;
}

}  // namespace systole::crmd
