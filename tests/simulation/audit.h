#pragma once

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "crmd/core/wire/operation.h"
#include "lib/xml/element.h"
#include "tests/simulation/blueprint.h"
#include "tests/simulation/network.h"
#include "tests/simulation/services.h"

namespace systole::simulation {

/// Checks the promises about resources against what the simulated agents really run. It shares no
/// code with the planner. doc/internals/simulation.md lists the promises and their exceptions.
class Audit {
 public:
  /// The DC that sends an operation.
  struct Sender {
    NodeNumber node;
    Microseconds since{};  ///< when its process began
    bool quorate = false;
    xml::Element cib;
    std::set<std::string> fences{};  ///< the targets of its unanswered fencing requests
  };

  Audit(World& world, const Blueprint& blueprint, const Network& network)
      : world_(world), blueprint_(blueprint), network_(network) {}

  void add_host(Services& services) { hosts_.push_back(&services); }
  Services& host(std::string_view name) const;
  bool can_talk(const Services& a, const Services& b) const;
  bool is_promotable(std::string_view primitive) const;

  /// An edit of the constraint was requested. Partitions may disagree about it from now on.
  void release(const std::string& constraint) { released_.insert(constraint); }
  /// Another id was requested for the primitive.
  void note_renamed(const std::string& primitive) { renamed_.insert(primitive); }
  /// The record of the primitive may be erased.
  void note_refreshed(const std::string& primitive) { refreshed_.insert(primitive); }
  /// A DC plans whose process began at this time.
  void note_coordinator(Microseconds since) {
    newest_coordinator_ = std::max(newest_coordinator_, since);
  }
  /// A DC plans with this CIB.
  void note_unmanaged(xml::Element cib);

  /// The operation is judged now, because it may run much later, and the verdict counts only if its
  /// agent runs: the group refuses what a deposed DC sends.
  void operation_sent(const Sender& sender, const crmd::Operation& operation);
  void agent_begins(Services& host, const executor::Operation& operation);
  void agent_ended(Services& host, const executor::Operation& operation,
                   const executor::AgentResult& result);
  void notified(Instance& instance, const executor::Operation& operation);
  /// A fencer tells its clients that the machine has been fenced.
  void fencing_succeeded(const std::string& id, std::string_view target);
  std::size_t fencings() const { return fencings_.size(); }
  /// The operation has made its primitive active or promoted on the host.
  void check_limits(Services& host, const executor::Operation& operation);

  /// Everything is repaired and the cluster is quiet. `cib` is the one in effect.
  void check_healed(xml::Element cib);

 private:
  /// An operation that is being judged.
  struct Order {
    const Sender& sender;
    Services* host = nullptr;  ///< for a migrate_to, the source
    const Blueprint::Resource* resource = nullptr;
    std::string id;
    std::string primitive;  ///< differs from `id` after a renaming
    std::string task;
    Services* target = nullptr;  ///< of a migrate_to
  };
  /// What was known when an operation was sent.
  struct Sent {
    std::string objection;
    Microseconds at{};
    std::vector<NodeNumber> members;  ///< of the DC's partition
    std::set<std::string> needs;      ///< of a stop: the ids of the primitives that must outlast it
    // Of the host on which the operation starts its primitive.
    int capacity = 0;
    std::set<std::string> unrecorded;  ///< the primitives of which the DC has no record there
  };
  using Test = bool (*)(const Instance&);

  std::vector<Services*> hosts_where(const std::string& primitive, Test test) const;
  bool may_have_own_quorum(const Services& host, const std::vector<NodeNumber>& members) const;
  void check_limit(const std::string& primitive, const Sent& sent, bool promoted);
  std::string judge(const Order& order);
  void follow_migration(Services& host, const executor::Operation& operation);

  // audit_orders.cc. Each function that judges returns its objection, or nothing.
  bool follows_promotion(const Blueprint::Constraint& order, xml::Element cib) const;
  bool excuses_renaming(const std::string& first, const std::string& then);
  bool excuses_ignorance(const Order& order, const Services& host, const std::string& primitive);
  bool excuses_start(const Order& order, const std::string& first);
  std::set<std::string> needs_of(const Order& order) const;
  std::string judge_start(const Order& order);
  std::string judge_stop(const Order& order);
  std::string judge_dependents(const Order& order, const Blueprint::Constraint& constraint);
  std::string judge_stops_in_flight(const Order& order);
  std::string judge_takeover(const Order& order);

  // audit_permissions.cc
  bool is_unmanaged(xml::Element cib, const Services& host,
                    const Blueprint::Resource& resource) const;
  bool is_beyond_reach(xml::Element cib, const Services& host,
                       const Blueprint::Resource& resource) const;
  std::string judge_access(xml::Element cib, const Services& host);
  std::string judge_permission(const Order& order);
  std::string judge_anti_colocation(const Order& order);
  void note_capacity(const Order& order, const Services& host, Sent& sent) const;
  void check_capacity(Services& host, const executor::Operation& operation, const Sent& sent);

  // audit_healed.cc
  std::vector<bool> find_runnable(xml::Element cib) const;
  int expected_copies(const Blueprint::Resource& resource) const;
  void check_running(const Blueprint::Resource& resource, xml::Element cib);
  void check_stopped(const Blueprint::Resource& resource, xml::Element cib);
  void check_monitors(const std::string& primitive, xml::Element cib);
  void check_colocation(const Blueprint::Constraint& constraint);
  bool excuses_restart(const Blueprint::Constraint& constraint, const Instance& dependent,
                       xml::Element cib);
  void check_restart(const Blueprint::Constraint& constraint, xml::Element cib);
  void check_notified(const Blueprint::Resource& resource);

  World& world_;
  const Blueprint& blueprint_;
  const Network& network_;
  std::vector<Services*> hosts_;
  std::set<std::string> released_;
  std::set<std::string> renamed_;
  std::set<std::string> refreshed_;
  Microseconds newest_coordinator_{};
  std::set<std::string> fencings_;  ///< the ids of those that have succeeded
  /// The primitives that a migrate_to has brought to a host, until their migrate_from succeeds or
  /// something else is done with them there.
  std::set<std::pair<const Services*, std::string>> arrived_;
  /// The primitives that a DC without quorum has stopped on a remote node since their last start.
  /// The other partition cannot know of that before its next monitor.
  std::set<std::string> stopped_unseen_;
  std::map<std::string, Sent> sent_;  ///< by transition key
  /// The transition keys of the stops whose agents began last, by host and resource id.
  std::map<std::pair<std::string, std::string>, std::string> stops_;
};

}  // namespace systole::simulation
