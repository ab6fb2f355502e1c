#include "crmd/admin/services/comparison.h"

#include <algorithm>
#include <set>

#include "crmd/admin/machines/corosync_key.h"
#include "crmd/survey/request.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

machines::Job observer_job(const char* action, observer::Request request,
                           const machines::Machine& node) {
  // It may read thousands of files from a busy disk.
  constexpr std::chrono::minutes kTimeout{5};
  request.node = node.name();
  return {{observer::program_path(), action}, observer::to_text(request), kTimeout};
}

std::string gap_of(const machines::Machine& node, const base::Error& error) {
  if (error.code == base::Errc::kNoSuchFile)
    return node.name() + ": its release of Systole has no observer";
  std::vector<std::string> lines;
  for (const std::string_view line : base::split(error.message, "\n"))
    lines.emplace_back(base::trim(line));
  return base::join(lines, " ");
}

void add_report(machines::Machine& node, const std::string& text, Comparison& result) {
  const model::ReadinessReport report = model::parse_readiness_value(base::trim(text));
  if (report.services.empty())
    result.gaps.push_back(node.name() + ": its observer's report has an unknown format");
  for (const model::ReadinessFinding& each : report.of_node)
    result.findings.push_back({each, &node});
  for (const model::ServiceReadiness& service : report.services) {
    result.is_complete = result.is_complete && service.is_complete;
    if (result.unseen.empty()) result.unseen = service.gap;
    for (const model::ReadinessFinding& each : service.findings)
      result.findings.push_back({each, &node});
  }
}

}  // namespace

void Comparison::drop_accepted(const observer::ClusterFacts& cluster) {
  std::erase_if(findings, [&](const NodeFinding& each) {
    return model::is_accepted(cluster.accepted, each.rule, each.subject);
  });
}

Comparison compare_nodes(const observer::Service& service, const observer::ClusterFacts& cluster,
                         machines::Machine& source, const std::vector<machines::Machine*>& nodes) {
  const auto key = machines::make_key();
  observer::Request request{.service = service, .cluster = cluster, .key = key.value_or("")};
  const auto profile = key ? source.run(observer_job("describe", request, source)) : key;
  if (!profile) return {{}, {gap_of(source, profile.error())}};
  request.profile = base::trim(*profile);
  Comparison result;
  for (machines::Machine* node : nodes) {
    if (const auto report = node->run(observer_job("compare", request, *node))) {
      add_report(*node, *report, result);
    } else {
      result.gaps.push_back(gap_of(*node, report.error()));
    }
  }
  return result;
}

void refresh_observers(const std::vector<machines::Machine*>& nodes) {
  static_cast<void>(machines::run_on_all(nodes, {{observer::program_path(), "refresh"}}));
}

std::vector<std::string> serving_nodes(const policy::view::View& view,
                                       const observer::Service& service) {
  const bool has_program = std::ranges::any_of(service.members, &observer::Member::is_program);
  std::set<std::string> nodes;
  for (const policy::view::Resource& each : view.resources) {
    const auto member =
        std::ranges::find(service.members, each.configured_id, &observer::Member::id);
    if (member != service.members.end() && member->is_program() == has_program &&
        each.state == policy::view::ResourceState::kRunning)
      nodes.insert(each.nodes.begin(), each.nodes.end());
  }
  return {nodes.begin(), nodes.end()};
}

std::string finding_line(const model::ReadinessFinding& finding) {
  if (finding.repair.empty()) return finding.text + ".";
  return base::cat(finding.text, ". Run", finding.repair_node.empty() ? "" : " on ",
                   finding.repair_node, ": ", finding.repair);
}

bool is_repaired_by_sync(const model::ReadinessFinding& finding) {
  return finding.repair.starts_with("systole sync ") &&
         finding.rule != model::readiness_rule::kNotListening;
}

bool is_extra_file(const model::ReadinessFinding& finding, const std::string& standby) {
  return finding.rule == model::readiness_rule::kFileDiffers && is_repaired_by_sync(finding) &&
         finding.repair_node == standby;
}

void repair_by_path(model::ReadinessFinding& finding, const std::string& source,
                    const std::string& standby) {
  if (!finding.repair.contains("systole ") ||
      finding.rule == model::readiness_rule::kForeignProcess)
    return;
  finding.repair_node = is_extra_file(finding, standby) ? standby : source;
  finding.repair = finding.rule == model::readiness_rule::kFileDiffers
                       ? "systole sync " + base::shell_quote(finding.subject)
                       : "";
}

}  // namespace systole::crmd::services
