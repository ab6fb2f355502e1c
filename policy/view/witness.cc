#include "policy/view/witness.h"

#include <algorithm>
#include <set>

#include "policy/view/parts.h"

namespace systole::policy::view {

bool uses_witness(const View& view) {
  return view.cluster.witness && !view.cluster.witness->urls.empty() &&
         view.cluster.witness->node_count == 2;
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

}  // namespace systole::policy::view
