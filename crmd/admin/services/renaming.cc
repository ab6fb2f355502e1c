#include "crmd/admin/services/renaming.h"

#include <set>

#include "crmd/admin/change/editing.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"

namespace systole::crmd::services {
namespace {

class Renaming {
 public:
  explicit Renaming(xml::Element configuration) {
    for (const xml::Element each : change::elements_in(configuration)) ids_.emplace(each.id());
  }

  base::Result<void> rename(const cib::ServiceElements& service, const std::string& name) {
    const std::size_t old_length = service.main.id().size();
    for (const xml::Element clone : service.companions) {
      const std::string old(clone.id());
      const std::string id = name + old.substr(old_length);
      if (auto done = rename_resource(clone, id); !done) return done;
      // The probe of --needs writes a node attribute that is named like its clone.
      const xml::Element primitive = clone.first_child("primitive");
      if (change::value_of(primitive, change::kInstance, "attribute") != old) continue;
      change::set_value(primitive, change::kInstance, "attribute", id);
      node_attributes_.insert(old);
    }
    return rename_resource(service.main, name);
  }

  /// The commands find their constraints by ids that contain the names of the resources.
  void update_constraint_id(xml::Element constraint) {
    const std::string id =
        constraint.is("rsc_location") ? new_location_id(constraint) : new_relation_id(constraint);
    if (!id.empty() && ids_.insert(id).second) constraint.set_attribute("id", id);
  }

  void update_references(xml::Element element) const {
    const bool is_reference = element.is("resource_ref") || element.is("obj_ref");
    const bool reads_probe =
        node_attributes_.contains(std::string(element.attribute_or("attribute", "")));
    for (const std::string_view name :
         base::split("rsc with-rsc first then reference id attribute", " ")) {
      if ((name == "id" && !is_reference) || (name == "attribute" && !reads_probe)) continue;
      const auto found = new_ids_.find(std::string(element.attribute_or(name, "")));
      if (found != new_ids_.end()) element.set_attribute(name, found->second);
    }
  }

 private:
  base::Result<void> rename_resource(xml::Element resource, const std::string& id) {
    if (!ids_.insert(id).second) {
      return {base::Errc::kExists,
              base::cat("the name ", id, " is in use, and the service needs it")};
    }
    new_ids_.emplace(resource.id(), id);
    resource.set_attribute("id", id);
    return {};
  }

  std::string new_id(std::string_view old) const {
    const auto found = new_ids_.find(std::string(old));
    return found == new_ids_.end() ? std::string(old) : found->second;
  }

  std::string new_relation_id(xml::Element constraint) const {
    const bool is_order = constraint.is("rsc_order");
    const std::string_view dependent = constraint.attribute_or(is_order ? "then" : "rsc", "");
    const std::string_view other = constraint.attribute_or(is_order ? "first" : "with-rsc", "");
    const std::string_view word = is_order ? "-after-" : "-with-";
    if (constraint.id() != base::cat(dependent, word, other)) return "";
    return base::cat(new_id(dependent), word, new_id(other));
  }

  std::string new_location_id(xml::Element location) const {
    std::string owner(location.attribute_or("rsc", ""));
    for (const xml::Element each : change::elements_in(location)) {
      const std::string attribute(each.attribute_or("attribute", ""));
      if (node_attributes_.contains(attribute)) owner = attribute;
    }
    // crm_resource --clear finds the constraints of a move by these prefixes.
    for (const std::string_view prefix : {"cli-prefer-", "cli-ban-", ""}) {
      const std::string stem = base::cat(prefix, owner);
      if (location.id() == stem || location.id().starts_with(stem + "-"))
        return base::cat(prefix, new_id(owner), location.id().substr(stem.size()));
    }
    return "";
  }

  std::set<std::string> ids_;  ///< all that are or were in use
  NewNames new_ids_;
  std::set<std::string> node_attributes_;  ///< the old names of those that are renamed
};

}  // namespace

base::Result<void> rename_services(xml::Element configuration, const NewNames& names) {
  if (names.empty()) return {};
  Renaming renaming(configuration);
  for (const cib::ServiceElements& service : cib::find_services(configuration)) {
    const auto found = names.find(std::string(service.main.id()));
    if (found == names.end()) continue;
    if (auto done = renaming.rename(service, found->second); !done) return done;
  }
  for (const xml::Element section : configuration.children()) {
    if (!section.is("constraints") && !section.is("tags") && !section.is("acls")) continue;
    for (const xml::Element each : change::elements_in(section)) {
      if (each.parent().is("constraints")) renaming.update_constraint_id(each);
      renaming.update_references(each);
    }
  }
  return {};
}

}  // namespace systole::crmd::services
