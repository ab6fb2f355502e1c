#include "crmd/core/wire/lineage.h"

#include <algorithm>

namespace systole::crmd {

void record_change(Lineage& lineage, const std::string& branch, base::NodeNumber sender) {
  std::vector<Lineage::Branch>& branches = lineage.branches;
  if (branches.empty() || branches.back().id != branch) branches.push_back({branch, {}});
  ++branches.back().changes[sender];
  if (branches.size() > Lineage::kMaxBranches) branches.erase(branches.begin());
}

bool contains(const Lineage& a, const Lineage& b, const std::string& b_digest) {
  const bool b_is_origin = b.branches.empty() || b.shared_with_release_one;
  if (b_is_origin && !b.origin.empty() && a.origin == b.origin) return true;
  if (b.branches.empty()) return false;
  const Lineage::Branch& last = b.branches.back();
  const auto same = std::find_if(a.branches.begin(), a.branches.end(),
                                 [&](const Lineage::Branch& each) { return each.id == last.id; });
  if (same == a.branches.end()) {
    // With a common origin, equal content means that b has undone a change, which is a change.
    return a.origin != b.origin && !a.origin.empty() && a.origin == b_digest;
  }
  return std::all_of(last.changes.begin(), last.changes.end(), [&](const auto& entry) {
    const auto found = same->changes.find(entry.first);
    return found != same->changes.end() && found->second >= entry.second;
  });
}

bool presumably_contains(const Lineage& a, const Lineage& b) {
  return b.shared_with_release_one && b.head < a.supersedes;
}

}  // namespace systole::crmd
