#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

#include "lib/history/event.h"

namespace systole::history {

/// Where the time of an outage went. The phases of an outage that has ended add up to its length.
struct Phases {
  Milliseconds detect{};  ///< until the cluster knew of the failure
  Milliseconds decide{};  ///< until the DC had a plan
  Milliseconds fence{};   ///< until the last fencing had succeeded
  Milliseconds start{};   ///< until the resource ran again; this includes stops and dependencies
};

/// A time in which a resource ran nowhere, or in which no instance of it was promoted.
struct Outage {
  std::string resource;
  bool promoted_role = false;  ///< it is about the promoted role only
  bool planned = false;        ///< an administrator or a rule caused it, rather than a failure
  std::string node{};          ///< where the resource ran before
  EventId event{};             ///< with which it began
  Time begin{};
  std::optional<Time> end{};  ///< absent while it lasts
  Phases phases{};            ///< set by group_incidents()
};

/// Derives outages from events. It needs no initial state, because each event that can begin an
/// outage says where the resource was active.
class OutageTracker {
 public:
  /// Events must be added in ascending order.
  void add(const Event& event);

  /// In the order of the events that began them.
  const std::vector<Outage>& outages() const { return outages_; }
  bool any_open() const { return !open_.empty(); }

 private:
  using Subject = std::pair<std::string, bool>;  ///< a resource, and Outage::promoted_role

  void add_node_change(const Event& event, const NodeChange& change);
  void add_action(const Event& event, const Action& action);
  /// Begins the outages that follow if the instance with `presence` stops running.
  void lose_instance(Outage outage, const Presence& presence);
  void begin(Outage outage);
  void end(const Subject& subject, const std::string& node, Time time);

  std::vector<Outage> outages_;
  std::map<Subject, std::size_t> open_;       ///< positions in outages_
  std::map<Subject, std::string> lost_with_;  ///< a node that has not come back yet
  std::set<Subject> replaced_;                ///< those of lost_with_ that run on another node now
  std::unordered_set<EventId> recoveries_;    ///< decisions that followed a failure
};

}  // namespace systole::history
