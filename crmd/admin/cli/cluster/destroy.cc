// systole cluster destroy.

#include "crmd/admin/backups/collect.h"
#include "crmd/admin/change/application.h"
#include "crmd/admin/cli/cluster/actions.h"
#include "crmd/admin/fences/questions.h"
#include "crmd/admin/fences/witness_steps.h"
#include "crmd/admin/machines/new_node.h"
#include "lib/base/strings.h"
#include "lib/client/cib_file.h"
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

/// False if an earlier run has set it aside.
base::Result<bool> has_configuration(machines::Machine& node) {
  const auto stored =
      node.list(base::cat(client::kCibDirectory, "/cib.xml"), machines::Depth::kItself);
  if (!stored) return stored.error();
  return stored->empty() ? machines::is_active(node, "pacemaker") : true;
}

/// The cluster is stopped on all nodes, so the guards need not be unarmed first.
base::Result<void> end_witness(const std::vector<machines::Machine*>& all,
                               machines::Connector& connector, machines::Runner& runner) {
  fences::WitnessNodes nodes;
  for (machines::Machine* node : all) {
    const auto folders = fences::list_witness_folders(*node);
    if (!folders) return folders.error();
    if (!folders->empty()) nodes.push_back({node});
  }
  if (nodes.empty()) return {};
  base::Result<void> done = runner.run({{.description = "Stopping the witness's guards.",
                                         .run = [&] { return fences::end_guards(nodes); }}});
  if (done) fences::discard_witnesses(nodes, "", connector, runner);
  return done;
}

}  // namespace

base::Result<int> destroy(const Invocation& invocation) {
  if (!invocation.words.empty()) {
    return {base::Errc::kUsage, "'destroy' takes no node; to take one out, use 'remove'"};
  }
  machines::Runner& runner = invocation.runner;
  auto cluster = machines::RunningCluster::open(invocation.call);
  if (!cluster && cluster.error().code == base::Errc::kNoSuchFile) {
    runner.say("This machine has no corosync.conf, so there is no cluster to destroy.");
    return runner.finish();
  }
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
  const auto saves = done ? has_configuration(*all->back()) : done.error();
  if (!saves) return saves.error();
  if (*saves) done = backups::make_backup(*cluster, path, runner);
  machines::Steps steps = {machines::stop_nodes(*all), machines::passive_step([&] {
                             return end_witness(*all, cluster->connector(), runner);
                           })};
  // This machine comes last, so that the command can be repeated.
  for (machines::Machine* node : *all)
    machines::append(steps, machines::retire(*node, settings, runner));
  if (done) done = runner.run(steps);
  if (!done) return done.error();
  runner.say(
      "The cluster is gone. The data of its services are untouched, and their units stay "
      "disabled.");
  if (*saves) runner.say(base::cat("To bring it back, run: systole restore ", path));
  return runner.finish();
}

}  // namespace systole::crmd::cluster_command
