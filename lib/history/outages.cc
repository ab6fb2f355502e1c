#include "lib/history/outages.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "lib/model/execution.h"

namespace systole::history {
namespace {

using Turn = ServiceLog::Turn;

/// A node reports its status when it joins, and that may lack the results of the last moment.
constexpr Milliseconds kStatusAge = std::chrono::seconds(3);
/// The events of one change of members are recorded within this time.
constexpr Milliseconds kMembershipTime{100};
constexpr Milliseconds kLongestStart = std::chrono::minutes(10);
/// From a refresh, which ends the monitors, to its probe. That may wait for another operation.
constexpr Milliseconds kLongestWaitForProbe = kLongestStart;
constexpr Milliseconds kSlowMonitor = std::chrono::seconds(1);

bool exits_with(const Action& action, model::ExitCode code) {
  return action.status == static_cast<int>(model::ExecutionStatus::kDone) &&
         action.exit_code == static_cast<int>(code);
}

bool shows_promoted(const Action& action) {
  if (action.operation == "promote") return !action.failed;
  return action.operation == "monitor" && (exits_with(action, model::ExitCode::kRunningPromoted) ||
                                           exits_with(action, model::ExitCode::kDegradedPromoted));
}

bool has_reloaded(const Action& action) {
  return action.operation.starts_with("reload") && !action.failed;
}

bool shows_running(const Action& action) {
  if (action.operation == "start" || action.operation == "migrate_from") return !action.failed;
  if (shows_promoted(action) || has_reloaded(action)) return true;
  return action.operation == "monitor" && (exits_with(action, model::ExitCode::kOk) ||
                                           exits_with(action, model::ExitCode::kDegraded));
}

bool shows_stopped(const Action& action) {
  return action.operation == "monitor" && exits_with(action, model::ExitCode::kNotRunning);
}

/// The agent has not said that it failed, for example because nobody got its result.
bool lacks_result(const Action& action) {
  return action.status == static_cast<int>(model::ExecutionStatus::kError);
}

bool times_out(const Action& action) {
  return action.status == static_cast<int>(model::ExecutionStatus::kTimedOut);
}

/// Whether the service may have failed at any time while the agent ran.
bool hides_the_failure(const Action& action) {
  if (action.operation == "monitor") return times_out(action) || action.duration > kSlowMonitor;
  return action.operation.starts_with("reload");
}

bool is_connection(const Sightings& nodes, const Action& action) {
  const auto node = nodes.all().find(action.resource);
  return node != nodes.all().end() && node->second.is_remote;
}

/// Whether the service is likely to run after this failure, until the recovery stops it.
bool may_survive(const Action& action, bool of_connection) {
  // The monitor of a connection has no agent, and reports a broken connection as an error.
  const bool leaves_it_running = action.operation == "promote" || action.operation == "demote" ||
                                 action.operation == "migrate_from" ||
                                 action.operation.starts_with("reload") ||
                                 (action.operation == "monitor" && !of_connection);
  return action.operation == "migrate_to" || (leaves_it_running && lacks_result(action));
}

/// An instance that a roll call does not list has ended, or has an operation in flight.
void doubt_unlisted(std::map<OutageTracker::Subject, ServiceLog>& services, const RollCall& call,
                    Time since) {
  std::set<std::pair<std::string, OutageTracker::Subject>> listed;
  for (const auto& [node, resource, promoted] : call.instances) {
    listed.insert({node, {resource, false}});
    listed.insert({node, {resource, promoted}});
  }
  for (auto& [subject, log] : services) {
    for (const std::string& member : call.members) {
      if (log.instances().doubt_of(member) != nullptr || listed.contains({member, subject}))
        continue;
      log.instances().doubt(member, {.since = since});
    }
  }
}

/// An instance that a fault has put in doubt is gone. It may have been the last one, after a
/// planned stop of the others.
void confirm_loss(ServiceLog& log, const std::string& node, Time time) {
  const Doubt* doubt = log.instances().doubt_of(node);
  if (doubt != nullptr && doubt->down_since && doubt->event != EventId()) {
    log.add(Turn::kFails, {node, doubt->event, time});
  }
}

/// A start that still waits for a node that leaves is withdrawn, and does not fail later.
template <typename Expectations>
void withdraw_starts(Expectations& expected, const std::string& node) {
  for (auto& [subject, expectation] : expected) {
    if (expectation.node == node) expectation.node.clear();
  }
}

/// A remote node that has only lost the host of its connection works until a device fences it. A
/// guest node ends with its host, and no device fences it.
void note_fenced(std::map<OutageTracker::Subject, ServiceLog>& services, const Fencing& fencing,
                 Time time) {
  if (!fencing.succeeded || fencing.action == "on") return;
  for (auto& [subject, log] : services) {
    confirm_loss(log, fencing.target, time);
    const Doubt* doubt = log.instances().doubt_of(fencing.target);
    if (doubt != nullptr && doubt->reason == Doubt::Reason::kConnection) {
      log.instances().note_unseen({doubt->since, time});
    }
  }
}

}  // namespace

ServiceLog& OutageTracker::service(const Subject& subject) {
  const auto known = services_.find(subject);
  if (known != services_.end()) return known->second;
  const auto added = additions_.find(std::string(without_instance(subject.first)));
  const Time since = added == additions_.end() ? kEarliest : added->second;
  return services_.try_emplace(subject, subject.first, subject.second, since).first->second;
}

template <typename Visit>
void OutageTracker::for_each_of(const std::string& id, Visit visit) {
  auto entry = services_.lower_bound({id, false});
  for (; entry != services_.end() && entry->first.first.starts_with(id); ++entry) {
    if (id.empty() || entry->first.first == id || without_instance(entry->first.first) == id) {
      visit(entry->first, entry->second);
    }
  }
}

void OutageTracker::add(const Event& event) {
  settle_members(event.time);
  follow_lost_starts(event);
  if (const auto* quorum = event.as<QuorumChange>(); quorum != nullptr && quorum->quorate) {
    note_members(quorum->members, true, event.time);
    for (const std::string& member : quorum->members) {
      for (auto& [subject, log] : services_) log.instances().note_back(member, event.time);
    }
  }
  if (const auto* call = event.as<RollCall>()) add_roll_call(event, *call);
  if (const auto* change = event.as<NodeChange>()) add_node_change(event, *change);
  if (const auto* action = event.as<Action>()) add_action(event, *action);
  if (const auto* fencing = event.as<Fencing>()) note_fenced(services_, *fencing, event.time);
  if (const auto* decision = event.as<Decision>()) add_decision(event, *decision);
  // Nobody records that the last node has left.
  const auto* notice = event.as<Notice>();
  if (notice != nullptr && notice->kind == Notice::Kind::kShutdown) {
    withdraw_starts(expected_, notice->node);
  }
  if (notice != nullptr && notice->kind == Notice::Kind::kCleanup) add_cleanup(event, *notice);
  if (notice != nullptr) add_obstacle(event, *notice);
  if (const auto* change = event.as<ConfigurationChange>()) {
    // The change may withdraw a start, but the next decision does not list one that has begun.
    std::erase_if(expected_, [&](const auto& entry) {
      return event.time - entry.second.ordered_at > kLongestStart;
    });
    for (const ResourceEdit& edit : resource_edits(*change)) add_edit(event, edit);
  }
}

void OutageTracker::add_node_change(const Event& event, const NodeChange& change) {
  using Kind = NodeChange::Kind;
  if (nodes_.is_out_of_place(change)) {
    const Period unseen{nodes_[change.node].seen, event.time};
    for (auto& [subject, log] : services_) log.instances().suspect(change.node, unseen);
    fail_expected_starts({change.node, event.id, event.time});
    return nodes_.suspect_partners(change.node);
  }
  if (change.membership != EventId()) nodes_[change.node].is_remote = false;
  if (is_unseen_boot(change)) {
    const Time earliest = event.time - change.detection;
    presume_hosted(change, earliest);
    fail_expected_starts({change.node, event.id, event.time});
    return doubt_node(change.node, {event.id, last_sure_of(change.node, earliest), event.time});
  }
  if (change.kind == Kind::kJoined) {
    if (!change.quorate && change.members.size() == 1) nodes_.suspect_partners(change.node);
    add_join(event, change);
  } else if (change.kind == Kind::kFenced) {
    add_fencing(event, change);
  } else if (change.kind == Kind::kLost) {
    add_loss(event, change);
  } else {
    // Services go on without their node's controller, but nobody hears of them.
    presume_hosted(change, event.time);
    doubt_node(change.node, {event.id, event.time});
    if (change.kind == Kind::kControllerLost)
      fail_expected_starts({change.node, event.id, event.time});
    withdraw_starts(expected_, change.node);
  }
  for (const std::string& member : change.members) {
    if (nodes_.vouches_for(change, member)) {
      unsettled_members_[member] = {event.time, change.quorate, true};
    }
    if (!change.quorate || change.kind != Kind::kJoined) continue;
    for (auto& [subject, log] : services_) log.instances().note_back(member, event.time);
  }
  if (change.kind == Kind::kJoined) note_members(change.members, change.quorate, event.time);
  nodes_.add(change, event.time);
  for (const auto& [name, node] : nodes_.all()) {
    if (node.is_remote && name != change.node) follow_connection(name, event.time);
  }
}

void OutageTracker::add_roll_call(const Event& event, const RollCall& call) {
  for (const std::string& name : nodes_.left_behind(call)) {
    doubt_node(
        name,
        {.event = event.id, .since = nodes_[name].seen, .reason = Doubt::Reason::kUnreachable});
  }
  nodes_.add(call, event.time);
  // A member that has booted has had a join before this, after which no word ends a doubt.
  for (const std::string& member : call.members) {
    unsettled_members_.erase(member);
    nodes_[member].is_sought = true;
    note_life(member, call.quorate);
  }
  // A controller that has restarted alone may have a status with results that nobody has recorded.
  if (event.previous == EventId() && call.members.size() == 1)
    doubt_unlisted(services_, call, event.time - kStatusAge);
  for (const auto& [node, resource, promoted] : call.instances) {
    const bool is_remote = std::ranges::count(call.members, node) == 0;
    for (const bool role : {false, true}) {
      if (role && !promoted) continue;
      InstanceLog& instances = service({resource, role}).instances();
      const Doubt* doubt = instances.doubt_of(node);
      // A remote node reports nothing itself, so its status is news only after a gap.
      if (is_remote && (doubt == nullptr || !doubt->is_from_gap)) continue;
      // A node cannot vouch for the past of an instance that a gap has put in doubt as well, but it
      // knows that the instance runs now.
      const bool has_survived =
          call.quorate && doubt != nullptr && doubt->guess == Doubt::Guess::kEnded;
      const bool is_disputed =
          doubt != nullptr && doubt->guess != Doubt::Guess::kUnknown && !has_survived;
      if (has_survived) instances.note_unseen({doubt->since, event.time});
      if (is_disputed || instances.has_ended_since(node, event.time - kStatusAge)) continue;
      instances.found(node, event.time, event.time);
    }
  }
}

void OutageTracker::note_life(const std::string& node, bool quorate) {
  if (nodes_[node].is_remote || !std::exchange(nodes_[node].is_sought, false)) return;
  for (auto& [subject, log] : services_) log.instances().vouch(node, quorate, nodes_[node].seen);
  for (const auto& [name, remote] : nodes_.all()) {
    if (remote.is_remote) follow_connection(name, nodes_[node].seen);
  }
}

void OutageTracker::note_members(const std::vector<std::string>& members, bool quorate, Time time) {
  for (const std::string& name : members) {
    Member& member = unsettled_members_[name];
    member.seen = time;
    member.quorate = quorate;
  }
}

void OutageTracker::settle_members(Time time) {
  for (auto entry = unsettled_members_.begin(); entry != unsettled_members_.end();) {
    const auto [seen, quorate, has_stayed] = entry->second;
    if (time - seen <= kMembershipTime) {
      ++entry;
      continue;
    }
    Sightings::Node& node = nodes_[entry->first];
    node.seen = std::max(node.seen, seen);
    node.is_sought = node.is_sought || has_stayed;
    note_life(entry->first, quorate);
    entry = unsettled_members_.erase(entry);
  }
}

void OutageTracker::add_join(const Event& event, const NodeChange& change) {
  const Sightings::Node& node = nodes_[change.node];
  for (const std::string& name : nodes_.left_behind(change)) {
    doubt_node(
        name,
        {.event = event.id, .since = nodes_[name].seen, .reason = Doubt::Reason::kUnreachable});
    fail_expected_starts({name, event.id, event.time});
  }
  // The node has been away, even if nobody has recorded its loss.
  if (!node.is_remote) fail_expected_starts({change.node, event.id, event.time});
  std::set<Subject> hosted;
  for (const HostedResource& resource : change.resources) {
    hosted.insert({resource.id, false});
    if (resource.presence.promoted) hosted.insert({resource.id, true});
  }
  for (const Subject& subject : hosted) {
    InstanceLog& instances = service(subject).instances();
    // A remote node reports nothing itself, so its status is never newer than the history.
    const Time status_time = node.is_remote ? kEarliest : event.time - kStatusAge;
    if (instances.has_ended_since(change.node, status_time)) continue;
    if (node.is_remote && instances.doubt_of(change.node) != nullptr) {
      reconnect(subject, change.node, event.time);
    } else {
      instances.found(change.node, event.time, event.time);
    }
  }
  // What the node does not report has ended with a reboot, or will be found by a probe.
  for (auto& [subject, log] : services_) {
    if (hosted.contains(subject)) continue;
    const Doubt* before = log.instances().doubt_of(change.node);
    const bool was_sure = before == nullptr || before->guess == Doubt::Guess::kRunning;
    log.instances().doubt(change.node, {event.id, was_sure ? node.seen : event.time, event.time});
    if (change.quorate) log.instances().note_back(change.node, event.time);
  }
}

void OutageTracker::add_loss(const Event& event, const NodeChange& change) {
  const Time failed_at = event.time - change.detection;
  const bool works = nodes_.works_elsewhere(change);
  presume_hosted(change, failed_at);
  // A partition without quorum cannot tell whether the other nodes are down, or it is cut off.
  doubt_node(change.node, {event.id, last_sure_of(change.node, failed_at), failed_at,
                           change.quorate ? Doubt::Guess::kEnded : Doubt::Guess::kUnknown,
                           Doubt::Reason::kUnreachable});
  for (auto& [subject, log] : services_) {
    if (works) {
      log.instances().vouch(change.node, nodes_[change.node].is_quorate, event.time);
    } else if (log.instances().doubt_of(change.node) != nullptr) {
      // The instance may have been the last one, after a planned stop of the others.
      log.add(Turn::kFails, {change.node, event.id, event.time});
    }
  }
  if (!works) fail_expected_starts({change.node, event.id, event.time});
}

void OutageTracker::add_fencing(const Event& event, const NodeChange& change) {
  const Occasion occasion{change.node, event.id, event.time};
  const Sightings::Node& node = nodes_[change.node];
  const Time sure_until = last_sure_of(change.node, event.time);
  const bool is_watched = node.is_watched() && !nodes_.is_apart(change.node);
  presume_hosted(change, event.time);
  for (auto& [subject, log] : services_) {
    InstanceLog& instances = log.instances();
    const Doubt* before = instances.doubt_of(change.node);
    // The instance may have been the last one, after a planned stop of the others.
    if (before != nullptr) log.add(Turn::kFails, occasion);
    if (before == nullptr) {
      instances.doubt(change.node, {event.id, is_watched ? sure_until : node.seen});
    }
    instances.is_gone(occasion, true);
    // Of two partitions with quorum, the other one has survived.
    for (const std::string& other : instances.nodes()) {
      const Doubt* doubt = instances.doubt_of(other);
      if (doubt != nullptr && doubt->guess == Doubt::Guess::kRunning) {
        instances.found(other, event.time, event.time);
      }
    }
  }
  fail_expected_starts(occasion);
}

void OutageTracker::presume_hosted(const NodeChange& change, Time time) {
  for (const auto& [id, presence] : change.resources) {
    for (const bool role : {false, true}) {
      if (role && !presence.promoted) continue;
      InstanceLog& instances = service({id, role}).instances();
      instances.presume(change.node);
      instances.note_others(role ? presence.promoted_elsewhere : presence.active_elsewhere, time);
    }
  }
}

void OutageTracker::doubt_node(const std::string& node, const Doubt& doubt) {
  unsettled_members_.erase(node);
  if (!nodes_[node].is_remote) nodes_[node].is_sought = true;
  for (auto& [subject, log] : services_) log.instances().doubt(node, doubt);
}

void OutageTracker::add_action(const Event& event, const Action& action) {
  if (action.fence_device || action.operation == "notify") return;
  Sightings::Node& node = nodes_[action.node];
  if (action.interval == Milliseconds() && shows_stopped(action)) doubt_before_probe(event, action);
  // The operations on a remote node also fail if it is dead.
  if (!action.failed || !node.is_remote) node.seen = event.time;
  note_life(action.node, node.is_quorate);
  follow_migration(event, action);
  if (action.interval != Milliseconds()) {
    monitor_intervals_[action.resource] = action.interval;
    for_each_of(action.resource, [&](const Subject& /*subject*/, ServiceLog& log) {
      log.add(Turn::kMonitored, {.time = event.time});
    });
  }
  if (action.operation == "start" || action.operation == "promote") add_start(event, action);
  for (const bool role : {false, true}) {
    const Subject subject{action.resource, role};
    const bool ends = action.failed || action.operation == "stop";
    const auto known = services_.find(subject);
    const Doubt* doubt =
        known == services_.end() ? nullptr : known->second.instances().doubt_of(action.node);
    const bool keeps_role = has_reloaded(action) && doubt != nullptr && doubt->is_from_gap;
    // A monitor that finds a promoted instance unpromoted fails, although the instance runs.
    if (role ? shows_promoted(action) || keeps_role : shows_running(action)) {
      service(subject).instances().found(action.node, event.time, node.joined);
    } else if (ends || (role && action.operation == "demote")) {
      add_end(subject, event, action);
    } else if (known != services_.end() && action.operation == "monitor" &&
               (role || shows_stopped(action))) {
      // Without fencing, a loss from long ago may still be unconfirmed.
      if (doubt != nullptr && doubt->down_since > event.time - kLongestStart) {
        confirm_loss(known->second, action.node, event.time);
      }
      known->second.instances().is_gone({action.node, event.id, event.time}, true);
    }
  }
  if (action.failed && !shows_running(action)) add_failure(event, action);
  if (is_connection(nodes_, action)) follow_connection(event, action);
}

void OutageTracker::doubt_before_probe(const Event& event, const Action& probe) {
  const Time since = event.time - kLongestWaitForProbe;
  for_each_of(probe.resource, [&](const Subject& subject, ServiceLog& log) {
    if (subject.first != probe.resource || log.instances().doubt_of(probe.node) != nullptr) return;
    log.instances().doubt(probe.node, {.since = since});
  });
}

void OutageTracker::add_start(const Event& event, const Action& action) {
  const Subject subject{action.resource, action.operation == "promote"};
  const Occasion begin{action.node, event.id, event.time - action.duration};
  ServiceLog& log = service(subject);
  InstanceLog& instances = log.instances();
  instances.note_start(event.time);
  // Release 0.2 has no Action::first_instance, but a start shows that its doubt was justified.
  if (action.first_instance || (event.previous == EventId() && !instances.is_up())) {
    instances.note_others(false, begin.time);
    end_others(instances, {action.node, event.id, event.time}, true);
  }
  const bool was_expected = expected_.erase(subject) > 0;
  if (action.failed) {
    // A gap that ended meanwhile left open whether this was a reload of a running instance.
    const Doubt* doubt = instances.doubt_of(action.node);
    if (doubt != nullptr && doubt->is_from_gap) instances.is_gone(begin, true);
    return;
  }
  // A start beside a promoted instance waits for no promotion.
  const auto role = services_.find({action.resource, true});
  const auto promotion = expected_.find({action.resource, true});
  if (role != services_.end() && role->second.instances().is_up() && promotion != expected_.end() &&
      promotion->second.node == action.node) {
    promotion->second.node.clear();
  }
  const Occasion end{action.node, event.id, event.time};
  if (was_expected && !recoveries_.contains(event.cause)) log.add(Turn::kReprieved, end);
  log.add(Turn::kStarted, end);
  instances.started(begin, event.time);
}

void OutageTracker::add_end(const Subject& subject, const Event& event, const Action& action) {
  const Presence& presence = action.presence;
  const bool was_active = subject.second ? presence.promoted : presence.active;
  const bool elsewhere = subject.second ? presence.promoted_elsewhere : presence.active_elsewhere;
  const bool fails_to_start = action.operation == (subject.second ? "promote" : "start");
  if (!was_active && !services_.contains(subject)) return;
  InstanceLog& instances = service(subject).instances();
  const bool hangs = hides_the_failure(action);
  // A monitor whose result is lost says nothing about the time in which it ran.
  const bool is_lost = hangs || (action.operation == "monitor" && lacks_result(action));
  const Time began = event.time - action.duration;
  const Occasion occasion{action.node, event.id, fails_to_start || is_lost ? event.time : began};
  if (was_active) instances.presume(action.node);
  if (!instances.known_since()) return;
  if (hangs) instances.doubt(action.node, {.since = began});
  if (!fails_to_start && may_survive(action, is_connection(nodes_, action))) {
    return instances.doubt(action.node, {event.id, event.time});
  }
  if (was_active || fails_to_start) instances.note_others(elsewhere, occasion.time);
  if (was_active && !action.failed) instances.note_stop(action.node, began);
  instances.ended(occasion, !action.failed && !recoveries_.contains(event.cause), event.time);
  if (action.failed) instances.note_failure(action.node);
  if (was_active && !elsewhere) end_others(instances, {action.node, {}, event.time}, false);
}

void OutageTracker::end_others(InstanceLog& log, const Occasion& occasion, bool has_started) {
  for (const std::string& node : log.nodes()) {
    const Doubt* doubt = log.doubt_of(node);
    const bool is_given_up = doubt != nullptr && doubt->guess == Doubt::Guess::kEnded;
    if (node == occasion.node || !(is_given_up || nodes_.sees(occasion.node, node))) continue;
    if (has_started) {
      // No event has reported the end of this instance, so it may be long past.
      if (doubt == nullptr) log.doubt(node, {.since = occasion.time - kLongestWaitForProbe});
      log.is_gone({node, occasion.event, occasion.time}, is_given_up);
    } else if (doubt == nullptr) {
      // A refresh may have erased its record, and then it may run for as long as the probe waits.
      log.doubt(node, {.since = last_sure_of(node, occasion.time)});
    }
  }
}

void OutageTracker::add_failure(const Event& event, const Action& action) {
  const Occasion occasion{action.node, event.id, event.time};
  if (action.operation == "start" || action.operation == "promote") {
    service({action.resource, action.operation == "promote"}).add(Turn::kFails, occasion);
  }
  // A slow operation may fail only after the other instances have been stopped as planned.
  for (const bool role : {false, true}) {
    const bool was_active = role ? action.presence.promoted : action.presence.active;
    if (was_active) service({action.resource, role}).add(Turn::kFails, occasion);
  }
  // What the same decision has yet to start may depend on this action.
  for (const auto& [subject, expectation] : expected_) {
    if (expectation.decision == event.cause) service(subject).add(Turn::kMayFail, occasion);
  }
}

void OutageTracker::add_edit(const Event& event, const ResourceEdit& edit) {
  using Kind = ResourceEdit::Kind;
  if (edit.of_node) return add_node_maintenance(event, edit);
  const Occasion occasion{edit.id, event.id, event.time};
  if (edit.kind == Kind::kAdded) additions_[edit.id] = event.time;
  const bool existence = edit.kind == Kind::kDeleted || edit.kind == Kind::kAdded;
  if (existence && edit.id.empty()) return;
  // The layout is expensive, and only needed for a container.
  const bool direct = layout_ == nullptr || existence || services_.contains({edit.id, false});
  for (const std::string& id : direct ? std::vector{edit.id} : layout_->primitives_of(edit.id)) {
    for_each_of(id, [&](const Subject& subject, ServiceLog& log) {
      if (existence) {
        return log.add(edit.kind == Kind::kDeleted ? Turn::kDeleted : Turn::kAdded, occasion);
      }
      if (edit.kind == Kind::kMaintenanceBegins) return log.add(Turn::kUnwatched, occasion);
      if (edit.kind == Kind::kMaintenanceEnds) return log.add(Turn::kWatched, occasion);
      const bool disables =
          edit.kind == Kind::kDisabled || (edit.kind == Kind::kUnpromoted && subject.second);
      log.add(disables ? Turn::kDisabled : Turn::kEnabled, occasion);
    });
  }
}

void OutageTracker::add_node_maintenance(const Event& event, const ResourceEdit& edit) {
  const std::string node = layout_ == nullptr ? edit.id : layout_->node_name(edit.id);
  // No resource has a space in its id.
  const Occasion occasion{"node " + edit.id, event.id, event.time};
  for (auto& [subject, log] : services_) {
    if (edit.kind == ResourceEdit::Kind::kMaintenanceEnds) {
      log.add(Turn::kWatched, occasion);
    } else if (log.instances().nodes() == std::vector{node}) {
      log.add(Turn::kUnwatched, occasion);
    }
  }
}

void OutageTracker::finish() {
  settle_members(kLatest);
  for (auto& [subject, log] : services_) {
    const InstanceLog& instances = log.instances();
    if (layout_ == nullptr || !instances.known_since()) continue;
    if (instances.is_up()) {
      if (layout_->has_resource(subject.first)) log.revoke_deletion();
    } else if (layout_->lacks_resource(subject.first)) {
      log.add(Turn::kDeleted, {.time = instances.last_end().since});
    }
  }
}

std::vector<Outage> OutageTracker::outages() const {
  std::vector<Outage> all;
  for (const auto& [subject, log] : services_) {
    for (Outage& outage : log.summary().outages) all.push_back(std::move(outage));
  }
  std::ranges::stable_sort(all, {}, &Outage::begin);
  return all;
}

}  // namespace systole::history
