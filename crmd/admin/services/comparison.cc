#include "crmd/admin/services/comparison.h"

#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <set>

#include "crmd/admin/machines/corosync_key.h"
#include "crmd/survey/request.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

/// About one service, for the observer's program on one node.
struct Question {
  machines::Machine* node;
  std::string request;
  Comparison* result;
  base::Result<std::string> answer{std::string()};
};

Question question_for(machines::Machine* node, observer::Request request, Comparison* result) {
  request.node = node->name();
  return {node, observer::to_text(request), result};
}

/// Starts one process on each node, all at once. It answers each line with a line.
void ask_observers(const char* action, std::vector<Question>& questions) {
  // It may read thousands of files from a busy disk.
  constexpr std::chrono::minutes kTimeout{5};
  struct Batch {
    std::vector<Question*> questions{};
    machines::Job job{};
    base::Result<void> begun{};
  };
  std::map<std::string, Batch> batches;
  for (Question& each : questions) {
    Batch& batch = batches[each.node->name()];
    batch.job.input += (batch.questions.empty() ? "" : "\n") + each.request;
    batch.questions.push_back(&each);
  }
  for (Batch& batch : std::views::values(batches)) {
    batch.job.argv = {observer::program_path(), action};
    batch.job.timeout = kTimeout;
    batch.begun = batch.questions.front()->node->begin(batch.job);
  }
  for (const Batch& batch : std::views::values(batches)) {
    machines::Machine& node = *batch.questions.front()->node;
    base::Result<std::string> output =
        batch.begun ? node.output_of(batch.job, node.finish(batch.job)) : batch.begun.error();
    const std::string text = output.value_or("");
    const std::vector<std::string_view> lines = base::split(text, "\n");
    if (output && lines.size() != batch.questions.size()) {
      output = base::Error{base::Errc::kProtocol,
                           node.name() + ": its observer's report has an unknown format"};
    }
    for (std::size_t at = 0; at < batch.questions.size(); ++at)
      batch.questions[at]->answer = output ? std::string(base::trim(lines[at])) : output;
  }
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

std::vector<Comparison> compare_services(std::span<const ComparedService> services,
                                         const observer::ClusterFacts& cluster) {
  std::vector<Comparison> results(services.size());
  const auto key = machines::make_key();
  const auto request_for = [&](std::size_t at) {
    return observer::Request{
        .service = services[at].service, .cluster = cluster, .key = key.value_or("")};
  };
  std::vector<Question> profiles;
  for (std::size_t at = 0; at < services.size(); ++at) {
    profiles.push_back(question_for(services[at].source, request_for(at), &results[at]));
    if (!key) profiles.back().answer = key;
  }
  if (key) ask_observers("describe", profiles);
  std::vector<Question> reports;
  for (std::size_t at = 0; at < services.size(); ++at) {
    const Question& profile = profiles[at];
    if (!profile.answer) {
      results[at].gaps.push_back(gap_of(*profile.node, profile.answer.error()));
      continue;
    }
    observer::Request request = request_for(at);
    request.profile = *profile.answer;
    for (machines::Machine* node : services[at].nodes)
      reports.push_back(question_for(node, request, &results[at]));
  }
  ask_observers("compare", reports);
  for (const Question& each : reports) {
    if (each.answer) {
      add_report(*each.node, *each.answer, *each.result);
    } else {
      each.result->gaps.push_back(gap_of(*each.node, each.answer.error()));
    }
  }
  return results;
}

Comparison compare_nodes(const observer::Service& service, const observer::ClusterFacts& cluster,
                         machines::Machine& source, const std::vector<machines::Machine*>& nodes) {
  return compare_services(std::array{ComparedService{service, &source, nodes}}, cluster).front();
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
