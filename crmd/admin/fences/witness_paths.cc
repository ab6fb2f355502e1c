#include "crmd/admin/fences/witness_paths.h"

#include <algorithm>

#include "crmd/admin/fences/witness_node.h"
#include "crmd/facts/witness_reports.h"
#include "lib/base/strings.h"
#include "lib/cib/witness_scope.h"

namespace systole::crmd::fences {
namespace {

void judge_witness_path(const std::optional<model::WitnessReport>& report,
                        const facts::FenceRoutes& routes, model::FenceTestTarget& target) {
  using enum model::FenceTestTarget::Verdict;
  model::FencePath& path = target.paths.back();
  const std::string refusal = routes.witness_refusal(target.name, {.with_faults = true});
  path.reason = refusal.empty() && report ? trouble_clause(*report) : refusal;
  path.result =
      path.reason.empty() ? model::FencePath::Result::kReady : model::FencePath::Result::kFailed;
  if (path.works() && !routes.witness_suffices()) path.reason = "it does not cover every resource";
  if (target.verdict == kUnsafe) return;
  if (!refusal.empty()) {
    target.verdict = kNoPath;
  } else if (routes.witness_suffices() || target.verdict == kWorking) {
    const bool all_work = target.verdict == kWorking
                              ? path.works()
                              : std::ranges::all_of(target.paths, &model::FencePath::works);
    target.verdict = all_work ? kWorking : kDegraded;
  }
}

}  // namespace

void add_witness_paths(xml::Element cib, const facts::FenceRoutes& routes, bool current,
                       model::FenceTest& test) {
  if (!routes.has_witness()) return;
  const auto reports = facts::read_witness_reports(cib);
  for (model::FenceTestTarget& target : test.targets) {
    if (!routes.fencers().contains(target.name)) continue;
    for (const auto& [node, report] : reports) {
      if (node == target.name) continue;
      target.paths.push_back({target.name, node, std::string(kWitnessWord)});
      if (current) judge_witness_path(report, routes, target);
    }
  }
}

std::string witness_objection(xml::Element cib) {
  if (!cib::has_witness(cib)) return "";
  for (const auto& [node, report] : facts::read_witness_reports(cib)) {
    if (!report || report->trouble.empty()) continue;
    return base::cat("a break between the nodes would interrupt the services (", node, ": ",
                     trouble_clause(*report), "); first repair or remove the witness");
  }
  return "";
}

}  // namespace systole::crmd::fences
