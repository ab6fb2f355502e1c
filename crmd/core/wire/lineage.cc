#include "crmd/core/wire/lineage.h"

#include <algorithm>

namespace systole::crmd {
namespace {

bool has_request(const Lineage& lineage, const Lineage::Request& request) {
  return std::any_of(lineage.branches.begin(), lineage.branches.end(), [&](const auto& branch) {
    return std::find(branch.edges.begin(), branch.edges.end(), request) != branch.edges.end();
  });
}

/// Whether `lineage` has applied the last `count` changes of `sender` in `branch`, in any round.
bool has_last_requests(const Lineage& lineage, const Lineage::Branch& branch,
                       base::NodeNumber sender, std::uint64_t count) {
  const std::size_t known = std::min(branch.edges.size(), Lineage::kEdgeRequests);
  for (std::size_t back = 1; back <= known && count > 0; ++back) {
    const Lineage::Request& request = branch.edges[branch.edges.size() - back];
    if (request.sender != sender) continue;
    if (!has_request(lineage, request)) return false;
    --count;
  }
  return count == 0;
}

bool has_all_changes(const Lineage& a, const Lineage& b) {
  for (auto branch = b.branches.rbegin(); branch != b.branches.rend(); ++branch) {
    const auto same = std::find_if(a.branches.begin(), a.branches.end(),
                                   [&](const auto& each) { return each.id == branch->id; });
    const bool common = same != a.branches.end();
    for (const auto& [sender, count] : branch->changes) {
      const bool has_some = common && same->changes.contains(sender);
      const std::uint64_t has = has_some ? same->changes.at(sender) : 0;
      if (has < count && !has_last_requests(a, *branch, sender, count - has)) return false;
    }
    if (common) return true;
  }
  return !b.origin.empty() && a.origin == b.origin;
}

}  // namespace

void record_change(Lineage& lineage, const std::string& branch, Lineage::Request request) {
  std::vector<Lineage::Branch>& branches = lineage.branches;
  if (branches.empty() || branches.back().id != branch) branches.push_back({branch, {}});
  ++branches.back().changes[request.sender];
  std::vector<Lineage::Request>& edges = branches.back().edges;
  edges.push_back(request);
  if (edges.size() > 2 * Lineage::kEdgeRequests)
    edges.erase(edges.begin() + Lineage::kEdgeRequests);
  if (branches.size() > Lineage::kMaxBranches) branches.erase(branches.begin());
}

bool contains(const Lineage& a, const Lineage& b, const std::string& b_digest) {
  if (has_all_changes(a, b)) return true;
  if (a.origin.empty() || b.branches.empty()) return false;
  // With a common origin, equal content alone could mean that b has undone a change.
  return a.origin == b.origin ? b.shared_with_release_one : a.origin == b_digest;
}

bool presumably_contains(const Lineage& a, const Lineage& b) {
  return b.shared_with_release_one && b.head < a.supersedes;
}

}  // namespace systole::crmd
