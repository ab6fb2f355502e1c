// systole service guard, and the end of the guards in systole service remove.

#include "crmd/cli/service/actions.h"
#include "crmd/cli/service/node_work.h"
#include "lib/base/strings.h"

namespace systole::crmd::service_command {
namespace {

/// One node's part of the command.
struct GuardWork {
  nodes::Session* node;
  nodes::Guards missing;
};

std::vector<std::string> serving_nodes(const nodes::RunningCluster& cluster,
                                       xml::Element configuration) {
  std::vector<std::string> names;
  for (const corosync_conf::Node& node : cluster.settings().nodes) {
    if (!only_votes(configuration, node.name)) names.push_back(node.name);
  }
  return names;
}

}  // namespace

base::Result<int> guard_service(cli::Call& call, apply_command::Application& application,
                                const std::string& name) {
  if (!application.source().is_local())
    return {base::Errc::kUsage, "'guard' works only on a node of the cluster"};
  auto cluster = nodes::RunningCluster::open(call);
  if (!cluster) return cluster.error();
  nodes::Steps steps(call);
  std::vector<GuardWork> work;
  const auto review = [&](plan_command::Preview& preview,
                          apply_command::Review& found) -> base::Result<void> {
    const xml::Element configuration = preview.configuration.root();
    const auto service = plan_command::find_resource(configuration, name);
    if (!service) return service.error();
    nodes::UnitNames units = nodes::guardable_units(*service);
    std::erase_if(units, [all = nodes::guardable_units(configuration)](const std::string& unit) {
      return !all.contains(unit);
    });
    if (units.empty()) {
      return {base::Errc::kUsage,
              base::cat(name, " has no resource of the class systemd outside of a clone")};
    }
    for (const std::string& node : serving_nodes(*cluster, configuration)) {
      const auto session = cluster->session(node);
      auto missing =
          session ? nodes::missing_guards(**session, configuration, units) : session.error();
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
  const auto prepare = [&](const plan_command::Preview&) -> base::Result<void> {
    for (const GuardWork& each : work) {
      if (auto done = nodes::write_guards(*each.node, each.missing, {}, steps); !done)
        return steps.explain(done.error());
    }
    return {};
  };
  return application.complete({.review = review, .prepare = prepare});
}

void remove_unused_guards(cli::Call& call, const facts::Source& source, xml::Element before) {
  if (!source.is_local() || nodes::guardable_units(before).empty()) return;
  const auto cib = source.read_cib();
  auto cluster = cib ? nodes::RunningCluster::open(call, nodes::Prompts::kNever) : cib.error();
  if (!cluster) return;
  const xml::Element configuration = cib->document.root().first_child("configuration");
  const nodes::UnitNames managed = nodes::guardable_units(configuration);
  if (managed == nodes::guardable_units(before)) return;
  nodes::Steps steps(call);
  for (const std::string& node : serving_nodes(*cluster, configuration)) {
    const auto session = cluster->session(node);
    if (session && nodes::remove_guards(**session, managed, steps)) continue;
    steps.say(base::cat("The guards' files stay on ", node,
                        ". They lose their effect when the cluster runs there."));
  }
}

}  // namespace systole::crmd::service_command
