// systole cluster destroy.

#include "crmd/backups/collect.h"
#include "crmd/change/application.h"
#include "crmd/cli/cluster/actions.h"
#include "crmd/fences/questions.h"
#include "crmd/machines/new_node.h"
#include "lib/base/strings.h"
#include "lib/text/time_text.h"

namespace systole::crmd::cluster_command {
namespace {

/// The cluster stops none of them, and afterwards nothing would keep a second copy from starting.
std::vector<std::string> unmanaged_services(const std::vector<machines::Machine*>& all) {
  std::vector<std::string> sentences;
  for (machines::Machine* node : all) {
    const auto seen = machines::observe(*node);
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
  machines::Runner& runner = invocation.runner;
  auto cluster = machines::RunningCluster::open(invocation.call);
  const auto all = cluster ? cluster->sessions() : cluster.error();
  if (!all) return all.error();
  if (const auto objections = unmanaged_services(*all);
      !objections.empty() && !invocation.call.has(change::kForce)) {
    return runner.refuse(objections);
  }
  const corosync_conf::Settings& settings = cluster->settings();
  base::Result<void> done = fences::ask_unless_yes(
      invocation.call,
      base::cat("This stops all services, and takes the cluster ", settings.cluster_name,
                " off its ", all->size(), " nodes. Destroy it?"));
  // tar takes a colon in the name of a file for the name of a host.
  std::string time = text::utc_text(history::current_time());
  std::erase(time, ':');
  const std::string path =
      base::cat("/var/backups/systole-", time.substr(0, time.find('.')), ".tar.gz");
  if (done) done = backups::make_backup(*cluster, path, runner);
  if (done) done = machines::stop_nodes(*all, runner);
  // This machine comes last, so that the command can be repeated.
  for (machines::Machine* node : *all) {
    if (done) done = machines::retire(*node, settings, runner);
  }
  if (!done) return done.error();
  runner.say(
      "The cluster is gone. The data of its services are untouched, and their units stay "
      "disabled.");
  runner.say(base::cat("To bring it back, run: systole restore ", path));
  return runner.finish();
}

}  // namespace systole::crmd::cluster_command
