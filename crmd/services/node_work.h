#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crmd/change/application.h"
#include "crmd/machines/running_cluster.h"
#include "crmd/machines/unit_guards.h"
#include "crmd/machines/unit_survey.h"
#include "crmd/services/members.h"

namespace systole::crmd::services {

/// Whether a node that cannot be asked is an objection, or only a warning.
enum class Reach : std::uint8_t { kAllNodes, kWherePossible };

/// Whether the node has the attribute of lib/model/voter.h. It then need not have Systole.
bool only_votes(xml::Element configuration, const std::string& node);

/// What the nodes say about a service, and the work on them. Call the functions in this order.
class NodeWork {
 public:
  NodeWork(const cli::Call& call, machines::Runner& runner, Reach reach = Reach::kAllNodes)
      : call_(call), runner_(runner), reach_(reach) {}

  /// It is opened at the first call.
  base::Result<machines::RunningCluster*> cluster();

  /// Reads the units on each node, and raises the members' timeouts to what the units need.
  /// A node that cannot be asked becomes an objection of review().
  base::Result<void> survey(xml::Element cib, std::vector<Member>& members);

  base::Result<void> review(const std::vector<Member>& members, change::Preview& preview,
                            change::Review& found);

  /// Disables and guards the units and their triggers, and verifies that they no longer start by
  /// themselves.
  base::Result<void> take_over_units();

 private:
  struct Disabling {
    std::string unit;
    bool stops = false;
  };
  struct Node {
    machines::Machine* session = nullptr;
    std::map<std::string, machines::UnitReport> units{};  ///< by the name that the member has
    std::vector<Disabling> disablings{};
    machines::Guards guards{};  ///< that are missing
  };

  base::Result<Node> survey_node(machines::Machine& session, std::vector<Member>& members);
  void note_exports(machines::Machine& node);
  void note_unit(const std::string& node, const machines::UnitReport& report);
  static void plan_disablings(Node& node, change::Preview& preview, change::Review& found);
  base::Result<void> plan_guards(Node& node, const change::Preview& preview, change::Review& found);
  base::Result<void> disable_on(const Node& node);
  base::Result<void> verify_on(const Node& node) const;
  base::Result<void> stop_on(const Node& node);

  const cli::Call& call_;
  machines::Runner& runner_;
  Reach reach_;
  std::optional<machines::RunningCluster> cluster_;
  machines::UnitNames managed_;
  machines::UnitNames newcomers_;  ///< the units that the change makes resources
  std::vector<Node> nodes_;
  std::vector<std::string> unreachable_;  ///< an error message for each other node
  std::set<std::string> risks_;           ///< clauses; a new service is refused for them
  std::set<std::string> warnings_;
  /// The contents by path. A trigger that one node uses must follow the service to all nodes.
  std::map<std::string, std::string> drop_ins_;
};

}  // namespace systole::crmd::services
