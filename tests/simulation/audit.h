#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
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
  Audit(World& world, const Blueprint& blueprint, const Network& network)
      : world_(world), blueprint_(blueprint), network_(network) {}

  /// In the order of Blueprint::host_names().
  void add_host(Services& services) { hosts_.push_back(&services); }
  const std::vector<Services*>& hosts() const { return hosts_; }
  Services& host(std::string_view name) const;
  bool can_talk(const Services& a, const Services& b) const;
  bool is_promotable(std::string_view primitive) const;

  /// An edit of the constraint was requested. Partitions may disagree about it from now on.
  void release(const std::string& constraint) { released_.insert(constraint); }

  /// The DC sends an operation. It is judged now, because it may run much later, and the verdict
  /// counts only if its agent runs: the group refuses what a deposed DC sends.
  void operation_sent(NodeNumber coordinator, bool quorate, xml::Element cib,
                      const crmd::Operation& operation);
  void agent_begins(Services& host, const executor::Operation& operation);
  void agent_ended(Services& host, const executor::Operation& operation,
                   const executor::AgentResult& result);
  void notified(Instance& instance, const executor::Operation& operation);
  /// A fencer tells its clients that the machine has been fenced.
  void fencing_succeeded(const std::string& id, std::string_view target);
  std::size_t fencings() const { return fencings_.size(); }
  /// The primitive has become active or promoted somewhere.
  void check_limits(const std::string& primitive);

  /// Everything is repaired and the cluster is quiet. `configuration` is the one in effect.
  void check_healed(xml::Element configuration);

 private:
  /// An operation that is being judged.
  struct Order {
    NodeNumber coordinator;
    bool quorate = false;
    xml::Element cib;  ///< the DC's
    Services* host = nullptr;
    const Blueprint::Resource* resource = nullptr;
    std::string primitive;
    std::string task;
  };
  using Test = bool (*)(const Instance&);

  NodeNumber number_of(const Services& host) const;
  std::vector<Services*> hosts_where(const std::string& primitive, Test test) const;
  bool has_second_quorum(const std::vector<Services*>& hosts) const;
  bool always_holds(const Blueprint::Constraint& constraint) const;
  bool follows_promotion(const Blueprint::Constraint& order) const;
  bool is_responsible(const Order& order, const Services& host, const std::string& primitive) const;
  std::string judge_start(const Order& order) const;
  std::string judge_stop(const Order& order) const;
  std::string judge_takeover(const Order& order) const;

  // audit_healed.cc
  std::vector<bool> find_runnable(xml::Element configuration) const;
  void check_running(const Blueprint::Resource& resource, xml::Element configuration);
  void check_monitors(const std::string& primitive);
  void check_colocation(const Blueprint::Constraint& constraint);
  void check_restart(const Blueprint::Constraint& constraint);
  void check_notified(const Blueprint::Resource& resource);

  World& world_;
  const Blueprint& blueprint_;
  const Network& network_;
  std::vector<Services*> hosts_;
  /// A resource has run in two partitions because of has_second_quorum(). From then on, limits and
  /// orders are checked only after healing.
  bool two_quorums_ = false;
  std::set<std::string> released_;
  std::set<std::string> fencings_;  ///< the ids of those that have succeeded
  std::set<std::string> migrated_;  ///< the primitives for which a migrate_to was ever sent
  /// The primitives that a DC without quorum has stopped on a remote node since their last start.
  /// The other partition cannot know of that before its next monitor.
  std::set<std::string> stopped_unseen_;
  std::map<std::string, std::string> objections_;  ///< by transition key
};

}  // namespace systole::simulation
