#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crmd/survey/core/accounts.h"
#include "crmd/survey/core/service.h"
#include "crmd/survey/core/unit.h"
#include "crmd/survey/node/contents.h"
#include "crmd/survey/node/disk.h"
#include "crmd/survey/node/packages.h"
#include "crmd/survey/node/processes.h"
#include "crmd/survey/node/queries.h"

namespace systole::observer {

/// What outlasts a survey, to make the next one cheap.
struct Caches {
  Contents contents;
  Packages packages;
  Queries queries;
};

struct OwnNode {
  std::string name{};
  std::string address{};  ///< at which the other nodes reach it
  std::string key{};
  std::uint32_t id = 0;  ///< Corosync's
};

/// As `uname -m` prints it.
std::string own_processor();

/// One look at this node, shared by all services.
class Survey {
 public:
  /// The arguments outlive this.
  Survey(Caches& caches, const OwnNode& node, const ClusterFacts& cluster,
         const std::vector<Service>& services);

  const OwnNode& node() const { return node_; }
  const ClusterFacts& cluster() const { return cluster_; }
  const Accounts& accounts() const { return accounts_; }
  Contents& contents() { return caches_.contents; }
  Packages& packages() { return caches_.packages; }
  Queries& queries() { return caches_.queries; }
  Disk& disk() { return disk_; }
  Digester digester() const;
  std::string key_id() const { return caches_.contents.digest("the id of the key"); }

  /// It has no properties if systemd does not answer.
  const Unit& unit(const std::string& name) { return units_[name]; }
  /// A member's unit with the parts that it starts, or the id of an agent; see processes.h.
  std::set<std::string> owners_of(const Member& member);
  /// The other units without which a member cannot start.
  std::set<std::string> required_units(const Member& member);
  /// The service that has this owner; empty if there is none.
  std::string service_of(const std::string& owner);

  /// Asks systemd about a unit that no member names.
  const Unit& foreign_unit(const std::string& name);

  const ProcessTable& processes();
  const std::vector<pid_t>& processes_of(const std::string& owner);
  bool has_lost_children(const std::string& owner);  ///< see ProcessTable
  const std::map<ino_t, Listener>& listeners();
  std::map<std::string, std::string> hosts() const;

  /// Without its package, and without digests unless `with_content`.
  File describe_file(const std::string& path, bool with_content);
  /// Null unless it is a regular file.
  const Contents::Summary* summary_of(const std::string& path);
  /// Whether a settings file names an address.
  bool names_address(const std::string& path, const std::string& address);
  /// Fills in the packages of the inventory's files.
  void add_packages(Inventory& inventory);

 private:
  void show_units(const std::set<std::string>& names);

  Caches& caches_;
  const OwnNode& node_;
  const ClusterFacts& cluster_;
  const std::vector<Service>& services_;
  std::string host_;  ///< without the domain
  Disk disk_;
  Accounts accounts_;
  std::map<std::string, Unit> units_;
  std::optional<ProcessTable> processes_;
  std::optional<std::map<ino_t, Listener>> listeners_;
};

}  // namespace systole::observer
