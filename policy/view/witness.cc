#include "policy/view/witness.h"

#include <algorithm>
#include <set>

#include "lib/model/witness_expiry.h"
#include "policy/view/parts.h"

namespace systole::policy::view {
namespace {

void add_guard_problems(const View& view, std::size_t index, std::vector<Problem>& problems) {
  const Node& node = view.nodes[index];
  if (node.kind != NodeKind::kCluster || node.state != NodeState::kOnline) return;
  const auto add = [&](ProblemKind kind, Health severity = Health::kDegraded) {
    problems.push_back({.kind = kind, .severity = severity, .node = node.name, .subject = index});
  };
  const auto& reports = view.cluster.witness->reports;
  const auto found = reports.find(node.name);
  if (found == reports.end()) {
    if (uses_witness(view) && !view.partial) add(ProblemKind::kWitnessNoReport);
    return;
  }
  if (found->second.is_held) add(ProblemKind::kNodeHeld, Health::kDown);
  if (!found->second.trouble.empty()) add(ProblemKind::kWitnessTrouble);
  if (found->second.has_clone) add(ProblemKind::kWitnessClone);
}

/// The problems that only show while the guards of both nodes report.
void add_guard_pair_problems(const Witness& witness, std::vector<Problem>& problems) {
  if (witness.reports.size() != 2) return;
  const model::WitnessReport& a = witness.reports.begin()->second;
  const model::WitnessReport& b = witness.reports.rbegin()->second;
  if (a.trouble == model::witness_trouble::kNoGuard ||
      b.trouble == model::witness_trouble::kNoGuard)
    return;
  if (a.id != b.id) {
    problems.push_back({.kind = ProblemKind::kWitnessDiffers});
  } else if (!a.hears_peer || !b.hears_peer) {
    problems.push_back({.kind = ProblemKind::kWitnessPeerUnheard});
  }
  if (a.is_sole || b.is_sole || a.is_barred || b.is_barred)
    problems.push_back({.kind = ProblemKind::kWitnessOneSided});
}

}  // namespace

bool uses_witness(const View& view) {
  return view.cluster.witness && !view.cluster.witness->urls.empty() &&
         std::ranges::count(view.nodes, NodeKind::kCluster, &Node::kind) == 2;
}

bool is_witness_problem(ProblemKind kind) {
  return kind >= ProblemKind::kNodeHeld && kind <= ProblemKind::kWitnessUncovered;
}

std::optional<Time> first_expiry(const Witness& witness) {
  std::set<Time> times;
  for (const auto& [node, report] : witness.reports) {
    if (const auto time = recorded_time(report.expires)) times.insert(*time);
  }
  return times.empty() ? std::nullopt : std::optional(*times.begin());
}

std::string sole_node(const Witness& witness) {
  const auto is_barred = [](const auto& entry) { return entry.second.is_barred; };
  const bool has_barred = std::ranges::any_of(witness.reports, is_barred);
  for (const auto& [node, report] : witness.reports) {
    if (report.is_sole || (has_barred && !report.is_barred)) return node;
  }
  return {};
}

void add_witness_problems(const View& view, std::vector<Problem>& problems) {
  if (!view.cluster.witness) return;
  const Witness& witness = *view.cluster.witness;
  for (std::size_t i = 0; i < view.nodes.size(); ++i) add_guard_problems(view, i, problems);
  add_guard_pair_problems(witness, problems);
  if (const auto end = first_expiry(witness);
      end && *end - view.time <= model::kWitnessExpiryWarning)
    problems.push_back({.kind = ProblemKind::kWitnessExpiring});
  if (view.partial) return;
  if (witness.urls.empty()) {
    problems.push_back({.kind = ProblemKind::kWitnessUnused});
  } else if (!uses_witness(view)) {
    problems.push_back({.kind = ProblemKind::kWitnessNodeCount});
  } else if (!witness.uncovered.empty() && !witness.has_devices && view.cluster.fencing_enabled) {
    problems.push_back({.kind = ProblemKind::kWitnessUncovered});
  }
}

}  // namespace systole::policy::view
