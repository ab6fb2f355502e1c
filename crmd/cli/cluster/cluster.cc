#include <algorithm>
#include <array>

#include "crmd/change/application.h"
#include "crmd/change/working_directory.h"
#include "crmd/cli/cluster/actions.h"
#include "crmd/machines/connector.h"
#include "crmd/machines/server.h"
#include "lib/base/strings.h"

namespace systole::crmd::cluster_command {
namespace {

constexpr std::string_view kClusterHelp =
    "Actions:\n"
    "  create NAME=ADDRESS[,ADDRESS]...   make a cluster of these machines\n"
    "  add NAME=ADDRESS[,ADDRESS]...      add one machine\n"
    "  remove NAME                        remove a node\n"
    "  link add NAME=ADDRESS...           give Corosync another network\n"
    "  link remove NUMBER                 take a network away\n"
    "  tune --tolerate DURATION           change all timeouts\n"
    "  start, stop NAME...|--all          start or stop the cluster services\n"
    "  restart --rolling [NAME...]        restart them\n"
    "  unblock [--confirm]                switch the absent nodes off, and go on without them\n"
    "  destroy                            make a backup, and take the cluster off all nodes\n"
    "\n"
    "The command reaches the other machines with your ssh, and uses sudo unless it logs in as\n"
    "root. After a failure or an interruption, run it again. A second address of each node gives\n"
    "Corosync a second link. A shorter --tolerate makes a failover faster, but also fences a\n"
    "healthy node sooner after a pause.\n"
    "\n"
    "'unblock' also starts a mirror that has only one copy left, and first says whether writes "
    "can\n"
    "be lost. It needs --force for a copy that is known to be outdated.\n"
    "\n"
    "Examples:\n"
    "  Make a cluster of two nodes:\n"
    "    systole cluster create node1=192.0.2.11 node2=192.0.2.12\n"
    "  Print its corosync.conf, and touch no machine:\n"
    "    systole cluster create node1=192.0.2.11 node2=192.0.2.12 --dry-run\n"
    "\n"
    "'remove' and 'tune' have the options, the exit status and the JSON of 'systole apply'. Of\n"
    "the others, only 'unblock' and 'destroy' ask.\n"
    "\n"
    "Exit status: 0 done or nothing to do, 1 error, 3 refused.";

struct ActionRow {
  std::string_view name;
  base::Result<int> (*run)(const Invocation& invocation);
  /// The options that it takes besides --force and --ssh-user, separated by spaces.
  std::string_view options;
};

constexpr std::array kActionRows = {
    ActionRow{"create", create, "tolerate name qdevice dry-run yes"},
    ActionRow{"add", add, "dry-run yes"},
    ActionRow{"remove", remove, "dry-run yes allow-interruption expect timeout"},
    ActionRow{"link", link, "dry-run yes"},
    ActionRow{"destroy", destroy, "yes"},
    ActionRow{"tune", tune, "tolerate dry-run yes allow-interruption expect timeout"},
    ActionRow{"start", start, "all yes"},
    ActionRow{"stop", stop, "all yes"},
    ActionRow{"restart", restart, "rolling yes"},
    ActionRow{"unblock", unblock, "confirm yes allow-interruption"},
    ActionRow{"lone-start", start_alone, ""},
};

std::vector<cli::CommandOption> cluster_options() {
  std::vector<cli::CommandOption> options = change::with_verb_options(
      {kTolerate, kName, kQdevice, kAll, kRolling, kConfirm, machines::kSshUser});
  std::erase_if(options, [](const cli::CommandOption& option) {
    return option.name == facts::kFile.name || option.name == facts::kLive.name ||
           option.name == "no-wait";
  });
  return options;
}

base::Result<int> run_action(cli::Call& call) {
  const std::vector<std::string>& arguments = call.arguments();
  const std::string action = arguments.empty() ? "" : arguments.front();
  if (action == "serve") return machines::serve();
  const auto* row = std::ranges::find(kActionRows, action, &ActionRow::name);
  if (row == kActionRows.end()) {
    return {base::Errc::kUsage,
            "name an action: create, add, remove, link, tune, start, stop, restart, unblock or "
            "destroy"};
  }
  const std::string allowed = base::cat(row->options, " force ssh-user");
  for (const cli::CommandOption& option : cluster_options()) {
    if (!call.has(option) || std::ranges::count(base::split(allowed, " "), option.name) > 0)
      continue;
    return {base::Errc::kUsage, base::cat("'", action, "' does not take --", option.name)};
  }
  const auto source = facts::choose_source(call);
  if (!source) return source.error();
  if (!source->is_local()) {
    return {base::Errc::kUsage,
            "CIB_file, CIB_shadow or CIB_port is set, but this command changes real machines"};
  }
  change::leave_working_directory();
  machines::Runner runner(call);
  const auto code = row->run({call, {arguments.begin() + 1, arguments.end()}, runner});
  return code ? code : runner.explain(code.error());
}

}  // namespace

cli::Command command() {
  return {.name = "cluster",
          .summary = "create a cluster, and add, remove, start or stop its nodes",
          .usage = "ACTION [NODE...]",
          .max_arguments = cli::kAnyNumber,
          .options = cluster_options(),
          .help = kClusterHelp,
          .run = run_action};
}

}  // namespace systole::crmd::cluster_command
