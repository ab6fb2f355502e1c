#include "lib/cib/services.h"

#include "lib/model/service.h"

namespace systole::cib {

model::AgentTraits traits_of(xml::Element primitive) {
  if (const auto name = primitive.attribute("template")) {
    xml::Element resources = primitive;
    while (resources && !resources.is("resources")) resources = resources.parent();
    if (const xml::Element found = resources ? resources.first_child("template", *name) : resources)
      primitive = found;
  }
  return model::traits_of(primitive.attribute_or("class", ""),
                          primitive.attribute_or("provider", ""),
                          primitive.attribute_or("type", ""));
}

bool has_instances(xml::Element primitive) {
  const xml::Element parent = primitive.parent();
  return !(parent.is("group") ? parent.parent() : parent).is("resources");
}

std::vector<ServiceElements> find_services(xml::Element configuration) {
  using Shape = model::TopLevelResource::Shape;
  const xml::Element section = configuration.first_child("resources");
  if (!section) return {};
  std::vector<xml::Element> elements;
  std::vector<model::TopLevelResource> resources;
  for (const xml::Element each : section.children()) {
    if (each.is("template")) continue;
    const xml::Element cloned =
        each.is("clone") || each.is("master") ? each.first_child("primitive") : xml::Element();
    const Shape shape = each.is("group") ? Shape::kGroup : Shape::kOther;
    elements.push_back(each);
    resources.push_back(
        {each.id(), cloned ? Shape::kClonedPrimitive : shape, traits_of(cloned ? cloned : each)});
  }
  std::vector<ServiceElements> services;
  for (const model::ServiceParts& parts : model::find_services(resources)) {
    services.push_back({elements[parts.main]});
    for (const std::size_t each : parts.companions)
      services.back().companions.push_back(elements[each]);
  }
  return services;
}

std::vector<xml::Element> find_companions(xml::Element configuration, std::string_view service) {
  for (ServiceElements& each : find_services(configuration)) {
    if (each.main.id() == service) return std::move(each.companions);
  }
  return {};
}

}  // namespace systole::cib
