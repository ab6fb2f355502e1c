#include "crmd/admin/services/service_index.h"

#include <algorithm>

#include "lib/cib/services.h"

namespace systole::crmd::services {
namespace {

bool is_resource_element(xml::Element element) {
  return element.is("primitive") || element.is("group") || element.is("clone") ||
         element.is("master") || element.is("bundle");
}

std::vector<std::string> resource_ids_in(xml::Element root) {
  std::vector<std::string> ids;
  for (const xml::Element each : change::elements_in(root)) {
    if (is_resource_element(each)) ids.emplace_back(each.id());
  }
  return ids;
}

/// A copy of the list, so that the caller may change the section. The section may be hidden by
/// access control.
std::vector<xml::Element> parts_in_section(xml::Element configuration, std::string_view name) {
  const xml::Element section = configuration.first_child(name);
  if (!section) return {};
  const auto children = section.children();
  return {children.begin(), children.end()};
}

}  // namespace

std::string dependent_of(xml::Element constraint) {
  return std::string(constraint.attribute_or("rsc", constraint.attribute_or("then", "")));
}

ServiceIndex::ServiceIndex(xml::Element configuration) : configuration_(configuration) {
  for (const std::string_view section : {"resources", "constraints"}) {
    for (const xml::Element part : parts_in_section(configuration, section)) add_to_index(part);
  }
  ids_.clear();
  for (const xml::Element each :
       change::elements_in(configuration.parent() ? configuration.parent() : configuration))
    ids_.emplace(each.id());
  for (const cib::ServiceElements& service : cib::find_services(configuration)) {
    for (const xml::Element clone : service.companions)
      companions_[std::string(service.main.id())].emplace_back(clone.id());
  }
}

void ServiceIndex::add_to_index(xml::Element part) {
  for (const xml::Element each : change::elements_in(part)) ids_.emplace(each.id());
  if (part.is("template")) {
    templates_.push_back(part);
  } else if (is_resource_element(part)) {
    top_levels_.emplace(part.id(), part);
    for (const std::string& id : resource_ids_in(part)) top_level_ids_.emplace(id, part.id());
  } else {
    constraints_[dependent_of(part)].push_back(part);
  }
}

void ServiceIndex::remove_from_index(xml::Element part) {
  for (const xml::Element each : change::elements_in(part)) ids_.extract(std::string(each.id()));
  if (!is_resource_element(part)) {
    std::erase(constraints_[dependent_of(part)], part);
    return;
  }
  top_levels_.erase(std::string(part.id()));
  for (const std::string& id : resource_ids_in(part)) top_level_ids_.erase(id);
}

ServiceIndex::Elements ServiceIndex::own_parts(const std::string& name) const {
  const auto top = top_level_ids_.find(name);
  if (top == top_level_ids_.end()) return {};
  Elements parts = {top_levels_.at(top->second)};
  if (const auto found = companions_.find(name); found != companions_.end()) {
    for (const std::string& id : found->second) parts.push_back(top_levels_.at(id));
  }
  for (const xml::Element resource : Elements(parts)) {
    for (const std::string& id : resource_ids_in(resource)) {
      if (const auto found = constraints_.find(id); found != constraints_.end())
        parts.insert(parts.end(), found->second.begin(), found->second.end());
    }
  }
  return parts;
}

ServiceIndex::Elements ServiceIndex::other_parts(const std::vector<std::string>& related,
                                                 const Elements& own) const {
  Elements parts = templates_;
  std::set<std::string_view> taken;
  for (const xml::Element each : own) taken.insert(each.id());
  const auto take = [&](xml::Element part) {
    const bool is_new = taken.insert(part.id()).second;
    if (is_new) parts.push_back(part);
    return is_new;
  };
  for (const std::string& id : related) {
    if (has_resource(id)) take(top_levels_.at(top_level_ids_.at(id)));
  }
  for (std::vector<std::string> pending = related; !pending.empty();) {
    const auto found = constraints_.find(pending.back());
    pending.pop_back();
    if (found == constraints_.end()) continue;
    for (const xml::Element each : found->second) {
      const std::string_view other = each.attribute_or("with-rsc", each.attribute_or("first", ""));
      if (!other.empty() && take(each)) pending.emplace_back(other);
    }
  }
  return parts;
}

xml::Document ServiceIndex::copy_parts(const Elements& own, const Elements& others) const {
  xml::Document cib = xml::Document::create("cib");
  if (const xml::Element whole = configuration_.parent())
    cib.root().set_attribute("validate-with", whole.attribute_or("validate-with", ""));
  xml::Element copy = cib.root().append("configuration");
  for (const xml::Element section : configuration_.children()) {
    if (section.is("crm_config") || section.is("nodes")) copy.append_copy(section);
    if (section.is("resources") || section.is("constraints")) copy.append(section.name());
  }
  for (const Elements* parts : {&others, &own}) {
    for (const xml::Element part : *parts) copy.first_child(part.parent().name()).append_copy(part);
  }
  return cib;
}

xml::Document ServiceIndex::excerpt(const std::string& name,
                                    const std::vector<std::string>& related) const {
  const Elements own = own_parts(name);
  return copy_parts(own, other_parts(related, own));
}

base::Result<Service> ServiceIndex::read(const std::string& name) const {
  return read_service(excerpt(name).root().first_child("configuration"), name);
}

/// Adds an empty element for each id that the edit could choose, but that is in use elsewhere.
void ServiceIndex::reserve_ids(const std::string& name, xml::Element cib) const {
  std::set<std::string> present;
  for (const xml::Element each : change::elements_in(cib)) present.emplace(each.id());
  const auto reserve = [&](const std::string& id) {
    if (present.insert(id).second) cib.append("reserved").set_attribute("id", id);
  };
  std::vector<std::string> stems = {name};
  for (const xml::Element part : own_parts(name))
    std::ranges::copy(resource_ids_in(part), std::back_inserter(stems));
  if (ids_.contains(name)) reserve(name);
  for (const std::string& stem : stems) {
    const std::string prefix = stem + "-";
    for (auto id = ids_.lower_bound(prefix); id != ids_.end() && id->starts_with(prefix); ++id)
      reserve(*id);
  }
}

base::Result<void> ServiceIndex::edit(const std::string& name,
                                      const std::vector<std::string>& related, const Edit& change) {
  const Elements own = own_parts(name);
  const Elements others = other_parts(related, own);
  const xml::Document cib = copy_parts(own, others);
  reserve_ids(name, cib.root());
  const xml::Element edited = cib.root().first_child("configuration");
  if (auto done = change(edited); !done) return done;

  std::set<std::string_view> other_ids;
  for (const xml::Element each : others) other_ids.insert(each.id());
  std::map<std::string_view, xml::Element> replaced;
  for (const xml::Element each : own) {
    remove_from_index(each);
    replaced.emplace(each.id(), each);
  }
  companions_.erase(name);
  for (const std::string_view section : {"resources", "constraints"}) {
    for (const xml::Element part : parts_in_section(edited, section)) {
      if (other_ids.contains(part.id())) continue;
      // Each part keeps its place, because the order can decide between equal scores.
      const auto old = replaced.find(part.id());
      add_to_index(configuration_.first_child(section).insert_copy(
          part, old == replaced.end() ? xml::Element() : old->second));
    }
  }
  for (const xml::Element clone : cib::find_companions(edited, name))
    companions_[name].emplace_back(clone.id());
  for (xml::Element each : own) each.remove();
  return {};
}

}  // namespace systole::crmd::services
