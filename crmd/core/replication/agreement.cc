#include "crmd/core/replication/agreement.h"

#include <algorithm>
#include <tuple>

#include "crmd/core/replication/alerts.h"
#include "crmd/core/replication/ancestry.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/negotiation.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/silence.h"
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

/// What cannot be delivered as it was meant after the members changed is sent again, except orders
/// of a coordinator, which belong to their view.
bool worth_resending(const Message& message) {
  return !std::holds_alternative<message::Execute>(message) &&
         !std::holds_alternative<message::Cancel>(message) &&
         !std::holds_alternative<message::Leave>(message) &&
         !std::holds_alternative<message::GivenUp>(message) &&
         !std::holds_alternative<message::Quorum>(message) &&
         !std::holds_alternative<message::Promised>(message) &&
         !std::holds_alternative<message::Stored>(message) &&
         !std::holds_alternative<message::Pending>(message) &&
         !std::holds_alternative<message::ClaimsSaved>(message) &&
         !std::holds_alternative<message::Unpinned>(message) &&
         !std::holds_alternative<message::Report>(message);
}

void send_held_again(const AgreementContext& state) {
  for (const auto& [sender, message] : state.agreement.held) {
    if (sender == state.self() && worth_resending(message)) state.multicast(message);
  }
  state.agreement.held.clear();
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
    summary.stamp.lineage.majority_generation = 0;
  }
}

/// The configuration is chosen separately, so only the status is ranked here. The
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
  disregard_outdated_stamps(summaries);
  NodeNumber& authority = agreement.authority;
  authority = agreement.view.front();
  for (const NodeNumber node : agreement.view) {
    if (has_better_status(summaries[node], node, summaries[authority], authority)) authority = node;
  }
  agreement.source = choose_configuration(summaries, authority);
}

/// Nodes that CPG saw go down and votequorum still counts.
void note_stale_quorum(const AgreementContext& state, const event::ViewChanged& event) {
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

std::optional<bool> settled_quorum(const Agreement& agreement, const LocalQuorum& quorum) {
  if (!quorum.known) return std::nullopt;
  for (const NodeNumber node : agreement.view) {
    if (!quorum.members.contains(node)) return std::nullopt;
  }
  // CPG says that these went down with their nodes, votequorum does not yet.
  if (!quorum.stale.empty()) return std::nullopt;
  return quorum.quorate;
}

void begin_round_if_ready(const AgreementContext& state, bool whatever_quorum_says) {
  Agreement& agreement = state.agreement;
  if (agreement.phase != Phase::kWaiting || agreement.begin_sent) return;
  if (agreement.view.front() != state.self()) return;
  const std::optional<bool> quorate = settled_quorum(state.agreement, state.quorum);
  if (!quorate && !whatever_quorum_says) return;
  agreement.begin_sent = true;
  begin_round(state, agreement.silent);
}

void begin_round(const AgreementContext& state, std::set<NodeNumber> silent) {
  Agreement& agreement = state.agreement;
  // After the bound votequorum's last word counts, whatever CPG says.
  const bool last_word = state.quorum.known && state.quorum.quorate;
  const message::RoundId round{state.self(), state.boot.process, ++agreement.begins};
  state.multicast(
      message::SyncBegin{round, agreement.group, std::move(silent),
                         settled_quorum(state.agreement, state.quorum).value_or(last_word),
                         disks_to_ask_for(state.replica, state.quorum)});
}

void on_quorum_overdue(const AgreementContext& state) {
  state.quorum.stale.clear();
  begin_round_if_ready(state, true);
}

void on_view(const AgreementContext& state, const event::ViewChanged& event) {
  Agreement& agreement = state.agreement;
  agreement.group = event.members;
  std::sort(agreement.group.begin(), agreement.group.end());
  send_held_again(state);
  for (const event::Departure& departure : event.left) agreement.silent.erase(departure.node);
  for (const NodeNumber node : event.joined) agreement.silent.erase(node);
  agreement.view = without(agreement.group, agreement.silent);
  note_stale_quorum(state, event);
  agreement.summaries.clear();
  agreement.outdated.clear();
  agreement.begin_sent = false;
  if (!in_view(state.agreement, state.self())) {
    agreement.phase = Phase::kAlone;
    return;
  }
  agreement.phase = Phase::kWaiting;
  state.out.push_back(effect::ArmTimer{{TimerId::Kind::kSync, 0}, kRoundBound});
  watch_silence(state);
  begin_round_if_ready(state, false);
}

bool on_sync_begin(const AgreementContext& state, NodeNumber sender,
                   const message::SyncBegin& message) {
  Agreement& agreement = state.agreement;
  if (agreement.phase == Phase::kAlone || message.members != agreement.group) return false;
  const std::vector<NodeNumber> view = without(message.members, message.silent);
  if (view.empty() || sender != view.front()) return false;
  if (message.silent.contains(state.self())) {
    leave_as_silent(state);
    return false;
  }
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
  if (state.replica.live && !message.quorate) set_root_attribute(state, "have-quorum", "0");
  return true;
}

bool on_summary(const AgreementContext& state, NodeNumber sender, message::Summary message) {
  Agreement& agreement = state.agreement;
  if (agreement.phase != Phase::kSummaries || message.round != agreement.round) return false;
  if (!in_view(state.agreement, sender)) return false;
  agreement.summaries[sender] = std::move(message);
  return agreement.summaries.size() == agreement.view.size();
}

bool on_replica_image(const AgreementContext& state, NodeNumber sender,
                      const message::ReplicaImage& message) {
  Agreement& agreement = state.agreement;
  if (agreement.phase != Phase::kImage || message.round != agreement.round ||
      sender != agreement.authority) {
    return false;
  }
  agreement.image = message.image;
  return true;
}

bool on_configuration(const AgreementContext& state, NodeNumber sender,
                      const message::Configuration& message) {
  Agreement& agreement = state.agreement;
  if (agreement.phase != Phase::kImage || message.round != agreement.round ||
      sender != agreement.source) {
    return false;
  }
  agreement.configuration = message.text;
  return true;
}

bool hold(const AgreementContext& state, NodeNumber sender, Message& message) {
  if (state.agreement.synchronized()) return false;
  if (state.agreement.phase != Phase::kAlone) {
    state.agreement.held.emplace_back(sender, std::move(message));
  }
  return true;
}

std::uint32_t disks_to_ask_for(const Replica& replica, const LocalQuorum& quorum) {
  const std::size_t nodes = std::max<std::size_t>(replica.nodelist.size(), 1);
  // A quorum device has votes and stores nothing: nodes count. Where the quorum
  // rules let fewer nodes than a majority act, no more than those can store.
  const std::size_t members = std::max<std::size_t>(quorum.members.size(), 1);
  return static_cast<std::uint32_t>(std::min(nodes / 2 + 1, members));
}

bool decide(const AgreementContext& state) {
  Agreement& agreement = state.agreement;
  if (!negotiate_level(state)) return false;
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
  return true;
}

bool needs_configuration(const Agreement& agreement) {
  return agreement.summaries.at(agreement.source).digest !=
         agreement.summaries.at(agreement.authority).digest;
}

void finish_round(const AgreementContext& state) {
  Agreement& agreement = state.agreement;
  agreement.phase = Phase::kDone;
  agreement.image.reset();
  agreement.configuration.reset();
  // Where votequorum still counts who went down, it may do so for good: they can be back without
  // their controllers.
  if (state.quorum.stale.empty()) {
    state.out.push_back(effect::CancelTimer{{TimerId::Kind::kSync, 0}});
  }
  state.replica.live = true;
  take_own_names(state.replica, agreement);
  state.replica.quorate = agreement.round_quorate;
}

std::uint64_t highest_promise(const Agreement& agreement) {
  std::uint64_t promise = 0;
  for (const auto& [node, summary] : agreement.summaries) {
    promise = std::max({promise, summary.stamp.promised, summary.stamp.generation});
  }
  return promise;
}

void on_quorum_changed(const AgreementContext& state, const event::QuorumChanged& event) {
  LocalQuorum& quorum = state.quorum;
  std::set<NodeNumber> members(event.members.begin(), event.members.end());
  alert_of_members(state, quorum, members);
  quorum.known = true;
  quorum.members = std::move(members);
  quorum.quorate = event.quorate;
  quorum.expected_votes = event.expected_votes;
  quorum.ring = event.ring;
  std::erase_if(quorum.stale, [&](NodeNumber node) { return !quorum.members.contains(node); });
  std::erase_if(state.agreement.incompatible,
                [&](NodeNumber node) { return !quorum.members.contains(node); });
  begin_round_if_ready(state, false);
}

}  // namespace systole::crmd
