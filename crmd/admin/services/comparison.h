#pragma once

#include <span>
#include <string>
#include <vector>

#include "crmd/admin/machines/machine.h"
#include "crmd/survey/core/service.h"
#include "lib/model/readiness.h"
#include "policy/view/view.h"

/// Runs the observer's comparison for a command. Unlike the status, the result has no delay, and
/// the cluster need not know the service.
namespace systole::crmd::services {

struct NodeFinding : model::ReadinessFinding {
  /// The standby, or the source for a finding that holds for every standby.
  machines::Machine* node = nullptr;
};

struct Comparison {
  std::vector<NodeFinding> findings;  ///< with the accepted ones
  /// "NODE: reason" for each node that could not take part, such as one with an earlier release.
  std::vector<std::string> gaps;
  /// False if the observer has reached a limit, or has not seen all that the service uses.
  bool is_complete = true;
  std::string unseen{};  ///< the reason for that, as a clause

  void drop_accepted(const observer::ClusterFacts& cluster);
};

/// Compares `nodes`, which may include `source`, with what the service needs on `source`.
Comparison compare_nodes(const observer::Service& service, const observer::ClusterFacts& cluster,
                         machines::Machine& source, const std::vector<machines::Machine*>& nodes);

struct ComparedService {
  observer::Service service;
  machines::Machine* source = nullptr;
  std::vector<machines::Machine*> nodes;
};

/// The same for several services, with two processes on each node.
std::vector<Comparison> compare_services(std::span<const ComparedService> services,
                                         const observer::ClusterFacts& cluster);

/// Makes the nodes' observers look again. If that fails, the status only follows later.
void refresh_observers(const std::vector<machines::Machine*>& nodes);

/// The nodes on which a program of the service runs, or any member if it has no program.
std::vector<std::string> serving_nodes(const policy::view::View& view,
                                       const observer::Service& service);

/// The finding and its repair as one line.
std::string finding_line(const model::ReadinessFinding& finding);

/// Whether `systole sync SERVICE` repairs it, perhaps only with --delete.
bool is_repaired_by_sync(const model::ReadinessFinding& finding);

/// Whether it is about a file that only the standby has.
bool is_extra_file(const model::ReadinessFinding& finding, const std::string& standby);

/// For a finding whose service `systole sync` cannot take: makes the repair copy the path from
/// `source` instead, or drops it.
void repair_by_path(model::ReadinessFinding& finding, const std::string& source,
                    const std::string& standby);

}  // namespace systole::crmd::services
