#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "crmd/admin/services/comparison.h"
#include "crmd/admin/services/node_work.h"
#include "lib/base/strings.h"

/// Gives a standby the settings of an application that the cluster takes over.
namespace systole::crmd::services {

/// Asks a node only once for each user and group.
class KnownAccounts {
 public:
  explicit KnownAccounts(machines::Machine& node) : node_(node) {}

  bool can_own(const machines::FileInfo& file) {
    return has("passwd", file.owner) && has("group", file.group);
  }

 private:
  bool has(const std::string& table, const std::string& name) {
    if (name == "root" || base::parse_integer<std::uint32_t>(name)) return true;
    const auto [entry, is_new] = answers_.try_emplace({table, name});
    if (is_new) entry->second = node_.execute({{"getent", table, name}}).ok();
    return entry->second;
  }

  machines::Machine& node_;
  std::map<std::pair<std::string, std::string>, bool> answers_;
};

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
