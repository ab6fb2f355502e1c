#pragma once

#include <chrono>
#include <set>
#include <string>
#include <vector>

#include "crmd/observer/node_condition.h"
#include "crmd/survey/node/survey.h"
#include "lib/base/result.h"

namespace systole::client {
class CibClient;
}

namespace systole::observer {

/// Further services stay "unknown", which limits the observer's cost and the size of its report.
inline constexpr std::size_t kMostServices = 100;

/// This node as Corosync knows it. The key is derived from Corosync's, and is empty without that.
base::Result<OwnNode> read_own_node();

/// What the observer knows of the CIB. It asks now and then: a subscription would cost the
/// controller something for each change, also during a failover.
class ClusterView {
 public:
  base::Result<void> update();

  const OwnNode& node() const { return node_; }
  /// Those that have a standby.
  const std::vector<Service>& services() const { return services_; }
  const ClusterFacts& facts() const { return facts_; }
  const NodeCondition& condition() const { return condition_; }
  /// Whether it has started on this node. Members at its end may be stopped.
  bool runs_here(const Service& service) const;
  /// Changes when a resource has started or stopped on this node.
  const std::string& last_calls() const { return last_calls_; }

 private:
  base::Result<void> read_configuration(client::CibClient& cib);

  OwnNode node_;
  std::vector<Service> services_;
  ClusterFacts facts_;
  std::set<std::string> active_;  ///< the resources on this node
  NodeCondition configured_;
  NodeCondition condition_;
  std::string last_calls_;
  std::string version_;  ///< of the configuration
};

}  // namespace systole::observer
