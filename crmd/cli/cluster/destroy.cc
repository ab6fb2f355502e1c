// systole cluster destroy.

#include "crmd/cli/apply/application.h"
#include "crmd/cli/backup/collect.h"
#include "crmd/cli/cluster/actions.h"
#include "crmd/cli/cluster/new_node.h"
#include "crmd/cli/fence/manual.h"
#include "lib/base/strings.h"
#include "lib/text/time_text.h"

namespace systole::crmd::cluster_command {
namespace {

/// The cluster stops none of them, and afterwards nothing would keep a second copy from starting.
std::vector<std::string> unmanaged_services(const std::vector<nodes::Session*>& all) {
  std::vector<std::string> sentences;
  for (nodes::Session* node : all) {
    const auto seen = nodes::observe(*node);
    if (!seen) continue;
    for (const policy::view::Resource& each : seen->view.resources) {
      if (each.kind != model::ResourceKind::kPrimitive || each.nodes.empty() ||
          (each.managed && !each.maintenance))
        continue;
      sentences.push_back(
          base::cat(each.id, " is not managed, and would keep running; see systole maintenance"));
    }
    break;
  }
  return sentences;
}

}  // namespace

base::Result<int> destroy(const Invocation& invocation) {
  if (!invocation.words.empty()) {
    return {base::Errc::kUsage, "'destroy' takes no node; to take one out, use 'remove'"};
  }
  nodes::Steps& steps = invocation.steps;
  auto cluster = nodes::RunningCluster::open(invocation.call);
  const auto all = cluster ? cluster->sessions() : cluster.error();
  if (!all) return all.error();
  if (const auto objections = unmanaged_services(*all);
      !objections.empty() && !invocation.call.has(apply_command::kForce)) {
    return steps.refuse(objections);
  }
  const corosync_conf::Settings& settings = cluster->settings();
  base::Result<void> done = fence_command::ask_unless_yes(
      invocation.call,
      base::cat("This stops all services, and takes the cluster ", settings.cluster_name,
                " off its ", all->size(), " nodes. Destroy it?"));
  // tar takes a colon in the name of a file for the name of a host.
  std::string time = text::utc_text(history::current_time());
  std::erase(time, ':');
  const std::string path =
      base::cat("/var/backups/systole-", time.substr(0, time.find('.')), ".tar.gz");
  if (done) done = backup::make_backup(*cluster, path, steps);
  if (done) done = nodes::stop_nodes(*all, steps);
  // This machine comes last, so that the command can be repeated.
  for (nodes::Session* node : *all) {
    if (done) done = retire(*node, settings, steps);
  }
  if (!done) return done.error();
  steps.say(
      "The cluster is gone. The data of its services are untouched, and their units stay "
      "disabled.");
  steps.say(base::cat("To bring it back, run: systole restore ", path));
  return steps.finish();
}

}  // namespace systole::crmd::cluster_command
