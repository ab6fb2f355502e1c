#include <algorithm>
#include <array>

#include "crmd/admin/change/application.h"
#include "crmd/admin/change/working_directory.h"
#include "crmd/admin/cli/cluster/actions.h"
#include "crmd/admin/machines/connector.h"
#include "crmd/admin/machines/server.h"
#include "lib/base/strings.h"

namespace systole::crmd::cluster_command {
namespace {

constexpr std::string_view kClusterHelp =
    "The command reaches the other machines with your ssh, and uses sudo unless it logs in as\n"
    "root. After a failure or an interruption, run it again.\n"
    "\n"
    "Example:\n"
    "  Print the corosync.conf for a cluster of two nodes, and touch no machine:\n"
    "    systole cluster create node1=192.0.2.11 node2=192.0.2.12 --dry-run\n"
    "\n"
    "Exit status: 0 done or nothing to do, 1 error, 3 refused.";

struct ActionRow {
  std::string_view name;
  base::Result<int> (*run)(const Invocation& invocation);
  /// The options that it takes besides --force and --ssh-user, separated by spaces.
  std::string_view options;
  std::string_view summary{};  ///< empty for an action that is not for people
  std::string_view usage{};
  std::string_view help{};

  bool takes(const cli::CommandOption& option) const {
    const std::string allowed = base::cat(options, " force ssh-user");
    return std::ranges::count(base::split(allowed, " "), option.name) > 0;
  }
};

constexpr std::array kActionRows = {
    ActionRow{"create", create, "tolerate name qdevice dry-run yes",
              "make a cluster of these machines", "NAME=ADDRESS[,ADDRESS]...",
              "A second address of each node gives Corosync a second link. --dry-run prints\n"
              "corosync.conf, and touches no machine. It chooses the tolerance as if the\n"
              "nodes were of the same kind as this machine.\n"
              "\n"
              "Examples:\n"
              "  Make a cluster of two nodes:\n"
              "    systole cluster create node1=192.0.2.11 node2=192.0.2.12\n"
              "  Print its corosync.conf, and touch no machine:\n"
              "    systole cluster create node1=192.0.2.11 node2=192.0.2.12 --dry-run"},
    ActionRow{"add", add, "dry-run yes", "add one machine", "NAME=ADDRESS[,ADDRESS]",
              "The machine needs one address for each link. It gets the cluster's files, and\n"
              "joins.\n"
              "\n"
              "Example:\n"
              "  Add a third node:\n"
              "    systole cluster add node3=192.0.2.13"},
    ActionRow{"remove", remove, "dry-run yes allow-interruption expect timeout", "remove a node",
              "NAME",
              "The node's services move first. Run the command on a node that stays. The exit\n"
              "status and the JSON are those of 'systole apply'.\n"
              "\n"
              "Example:\n"
              "  Remove the third node:\n"
              "    systole cluster remove node3"},
    ActionRow{"link", link, "dry-run yes", "give Corosync another network, or take one away",
              "add NAME=ADDRESS... | remove NUMBER",
              "The services keep running. NUMBER is the N of ringN_addr in corosync.conf.\n"
              "\n"
              "Examples:\n"
              "  Add a direct cable:\n"
              "    systole cluster link add node1=203.0.113.11 node2=203.0.113.12\n"
              "  Stop using the first network:\n"
              "    systole cluster link remove 0"},
    ActionRow{"address", change_address, "dry-run yes", "change a node's address",
              "NAME=ADDRESS[,ADDRESS]",
              "First give the machine the new address beside the old one. Name one address for\n"
              "each link. Corosync and the mirrors then move to it, while the services keep\n"
              "running.\n"
              "\n"
              "Example:\n"
              "  Move node2 to another address:\n"
              "    systole cluster address node2=192.0.2.22"},
    ActionRow{"rekey", rekey, "yes", "replace Corosync's key", "",
              "Each run makes a new key. All machines must be reachable. The services keep\n"
              "running.\n"
              "\n"
              "Example:\n"
              "  Replace the key after a backup was lost:\n"
              "    systole cluster rekey"},
    ActionRow{"tune", tune, "tolerate dry-run yes allow-interruption expect timeout",
              "change all timeouts", "--tolerate DURATION",
              "A shorter time makes a failover faster, but also fences a healthy node sooner\n"
              "after a pause. The exit status and the JSON are those of 'systole apply'.\n"
              "\n"
              "Example:\n"
              "  Allow for the pauses of virtual machines:\n"
              "    systole cluster tune --tolerate 10s"},
    ActionRow{"start", start, "all yes", "start the cluster services", "NAME...|--all",
              "The command waits until the nodes are online.\n"
              "\n"
              "Example:\n"
              "  Start the whole cluster:\n"
              "    systole cluster start --all"},
    ActionRow{"stop", stop, "all yes", "stop the cluster services", "NAME...|--all",
              "The services move to the remaining nodes. With --all they stop, so on a terminal\n"
              "the command asks first. The nodes start again at boot.\n"
              "\n"
              "Example:\n"
              "  Stop one node:\n"
              "    systole cluster stop node2"},
    ActionRow{"restart", restart, "rolling yes", "restart the cluster services",
              "--rolling [NAME...]",
              "Without a name, the command restarts all nodes.\n"
              "\n"
              "Example:\n"
              "  Restart one node after the other:\n"
              "    systole cluster restart --rolling"},
    ActionRow{"unblock", unblock, "confirm yes allow-interruption",
              "switch the absent nodes off, and go on without them", "[--confirm [NODE...]]",
              "The command asks first. It also starts a mirror that has only one copy left, and\n"
              "says whether writes can be lost. It needs --force for a copy that is known to be\n"
              "outdated.\n"
              "\n"
              "Without NODE, the command means the cluster nodes for which the cluster waits.\n"
              "Name the node to confirm only one of them, a remote node, or a node that was\n"
              "stopped while its services kept running.\n"
              "\n"
              "Examples:\n"
              "  Go on after you have switched the other node off:\n"
              "    systole cluster unblock --confirm\n"
              "  Confirm only that node3 is off:\n"
              "    systole cluster unblock --confirm node3"},
    ActionRow{"destroy", destroy, "yes", "make a backup, and take the cluster off all nodes", "",
              "The command asks first. It stops all services, and leaves their data untouched.\n"
              "\n"
              "Example:\n"
              "  Give up a test cluster:\n"
              "    systole cluster destroy"},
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

std::vector<cli::CommandAction> cluster_actions() {
  std::vector<cli::CommandAction> actions;
  for (const ActionRow& row : kActionRows) {
    if (row.summary.empty()) continue;
    std::vector<cli::CommandOption> options;
    for (const cli::CommandOption& option : cluster_options()) {
      const bool prints_conf = option.name == change::kDryRun.name && !row.takes(change::kTimeout);
      if (row.takes(option))
        options.push_back(prints_conf ? option.with_help("Only print the new corosync.conf")
                                      : option);
    }
    actions.push_back({row.name, row.summary, row.usage, std::move(options), row.help});
  }
  return actions;
}

base::Result<int> run_action(cli::Call& call) {
  const std::vector<std::string>& arguments = call.arguments();
  const std::string action = arguments.empty() ? "" : arguments.front();
  if (action == "serve") return machines::serve();
  const auto* row = std::ranges::find(kActionRows, action, &ActionRow::name);
  if (row == kActionRows.end()) {
    return {base::Errc::kUsage,
            "name an action: create, add, remove, link, address, rekey, tune, start, stop, "
            "restart, unblock or destroy"};
  }

  for (const cli::CommandOption& option : cluster_options()) {
    if (!call.has(option) || row->takes(option)) continue;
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
          .run = run_action,
          .actions = cluster_actions()};
}

}  // namespace systole::crmd::cluster_command
