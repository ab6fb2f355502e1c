#include "crmd/core/transition/fences.h"

#include <algorithm>
#include <utility>

#include "crmd/core/interlock/members.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/transition/coordination.h"
#include "crmd/core/transition/repeated_fencings.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

constexpr Milliseconds kFirstRetry = std::chrono::seconds(1);
constexpr int kMostDoublings = 5;
/// A node that was fenced leaves the group within this time; later its end has another cause. And a
/// fencing may be told this long after the node has booted again.
constexpr Milliseconds kFencingShows = std::chrono::seconds(60);
/// So long a device's word is doubted while its target seems to be alive. A node that can still act
/// has left or reset itself by then.
constexpr Milliseconds kDoubt = std::chrono::seconds(30);
/// After a cancelled fencing, the target's controller has this long to follow its fencer.
constexpr Milliseconds kControllerFollows = std::chrono::seconds(3);

std::string incarnation_of(const TransitionContext& state, std::string_view name) {
  const std::optional<NodeNumber> node = node_number(state.replica, name);
  if (!node) return remote_incarnation(state.operations, std::string(name));
  const auto peer = state.members.peers.find(*node);
  return peer == state.members.peers.end() ? std::string() : peer->second.incarnation;
}

/// What is known of the boot of a target that a fencing was meant for.
enum class Whereabouts : std::uint8_t {
  kGone,    ///< it has ended: nothing is heard of it, or it has booted since
  kUnsure,  ///< its end is still to be noticed, or it was never hit
  kBack,    ///< its controller is back and has not said yet whether the node has booted
  kThere,   ///< its controller speaks to the group
};

Whereabouts whereabouts(const TransitionContext& state, std::string_view name,
                        const std::string& incarnation) {
  const std::optional<NodeNumber> node = node_number(state.replica, name);
  if (!node) return Whereabouts::kGone;
  const bool present = in_view(state.agreement, *node);
  const auto peer = state.members.peers.find(*node);
  if (peer == state.members.peers.end()) {
    return present ? Whereabouts::kUnsure : Whereabouts::kGone;
  }
  switch (peer->second.state) {
    case Peer::State::kMember:
      if (!present) break;
      return peer->second.incarnation == incarnation ? Whereabouts::kThere : Whereabouts::kGone;
    case Peer::State::kReporting:
      if (!present) break;
      return Whereabouts::kBack;
    case Peer::State::kLeft:
    case Peer::State::kFenced:
      return Whereabouts::kGone;
    default:
      break;
  }
  return peer->second.in_cluster ? Whereabouts::kUnsure : Whereabouts::kGone;
}

bool is_condemned(const Replica& replica, const Members& members, std::string_view name) {
  const std::optional<NodeNumber> node = node_number(replica, name);
  if (!node) return false;
  const auto peer = members.peers.find(*node);
  return peer != members.peers.end() && peer->second.condemned;
}

bool booted_lately(const TransitionContext& state, const std::string& name) {
  const auto is_new = [&](Milliseconds since) { return state.now.steady - since < kFencingShows; };
  if (const std::optional<NodeNumber> node = node_number(state.replica, name)) {
    const auto boot = state.members.boots.find(*node);
    return boot != state.members.boots.end() && is_new(boot->second.since);
  }
  const auto boot = state.operations.remote_boots.find(name);
  return boot != state.operations.remote_boots.end() && is_new(boot->second);
}

bool is_fresh(const Now& now, const SeenFencing& seen) {
  return seen.awaits_ring || now.steady - seen.at < kFencingShows;
}

/// Whether the last fencings like this one failed a moment ago, or succeeded without an effect.
bool is_too_early(const TransitionContext& state, const std::string& target,
                  const std::string& kind) {
  const auto& failures = state.coordination.failed_fencings;
  const auto failed = failures.find({target, kind});
  if (failed != failures.end() && failed->second.next_try > state.now.steady) return true;
  return kind != "on" && withholds_fencing(state, target);
}

/// Whether the fencing may be cancelled if its target rejoins. If the node has to be fenced for
/// another reason too, such as a failed stop, the plan after its report asks again.
bool is_only_out_of_contact(const TransitionContext& state, const PendingFence& pending) {
  const std::optional<NodeNumber> node = node_number(state.replica, pending.target);
  if (!node || in_view(state.agreement, *node)) return false;
  const auto peer = state.members.peers.find(*node);
  if (peer != state.members.peers.end() && peer->second.state != Peer::State::kLost) return false;
  // A node that has come back with its fencer but without its controller must not escape forever.
  const auto& failures = state.coordination.failed_fencings;
  const auto failed = failures.find({pending.target, pending.action});
  const bool was_just_cancelled = failed != failures.end() && failed->second.cancelled &&
                                  state.now.steady < failed->second.next_try + kFencingShows;
  return !was_just_cancelled || !state.quorum.members.contains(*node);
}

/// An earlier DC can still report an unfencing that it has requested with other parameters.
bool answers(const message::Fenced& message, const PendingFence& pending) {
  return pending.target == message.target && pending.action == message.action &&
         (message.action != "on" || pending.device_digests == message.device_digests);
}

void postpone(Coordination& coordination, std::uint32_t transition,
              const model::GraphAction& action) {
  std::erase_if(coordination.postponed_fencings, [&](const PostponedFencing& postponed) {
    return !awaits_action(coordination, postponed.transition, postponed.action.id);
  });
  coordination.postponed_fencings.push_back({transition, action});
}

}  // namespace

void request_fencing(const TransitionContext& state, const Transition& transition,
                     const model::GraphAction& action) {
  Coordination& coordination = state.coordination;
  const std::string kind(attribute_of(action, "CRM_meta_stonith_action"));
  for (auto& [token, pending] : coordination.fencing) {
    if (pending.target != action.node || pending.action != kind) continue;
    // An unfencing with other parameters does not stand for this one. It has to end first, because
    // the fencers would merge the two requests.
    if (kind == "on" && pending.device_digests != attribute_of(action, "CRM_meta_digests_all")) {
      return postpone(coordination, transition.number(), action);
    }
    pending.action_id = action.id;
    pending.transition = transition.number();
    return;
  }
  if (is_too_early(state, std::string(action.node), kind))
    return postpone(coordination, transition.number(), action);
  const FenceToken token(coordination.next_fence++);
  PendingFence pending;
  pending.target = action.node;
  pending.action = kind;
  pending.incarnation = incarnation_of(state, action.node);
  if (kind != "on") pending.stamp = fencing_stamp(state.ledger, pending.target);
  pending.action_id = action.id;
  pending.transition = transition.number();
  pending.device_digests = attribute_of(action, "CRM_meta_digests_all");
  pending.open_device_digests = attribute_of(action, "CRM_meta_digests_secure");
  coordination.fencing[token] = pending;
  effect::Fence fence;
  fence.token = token;
  fence.target = action.node;
  fence.target_id = action.node_uuid;
  fence.action = kind;
  fence.lost_contact = kind != "on" && is_only_out_of_contact(state, pending);
  fence.timeout =
      base::parse_duration(transition.graph().stonith_timeout).value_or(std::chrono::seconds(60));
  const std::string_view delay = attribute_of(action, "CRM_meta_priority_fencing_delay");
  if (!delay.empty()) {
    fence.delay = base::parse_duration(delay).value_or(Milliseconds::zero());
  }
  state.log(base::LogLevel::kNotice, base::cat("fencing (", kind, ") of node ", action.node));
  state.out.push_back(std::move(fence));
}

bool is_being_fenced(const Coordination& coordination, std::string_view node) {
  const auto& fencing = coordination.fencing;
  return std::any_of(fencing.begin(), fencing.end(), [&](const auto& entry) {
    return entry.second.target == node && entry.second.action != "on";
  });
}

void tell_guest_fenced(const TransitionContext& state, const model::GraphAction& action) {
  message::Fenced fenced;
  fenced.now = state.now;
  fenced.target = action.node;
  fenced.incarnation = incarnation_of(state, action.node);
  fenced.action = attribute_of(action, "CRM_meta_stonith_action");
  fenced.succeeded = true;
  state.multicast(fenced);
}

void request_postponed_fencings(const TransitionContext& state) {
  Coordination& coordination = state.coordination;
  for (const PostponedFencing& postponed : std::exchange(coordination.postponed_fencings, {})) {
    if (!awaits_action(coordination, postponed.transition, postponed.action.id)) continue;
    request_fencing(state, coordination.running.at(postponed.transition).transition,
                    postponed.action);
  }
}

namespace {

message::Fenced success_of(const Now& now, const PendingFence& pending) {
  return {now,  pending.target,         pending.incarnation,         pending.action,
          true, pending.device_digests, pending.open_device_digests, pending.stamp};
}

void doubt(const TransitionContext& state, PendingFence& pending) {
  if (pending.succeeded_at == state.now.steady) return;
  pending.succeeded_at = state.now.steady;
  state.out.push_back(
      effect::ArmTimer{{TimerId::Kind::kFence, state.coordination.next_fence++}, kDoubt});
}

void fencing_succeeded(const TransitionContext& state, const event::FenceFinished& event) {
  Coordination& coordination = state.coordination;
  const auto found = coordination.fencing.find(event.token);
  PendingFence& pending = found->second;
  coordination.failed_fencings.erase({pending.target, pending.action});
  if (event.by_hand && !pending.stamp.empty()) pending.stamp = interlock::kConfirmed;
  const message::Fenced fenced = success_of(state.now, pending);
  const bool kills = pending.action != "on";
  if (kills) note_fencing_succeeded(state, pending.target);
  const bool doubtful =
      kills && whereabouts(state, pending.target, pending.incarnation) != Whereabouts::kGone;
  if (!kills && (!state.agreement.synchronized() ||
                 incarnation_of(state, pending.target) != pending.incarnation)) {
    // The target may have been fenced since the agent ran, so the next plan unfences it again.
    coordination.fencing.erase(found);
    need_plan(state, Urgency::kHard);
  } else if (!state.agreement.synchronized() || (doubtful && event.by_hand)) {
    // The members are changing, or a person said so of a node that is alive: the group is told once
    // that is over. Nobody may wait for this request any more.
    state.observations.fenced[pending.target] = {fenced, state.now.steady, event.by_hand};
    coordination.fencing.erase(found);
    need_plan(state, Urgency::kHard);
  } else if (doubtful) {
    doubt(state, pending);
  } else {
    pending.told = true;
    state.multicast(fenced);
  }
}

void condemn(const TransitionContext& state, const message::Fenced& fenced, bool by_hand) {
  state.multicast(message::Condemned{state.now, fenced.target, fenced.incarnation, by_hand});
}

/// The stamp for a fencing that somebody else has asked for; nothing if it is void already.
std::optional<std::string> take_stamp(const TransitionContext& state,
                                      const event::FenceObserved& event) {
  const auto launch = state.observations.launch_stamps.extract(event.target);
  std::string stamp = fencing_stamp(state.ledger, event.target);
  if (stamp.empty()) return stamp;
  if (!event.by_hand && launch && launch.mapped() != stamp) return std::nullopt;
  // A node that a person has switched off stays off. Another fencing could switch it on.
  const bool by_person = !event.client.empty() && !event.client.starts_with("pacemaker-controld");
  if (event.by_hand || (by_person && event.action == "off")) stamp = interlock::kConfirmed;
  return stamp;
}

/// What others did, as far as it shows that the target is gone.
void announce_observed(const TransitionContext& state) {
  std::erase_if(state.observations.fenced, [&](const auto& entry) {
    return !is_fresh(state.now, entry.second) &&
           !is_condemned(state.replica, state.members, entry.first);
  });
  for (auto entry = state.observations.fenced.begin(); entry != state.observations.fenced.end();) {
    SeenFencing& seen = entry->second;
    switch (whereabouts(state, entry->first, seen.fenced.incarnation)) {
      case Whereabouts::kGone:
        state.multicast(seen.fenced);
        state.coordination.telling.insert(entry->first);
        entry = state.observations.fenced.erase(entry);
        continue;
      case Whereabouts::kThere:
        // Of a device's word it is not known for which boot it was asked.
        if (seen.by_hand && !seen.doubted) {
          condemn(state, seen.fenced, true);
          seen.doubted = true;
        }
        break;
      case Whereabouts::kUnsure:
      case Whereabouts::kBack:
        break;
    }
    ++entry;
  }
}

/// What this coordinator had done, once the targets are gone or have had their time.
void announce_own(const TransitionContext& state) {
  Coordination& coordination = state.coordination;
  for (auto entry = coordination.fencing.begin(); entry != coordination.fencing.end();) {
    PendingFence& pending = entry->second;
    if (!pending.succeeded_at || pending.told) {
      ++entry;
      continue;
    }
    const Milliseconds age = state.now.steady - *pending.succeeded_at;
    if (age > kFencingShows) {
      // It was not for this coordinator to tell meanwhile.
      entry = coordination.fencing.erase(entry);
      need_plan(state, Urgency::kHard);
      continue;
    }
    const message::Fenced fenced = success_of(state.now, pending);
    const Whereabouts where = whereabouts(state, pending.target, pending.incarnation);
    if (where == Whereabouts::kBack) {
      // Its time to leave begins anew.
      doubt(state, pending);
    } else if (where == Whereabouts::kGone || age >= kDoubt) {
      pending.told = true;
      state.multicast(fenced);
    } else if (where == Whereabouts::kThere && !pending.doubted) {
      pending.doubted = true;
      condemn(state, fenced, false);
    }
    ++entry;
  }
}

}  // namespace

void on_fence_finished(const TransitionContext& state, const event::FenceFinished& event) {
  Coordination& coordination = state.coordination;
  const auto found = coordination.fencing.find(event.token);
  if (found == coordination.fencing.end()) return;
  if (event.succeeded) {
    fencing_succeeded(state, event);
    return;
  }
  const PendingFence pending = found->second;
  coordination.fencing.erase(found);
  FailedFencings& failed = coordination.failed_fencings[{pending.target, pending.action}];
  failed.cancelled = event.cancelled && pending.action != "on";
  if (failed.cancelled) {
    failed.count = 0;
    failed.next_try = state.now.steady + kControllerFollows;
    state.out.push_back(
        effect::ArmTimer{{TimerId::Kind::kFence, coordination.next_fence++}, kControllerFollows});
    state.log(base::LogLevel::kNotice,
              base::cat("node ", pending.target, " has rejoined, so its fencing is cancelled"));
    return need_plan(state, Urgency::kHard);
  }
  const Milliseconds wait = kFirstRetry * (1 << std::min(failed.count++, kMostDoublings));
  failed.next_try = state.now.steady + wait;
  state.out.push_back(effect::ArmTimer{{TimerId::Kind::kFence, coordination.next_fence++}, wait});
  state.log(base::LogLevel::kError, base::cat("fencing (", pending.action, ") of node ",
                                              pending.target, " failed: ", event.reason));
  need_plan(state, Urgency::kHard);
}

void on_fence_observed(const TransitionContext& state, const event::FenceObserved& event) {
  if (event.action == "on") return;
  const std::optional<std::string> stamp = take_stamp(state, event);
  if (!event.succeeded || !stamp) return;
  // A confirmation does not end a request that reaches the fencer after it, and that one may fail.
  if (!event.by_hand && is_being_fenced(state.coordination, event.target)) return;
  // The device may have hit an earlier boot. If the node is lost again, the DC fences it itself.
  // A confirmation has this mark if a hung fencer has delivered it.
  if (event.target_returned) return;
  // It may have been the boot before that was hit. A person's word is told at once.
  if (!event.by_hand && booted_lately(state, event.target)) return;
  const auto known = state.observations.fenced.find(event.target);
  const bool says_more =
      event.by_hand && known != state.observations.fenced.end() && !known->second.by_hand;
  if (known != state.observations.fenced.end() && is_fresh(state.now, known->second) && !says_more)
    return;
  state.observations.fenced[event.target] = {
      message::Fenced{state.now, event.target, incarnation_of(state, event.target), event.action,
                      true},
      state.now.steady, event.by_hand};
  state.observations.fenced[event.target].fenced.stamp = *stamp;
  // Corosync needs its token and consensus timeouts to miss the target, and they have no upper
  // limit. It delivers nothing meanwhile, so the fencing starts to age when this ping comes back.
  const std::optional<NodeNumber> node = node_number(state.replica, event.target);
  if (node && in_view(state.agreement, *node)) {
    state.observations.fenced[event.target].awaits_ring = true;
    state.multicast(message::Ping{0, event.target});
  }
}

void note_working_ring(const TransitionContext& state) {
  for (auto& [target, seen] : state.observations.fenced) {
    if (std::exchange(seen.awaits_ring, false)) seen.at = state.now.steady;
  }
}

void announce_fencings(const TransitionContext& state) {
  announce_observed(state);
  announce_own(state);
}

bool awaits_fencing(const Coordination& coordination, const message::Fenced& message) {
  return std::any_of(coordination.fencing.begin(), coordination.fencing.end(),
                     [&](const auto& entry) {
                       const PendingFence& pending = entry.second;
                       return answers(message, pending) &&
                              awaits_action(coordination, pending.transition, pending.action_id);
                     });
}

void fencing_told(const TransitionContext& state, const message::Fenced& message, bool counts) {
  Coordination& coordination = state.coordination;
  coordination.telling.erase(message.target);
  if (counts && message.action != "on") note_fencing_accepted(state, message.target);
  for (auto fence = coordination.fencing.begin(); fence != coordination.fencing.end();) {
    const PendingFence& pending = fence->second;
    // The report of an earlier DC about another boot does not end this DC's request. The fencer
    // still has it, and may yet hit the target.
    const bool goes_on =
        !counts && pending.action != "on" && !pending.told && !pending.succeeded_at;
    if (!answers(message, pending) || goes_on) {
      ++fence;
      continue;
    }
    if (!counts) {
      need_plan(state, Urgency::kHard);
    } else if (awaits_action(coordination, pending.transition, pending.action_id)) {
      coordination.running.at(pending.transition).transition.confirm(pending.action_id);
      note_progress(coordination, pending.transition);
    } else if (message.action == "on" && coordination.planning) {
      // That plan has not seen this unfencing, and would repeat it.
      need_plan(state, Urgency::kHard);
    }
    fence = coordination.fencing.erase(fence);
  }
  if (message.action == "on") request_postponed_fencings(state);
}

void forget_seen_fencing(Observations& observations, const std::string& target) {
  observations.fenced.erase(target);
}

}  // namespace systole::crmd
