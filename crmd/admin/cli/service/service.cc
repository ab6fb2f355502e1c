#include "crmd/admin/cli/service/actions.h"

#include <algorithm>

#include "crmd/admin/services/kind.h"
#include "crmd/admin/services/own_folders.h"
#include "lib/base/strings.h"

namespace systole::crmd::service_command {
namespace {

constexpr std::string_view kServiceHelp =
    "A service is a group of members that run on one node, such as a disk, an address and a unit.\n"
    "To keep the services in a file, see 'systole config show --services'.\n"
    "\n"
    "Example:\n"
    "  A web server with its address:\n"
    "    systole service add web --address 192.0.2.100 --unit nginx\n"
    "\n"
    "The exit status and the JSON are those of 'systole apply'.";

constexpr std::string_view kAddIntroduction =
    "The members run on one node. They start in this order: mounts, the NFS server, addresses,\n"
    "agents, units. The options for members may be repeated. Each member gets a monitor and the\n"
    "timeouts that it needs. The command checks that all nodes can run the members, and objects "
    "if\n"
    "anything but the cluster would still start one. The service starts on the node that ran\n"
    "it, and the other nodes get the settings that they lack. If the command or the first start\n"
    "fails, the command takes its steps back.\n"
    "\n"
    "A service with --stateless needs no fence device and no quorum, and does not wait for a\n"
    "fencing. It can run twice during a split of the network, so it cannot have mounts.\n"
    "\n"
    "--job takes a file such as /etc/cron.d/NAME, crontab:USER, or NAME.timer. The command also "
    "adds\n"
    "the jobs that seem to belong to the service, unless it gets --job none.";

constexpr std::string_view kAddExamples =
    "Examples:\n"
    "  A web server with its address:\n"
    "    systole service add web --address 192.0.2.100 --unit nginx\n"
    "  An application that must answer, on a node that reaches the router:\n"
    "    systole service add app --unit app --check http://localhost:8080/ --needs 192.0.2.1\n"
    "  A proxy in a cluster without fence devices:\n"
    "    systole service add proxy --stateless --address 192.0.2.101 --unit haproxy\n"
    "  A database on a mirrored disk:\n"
    "    systole service add db --mirror /dev/sdb,/var/lib/mysql --address 192.0.2.100 -u mariadb\n"
    "  A file server:\n"
    "    systole service add nfs --mirror /dev/sdc,/srv/nfs -a 192.0.2.101 --export 192.0.2.0/24\n"
    "  A load balancer:\n"
    "    systole service add www --balance 192.0.2.102:80,443 --to 192.0.2.21,192.0.2.22\n"
    "\n"
    "The exit status and the JSON are those of 'systole apply'.";

constexpr std::string_view kChangeHelp =
    "The options are those of 'systole service add', and add to what the service has. For a\n"
    "parameter or a timeout, use 'systole set'. A service must be stopped to get a mirror.\n"
    "\n"
    "Examples:\n"
    "  A second address, and a preferred node:\n"
    "    systole service change web --address 192.0.2.103 --prefer node1\n"
    "  Replace a real server of a load balancer:\n"
    "    systole service change www --to 192.0.2.23 --remove 192.0.2.21\n"
    "\n"
    "The exit status and the JSON are those of 'systole apply'.";

constexpr std::string_view kRemoveHelp =
    "Stops a service, and then deletes it with its constraints. Its data stay on its mirror.\n"
    "With --keep-on, they are copied back into their directories on that node, which then runs\n"
    "the units, projects and guests without the cluster.\n"
    "\n"
    "Examples:\n"
    "  Remove the web server:\n"
    "    systole service remove web\n"
    "  Turn the database back into a plain service:\n"
    "    systole service remove db --keep-on node1\n"
    "\n"
    "The exit status and the JSON are those of 'systole apply'.";

constexpr std::string_view kConditionHelp =
    "A unit with a start condition starts only where the cluster runs it, or in maintenance. The\n"
    "cluster keeps these conditions by itself, and looks at the units every five minutes. This\n"
    "action does that at once, without a restart.\n"
    "\n"
    "Example:\n"
    "  Update the conditions after a unit has got a socket:\n"
    "    systole service guard web\n"
    "\n"
    "The exit status and the JSON are those of 'systole apply'.";

constexpr std::string_view kShowHelp =
    "Prints the members, settings and constraints of one service, or of all.\n"
    "\n"
    "Example:\n"
    "  What does the web server consist of?\n"
    "    systole service show web";

constexpr std::string_view kListHelp =
    "The rows are those with which 'systole status' begins. The JSON is that of 'systole status',\n"
    "whose member \"services\" has them. The exit status is 0 even if a service is down.\n"
    "\n"
    "Example:\n"
    "  Where does each service run?\n"
    "    systole service list";

std::string add_help() {
  std::string text = base::cat(kAddIntroduction, "\n\n");
  for (const services::Kind* kind : services::all_kinds()) {
    if (!kind->help().empty()) text += base::cat(kind->help(), "\n");
  }
  return base::cat(text, kAddExamples);
}

/// The options that only some of the actions take.
std::vector<cli::CommandOption> own_options(std::string_view action) {
  std::vector<cli::CommandOption> options;
  for (const services::Word& word : services::all_words()) {
    if (action == "add" || action == "change") options.push_back(word.option);
  }
  if (action == "add") options.push_back(services::kNoOwnFolders);
  if (action == "change") options.insert(options.end(), {kRemove, kIndependentOf});
  if (action == "remove") options.push_back(kKeepOn);
  return options;
}

std::vector<cli::CommandOption> options_of_any_action() {
  std::vector<cli::CommandOption> options = own_options("change");
  options.insert(options.end(), {services::kNoOwnFolders, kKeepOn});
  return options;
}

std::vector<cli::CommandOption> with_common_options(std::vector<cli::CommandOption> options) {
  options.push_back(machines::kSshUser);
  return change::with_verb_options(std::move(options));
}

std::vector<cli::CommandOption> options_of(std::string_view action) {
  return with_common_options(own_options(action));
}

base::Result<int> run_service(cli::Call& call) {
  const std::vector<std::string>& arguments = call.arguments();
  const std::string action = arguments.empty() ? "" : arguments[0];
  const bool is_change =
      action == "add" || action == "change" || action == "guard" || action == "remove";
  if (action != "show" && (action != "list" || arguments.size() > 1) &&
      (!is_change || arguments.size() != 2)) {
    return {
        base::Errc::kUsage,
        "say 'list', or 'add', 'change', 'guard', 'show' or 'remove', and the name of the service"};
  }
  for (const cli::CommandOption& option : options_of_any_action()) {
    if (!call.has(option) ||
        std::ranges::count(own_options(action), option.name, &cli::CommandOption::name) > 0)
      continue;
    return {base::Errc::kUsage, base::cat("'", action, "' does not take --", option.name)};
  }
  if (action == "list") return list_services(call);
  if (action == "show") return show_services(call, arguments.size() > 1 ? arguments[1] : "");
  auto application = change::Application::open(call);
  if (!application) return application.error();
  if (action == "remove") return remove_service(call, *application, arguments[1]);
  if (action == "guard") return add_start_conditions(call, *application, arguments[1]);
  return (action == "add" ? add_service : change_service)(call, *application, arguments[1]);
}

}  // namespace

cli::Command command() {
  static const std::string kAddHelp = add_help();
  return {
      .name = "service",
      .summary = "add, change, show or remove a service with its addresses and disks",
      .usage = "add|change|guard|list|show|remove [NAME]",
      .max_arguments = 2,
      .options = with_common_options(options_of_any_action()),
      .help = kServiceHelp,
      .run = run_service,
      .actions = {
          {"add", "make a service of addresses, disks and programs", "NAME", options_of("add"),
           kAddHelp},
          {"change", "add or remove members, or say where a service runs", "NAME",
           options_of("change"), kChangeHelp},
          {"list", "print one row for each service", "", {facts::kFile, facts::kLive}, kListHelp},
          {"show",
           "print the members and settings of services",
           "[NAME]",
           {facts::kFile, facts::kLive},
           kShowHelp},
          {"guard", "update the start conditions of the units of a service", "NAME",
           options_of("guard"), kConditionHelp},
          {"remove", "stop a service and delete it", "NAME", options_of("remove"), kRemoveHelp}}};
}

}  // namespace systole::crmd::service_command
