#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "crmd/admin/machines/conf_file.h"
#include "crmd/admin/machines/conf_rollout.h"
#include "crmd/admin/machines/connector.h"
#include "crmd/admin/machines/runner.h"
#include "crmd/facts/source.h"
#include "policy/view/view.h"

namespace systole::crmd::machines {

inline constexpr const char* kKeyPath = "/etc/corosync/authkey";

/// The cluster as one node sees it.
struct Observation {
  facts::Cib cib;
  policy::view::View view;

  bool is_online(const std::string& node) const;
};

/// The CIB that a node has, also while its cluster services are stopped.
base::Result<xml::Document> read_own_cib(Machine& node);

/// Fails while the cluster services do not run on that node.
base::Result<Observation> observe(Machine& node);

/// Whether systemd has this unit running on the node.
base::Result<bool> is_active(Machine& node, const std::string& unit);

/// Those of `nodes` on which is_active() returns `active`.
base::Result<std::vector<Machine*>> nodes_with(const std::vector<Machine*>& nodes,
                                               const std::string& unit, bool active);

/// Starts the cluster services where they do not run, and waits until these nodes are online.
Step start_nodes(const std::vector<Machine*>& nodes, const corosync_conf::Settings& settings);

/// Stops the cluster services where they run, which first move or stop their resources.
Step stop_nodes(const std::vector<Machine*>& nodes);

/// The cluster that this machine's corosync.conf describes. Nodes are connected on demand. It must
/// outlive the steps that it returns.
class RunningCluster {
 public:
  static base::Result<RunningCluster> open(const cli::Call& call,
                                           Prompts prompts = Prompts::kAllowed);

  /// With the timeouts and the device's votes of the running Corosync, and the CIB's names for
  /// nodes that have none.
  const corosync_conf::Settings& settings() const { return settings_; }
  /// What an edited corosync.conf says, with the node names of settings().
  base::Result<corosync_conf::Settings> settings_of(const ConfSection& conf) const;
  const ConfSection& conf() const { return conf_; }
  Connector& connector() { return connector_; }

  /// Null if corosync.conf has no such node.
  const corosync_conf::Node* find(const std::string& name) const;
  /// The sessions stay open as long as this object.
  base::Result<Machine*> session(const std::string& name);
  /// Of all nodes, this machine last.
  base::Result<std::vector<Machine*>> sessions(const std::string& except = "");
  base::Result<Machine*> own_session();

  /// An error unless all nodes but `except` are online.
  base::Result<Observation> require_online(const std::string& except = "");

  /// Why these nodes should not be stopped now, as clauses.
  std::vector<std::string> objections_to_stop(const Observation& seen,
                                              const std::vector<std::string>& names) const;
  /// The same for restarting one of them after the other.
  std::vector<std::string> objections_to_restart(const Observation& seen,
                                                 const std::vector<Machine*>& nodes) const;

  /// What would keep running on these nodes without the cluster, because it is not managed.
  static std::vector<std::string> objections_to_leave(const Observation& seen,
                                                      const std::vector<std::string>& names);
  /// A clause for each of `nodes` whose corosync.conf is neither this machine's nor `wanted`.
  /// Errors: kInvalidArgument if the Corosync of one of them refuses `wanted`.
  base::Result<std::vector<std::string>> objections_to_publish(
      const ConfSection& wanted, const std::vector<Machine*>& nodes) const;

  /// As start_nodes(), but it also waits until a node that was running sees them.
  Step start(const std::vector<Machine*>& nodes);
  /// Runs `preparation`, stops and starts a node, and waits until the cluster has settled. If the
  /// node does not come back, the preparation is taken back, and the node is started without it.
  Steps restart(Machine& node, Steps preparation = {});

  /// See conf_rollout(). Call objections_to_publish() before the first change to any machine.
  Steps publish(const ConfSection& conf, const std::vector<Machine*>& nodes);

 private:
  RunningCluster(const cli::Call& call, Prompts prompts) : connector_(call, prompts) {}

  base::Result<void> learn_names();
  base::Result<void> start_and_join(const std::vector<Machine*>& nodes);

  /// A node other than these on which the cluster runs; null if none can be reached.
  Machine* running_beside(const std::vector<Machine*>& nodes);

  Connector connector_;
  ConfSection conf_;
  corosync_conf::Settings settings_;
  std::map<std::string, std::unique_ptr<Machine>> sessions_;
};

}  // namespace systole::crmd::machines
