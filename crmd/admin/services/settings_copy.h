#pragma once

#include <set>
#include <string>
#include <vector>

#include "crmd/admin/services/comparison.h"
#include "crmd/admin/services/node_work.h"

/// Gives a standby the settings of an application that the cluster takes over.
namespace systole::crmd::services {

/// The files that differ between the node that runs an application and one standby. Account
/// databases, a node's identity, and files whose owner the standby lacks are in no list.
struct DifferingFiles {
  machines::Machine* source = nullptr;
  machines::Machine* standby = nullptr;
  /// The standby lacks these, or has them as its package has installed them.
  std::set<std::string> unset{};
  /// Somebody may have edited or created these on the standby.
  std::set<std::string> others{};
  /// Those of `others` that the source has as its package has installed them.
  std::set<std::string> unset_on_source{};
};

/// Sorts the findings that concern files of `standby`.
DifferingFiles sort_differences(machines::Machine& source, machines::Machine& standby,
                                const std::vector<NodeFinding>& findings,
                                const observer::ClusterFacts& cluster);

/// Adds the steps that copy the unset files, and the question for the others.
void plan_settings_copy(const DifferingFiles& files, Work& work);

}  // namespace systole::crmd::services
