// The part of OutageTracker that follows the connections of remote nodes.
#include <algorithm>
#include <utility>

#include "lib/history/outages.h"

namespace systole::history {
namespace {

/// How long the monitor of a remote connection may take to fail.
constexpr Milliseconds kConnectionTimeout = std::chrono::minutes(1);

}  // namespace

Time OutageTracker::last_sure_of(const std::string& node, Time time) {
  if (nodes_[node].suspect_if_seen == nodes_[node].seen) return std::min(time, nodes_[node].seen);
  if (!nodes_[node].is_remote || !services_.contains({node, false})) return time;
  const Time unnoticed = time - monitor_intervals_[node] - kConnectionTimeout;
  return std::min(time, std::max(unnoticed, nodes_[node].seen));
}

void OutageTracker::follow_connection(const std::string& node, Time time) {
  const auto connection = services_.find({node, false});
  if (connection == services_.end() || !connection->second.instances().known_since()) return;
  const bool runs = connection->second.instances().is_up();
  if (std::exchange(nodes_[node].is_sought, !runs) == !runs) return;
  const Doubt end = connection->second.instances().last_end();
  const Time since = last_sure_of(node, end.since);
  for (auto& [subject, log] : services_) {
    const Doubt* doubt = log.instances().doubt_of(node);
    if (!runs && doubt == nullptr) {
      log.instances().doubt(node, {end.event, since, end.down_since, Doubt::Guess::kUnknown,
                                   Doubt::Reason::kConnection});
    } else if (runs && doubt != nullptr && doubt->reason == Doubt::Reason::kConnection) {
      // That says nothing about the node itself, whose loss may yet be noticed.
      log.instances().withdraw_doubt(node, time);
    }
  }
}

void OutageTracker::reconnect(const Subject& subject, const std::string& node, Time time) {
  InstanceLog& instances = service(subject).instances();
  const Doubt* doubt = instances.doubt_of(node);
  if (doubt == nullptr) return;
  const bool is_monitored = monitor_intervals_.contains(subject.first);
  if (is_monitored && doubt->guess == Doubt::Guess::kUnknown)
    return instances.note_back(node, time);
  instances.found(node, time, time);
  if (is_monitored) instances.doubt(node, {.since = time});
}

void OutageTracker::follow_lost_starts(const Event& event) {
  for (const auto& [subject, period] : lost_starts_.add(event)) {
    auto known = services_.find({subject, false});
    if (known == services_.end()) {
      known = services_.find({std::string(without_instance(subject)), false});
    }
    if (known != services_.end()) known->second.instances().note_unseen(period);
  }
}

void OutageTracker::follow_connection(const Event& event, const Action& action) {
  const std::string& node = action.resource;
  if (action.failed || action.operation == "stop" || action.operation == "monitor") {
    return follow_connection(node, event.time);
  }
  // After a start, the node joins and reports what it runs.
  for (auto& [subject, log] : services_) {
    if (action.operation == "migrate_to") {
      log.instances().doubt(node, {{},
                                   last_sure_of(node, event.time),
                                   event.time,
                                   Doubt::Guess::kUnknown,
                                   Doubt::Reason::kConnection});
    } else if (action.operation == "migrate_from") {
      nodes_[node].is_sought = false;
      reconnect(subject, node, event.time);
    }
  }
}

}  // namespace systole::history
