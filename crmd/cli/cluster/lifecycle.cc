// systole cluster start, stop and restart.

#include <algorithm>

#include "crmd/cli/apply/application.h"
#include "crmd/cli/cluster/actions.h"
#include "crmd/cli/nodes/running_cluster.h"
#include "lib/base/strings.h"

namespace systole::crmd::cluster_command {
namespace {

using Sessions = std::vector<nodes::Session*>;

base::Result<Sessions> chosen_nodes(nodes::RunningCluster& cluster, const Invocation& invocation,
                                    bool all) {
  if (all != invocation.words.empty()) {
    return {base::Errc::kUsage, "name the nodes, or give --all"};
  }
  if (all) return cluster.sessions();
  Sessions chosen;
  for (const std::string& name : invocation.words) {
    const auto session = cluster.session(name);
    if (!session) return session.error();
    if (std::ranges::count(chosen, *session) == 0) chosen.push_back(*session);
  }
  return chosen;
}

base::Result<std::vector<std::string>> objections_to_stop(const nodes::RunningCluster& cluster,
                                                          const Sessions& chosen) {
  std::vector<std::string> names;
  for (const nodes::Session* node : chosen) names.push_back(node->name());
  for (nodes::Session* node : chosen) {
    const auto runs = nodes::is_active(*node, "pacemaker");
    if (!runs) return runs.error();
    if (!*runs) continue;
    const auto seen = nodes::observe(*node);
    if (!seen) return seen.error();
    apply_command::Review found{cluster.objections_to_stop(*seen, names)};
    found.object(nodes::RunningCluster::objections_to_leave(*seen, names));
    return found.objections;
  }
  return std::vector<std::string>();
}

}  // namespace

base::Result<int> start(const Invocation& invocation) {
  auto cluster = nodes::RunningCluster::open(invocation.call);
  const auto chosen =
      cluster ? chosen_nodes(*cluster, invocation, invocation.call.has(kAll)) : cluster.error();
  if (!chosen) return chosen.error();
  const auto started = cluster->start(*chosen, invocation.steps);
  const auto seen = started ? nodes::observe(*chosen->front()) : started.error();
  if (!seen) return seen.error();
  invocation.steps.say(seen->view.cluster.quorate
                           ? "The nodes are online."
                           : "The nodes are online, but need more nodes for quorum. To go on "
                             "without the others, run: systole cluster unblock");
  return invocation.steps.finish();
}

base::Result<int> stop(const Invocation& invocation) {
  const cli::Call& call = invocation.call;
  auto cluster = nodes::RunningCluster::open(call);
  const auto chosen =
      cluster ? chosen_nodes(*cluster, invocation, call.has(kAll)) : cluster.error();
  if (!chosen) return chosen.error();
  if (!call.has(kAll) && !call.has(apply_command::kForce)) {
    const auto objections = objections_to_stop(*cluster, *chosen);
    if (!objections) return objections.error();
    if (!objections->empty()) return invocation.steps.refuse(*objections);
  }
  if (auto stopped = nodes::stop_nodes(*chosen, invocation.steps); !stopped) return stopped.error();
  invocation.steps.say("The nodes are stopped. They start again at boot.");
  return invocation.steps.finish();
}

base::Result<int> restart(const Invocation& invocation) {
  if (!invocation.call.has(kRolling)) {
    return {base::Errc::kUsage,
            "give --rolling, or use 'stop --all' and 'start --all' to restart all nodes at once"};
  }
  auto cluster = nodes::RunningCluster::open(invocation.call);
  const auto chosen =
      cluster ? chosen_nodes(*cluster, invocation, invocation.words.empty()) : cluster.error();
  if (!chosen) return chosen.error();
  // An interrupted run may have left a node stopped.
  auto started = cluster->start(*chosen, invocation.steps);
  if (!started) return started.error();
  for (auto node = chosen->begin(); node != chosen->end(); ++node) {
    const auto seen = nodes::observe(**node);
    if (!seen) return seen.error();
    // A service may have failed on a node that was restarted before.
    const auto objections = cluster->objections_to_restart(*seen, {node, chosen->end()});
    if (!objections.empty() && !invocation.call.has(apply_command::kForce)) {
      return invocation.steps.refuse(objections);
    }
    if (auto done = cluster->restart(**node, invocation.steps); !done) return done.error();
  }
  invocation.steps.say("The nodes have been restarted.");
  return invocation.steps.finish();
}

}  // namespace systole::crmd::cluster_command
