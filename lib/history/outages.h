#pragma once

#include <map>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

#include "lib/history/event.h"
#include "lib/history/layout.h"
#include "lib/history/lost_starts.h"
#include "lib/history/resource_edits.h"
#include "lib/history/service_log.h"
#include "lib/history/sightings.h"
#include "lib/xml/element.h"

namespace systole::history {

/// Derives outages from events. It needs no initial state, because each event that can begin an
/// outage says where the resource was active.
class OutageTracker {
 public:
  using Subject = std::pair<std::string, bool>;  ///< a resource, and Outage::promoted_role

  OutageTracker() = default;
  /// With `layout`, which outlives this, disabling a group or a clone counts for its members.
  explicit OutageTracker(const Layout& layout) : layout_(&layout) {}

  /// Events must be added in their order (event_order.h).
  void add(const Event& event);
  /// Nothing was recorded in `gap`. `cib` is the state at its end, and may be null.
  void add_gap(Period gap, xml::Element cib);
  /// Adds the resources that run in `cib`, the newest state, and whose last event is older than the
  /// history. Call it after the newest event.
  void add_quiet(xml::Element cib);
  /// Call it after the newest event of the history. It ends the outages of resources that have left
  /// the configuration without an event, as they do when partitions merge, and takes back a
  /// deletion that a merge has overridden.
  void finish();

  /// In the order in which they began.
  std::vector<Outage> outages() const;
  const std::map<Subject, ServiceLog>& services() const { return services_; }

 private:
  /// A start that a decision has ordered.
  struct Expectation {
    EventId decision;
    Time ordered_at{};
    std::string node;
  };

  /// A node in a change of members whose other events may still follow.
  struct Member {
    Time seen{};
    bool quorate = false;
    bool has_stayed = false;  ///< it saw another node leave
  };

  ServiceLog& service(const Subject& subject);
  /// Calls `visit` for both roles of a resource and of its instances; for all if `id` is empty.
  template <typename Visit>
  void for_each_of(const std::string& id, Visit visit);

  void add_node_change(const Event& event, const NodeChange& change);
  void add_roll_call(const Event& event, const RollCall& call);
  void add_join(const Event& event, const NodeChange& change);
  void add_loss(const Event& event, const NodeChange& change);
  void add_fencing(const Event& event, const NodeChange& change);
  /// The node is gone, so the starts that were ordered there are not going to end.
  void fail_expected_starts(const Occasion& occasion);
  /// The node works, and has not joined anew since it was missed.
  void note_life(const std::string& node, bool quorate);
  /// A member that has no join of its own in the same change of members has been there all along.
  void note_members(const std::vector<std::string>& members, bool quorate, Time time);
  void settle_members(Time time);
  void presume_hosted(const NodeChange& change, Time time);
  void doubt_node(const std::string& node, const Doubt& doubt);
  /// A node that seemed well until `time` may have failed earlier, as a remote node may have since
  /// its last monitor.
  Time last_sure_of(const std::string& node, Time time);
  /// What runs on a remote node is known only while its connection runs.
  void follow_connection(const std::string& node, Time time);
  /// `action` is an operation of a connection.
  void follow_connection(const Event& event, const Action& action);
  /// The status of a remote node is as old as its last connection, so only a monitor ends a doubt.
  void reconnect(const Subject& subject, const std::string& node, Time time);
  void follow_lost_starts(const Event& event);

  void add_action(const Event& event, const Action& action);
  void add_start(const Event& event, const Action& action);
  void add_end(const Subject& subject, const Event& event, const Action& action);
  void add_failure(const Event& event, const Action& action);
  /// The status in the partition of `occasion.node` shows no instance on another node.
  void end_others(InstanceLog& log, const Occasion& occasion, bool has_started);
  /// A probe has not found an instance. Nothing has watched that since its record was erased.
  void doubt_before_probe(const Event& event, const Action& probe);
  void follow_migration(const Event& event, const Action& action);
  /// The cluster stops or probes `resource` on `node`. If that is the target of a migration whose
  /// migrate_to has no result, the service may have arrived there.
  void note_unreported_arrival(const std::string& resource, const std::string& node, Time time);
  void add_cleanup(const Event& event, const Notice& notice);
  void add_obstacle(const Event& event, const Notice& notice);
  void add_decision(const Event& event, const Decision& decision);
  void add_edit(const Event& event, const ResourceEdit& edit);
  void add_node_maintenance(const Event& event, const ResourceEdit& edit);

  const Layout* layout_ = nullptr;
  std::map<Subject, ServiceLog> services_;
  Sightings nodes_;
  LostStarts lost_starts_;
  /// By resource. The failure of a connection may be that much older than its report.
  std::map<std::string, Milliseconds> monitor_intervals_;
  std::unordered_set<EventId> recoveries_;  ///< decisions that followed a failure
  std::map<Subject, Expectation> expected_;
  std::map<std::string, Time> additions_;
  std::map<std::string, DecisionStep> migrations_;  ///< the latest of each resource
  /// When those migrations were planned whose migrate_to has no result so far.
  std::map<std::string, Time> departures_;
  std::map<std::string, Member> unsettled_members_;
};

}  // namespace systole::history
