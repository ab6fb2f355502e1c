#include "crmd/admin/change/placement.h"

#include <algorithm>

namespace systole::crmd::change {

std::vector<Placement> placements_of(const policy::view::View& view) {
  std::vector<Placement> placements;
  for (const policy::view::Resource& resource : view.resources) {
    if (resource.kind != model::ResourceKind::kPrimitive) continue;
    for (const std::string& node : resource.nodes) {
      placements.push_back({resource.anonymous ? resource.configured_id : resource.id, node,
                            resource.role == policy::Role::kPromoted});
    }
  }
  std::sort(placements.begin(), placements.end());
  return placements;
}

}  // namespace systole::crmd::change
