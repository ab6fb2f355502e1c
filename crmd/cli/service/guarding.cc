// systole service guard, and the end of the guards in systole service remove.

#include "crmd/cli/service/actions.h"
#include "crmd/services/node_work.h"
#include "lib/base/strings.h"

namespace systole::crmd::service_command {
namespace {

/// One node's part of the command.
struct GuardWork {
  machines::Machine* node;
  machines::Guards missing;
};

std::vector<std::string> serving_nodes(const machines::RunningCluster& cluster,
                                       xml::Element configuration) {
  std::vector<std::string> names;
  for (const corosync_conf::Node& node : cluster.settings().nodes) {
    if (!services::only_votes(configuration, node.name)) names.push_back(node.name);
  }
  return names;
}

}  // namespace

base::Result<int> guard_service(cli::Call& call, change::Application& application,
                                const std::string& name) {
  if (!application.source().is_local())
    return {base::Errc::kUsage, "'guard' works only on a node of the cluster"};
  auto cluster = machines::RunningCluster::open(call);
  if (!cluster) return cluster.error();
  machines::Runner runner(call);
  std::vector<GuardWork> work;
  const auto review = [&](change::Preview& preview, change::Review& found) -> base::Result<void> {
    const xml::Element configuration = preview.configuration.root();
    const auto service = change::find_resource(configuration, name);
    if (!service) return service.error();
    machines::UnitNames units = machines::guardable_units(*service);
    std::erase_if(units, [all = machines::guardable_units(configuration)](const std::string& unit) {
      return !all.contains(unit);
    });
    if (units.empty()) {
      return {base::Errc::kUsage,
              base::cat(name, " has no resource of the class systemd outside of a clone")};
    }
    for (const std::string& node : serving_nodes(*cluster, configuration)) {
      const auto session = cluster->session(node);
      auto missing =
          session ? machines::missing_guards(**session, configuration, units) : session.error();
      if (!missing) {
        found.has_work = true;
        found.objections.push_back(
            base::cat("a node could not be checked: ", missing.error().message));
        continue;
      }
      for (const auto& [unit, text] : *missing) {
        found.has_work = true;
        preview.warnings.push_back(base::cat(unit, " will start on ", node,
                                             " only while the cluster runs ", name, " there."));
      }
      work.push_back({*session, *std::move(missing)});
    }
    return {};
  };
  const auto prepare = [&](const change::Preview&) -> base::Result<void> {
    for (const GuardWork& each : work) {
      if (auto done = machines::write_guards(*each.node, each.missing, {}, runner); !done)
        return runner.explain(done.error());
    }
    return {};
  };
  return application.complete({.review = review, .prepare = prepare});
}

void remove_unused_guards(cli::Call& call, const facts::Source& source, xml::Element before) {
  if (!source.is_local() || machines::guardable_units(before).empty()) return;
  const auto cib = source.read_cib();
  auto cluster =
      cib ? machines::RunningCluster::open(call, machines::Prompts::kNever) : cib.error();
  if (!cluster) return;
  const xml::Element configuration = cib->document.root().first_child("configuration");
  const machines::UnitNames managed = machines::guardable_units(configuration);
  if (managed == machines::guardable_units(before)) return;
  machines::Runner runner(call);
  for (const std::string& node : serving_nodes(*cluster, configuration)) {
    const auto session = cluster->session(node);
    if (session && machines::remove_guards(**session, managed, runner)) continue;
    runner.say(base::cat("The guards' files stay on ", node,
                         ". They lose their effect when the cluster runs there."));
  }
}

}  // namespace systole::crmd::service_command
