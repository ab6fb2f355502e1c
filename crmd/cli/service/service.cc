#include <algorithm>

#include "crmd/cli/apply/application.h"
#include "crmd/cli/nodes/running_cluster.h"
#include "crmd/cli/service/members.h"
#include "crmd/facts/fence_agents.h"
#include "lib/base/strings.h"
#include "lib/ocf/metadata_source.h"
#include "lib/ocf/unit_name.h"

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
constexpr cli::CommandOption kStateless{
    "stateless", 0, "", "Fail over without fencing; for services without shared data"};

constexpr std::string_view kServiceHelp =
    "'add' makes a group whose members run on one node. They start in this order: mounts,\n"
    "addresses, agents, units. Each option may be repeated. Each member gets a monitor and the\n"
    "timeouts that its agent advises. The command checks that all nodes can run the members, and\n"
    "stops and disables the units there, because only the cluster may start them.\n"
    "\n"
    "A service with --stateless needs no fence device and no quorum, and does not wait for a\n"
    "fencing. It can run twice during a split of the network, so it cannot have mounts.\n"
    "\n"
    "'remove' stops a resource, and then deletes it with its constraints.\n"
    "\n"
    "Examples:\n"
    "  A web server with its address:\n"
    "    systole service add web --address 192.0.2.100 --unit nginx\n"
    "  A proxy in a cluster without fence devices:\n"
    "    systole service add proxy --stateless --address 192.0.2.101 --unit haproxy\n"
    "  A database on a shared disk:\n"
    "    systole service add db --mount /dev/sdb1,/srv/db,ext4 --agent mysql,datadir=/srv/db\n"
    "\n"
    "The options, the exit status and the JSON are those of 'systole apply'.";

/// What the nodes say about a new service, and the work on them.
class NodeWork {
 public:
  NodeWork(const cli::Call& call, nodes::Steps& steps) : call_(call), steps_(steps) {}

  base::Result<void> review(const std::vector<Member>& members, Preview& preview, Review& found) {
    is_new_ = !preview.changes.empty();
    auto cluster = nodes::RunningCluster::open(call_);
    if (!cluster) return cluster.error();
    nodes::RunningCluster& opened = cluster_.emplace(*std::move(cluster));
    for (const corosync_conf::Node& node : opened.settings().nodes) {
      const auto session = opened.session(node.name);
      const auto asked = session ? ask(**session, members, preview, found) : session.error();
      if (asked) continue;
      if (asked.error().code == base::Errc::kExists) return asked.error();
      found.objections.push_back(base::cat("a node could not be checked: ", asked.error().message));
    }
    found.has_work = !is_new_ && !units_.empty();
    return {};
  }

  base::Result<void> disable_units() {
    for (const auto& [node, unit] : units_) {
      steps_.change(base::cat("Disabling ", unit, " on ", node->name(), "."));
      nodes::Job job{{"systemctl", "disable", "--", unit}};
      if (is_new_) job.argv.insert(job.argv.begin() + 1, "--now");
      const auto done = node->run(job);
      if (!done) return done.error();
    }
    return {};
  }

 private:
  /// A unit can have several names, such as mysql and mariadb.
  static base::Result<void> check_aliases(nodes::Session& node, const Member& member,
                                          const Preview& preview) {
    if (member.agent.standard != "systemd") return {};
    const std::string unit = ocf::unit_name(member.agent.type);
    const std::string names =
        node.run({{"systemctl", "show", "--value", "--property=Names", "--", unit}}).value_or("");
    for (const std::string_view name : base::split(names, " \n")) {
      if (name == unit) continue;
      const auto free =
          check_unclaimed(preview.configuration.root(), {"", {"systemd", "", std::string(name)}});
      if (!free) return {free.error().code, base::cat(free.error().message, ", which is ", unit)};
    }
    return {};
  }

  base::Result<void> ask(nodes::Session& node, const std::vector<Member>& members, Preview& preview,
                         Review& found) {
    using State = nodes::AgentReport::State;
    bool follows_mount = false;
    for (const Member& member : members) {
      const auto report = node.check_agent({member.agent, member.id, member.parameters});
      if (!report) return report.error();
      if (auto distinct = check_aliases(node, member, preview); !distinct) return distinct;
      // What lies on the file system cannot be validated before that is mounted.
      const bool is_sure = report->state == State::kIncomplete ||
                           (report->state == State::kInvalid && member.agent.provider == "systole");
      if (report->state == State::kMissing || (is_sure && !follows_mount)) {
        found.objections.push_back(
            base::cat(node.name(), " cannot run ", member.id, " (", report->reason, ")"));
      } else if (report->state == State::kInvalid && !follows_mount) {
        // Some agents of others refuse parameters with which they run well.
        preview.warnings.push_back(
            base::cat(member.id, " does not validate on ", node.name(), ": ", report->reason, "."));
      }
      follows_mount = follows_mount || member.agent.type == "filesystem";
      const bool stops = report->is_active && is_new_;
      if (!report->is_enabled && !stops) continue;
      const std::string unit = ocf::unit_name(member.agent.type);
      units_.emplace_back(&node, unit);
      found.interrupts = found.interrupts || stops;
      preview.warnings.push_back(base::cat(unit, stops ? " is stopped and" : " is", " disabled on ",
                                           node.name(), " first."));
    }
    return {};
  }

  const cli::Call& call_;
  nodes::Steps& steps_;
  /// The units of a service that exists are the cluster's, and must not be stopped.
  bool is_new_ = false;
  std::optional<nodes::RunningCluster> cluster_;
  std::vector<std::pair<nodes::Session*, std::string>> units_;
};

base::Result<std::vector<Member>> read_members(const cli::Call& call, const std::string& name) {
  auto members =
      plan_members(name, {call.values(kMount), call.values(kAddress), call.values(kAgent),
                          call.values(kUnit), call.has(kStateless)});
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
  const auto members = read_members(call, name);
  if (!members) return members.error();
  nodes::Steps steps(call);
  NodeWork work(call, steps);
  const facts::Source& source = application.source();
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
  const auto code = application.complete(
      {.request = {.edit = [&](xml::Element root) { return put_service(root, name, *members); }},
       .review = review,
       .prepare = [&](const Preview&) { return work.disable_units(); }});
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
  for (const cli::CommandOption& option : {kMount, kAddress, kAgent, kUnit, kStateless}) {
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
              {kAddress, kUnit, kMount, kAgent, kStateless, nodes::kSshUser}),
          .help = kServiceHelp,
          .run = run_service};
}

}  // namespace systole::crmd::service_command
