#pragma once

#include <string>
#include <vector>

#include "crmd/admin/change/preview.h"
#include "crmd/admin/cli/drill/reachability.h"
#include "crmd/admin/cli/drill/record.h"

namespace systole::crmd::drill_command {

struct PlannedMove {
  std::string service;
  std::string node;
};

struct DrillPlan {
  std::map<std::string, std::string> homes{};
  std::vector<PlannedMove> moves{};
  std::vector<ServiceAddress> addresses{};
  std::vector<std::string> victims{};  ///< the nodes to fence, this one last
  std::vector<std::string> lines{};    ///< the plan for people
  /// Why the drill must not begin, as clauses.
  std::vector<std::string> objections{};
  bool uses_devices = false;  ///< a fence device switches a victim, which does not reset itself
};

/// Plans the moves of `services`, or of all services if it is empty.
base::Result<DrillPlan> plan_moves(const facts::Source& source, const policy::view::View& view,
                                   const std::vector<std::string>& services);

/// Adds the fencing of each cluster node.
base::Result<void> plan_fencings(const facts::Source& source, const std::string& own_node,
                                 DrillPlan& plan);

/// The longest interruption of a plan; nothing if the history has no durations for it.
std::optional<base::Milliseconds> predicted_interruption(const change::Preview& preview);

/// Puts a node in standby until its temporary attributes are removed or have expired.
base::Result<void> drain_temporarily(xml::Element configuration, const std::string& node,
                                     base::Milliseconds timeout);

}  // namespace systole::crmd::drill_command
