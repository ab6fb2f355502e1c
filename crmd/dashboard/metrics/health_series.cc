#include "crmd/dashboard/metrics/health_series.h"

#include "crmd/dashboard/metrics/exposition.h"
#include "policy/render/view_names.h"

namespace systole::crmd::dashboard {

void append_health_series(std::string& out, const policy::view::View& view) {
  using policy::render::name_of;
  using policy::view::Health;

  Family health(out, "systole_health", MetricType::kGauge,
                "Whether the cluster is in the state, as seen from this node.");
  for (const Health state : {Health::kHealthy, Health::kDegraded, Health::kDown}) {
    health.add_flag({{"state", name_of(state)}}, view.health == state);
  }

  Family problems(out, "systole_problem", MetricType::kGauge,
                  "A reason why the cluster is not healthy. The value is always 1.");
  for (const policy::view::Problem& problem : view.problems) {
    problems.add({{"health", name_of(problem.severity)},
                  {"kind", name_of(problem.kind)},
                  {"node", problem.node.value_or("")},
                  {"resource", problem.resource.value_or("")}},
                 1);
  }

  Family active(out, "systole_resource_active", MetricType::kGauge,
                "A primitive that is active on the node. The value is always 1.");
  for (const policy::view::Resource& resource : view.resources) {
    if (resource.kind != model::ResourceKind::kPrimitive) continue;
    // The numbers of anonymous instances change from one state to the next.
    const std::string& id = resource.anonymous ? resource.configured_id : resource.id;
    for (const std::string& node : resource.nodes) {
      active.add({{"node", node}, {"resource", id}, {"role", name_of(resource.role)}}, 1);
    }
  }

  Family conflicts(out, "systole_configuration_conflicts", MetricType::kGauge,
                   "Configurations saved on the node because another partition overrode them.");
  for (const policy::view::Node& node : view.nodes) {
    if (node.kind != policy::NodeKind::kCluster) continue;
    conflicts.add({{"node", node.name}}, static_cast<double>(node.conflict_files.size()));
  }
}

}  // namespace systole::crmd::dashboard
