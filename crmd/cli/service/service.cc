#include <algorithm>
#include <array>

#include "crmd/cli/service/actions.h"
#include "crmd/machines/connector.h"
#include "crmd/services/companions.h"
#include "lib/base/strings.h"

namespace systole::crmd::service_command {
namespace {

using change::Application;
using change::Preview;
using change::Review;

constexpr std::string_view kServiceHelp =
    "'add' makes a group whose members run on one node. They start in this order: mounts,\n"
    "the NFS server, addresses, agents, units. The options for members may be repeated. Each\n"
    "member gets a monitor and the timeouts that its agent or unit needs. The command checks that\n"
    "all nodes can run the members. It stops and disables the units there, with their sockets and\n"
    "timers, and objects if anything but the cluster would still start a member.\n"
    "\n"
    "Each unit also gets a guard, so that it starts only where the cluster runs it, or in\n"
    "maintenance. 'guard' adds that to a service that lacks it, without a restart.\n"
    "\n"
    "--check sends a request every 5 seconds. Three failures in a row restart the agents and\n"
    "units. A host name in the URL stands for the service's first address.\n"
    "\n"
    "--needs pings a host from all nodes, or connects to tcp://HOST:PORT. If no node reaches the\n"
    "host, the service keeps running where it is.\n"
    "\n"
    "--mirror sets up DRBD on the same blank disk of two nodes, with ext4 or xfs. It copies the\n"
    "directory's data, by default from this node, and keeps the original as\n"
    "DIRECTORY.before-mirror. It never erases a disk. After an interruption, run it again.\n"
    "\n"
    "--balance makes all nodes directors, and prints what the real servers need. With it, --check\n"
    "tests the real servers.\n"
    "\n"
    "A service with --stateless needs no fence device and no quorum, and does not wait for a\n"
    "fencing. It can run twice during a split of the network, so it cannot have mounts.\n"
    "\n"
    "'change' adds and removes members, and says where the service runs. For a parameter or a\n"
    "timeout, use 'systole set'. 'show' prints one service or all. 'remove' stops a service, and\n"
    "then deletes it with its constraints; its data stay.\n"
    "\n"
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
    "    systole service add files --mirror /dev/sdc,/srv/files -a 192.0.2.101 --export "
    "192.0.2.0/24\n"
    "  A load balancer:\n"
    "    systole service add www --balance 192.0.2.102:80 --to 192.0.2.21,192.0.2.22\n"
    "  A second address, and a preferred node:\n"
    "    systole service change web --address 192.0.2.103 --prefer node1\n"
    "\n"
    "The options, the exit status and the JSON are those of 'systole apply'.";

/// An option, and the actions that take it.
struct OptionRow {
  cli::CommandOption option;
  std::string_view actions;
};

constexpr std::string_view kBoth = "add change";
constexpr std::array kOptionRows = {
    OptionRow{kAddress, kBoth},   OptionRow{kUnit, kBoth},
    OptionRow{kMount, kBoth},     OptionRow{kAgent, kBoth},
    OptionRow{kCheck, kBoth},     OptionRow{kNeeds, "add"},
    OptionRow{kStateless, "add"}, OptionRow{kMirror, "add"},
    OptionRow{kFrom, "add"},      OptionRow{kOn, "add"},
    OptionRow{kExport, "add"},    OptionRow{kBalance, "add"},
    OptionRow{kTo, "add"},        OptionRow{kMethod, "add"},
    OptionRow{kRemove, "change"}, OptionRow{kPrefer, kBoth},
    OptionRow{kWith, kBoth},      OptionRow{kApartFrom, kBoth},
    OptionRow{kAfter, kBoth},     OptionRow{kIndependentOf, "change"},
};

base::Result<int> remove_service(cli::Call& call, Application& application,
                                 const std::string& name) {
  const auto cib = application.source().read_cib();
  if (!cib) return cib.error();
  const auto find = [&](xml::Element root) { return change::find_resource(root, name); };
  const auto present = find(cib->document.root().first_child("configuration"));
  if (present && !present->parent().is("resources")) {
    return {base::Errc::kUsage, base::cat(name, " is a part of ", present->parent().id(),
                                          "; remove that, or use systole config edit")};
  }
  // Once they are deleted, the members would no longer stop in their order.
  const auto stop = [&](xml::Element configuration) {
    if (const auto resource = find(configuration)) change::disable_resource(*resource);
    for (const xml::Element clone : services::find_companions(configuration, name)) {
      change::disable_resource(clone);
    }
    return base::Result<void>();
  };
  const auto review = [&](Preview& preview, Review& found) {
    preview.warnings.push_back(present ? base::cat(name, " is then deleted, with its constraints.")
                                       : base::cat("There is no resource ", name, "."));
    if (change::has_id(preview.configuration.root(), services::drbd_id(name))) {
      preview.warnings.emplace_back(
          "The mirror keeps its data. The same 'service add' brings them back.");
    }
    for (const policy::view::Resource& resource : preview.prediction.after.resources) {
      if (resource.id != name || resource.nodes.empty()) continue;
      found.objections.push_back(base::cat(name, " would keep running, outside of the cluster"));
    }
    return change::object_to_outages(preview, application.source(), found);
  };
  const auto erase = [&](xml::Element configuration) {
    if (const auto resource = find(configuration))
      change::remove_resource(configuration, *resource);
    for (const xml::Element clone : services::find_companions(configuration, name)) {
      change::remove_resource(configuration, clone);
    }
    return base::Result<void>();
  };
  const auto stopped =
      application.run({.request = {.edit = stop}, .review = review, .must_settle = true});
  if (!stopped) return stopped.error();
  if (!*stopped) return application.finish();
  const auto erased = application.run({.request = {.edit = erase}, .review = review});
  if (!erased) return erased.error();
  remove_unused_guards(call, application.source(),
                       cib->document.root().first_child("configuration"));
  return application.finish();
}

base::Result<int> run_service(cli::Call& call) {
  const std::vector<std::string>& arguments = call.arguments();
  const std::string action = arguments.empty() ? "" : arguments[0];
  const bool is_change =
      action == "add" || action == "change" || action == "guard" || action == "remove";
  if (action != "show" && (!is_change || arguments.size() != 2)) {
    return {base::Errc::kUsage,
            "say 'add', 'change', 'guard', 'show' or 'remove', and the name of the service"};
  }
  for (const OptionRow& row : kOptionRows) {
    if (!call.has(row.option) || std::ranges::count(base::split(row.actions, " "), action) > 0)
      continue;
    return {base::Errc::kUsage, base::cat("'", action, "' does not take --", row.option.name)};
  }
  if (action == "show") return show_services(call, arguments.size() > 1 ? arguments[1] : "");
  auto application = Application::open(call);
  if (!application) return application.error();
  if (action == "remove") return remove_service(call, *application, arguments[1]);
  if (action == "guard") return guard_service(call, *application, arguments[1]);
  return (action == "add" ? add_service : change_service)(call, *application, arguments[1]);
}

}  // namespace

services::ServiceOptions read_service_options(const cli::Call& call) {
  return {call.values(kMount),  call.values(kAddress), call.values(kAgent), call.values(kUnit),
          call.has(kStateless), call.values(kCheck),   call.values(kNeeds), call.values(kExport)};
}

services::Relations read_relations(const cli::Call& call) {
  return {call.value(kPrefer), call.values(kWith), call.values(kApartFrom), call.values(kAfter),
          call.values(kIndependentOf)};
}

cli::Command command() {
  std::vector<cli::CommandOption> options(kOptionRows.size());
  std::ranges::transform(kOptionRows, options.begin(), &OptionRow::option);
  options.push_back(machines::kSshUser);
  return {.name = "service",
          .summary = "add, change, show or remove a service with its addresses and disks",
          .usage = "add|change|guard|show|remove NAME",
          .max_arguments = 2,
          .options = change::with_verb_options(std::move(options)),
          .help = kServiceHelp,
          .run = run_service};
}

}  // namespace systole::crmd::service_command
