// The services of a view.

#include <algorithm>

#include "lib/model/service.h"
#include "policy/status/queries.h"
#include "policy/view/parts.h"

namespace systole::policy::view {
namespace {

model::TopLevelResource describe_top_level(const Status& status, const policy::Resource& top) {
  using Shape = model::TopLevelResource::Shape;
  if (top.is_group()) return {top.id, Shape::kGroup};
  if (top.is_clone() && !top.children.empty()) {
    const policy::Resource& instance = status.resource(top.children.front());
    if (instance.is_primitive())
      return {top.id, Shape::kClonedPrimitive, model::traits_of(instance.agent)};
  }
  return {top.id, Shape::kOther, model::traits_of(top.agent)};
}

void add_address_or_mirror(const Status& status, const Resource& member, Service& service) {
  if (!member.agent) return;
  const model::AgentTraits traits = model::traits_of_name(*member.agent);
  if (!traits.is(model::AgentRole::kAddress) && !traits.is(model::AgentRole::kMirror)) return;
  const auto id = find_resource(status, member.id);
  if (!id) return;
  const std::string value(parameters_on(status, *id, std::nullopt).value_or(traits.identity, ""));
  if (traits.is(model::AgentRole::kMirror)) {
    service.mirror = unless_empty(value);
    return;
  }
  const std::string address = value.substr(0, value.find('/'));
  if (!address.empty() && std::ranges::count(service.addresses, address) == 0)
    service.addresses.push_back(address);
}

}  // namespace

void add_services(const Status& status, View& view) {
  std::vector<ResourceIndex> positions;
  std::vector<model::TopLevelResource> tops;
  for (ResourceIndex i = 0; i < view.resources.size(); ++i) {
    const Resource& resource = view.resources[i];
    if (resource.parent || resource.implicit) continue;
    const auto id = find_resource(status, resource.id);
    if (!id || status.resource(*id).removed) continue;
    positions.push_back(i);
    tops.push_back(describe_top_level(status, status.resource(*id)));
  }
  for (const model::ServiceParts& parts : model::find_services(tops)) {
    Service service{.name = std::string(tops[parts.main].id), .main = positions[parts.main]};
    view.resources[service.main].service = view.services.size();
    for (const std::size_t companion : parts.companions) {
      service.companions.push_back(positions[companion]);
      view.resources[positions[companion]].service = view.services.size();
    }
    view.services.push_back(std::move(service));
  }
  for (Resource& resource : view.resources) {
    if (resource.parent) resource.service = view.resources[*resource.parent].service;
    if (resource.service) add_address_or_mirror(status, resource, view.services[*resource.service]);
  }
}

}  // namespace systole::policy::view
