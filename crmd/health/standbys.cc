// The problems that the observers and the planner find with a failover.

#include "crmd/health/contradictions.h"
#include "crmd/health/parts.h"

namespace systole::crmd::health {
namespace {

Found of_finding(const Finding& finding, Finding::Kind kind, std::string_view verdict) {
  if (finding.kind != kind) return {};
  Problem problem{
      .text = cat(finding.service.empty() ? cat("Node ", finding.node) : finding.service, verdict,
                  finding.text),
      .command = finding.repair,
      .subject = finding.subject,
      .finding = finding};
  if (!finding.service.empty()) problem.resource = finding.service;
  if (!finding.node.empty()) problem.node = finding.node;
  if (!finding.repair.empty()) {
    problem.advice = cat("to repair that", finding.repair_node.empty() ? "" : " on ",
                         finding.repair_node, ", run ", finding.repair);
  }
  return problem;
}

}  // namespace

Found find_unready_node(const View&, const Finding& finding) {
  if (finding.rule.starts_with("job-")) return {};
  return of_finding(finding, Finding::Kind::kOfNode, " is not ready for a failover: ");
}

Found find_job_problem(const View&, const Finding& finding) {
  if (!finding.rule.starts_with("job-")) return {};
  Found found = of_finding(finding, Finding::Kind::kOfNode, "");
  if (found) found->text = finding.text;
  return found;
}

Found find_impossible_failover(const View&, const Finding& finding) {
  Found found = of_finding(finding, Finding::Kind::kNoFailover, " cannot fail over: ");
  if (found && finding.node.empty()) found->detailed_by = {"two-node-quorum"};
  return found;
}

Found find_order_cycle(const View&, const Finding& finding) {
  if (finding.rule != kOrderCycleRule) return {};
  return of_finding(finding, Finding::Kind::kOfService, " can neither start nor move: ");
}

Found find_resource_managed_twice(const View&, const Finding& finding) {
  if (finding.rule != kManagedTwiceRule) return {};
  Found found = of_finding(finding, Finding::Kind::kOfService, "");
  if (found) {
    found->text = finding.text + ", so each can stop it or start a second copy";
    found->advice = "delete one of them, which can interrupt the other once";
  }
  return found;
}

Found find_unready_standby(const View&, const Finding& finding) {
  if (finding.rule == kOrderCycleRule || finding.rule == kManagedTwiceRule) return {};
  return of_finding(finding, Finding::Kind::kOfService, " is not ready for a failover: ");
}

}  // namespace systole::crmd::health
