#include <algorithm>

#include "crmd/cli/apply/application.h"
#include "crmd/cli/nodes/running_cluster.h"
#include "crmd/cli/service/members.h"
#include "crmd/cli/service/needs.h"
#include "crmd/cli/service/node_work.h"
#include "crmd/facts/fence_agents.h"
#include "lib/base/strings.h"
#include "lib/ocf/metadata_source.h"

namespace systole::crmd::service_command {
namespace {

using apply_command::Application;
using apply_command::Review;
using plan_command::Preview;

constexpr cli::CommandOption kMount{"mount", 'm', "DEVICE,DIRECTORY,TYPE",
                                    "Mount a file system; mount options may follow"};
constexpr cli::CommandOption kAddress{"address", 'a', "ADDRESS[/PREFIX]", "Add an IP address"};
constexpr cli::CommandOption kAgent{"agent", 0, "AGENT[,NAME=VALUE]...", "Run a resource agent"};
constexpr cli::CommandOption kUnit{"unit", 'u', "UNIT", "Run a unit of systemd"};
constexpr cli::CommandOption kCheck{
    "check", 0, "URL", "Recover the service when this http, https\nor tcp URL does not answer"};
constexpr cli::CommandOption kNeeds{"needs", 0, "HOST",
                                    "Move the service when only other nodes\nreach this host"};
constexpr cli::CommandOption kStateless{
    "stateless", 0, "", "Fail over without fencing; for services without shared data"};

constexpr std::string_view kServiceHelp =
    "'add' makes a group whose members run on one node. They start in this order: mounts,\n"
    "addresses, agents, units. Each option may be repeated. Each member gets a monitor and the\n"
    "timeouts that its agent or unit needs. The command checks that all nodes can run the\n"
    "members. It stops and disables the units there, with their sockets and timers, and objects\n"
    "if anything but the cluster would still start a member.\n"
    "\n"
    "--check sends a request every 5 seconds. Three failures in a row restart the agents and\n"
    "units. A host name in the URL stands for the service's first address.\n"
    "\n"
    "--needs pings a host from all nodes, or connects to tcp://HOST:PORT. If no node reaches the\n"
    "host, the service keeps running where it is.\n"
    "\n"
    "A service with --stateless needs no fence device and no quorum, and does not wait for a\n"
    "fencing. It can run twice during a split of the network, so it cannot have mounts.\n"
    "\n"
    "'remove' stops a resource, and then deletes it with its constraints.\n"
    "\n"
    "Examples:\n"
    "  A web server with its address:\n"
    "    systole service add web --address 192.0.2.100 --unit nginx\n"
    "  An application that must answer, on a node that reaches the router:\n"
    "    systole service add app --unit app --check http://localhost:8080/ --needs 192.0.2.1\n"
    "  A proxy in a cluster without fence devices:\n"
    "    systole service add proxy --stateless --address 192.0.2.101 --unit haproxy\n"
    "  A database on a shared disk:\n"
    "    systole service add db --mount /dev/sdb1,/srv/db,ext4 --agent mysql,datadir=/srv/db\n"
    "\n"
    "The options, the exit status and the JSON are those of 'systole apply'.";

base::Result<std::vector<Member>> read_members(const cli::Call& call, const std::string& name) {
  auto members = plan_members(
      name, {call.values(kMount), call.values(kAddress), call.values(kAgent), call.values(kUnit),
             call.has(kStateless), call.values(kCheck), call.values(kNeeds)});
  if (!members) return members;
  for (Member& member : *members) {
    const auto text = ocf::read_metadata_text(member.agent, {"PATH=/usr/sbin:/usr/bin:/sbin:/bin"});
    auto metadata = text ? ocf::parse_metadata(*text) : text.error();
    if (!metadata) {
      return {metadata.error().code,
              base::cat("cannot use the agent ", ocf::to_string(member.agent), ": ",
                        metadata.error().message)};
    }
    member.metadata = *std::move(metadata);
    if (auto valid = check_parameters(member); !valid) return valid.error();
  }
  return members;
}

base::Result<int> add_service(cli::Call& call, Application& application, const std::string& name) {
  auto members = read_members(call, name);
  if (!members) return members.error();
  nodes::Steps steps(call);
  NodeWork work(call, steps);
  const facts::Source& source = application.source();
  if (source.is_local()) {
    const auto cib = source.read_cib();
    if (!cib) return cib.error();
    const auto asked = work.survey(cib->document.root(), *members);
    if (!asked) return asked.error();
  }
  const auto review = [&](Preview& preview, Review& found) -> base::Result<void> {
    if (preview.changes.empty()) {
      // An earlier run may have been forced while a node could not be reached.
      return source.is_local() ? work.review(*members, preview, found) : base::Result<void>();
    }
    if (call.has(kStateless)) {
      preview.warnings.push_back(base::cat(name,
                                           " is stateless: it can run twice during a split of the "
                                           "network. When the split ends, one copy stays."));
    }
    if (preview.prediction.after.cluster.lacks_fence_device && !call.has(kStateless)) {
      found.objections.emplace_back(
          "the service would not start without a fence device; see systole fence --help");
      found.advice = base::cat(
          facts::kFencingChoices,
          ".\nFor a service without shared data, add --stateless; it then needs no device.");
    } else if (auto done = apply_command::object_to_outages(preview, source, found); !done) {
      return done;
    }
    if (source.is_local()) return work.review(*members, preview, found);
    preview.warnings.emplace_back("The nodes are not checked. Disable the units on each of them.");
    return {};
  };
  const auto prepare = [&](const Preview& preview) {
    auto done = work.take_over_units();
    if (done && !preview.changes.empty()) steps.change("Changing the configuration.");
    return done;
  };
  const auto code = application.complete(
      {.request = {.edit = [&](xml::Element root) { return put_service(root, name, *members); }},
       .review = review,
       .prepare = prepare});
  return code ? code : steps.explain(code.error());
}

base::Result<int> remove_service(Application& application, const std::string& name) {
  const auto cib = application.source().read_cib();
  if (!cib) return cib.error();
  const auto find = [&](xml::Element root) { return plan_command::find_resource(root, name); };
  const auto present = find(cib->document.root().first_child("configuration"));
  if (present && !present->parent().is("resources")) {
    return {base::Errc::kUsage, base::cat(name, " is a part of ", present->parent().id(),
                                          "; remove that, or use systole config edit")};
  }
  // Once they are deleted, the members would no longer stop in their order.
  const auto stop = [&](xml::Element configuration) {
    if (const auto resource = find(configuration)) plan_command::disable_resource(*resource);
    if (const xml::Element clone = find_needs(configuration, name))
      plan_command::disable_resource(clone);
    return base::Result<void>();
  };
  const auto review = [&](Preview& preview, Review& found) {
    preview.warnings.push_back(present ? base::cat(name, " is then deleted, with its constraints.")
                                       : base::cat("There is no resource ", name, "."));
    for (const policy::view::Resource& resource : preview.prediction.after.resources) {
      if (resource.id != name || resource.nodes.empty()) continue;
      found.objections.push_back(base::cat(name, " would keep running, outside of the cluster"));
    }
    return apply_command::object_to_outages(preview, application.source(), found);
  };
  const auto erase = [&](xml::Element configuration) {
    if (const auto resource = find(configuration))
      plan_command::remove_resource(configuration, *resource);
    if (const xml::Element clone = find_needs(configuration, name))
      plan_command::remove_resource(configuration, clone);
    return base::Result<void>();
  };
  const auto stopped =
      application.run({.request = {.edit = stop}, .review = review, .must_settle = true});
  if (!stopped) return stopped.error();
  if (!*stopped) return application.finish();
  return application.complete({.request = {.edit = erase}, .review = review});
}

base::Result<int> run_service(cli::Call& call) {
  const std::vector<std::string>& arguments = call.arguments();
  if (arguments.size() != 2 || (arguments[0] != "add" && arguments[0] != "remove")) {
    return {base::Errc::kUsage, "say 'add' or 'remove', and the name of the service"};
  }
  auto application = Application::open(call);
  if (!application) return application.error();
  if (arguments[0] == "add") return add_service(call, *application, arguments[1]);
  for (const cli::CommandOption& option :
       {kMount, kAddress, kAgent, kUnit, kCheck, kNeeds, kStateless}) {
    if (call.has(option))
      return {base::Errc::kUsage, base::cat("'remove' does not take --", option.name)};
  }
  return remove_service(*application, arguments[1]);
}

}  // namespace

cli::Command command() {
  return {.name = "service",
          .summary = "add or remove a service with its addresses and mounts",
          .usage = "add|remove NAME",
          .max_arguments = 2,
          .options = apply_command::with_verb_options(
              {kAddress, kUnit, kMount, kAgent, kCheck, kNeeds, kStateless, nodes::kSshUser}),
          .help = kServiceHelp,
          .run = run_service};
}

}  // namespace systole::crmd::service_command
