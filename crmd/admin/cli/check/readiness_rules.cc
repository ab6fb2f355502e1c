// Presents the observer's findings.

#include <algorithm>

#include "crmd/admin/cli/check/rules.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::crmd::check_command {
namespace {

/// What a node has published stands in for a comparison that the command could not make.
model::ReadinessFindings findings_on(const Facts& facts, const policy::Node& node) {
  const model::ReadinessReport report = model::parse_readiness_value(
      node.online ? node.attributes.value_or(model::kReadinessAttribute, "") : "");
  model::ReadinessFindings all = report.of_node;
  const auto asked = facts.standby.find(std::string(node.name));
  if (asked != facts.standby.end())
    std::ranges::copy(asked->second.differences, std::back_inserter(all));
  for (const model::ServiceReadiness& each : report.services) {
    if (asked == facts.standby.end() || !facts.standby.contains(each.source))
      std::ranges::copy(each.findings, std::back_inserter(all));
  }
  return all;
}

void add_observed(const model::ReadinessFinding& observed, Finding& finding) {
  const std::string sentence = observed.text + ".";
  if (finding.problem.find(sentence) != std::string::npos) return;
  finding.problem += base::cat(finding.problem.empty() ? "" : " ", sentence);
  if (!finding.commands.empty()) return;
  finding.subject = observed.subject;
  finding.fix = "Correct that, or suppress the finding if it does no harm.";
  if (observed.repair.empty()) return;
  const std::string node = observed.repair_node.empty() ? "any node" : observed.repair_node;
  finding.fix =
      observed.repair.ends_with(base::cat("sync ", base::shell_quote(observed.subject))) &&
              observed.subject.starts_with('/')
          ? "Copy it from the node that has the right version, or delete it."
          : base::cat("Run this as root on ", node, ".");
  if (!observed.repair_node.empty() &&
      observed.text.starts_with(base::cat(observed.subject, " exists on ", node, ",")))
    finding.fix =
        base::cat("Run this as root on ", node, ", or delete it there if it is obsolete.");
  finding.commands = {observed.repair};
}

}  // namespace

Findings find_observed(const Facts& facts, const health::Row& row) {
  std::map<std::string, Finding> by_subject;
  for (const policy::NodeId node : facts.status.node_order) {
    std::set<std::string> missing;
    for (const model::ReadinessFinding& each : findings_on(facts, facts.status.node(node))) {
      if (each.rule != row.id) continue;
      // One finding is enough for a folder that only one node has.
      if (each.text.starts_with(each.subject + " exists on ")) {
        missing.insert(each.subject);
        if (missing.contains(each.subject.substr(0, each.subject.rfind('/')))) continue;
      }
      add_observed(each, by_subject[each.subject]);
      by_subject[each.subject].consequence = row.risk;
    }
  }
  Findings findings;
  findings.reserve(by_subject.size());
  for (auto& entry : by_subject) findings.push_back(std::move(entry.second));
  return findings;
}

}  // namespace systole::crmd::check_command
