// The copies of the mirrored disks.

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/model/records.h"
#include "policy/view/parts.h"

namespace systole::policy::view {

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
         (copy.report->writes_wait || copy.report->writes_hang || copy.report->is_frozen ||
          (copy.report->is_stalled && copy.report->is_primary));
}

}  // namespace systole::policy::view
