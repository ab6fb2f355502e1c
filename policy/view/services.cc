// The services of a view, and the problems that concern each.

#include <algorithm>
#include <unordered_map>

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

void judge_services(View& view) {
  std::unordered_map<std::string_view, Service*> by_mirror;
  for (Service& service : view.services) {
    service.problems.clear();
    service.health = view.resources[service.main].health;
    if (service.mirror) by_mirror.emplace(*service.mirror, &service);
  }
  if (view.problems.empty()) return;
  std::unordered_map<std::string_view, Service*> by_resource;
  for (const Resource& resource : view.resources) {
    if (!resource.service) continue;
    by_resource.emplace(resource.id, &view.services[*resource.service]);
    by_resource.emplace(resource.configured_id, &view.services[*resource.service]);
  }
  for (std::size_t i = 0; i < view.problems.size(); ++i) {
    const Problem& problem = view.problems[i];
    const bool of_mirror = is_mirror_problem(problem.kind);
    const auto& index = of_mirror ? by_mirror : by_resource;
    const auto found = index.find(of_mirror ? view.mirror_copies[problem.subject].mirror
                                            : problem.resource.value_or(""));
    if (found == index.end()) continue;
    Service& service = *found->second;
    service.problems.push_back(i);
    // Only the main resource tells whether clients are served.
    service.health = std::max(service.health, Health::kDegraded);
  }
}

}  // namespace systole::policy::view
