// systole fence remove witness

#include <algorithm>

#include "crmd/admin/cli/fence/witness.h"
#include "crmd/admin/fences/witness_steps.h"
#include "crmd/admin/machines/running_cluster.h"
#include "lib/base/strings.h"
#include "lib/cib/witness_scope.h"

namespace systole::crmd::fence_command {
namespace {

Remarks remarks_without_witness(xml::Element root, const machines::RunningCluster& cluster,
                                const std::vector<std::string>& members,
                                const facts::Source& source) {
  const facts::FenceRoutes routes(root, members, source.sbd().value_or({}).value);
  const facts::Situation situation = facts::single_failure(cluster.settings());
  Remarks remarks;
  for (const std::string& node : members) {
    if (members.size() > 1 && routes.routes(node, situation).empty()) {
      remarks.objections.push_back(node + " could no longer be fenced");
    } else if (routes.needs_own_power(node, situation)) {
      remarks.warnings.push_back(facts::pulled_plug_text({node}));
    }
  }
  return remarks;
}

base::Result<int> remove_from_cluster(machines::RunningCluster& cluster,
                                      change::Application& application, machines::Runner& runner) {
  const auto seen = cluster.require_online();
  const auto all = seen ? cluster.sessions() : seen.error();
  const auto nodes = all ? fences::survey_witness(*all) : all.error();
  if (!nodes) return nodes.error();
  const machines::Steps steps = fences::witness_removal_steps(*nodes);
  Remarks remarks;
  const auto edit = [&](xml::Element configuration) -> base::Result<void> {
    if (!cib::has_witness(configuration.parent())) return {};
    change::remove_value(configuration.first_child("crm_config"), change::kProperties,
                         model::kWitnessProperty);
    remarks =
        remarks_without_witness(configuration.parent(), cluster,
                                facts::cluster_nodes(*seen->cib.snapshot), application.source());
    return {};
  };
  auto plan = application.plan({.edit = edit});
  if (!plan) return plan.error();
  plan->has_work = !steps.empty();
  if (plan->has_work)
    plan->warnings.emplace_back("The guards stop, and the witness's record is deleted.");
  report(remarks, *plan);
  change::object_to_outages(plan->prediction, *plan);
  if (const auto done = application.run(*std::move(plan), &runner); !done) return done.error();
  if (!application.is_declined()) {
    if (const auto ended = runner.run(steps); !ended) return ended.error();
    fences::discard_witnesses(*nodes, "", cluster.connector(), runner);
  }
  return application.finish();
}

}  // namespace

base::Result<int> remove_witness(cli::Call& call, change::Application& application) {
  if (!application.source().is_local())
    return {base::Errc::kUsage, "a witness can be removed only on a node of the running cluster"};
  auto cluster = machines::RunningCluster::open(call);
  if (!cluster) return cluster.error();
  machines::Runner runner(call);
  const base::Result<int> code = remove_from_cluster(*cluster, application, runner);
  return code ? code : runner.explain(code.error());
}

}  // namespace systole::crmd::fence_command
