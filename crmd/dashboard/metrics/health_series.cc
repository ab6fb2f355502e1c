#include "crmd/dashboard/metrics/health_series.h"

#include <array>

#include "crmd/dashboard/metrics/exposition.h"
#include "lib/model/records.h"
#include "policy/render/view_names.h"
#include "policy/view/witness.h"

namespace systole::crmd::dashboard {

namespace {

/// A number of a copy's report. The flags that are problems appear in systole_problem.
struct ReportGauge {
  std::string_view name;
  std::string_view help;
  std::optional<std::int64_t> model::MirrorReport::*field;
  double divisor;
};

constexpr std::array kReportGauges = {
    ReportGauge{"systole_mirror_free_ratio",
                "The lesser of the free space and inodes, from 0 to 1.",
                &model::MirrorReport::free_percent, 100},
    ReportGauge{"systole_mirror_differing_bytes", "How much a verify has found to differ.",
                &model::MirrorReport::differing_kib, 1.0 / 1024},
    ReportGauge{"systole_mirror_remaining_seconds",
                "How long a resync or a verify will take at its present rate.",
                &model::MirrorReport::seconds_left, 1},
    ReportGauge{"systole_mirror_verify_ratio", "The progress of a running verify, from 0 to 1.",
                &model::MirrorReport::verify_percent, 100},
    ReportGauge{"systole_mirror_verify_timestamp_seconds", "When the last verify ended.",
                &model::MirrorReport::verified_at, 1},
};

void append_report_series(std::string& out, const policy::view::View& view) {
  for (const ReportGauge& gauge : kReportGauges) {
    Family family(out, gauge.name, MetricType::kGauge, gauge.help);
    for (const policy::view::MirrorCopy& copy : view.mirror_copies) {
      const auto value = copy.report ? (*copy.report).*gauge.field : std::nullopt;
      if (!value) continue;
      family.add({{"mirror", copy.mirror}, {"node", copy.node}},
                 static_cast<double>(*value) / gauge.divisor);
    }
  }
}

void append_mirror_series(std::string& out, const policy::view::View& view) {
  Family current(out, "systole_mirror_current", MetricType::kGauge,
                 "Whether the node's copy of the mirrored disk has all data.");
  for (const policy::view::MirrorCopy& copy : view.mirror_copies) {
    current.add_flag({{"mirror", copy.mirror}, {"node", copy.node}}, copy.is_current());
  }
  Family resync(out, "systole_mirror_resync_ratio", MetricType::kGauge,
                "The progress of a copy that is catching up, from 0 to 1.");
  for (const policy::view::MirrorCopy& copy : view.mirror_copies) {
    if (!copy.percent) continue;
    resync.add({{"mirror", copy.mirror}, {"node", copy.node}}, copy.percent.value_or(0) / 100.0);
  }
}

void append_standby_series(std::string& out, const policy::view::View& view) {
  using policy::view::Readiness;
  Family standby(out, "systole_service_standby", MetricType::kGauge,
                 "Whether the standby of the running service is in the state.");
  for (const policy::view::Service& service : view.services) {
    if (!service.standby) continue;
    for (const Readiness state : {Readiness::kReady, Readiness::kNotReady, Readiness::kUnknown}) {
      standby.add_flag({{"service", service.name}, {"state", policy::render::name_of(state)}},
                       service.standby == state);
    }
  }
}

void append_drill_series(std::string& out, const policy::view::Drill& drill) {
  Family(out, "systole_drill_timestamp_seconds", MetricType::kGauge, "When the last drill began.")
      .add({}, static_cast<double>(drill.time.time_since_epoch().count()));
  Family(out, "systole_drill_passed", MetricType::kGauge, "Whether the last drill has passed.")
      .add_flag({}, drill.result == model::kDrillPassed);
}

void append_witness_series(std::string& out, const policy::view::Witness& witness) {
  Family usable(out, "systole_witness_usable", MetricType::kGauge,
                "Whether the node can read and write the witness's record.");
  for (const auto& [node, report] : witness.reports)
    usable.add_flag({{"node", node}}, report.trouble.empty());
  const auto end = policy::view::first_expiry(witness);
  if (!end) return;
  Family(out, "systole_witness_certificate_expiry_timestamp_seconds", MetricType::kGauge,
         "When the first certificate for the witness expires.")
      .add({}, static_cast<double>(end->time_since_epoch().count()));
}

}  // namespace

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
                  {"kind", policy::render::kind_of(problem)},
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
  append_standby_series(out, view);
  append_mirror_series(out, view);
  append_report_series(out, view);
  if (view.cluster.witness) append_witness_series(out, *view.cluster.witness);
  if (view.cluster.last_drill) append_drill_series(out, *view.cluster.last_drill);
}

}  // namespace systole::crmd::dashboard
