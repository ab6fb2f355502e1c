#include "crmd/admin/backups/collect.h"

#include "crmd/admin/machines/sbd.h"
#include "lib/base/strings.h"
#include "lib/text/time_text.h"

namespace systole::crmd::backups {
namespace {

base::Result<SavedNode> save_node(machines::Machine& node, xml::Element configuration,
                                  machines::Machine& own, machines::Runner& runner) {
  auto files = services::read_cluster_files(node, configuration, own, runner);
  const auto sbd = files ? node.attempt({{"systemctl", "is-enabled", "sbd"}}) : files.error();
  if (!sbd) return sbd.error();
  return SavedNode{node.name(), sbd->code == 0, *std::move(files)};
}

}  // namespace

base::Result<void> make_backup(machines::RunningCluster& cluster, const std::string& path,
                               machines::Runner& runner) {
  const auto own = cluster.own_session();
  const auto cib = own ? machines::read_own_cib(**own) : own.error();
  if (!cib) return cib.error();
  const xml::Element configuration = cib->root().first_child("configuration");
  if (!configuration) return {base::Errc::kInvalidArgument, "the CIB has no configuration"};
  if (xml::Element status = cib->root().first_child("status")) status.remove_children();
  const auto here = save_node(**own, configuration, **own, runner);
  if (!here) return here.error();
  Backup backup{text::utc_text(history::current_time()), cib->indented()};
  for (const corosync_conf::Node& node : cluster.settings().nodes) {
    const auto session = cluster.session(node.name);
    const auto saved = session ? save_node(**session, configuration, **own, runner) : here;
    if (!saved) return saved.error();
    const bool is_usable =
        session && !services::content_of(saved->files, machines::kConfPath).empty();
    backup.nodes.push_back(is_usable ? *saved : *here);
    backup.nodes.back().name = node.name;
    if (is_usable) continue;
    runner.say(base::cat(node.name, session ? " has no corosync.conf" : " cannot be reached",
                         ", so it is saved with the files of ", here->name, "."));
  }
  if (auto written = write_archive(backup, path); !written) return written;
  runner.say(base::cat("The backup is in ", path,
                       ". It has the cluster's keys and passwords, but no data of services."));
  return {};
}

}  // namespace systole::crmd::backups
