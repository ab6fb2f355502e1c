#include "lib/model/service.h"

#include <unordered_map>

namespace systole::model {

std::vector<ServiceParts> find_services(std::span<const TopLevelResource> resources) {
  using Shape = TopLevelResource::Shape;
  std::unordered_map<std::string_view, std::vector<std::size_t>> companions_of_groups;
  for (const TopLevelResource& each : resources) {
    if (each.shape == Shape::kGroup) companions_of_groups[each.id];
  }
  std::vector<ServiceParts> services;
  for (std::size_t i = 0; i < resources.size(); ++i) {
    const TopLevelResource& each = resources[i];
    const std::string_view suffix = each.traits.companion_suffix;
    const bool may_belong =
        each.shape == Shape::kClonedPrimitive && !suffix.empty() && each.id.ends_with(suffix);
    const auto owner =
        may_belong ? companions_of_groups.find(each.id.substr(0, each.id.size() - suffix.size()))
                   : companions_of_groups.end();
    if (owner != companions_of_groups.end()) {
      owner->second.push_back(i);
    } else if (!each.traits.is(AgentRole::kFenceDevice)) {
      services.push_back({i});
    }
  }
  for (ServiceParts& service : services) {
    const auto found = companions_of_groups.find(resources[service.main].id);
    if (found != companions_of_groups.end()) service.companions = found->second;
  }
  return services;
}

}  // namespace systole::model
