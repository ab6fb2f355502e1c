// systole cluster start, stop and restart.

#include <algorithm>

#include <unistd.h>
#include "crmd/admin/change/application.h"
#include "crmd/admin/cli/cluster/actions.h"
#include "crmd/admin/machines/running_cluster.h"
#include "lib/base/strings.h"

namespace systole::crmd::cluster_command {
namespace {

using Sessions = std::vector<machines::Machine*>;

base::Result<Sessions> chosen_nodes(machines::RunningCluster& cluster, const Invocation& invocation,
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

base::Result<std::vector<std::string>> objections_to_stop(const machines::RunningCluster& cluster,
                                                          const Sessions& chosen) {
  std::vector<std::string> names;
  for (const machines::Machine* node : chosen) names.push_back(node->name());
  for (machines::Machine* node : chosen) {
    const auto runs = machines::is_active(*node, "pacemaker");
    if (!runs) return runs.error();
    if (!*runs) continue;
    const auto seen = machines::observe(*node);
    if (!seen) return seen.error();
    std::vector<std::string> objections = cluster.objections_to_stop(*seen, names);
    std::ranges::copy(machines::RunningCluster::objections_to_leave(*seen, names),
                      std::back_inserter(objections));
    return objections;
  }
  return std::vector<std::string>();
}

/// Only a person is asked, because scripts for earlier releases do not give --yes.
base::Result<void> confirm_full_stop(const cli::Call& call, const Sessions& all) {
  const bool has_person =
      ::isatty(STDIN_FILENO) != 0 && ::isatty(STDERR_FILENO) != 0 && call.wants_text();
  if (!call.has(kAll) || call.has(change::kYes) || !has_person) return {};
  const auto running = machines::nodes_with(all, "pacemaker", true);
  if (!running) return running.error();
  if (running->empty()) return {};
  return change::confirm("This stops all services on all nodes. Stop the cluster?");
}

}  // namespace

base::Result<int> start(const Invocation& invocation) {
  auto cluster = machines::RunningCluster::open(invocation.call);
  const auto chosen =
      cluster ? chosen_nodes(*cluster, invocation, invocation.call.has(kAll)) : cluster.error();
  if (!chosen) return chosen.error();
  const auto started = invocation.runner.run({cluster->start(*chosen)});
  const auto seen = started ? machines::observe(*chosen->front()) : started.error();
  if (!seen) return seen.error();
  invocation.runner.say(seen->view.cluster.quorate
                            ? "The nodes are online."
                            : "The nodes are online, but need more nodes for quorum. To go on "
                              "without the others, run: systole cluster unblock");
  return invocation.runner.finish();
}

base::Result<int> stop(const Invocation& invocation) {
  const cli::Call& call = invocation.call;
  auto cluster = machines::RunningCluster::open(call);
  const auto chosen =
      cluster ? chosen_nodes(*cluster, invocation, call.has(kAll)) : cluster.error();
  if (!chosen) return chosen.error();
  if (!call.has(kAll) && !call.has(change::kForce)) {
    const auto objections = objections_to_stop(*cluster, *chosen);
    if (!objections) return objections.error();
    if (!objections->empty()) return invocation.runner.refuse(*objections);
  }
  if (auto agreed = confirm_full_stop(call, *chosen); !agreed) return agreed.error();
  if (auto stopped = invocation.runner.run({machines::stop_nodes(*chosen)}); !stopped)
    return stopped.error();
  invocation.runner.say("The nodes are stopped. They start again at boot.");
  return invocation.runner.finish();
}

base::Result<int> restart(const Invocation& invocation) {
  if (!invocation.call.has(kRolling)) {
    return {base::Errc::kUsage,
            "give --rolling, or use 'stop --all' and 'start --all' to restart all nodes at once"};
  }
  auto cluster = machines::RunningCluster::open(invocation.call);
  const auto chosen =
      cluster ? chosen_nodes(*cluster, invocation, invocation.words.empty()) : cluster.error();
  if (!chosen) return chosen.error();
  // An interrupted run may have left a node stopped.
  auto started = invocation.runner.run({cluster->start(*chosen)});
  if (!started) return started.error();
  for (auto node = chosen->begin(); node != chosen->end(); ++node) {
    const auto seen = machines::observe(**node);
    if (!seen) return seen.error();
    // A service may have failed on a node that was restarted before.
    const auto objections = cluster->objections_to_restart(*seen, {node, chosen->end()});
    if (!objections.empty() && !invocation.call.has(change::kForce)) {
      return invocation.runner.refuse(objections);
    }
    if (auto done = invocation.runner.run(cluster->restart(**node)); !done) return done.error();
  }
  invocation.runner.say("The nodes have been restarted.");
  return invocation.runner.finish();
}

}  // namespace systole::crmd::cluster_command
