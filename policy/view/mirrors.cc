// The copies of the mirrored disks, and their problems.

#include <algorithm>
#include <set>
#include <utility>

#include "lib/base/strings.h"
#include "lib/model/agent_traits.h"
#include "lib/model/records.h"
#include "policy/view/parts.h"

namespace systole::policy::view {
namespace {

/// The ids tell a mirror that `service add` has made from the user's own DRBD, which
/// `mirror convert` does not handle.
void add_unconverted_mirrors(const View& view, std::vector<Problem>& problems) {
  constexpr std::string_view kSuffix = "-drbd";
  std::set<ResourceIndex> clones;
  for (const Resource& each : view.resources) {
    const std::string& id = each.configured_id;
    if (!each.agent || !each.parent || !id.ends_with(kSuffix)) continue;
    const model::AgentTraits traits = model::traits_of_name(*each.agent);
    const std::string& clone = view.resources[*each.parent].id;
    if (!traits.is(model::AgentRole::kMirror) || traits.is_native ||
        clone != id.substr(0, id.size() - kSuffix.size()) + "-mirror" ||
        !clones.insert(*each.parent).second)
      continue;
    problems.push_back(
        {.kind = ProblemKind::kMirrorUnconverted, .resource = clone, .subject = *each.parent});
  }
}

}  // namespace

std::vector<MirrorCopy> list_mirror_copies(const std::vector<Node>& nodes) {
  std::vector<MirrorCopy> copies;
  for (const Node& node : nodes) {
    if (node.state != NodeState::kOnline) continue;
    for (const auto& [name, value] : node.attributes) {
      const std::vector<std::string_view> words = base::split(value, " ");
      if (!name.starts_with(model::kMirrorAttributePrefix) || words.empty()) continue;
      const auto percent = base::parse_integer<int>(words.back());
      copies.push_back({name.substr(model::kMirrorAttributePrefix.size()), node.name,
                        std::string(words.front()),
                        percent ? std::optional(std::clamp(*percent, 0, 100)) : std::nullopt});
      const auto report =
          node.attributes.find(base::cat(model::kMirrorReportPrefix, copies.back().mirror));
      if (report == node.attributes.end()) continue;
      auto& parsed = copies.back().report = model::parse_mirror_report(report->second);
      if (parsed && !recorded_time(parsed->verified_at)) parsed->verified_at.reset();
    }
  }
  std::ranges::stable_sort(copies, {}, &MirrorCopy::mirror);
  return copies;
}

bool blocks_writes(const MirrorCopy& copy) {
  return copy.report &&
         (copy.report->writes_wait || (copy.report->is_stalled && copy.report->is_primary));
}

bool is_mirror_problem(ProblemKind kind) {
  return kind >= ProblemKind::kMirrorNotCurrent && kind <= ProblemKind::kMirrorCopiesDiffer;
}

void add_mirror_problems(const View& view, std::vector<Problem>& problems) {
  using enum ProblemKind;
  std::set<std::pair<std::string, ProblemKind>> listed;
  for (std::size_t i = 0; i < view.mirror_copies.size(); ++i) {
    const MirrorCopy& copy = view.mirror_copies[i];
    const model::MirrorReport report = copy.report.value_or(model::MirrorReport());
    const auto add = [&](ProblemKind kind, Health severity = Health::kDegraded) {
      problems.push_back({.kind = kind,
                          .severity = severity,
                          .resource = copy.mirror,
                          .node = copy.node,
                          .subject = i});
    };
    const auto add_for_both_copies = [&](ProblemKind kind) {
      if (!listed.emplace(copy.mirror, kind).second) return;
      problems.push_back({.kind = kind, .resource = copy.mirror, .subject = i});
    };
    if (report.writes_wait) add(kMirrorWritesWait, Health::kDown);
    if (report.is_stalled)
      add(kMirrorStalled, report.is_primary ? Health::kDown : Health::kDegraded);
    if (report.needs_consent) add(kMirrorNeedsConsent);
    if (report.has_split_brain) add_for_both_copies(kMirrorSplitBrain);
    if (!copy.is_current())
      problems.push_back({.kind = kMirrorNotCurrent, .node = copy.node, .subject = i});
    if (report.disk_fault == model::disk_fault::kSectors ||
        report.disk_fault == model::disk_fault::kForeign)
      add(kMirrorDiskUnfit);
    if (report.is_low_on_space) add(kMirrorLowSpace);
    if (report.has_file_system_errors) add(kMirrorFileSystemErrors);
    if (report.differing_kib > 0) add_for_both_copies(kMirrorCopiesDiffer);
  }
  add_unconverted_mirrors(view, problems);
}

}  // namespace systole::policy::view
