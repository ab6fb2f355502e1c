#include "fencing/core/watchdog.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

#include "fencing/core/runs.h"
#include "lib/base/strings.h"
#include "lib/model/spared_nodes.h"

namespace systole::fencing {
namespace {

using base::cat;

/// So long a node that is told to reset itself, or whose sbd does it, may go on being a member.
constexpr milliseconds kTimeToLeave{30000};
/// What passes before a watchdog begins to run down: sbd takes quorum for lost after four seconds
/// without a good word, counts whole seconds, and may hear of the loss later than we do. With
/// watchdogs that are fast, twice their time would be too short.
constexpr milliseconds kSbdNotices{8000};

/// No exchange has this number, so fencers of all releases take only the incarnation from a
/// SyncMessage that carries it.
constexpr std::uint64_t kOutsideExchange = std::numeric_limits<std::uint64_t>::max();

/// sbd has ended its watch on a node that was stopped with running services. The configuration
/// tells that also to a fencer that has started since.
bool has_kept_services(const State& state, NodeNumber node) {
  const NodeAttributes& all = state.configuration.node_attributes;
  const auto attributes = all.find(node_name(state, node).value_or(""));
  return !state.sync.members.contains(node) && attributes != all.end() &&
         attributes->second.contains(std::string(model::kKeptServicesAttribute));
}

/// The watchdog time that a node has announced last. A node that no fencer has seen is taken to be
/// like this one: otherwise a cluster could not start while one of its nodes is off.
milliseconds watchdog_of(const State& state, NodeNumber node) {
  if (has_kept_services(state, node)) return milliseconds(0);
  const auto known = state.watchdogs.incarnations.find(node);
  return known == state.watchdogs.incarnations.end() ? announced_incarnation(state).watchdog
                                                     : known->second.watchdog;
}

/// After what time a node that is lost has been reset; zero when nothing resets it.
milliseconds reset_time(const State& state, const std::string& target) {
  return time_until_reset(state.configuration.watchdog_timeout,
                          watchdog_of(state, node_number(state, target)),
                          state.watchdogs.quorum.device_sync_timeout);
}

bool is_there(const State& state, NodeNumber node) {
  return state.watchdogs.quorum.members.count(node) > 0 || state.sync.members.count(node) > 0;
}

/// The target is where no quorum can be, and its sbd sees that, as far as is known here.
bool is_lost(const State& state, NodeNumber node) {
  const QuorumChanged& quorum = state.watchdogs.quorum;
  const bool others_may_have_quorum =
      quorum.two_node || quorum.split_possible || state.watchdogs.peer_left_under_two_node;
  return quorum.quorate && !others_may_have_quorum && !is_there(state, node) &&
         watchdog_of(state, node) > milliseconds(0);
}

TimerKey timer_of(RunId run) {
  return {.kind = TimerKey::Kind::kWatchdog, .operation = {}, .number = run.value()};
}

void send_end_order(Context& context, RunId run, const WatchdogWait& wait, std::uint64_t proof) {
  context.emit(Multicast{EndMessage{
      .target = wait.target, .incarnation = wait.incarnation, .run = run.value(), .proof = proof}});
}

/// Begins with the time anew, or waits for the target to leave.
void follow(Context& context, const Run& run, WatchdogWait& wait) {
  const bool lost = is_lost(context.state, wait.target);
  wait.proof = lost ? context.input.random | 1U : 0;
  const milliseconds waited =
      run.first_start ? context.input.steady - *run.first_start : milliseconds(0);
  const milliseconds left = std::max(run.timeout - waited, milliseconds(0));
  context.emit(ArmTimer{.timer = timer_of(run.id), .after = lost ? wait.time : left});
}

enum class Clock { kGoesOn, kRestarts };

void review(Context& context, Clock clock) {
  State& state = context.state;
  std::erase_if(state.watchdogs.waits,
                [&state](const auto& item) { return state.runs.count(item.first) == 0; });
  for (auto& [id, wait] : state.watchdogs.waits) {
    const bool changed = is_lost(state, wait.target) != (wait.proof != 0);
    if (changed || clock == Clock::kRestarts) follow(context, state.runs.at(id), wait);
  }
}

void end_run(Context& context, RunId id, ActionResult result) {
  context.state.watchdogs.waits.erase(id);
  context.emit(CancelTimer{timer_of(id)});
  agent_finished(context, {.run = id, .result = std::move(result)});
}

std::string unguarded(const std::string& target) {
  return cat("the watchdog cannot fence ", target,
             " because no diskless sbd is known to follow the cluster state there");
}

/// Why a run that waits for its target's end will not see it.
std::string obstacle(const State& state, const Run& run, const WatchdogWait& wait) {
  const QuorumChanged& quorum = state.watchdogs.quorum;
  if (quorum.two_node) return "Corosync's two_node lets both nodes have quorum at once";
  if (is_there(state, wait.target)) {
    return cat(run.target,
               " has not reset itself and is still a Corosync member. Make sure that it runs "
               "no resources, then run 'systole cluster unblock --confirm ",
               run.target, "'");
  }
  if (!quorum.quorate) return "this part of the cluster has no quorum";
  if (quorum.split_possible || state.watchdogs.peer_left_under_two_node) {
    return cat(run.target, " may still have quorum because ",
               quorum.split_possible
                   ? "the expected votes were lowered, or last_man_standing may have lowered them"
                   : "it left while two_node was set",
               ". If it is down, run 'systole cluster unblock --confirm ", run.target, "'");
  }
  if (watchdog_of(state, wait.target) == milliseconds(0)) return unguarded(run.target);
  return cat("nothing is known to reset ", run.target);
}

bool is_on(const Configuration& configuration, milliseconds own_watchdog) {
  return own_watchdog > milliseconds(0) &&
         configuration.watchdog_timeout.wait(own_watchdog) > milliseconds(0);
}

/// To monitor, list and status.
ActionResult answer(const State& state, const Run& run) {
  if (!is_on(state.configuration, state.self.incarnation.watchdog)) {
    return failure(ExecutionStatus::kNoFenceDevice,
                   "fencing by watchdog needs sbd and stonith-watchdog-timeout");
  }
  const auto device = state.devices.find(run.device);
  if (run.action != Action::kList || device == state.devices.end()) return success();
  std::string names;
  for (const auto& [name, id] : state.configuration.node_ids) {
    if (may_cover(device->second.device, name)) names += name + "\n";
  }
  return success(std::move(names));
}

}  // namespace

bool is_watchdog(const Device& device) {
  return device.id == kWatchdogDevice && device.agent == kWatchdogAgent;
}

milliseconds time_until_reset(base::WatchdogTimeout property, milliseconds watchdog,
                              milliseconds device_sync_timeout) {
  if (watchdog == milliseconds(0)) return watchdog;
  const milliseconds time = property.wait(watchdog);
  const milliseconds least = device_sync_timeout + kSbdNotices + watchdog;
  return time == milliseconds(0) ? time : std::max(time, least);
}

void configure_watchdog(Configuration& configuration, milliseconds own_watchdog) {
  if (!is_on(configuration, own_watchdog)) {
    std::erase_if(configuration.devices, is_watchdog);
  } else if (!configuration.watchdog_configured) {
    Device& device = configuration.devices.emplace_back();
    device.id = kWatchdogDevice;
    device.agent = kWatchdogAgent;
    device.capabilities = {.known = true, .on = false};
  }
}

bool covers_target(const State& state, const Device& device, const std::string& target,
                   Action action) {
  if (action == Action::kOn) return false;
  if (target.empty()) return true;
  const NodeNumber node = node_number(state, target);
  // What resets a remote node when it is lost nobody has told.
  return node != NodeNumber() && node != state.self.number && may_cover(device, target) &&
         reset_time(state, target) > milliseconds(0);
}

void set_watchdog_time(const State& state, const std::string& target, DeviceOffer& offer) {
  offer.timeout = reset_time(state, target) + kTimeToLeave;
  offer.off_timeout = offer.timeout;
}

void start_watchdog_run(Context& context, const Run& run) {
  const State& state = context.state;
  const NodeNumber target = node_number(state, run.target);
  const auto known = state.watchdogs.incarnations.find(target);
  WatchdogWait wait{
      .target = target,
      .incarnation = known == state.watchdogs.incarnations.end() ? std::string() : known->second.id,
      .time = reset_time(state, run.target)};
  const bool fences = run.action == Action::kOff || run.action == Action::kReboot;
  const bool possible = wait.time > milliseconds(0) && !state.watchdogs.quorum.two_node;
  if (!fences || !possible) {
    context.emit(ArmTimer{.timer = timer_of(run.id), .after = milliseconds(0)});
  } else {
    if (is_there(state, target) && !std::holds_alternative<RunForRace>(run.purpose)) {
      send_end_order(context, run.id, wait, 0);
    }
    follow(context, run, wait);
  }
  context.state.watchdogs.waits[run.id] = std::move(wait);
}

void on_watchdog_due(Context& context, RunId id) {
  const State& state = context.state;
  const auto run = state.runs.find(id);
  const auto wait = state.watchdogs.waits.find(id);
  if (run == state.runs.end() || wait == state.watchdogs.waits.end()) return;
  if (!changes_power(run->second.action)) {
    end_run(context, id, answer(state, run->second));
  } else if (run->second.action == Action::kOn) {
    end_run(context, id,
            failure(ExecutionStatus::kNotSupported, "a watchdog does not turn nodes on"));
  } else if (wait->second.proof != 0) {
    send_end_order(context, id, wait->second, wait->second.proof);
  } else {
    end_run(context, id,
            failure(ExecutionStatus::kTimeout, cat("fence device '", run->second.device, "': ",
                                                   obstacle(state, run->second, wait->second))));
  }
}

void on_end_order(Context& context, NodeNumber sender, const EndMessage& message) {
  const State& state = context.state;
  if (message.target == state.self.number && message.incarnation == state.self.incarnation.id) {
    context.emit(
        ResetNode{cat(message.run == 0 ? "this node was fenced and has not booted since, says "
                                       : "this node is to be fenced by its watchdog, says ",
                      node_name(state, sender).value_or(cat("node ", sender.value())))});
  }
  if (sender != state.self.number || message.proof == 0) return;
  const RunId run(message.run);
  const auto wait = state.watchdogs.waits.find(run);
  if (wait != state.watchdogs.waits.end() && wait->second.proof == message.proof) {
    end_run(context, run, success());
  }
}

void on_quorum(Context& context, const QuorumChanged& event) {
  QuorumChanged& known = context.state.watchdogs.quorum;
  // Whoever left may have taken the quorum along, if only for a moment.
  const bool fewer = !std::includes(event.members.begin(), event.members.end(),
                                    known.members.begin(), known.members.end());
  known = event;
  bool& peer_left = context.state.watchdogs.peer_left_under_two_node;
  peer_left = event.members.size() == 1 && (peer_left || event.two_node);
  review(context, fewer || !event.quorate ? Clock::kRestarts : Clock::kGoesOn);
}

void on_fencers_changed(Context& context, const std::set<NodeNumber>& lost) {
  review(context, lost.empty() ? Clock::kGoesOn : Clock::kRestarts);
}

void on_incarnation(Context& context, NodeNumber node, const Incarnation& incarnation) {
  State& state = context.state;
  state.watchdogs.incarnations[node] = incarnation;
  std::vector<RunId> ended;
  for (auto& [id, wait] : state.watchdogs.waits) {
    if (wait.target != node || state.runs.count(id) == 0) continue;
    if (!wait.incarnation.empty() && wait.incarnation != incarnation.id) {
      ended.push_back(id);
      continue;
    }
    wait.incarnation = incarnation.id;
    send_end_order(context, id, wait, 0);
  }
  for (const RunId id : ended) end_run(context, id, success());
  review(context, Clock::kGoesOn);
}

void on_absent_incarnations(Context& context, const std::map<NodeNumber, Incarnation>& absent) {
  State& state = context.state;
  for (const auto& [node, incarnation] : absent) {
    Incarnation& known = state.watchdogs.incarnations.emplace(node, incarnation).first->second;
    // Nothing tells which of the two is newer, and the sender may have heard that sbd stopped
    // following while this fencer was away.
    if (incarnation.watchdog == milliseconds(0) && !state.sync.members.contains(node)) {
      known.watchdog = milliseconds(0);
    }
  }
  review(context, Clock::kGoesOn);
}

Incarnation announced_incarnation(const State& state) {
  Incarnation incarnation = state.self.incarnation;
  if (!state.watchdogs.sbd_follows) incarnation.watchdog = milliseconds(0);
  return incarnation;
}

void on_sbd_changed(Context& context, bool follows) {
  State& state = context.state;
  const Incarnation before = announced_incarnation(state);
  state.watchdogs.sbd_follows = follows;
  if (announced_incarnation(state) == before) return;
  review(context, Clock::kGoesOn);
  // Before this fencer has joined, the first exchange tells the others.
  if (state.sync.members.empty()) return;
  context.emit(Multicast{SyncMessage{.exchange = kOutsideExchange,
                                     .name = state.self.name,
                                     .incarnation = announced_incarnation(state),
                                     .state = {},
                                     .protocol = state.self.protocol,
                                     .incumbent = state.negotiation.incumbent}});
}

void explain_missing_watchdog(Context& context, const std::string& target, Action action) {
  const NodeNumber node = node_number(context.state, target);
  if (action == Action::kOn || node == NodeNumber() || node == context.state.self.number) return;
  if (watchdog_of(context.state, node) > milliseconds(0)) return;
  context.log(base::LogLevel::kWarning, unguarded(target));
}

}  // namespace systole::fencing
