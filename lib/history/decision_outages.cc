// The part of OutageTracker that follows the steps of decisions.
#include <algorithm>
#include <string>

#include "lib/base/strings.h"
#include "lib/history/layout.h"
#include "lib/history/outages.h"

namespace systole::history {
namespace {

/// An older migration without a result has been withdrawn.
constexpr Milliseconds kLongestMigration = std::chrono::minutes(10);

/// A guest is fenced by a recovery of its resource, which need not have failed itself.
bool fences_guest_of(const Decision& decision, const std::string& resource) {
  const std::string ending = base::cat(" (resource: ", resource, ")");
  return std::ranges::any_of(decision.steps, [&](const DecisionStep& step) {
    return step.verb.starts_with("Fence") && step.subject.ends_with(ending);
  });
}

}  // namespace

void OutageTracker::add_decision(const Event& event, const Decision& decision) {
  if (decision.recovery) recoveries_.insert(event.id);
  Sightings::Node& dc = nodes_[decision.dc];
  dc.seen = event.time;
  note_life(decision.dc, dc.is_quorate);
  for (const DecisionStep& step : decision.steps) {
    const std::string id(without_instance(step.subject));
    const std::string& resource = services_.contains({step.subject, false}) ? step.subject : id;
    if (step.verb == "Migrate") {
      migrations_[resource] = step;
      departures_[resource] = event.time;
    }
    if (step.verb.starts_with("Fence") && step.verb != "Fence (on)") {
      // The name of a guest node is followed by that of its resource.
      fail_expected_starts({step.subject.substr(0, step.subject.find(' ')), event.id, event.time});
    }
    const bool promotes = step.verb == "Promote";
    const bool restarts = step.verb == "Move" || step.verb == "Restart" || step.verb == "Recover";
    const bool stops = restarts || step.verb == "Stop";
    const bool demotes = step.verb == "Demote" || step.verb == "Re-promote";
    for (const bool role : {false, true}) {
      const auto known = services_.find({resource, role});
      if (known == services_.end() || step.blocked || !(stops || (role && demotes))) continue;
      InstanceLog& instances = known->second.instances();
      // The status shows a failure. If the instance still counts as running, its event is missing.
      if (step.verb == "Recover" && instances.doubt_of(step.from) == nullptr &&
          !nodes_[step.from].is_remote && nodes_.sees(decision.dc, step.from) &&
          !fences_guest_of(decision, step.subject)) {
        instances.doubt(step.from, {.since = event.time});
      }
      instances.expect_stop(step.from, event.time);
    }
    // An unfinished migration is stopped on both nodes, but the step names only one.
    const auto migration = migrations_.find(resource);
    if (stops && !step.blocked && migration != migrations_.end()) {
      service({resource, false}).instances().expect_stop(migration->second.from, event.time);
    }
    if (!decision.recovery && step.verb == "Stop" && resource == step.subject) {
      expected_.erase({resource, false});
    }
    if (step.blocked || !(promotes || restarts || step.verb == "Start")) continue;
    const Expectation expectation{event.id, event.time, step.to.empty() ? step.from : step.to};
    // A recovery does not replace the reason for which a planned start is waiting.
    if (decision.recovery) {
      expected_.try_emplace({resource, promotes}, expectation).first->second.node =
          expectation.node;
      continue;
    }
    expected_[{resource, promotes}] = expectation;
    // The promotion that follows a start is left to a later decision.
    if (services_.contains({resource, true})) expected_[{resource, true}] = expectation;
  }
}

void OutageTracker::fail_expected_starts(const Occasion& occasion) {
  for (const auto& [subject, expectation] : expected_) {
    if (expectation.node == occasion.node) service(subject).add(ServiceLog::Turn::kFails, occasion);
  }
}

void OutageTracker::note_unreported_arrival(const std::string& resource, const std::string& node,
                                            Time time) {
  const auto departure = departures_.find(resource);
  if (departure == departures_.end() || migrations_.at(resource).to != node) return;
  if (time - departure->second < kLongestMigration) {
    service({resource, false}).instances().note_unseen({departure->second, time});
  }
}

void OutageTracker::add_cleanup(const Event& event, const Notice& notice) {
  // The text begins with the id of the resource.
  note_unreported_arrival(notice.text.substr(0, notice.text.find(' ')), notice.node, event.time);
}

void OutageTracker::follow_migration(const Event& event, const Action& action) {
  const bool is_probe = action.operation == "monitor" && action.interval == Milliseconds();
  if (action.operation == "stop" || is_probe) {
    note_unreported_arrival(action.resource, action.node, event.time - action.duration);
  }
  if (action.operation != "monitor") departures_.erase(action.resource);
  const auto migration = migrations_.find(action.resource);
  if (migration == migrations_.end() || action.failed) return;
  const DecisionStep& step = migration->second;
  InstanceLog& instances = service({action.resource, false}).instances();
  if (action.operation == "migrate_to" && action.node == step.from) {
    // The service arrives before its target says so.
    instances.presume(step.from);
    instances.found(step.to, event.time, event.time);
    instances.doubt(step.to, {.since = event.time});
  } else if (action.operation == "migrate_from" && action.node == step.to) {
    instances.ended({step.from, event.id, event.time}, true, event.time);
  }
}

void OutageTracker::add_obstacle(const Event& event, const Notice& notice) {
  const bool begins = notice.kind == Notice::Kind::kProblem;
  for (const std::string& id : notice.unavailable) {
    ServiceLog& log = service({id, false});
    if (!log.instances().known_since()) log.instances().presume(notice.node);
    // A node that is cut off can report its hold after the other one has taken over.
    if (begins && std::ranges::count(log.instances().nodes(), notice.node) == 0) continue;
    log.add(begins ? ServiceLog::Turn::kObstructed : ServiceLog::Turn::kServes,
            {notice.node, event.id, event.time});
  }
}

}  // namespace systole::history
