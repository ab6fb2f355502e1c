#include "crmd/admin/change/difference.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <unordered_map>

#include "lib/base/strings.h"
#include "lib/text/masking.h"
#include "lib/xml/children.h"
#include "lib/xml/document.h"

namespace systole::crmd::change {
namespace {

using base::cat;

constexpr std::array<std::string_view, 3> kAgentParts = {"class", "provider", "type"};

struct Setting {
  std::string name;
  std::string value;
};

/// Members of groups and clones are objects of their own, so that a resource that joins a group is
/// not shown as removed and added.
bool is_member(xml::Element element) {
  return element.is("primitive") || element.is("group");
}

bool has_several_sets(xml::Element set) {
  const auto sets = set.parent().children(set.name());
  return std::next(sets.begin()) != sets.end();
}

/// What administrators call the pairs in a set, with a space at the end.
std::string pair_prefix(xml::Element set) {
  if (set.is("meta_attributes")) return "meta ";
  if (set.is("utilization")) return "utilization ";
  if (!set.is("instance_attributes")) return "";
  return set.parent().is("node") ? "attribute " : "parameter ";
}

std::string operation_name(xml::Element operation) {
  std::string name =
      cat("op ", operation.attribute_or("name", ""), " ", operation.attribute_or("interval", "0"));
  if (const auto role = operation.attribute("role")) name += cat(" ", *role);
  return name;
}

/// Sorted, because the order of attributes means nothing.
std::string attribute_text(xml::Element element, const std::vector<std::string_view>& omitted) {
  std::vector<std::string> words;
  for (const xml::Attribute attribute : element.attributes()) {
    if (std::find(omitted.begin(), omitted.end(), attribute.name) != omitted.end()) continue;
    words.push_back(cat(attribute.name, "=", attribute.value));
  }
  std::sort(words.begin(), words.end());
  return base::join(words, " ");
}

/// The settings of one object. Their number and order do not depend on any value, so the lists of
/// an object and of its masked copy correspond.
class SettingList {
 public:
  explicit SettingList(xml::Element object) {
    std::vector<std::string> agent;
    for (const std::string_view part : kAgentParts) {
      const auto value = object.attribute(part);
      if (value && object.attribute("class")) agent.emplace_back(*value);
    }
    if (!agent.empty()) add("agent", base::join(agent, ":"));
    for (const xml::Attribute attribute : object.attributes()) {
      const bool is_shown =
          attribute.name == "uname" || (attribute.name == "id" && !object.is("node")) ||
          (!agent.empty() &&
           std::count(kAgentParts.begin(), kAgentParts.end(), attribute.name) > 0);
      if (!is_shown) add(std::string(attribute.name), attribute.value);
    }
    add_children(object, "", "");
  }

  const std::vector<Setting>& settings() const { return settings_; }

 private:
  void add(std::string name, std::string_view value) {
    settings_.push_back({std::move(name), std::string(value)});
  }

  void add_children(xml::Element parent, const std::string& prefix, const std::string& suffix) {
    std::vector<std::string> members;
    for (const xml::Element child : parent.nodes()) {
      if (child.is_comment()) {
        add(prefix + "comment", base::trim(child.text()));
      } else if (is_member(child) || child.is("resource_ref") || child.is("obj_ref")) {
        members.emplace_back(child.id());
      } else {
        add_element(child, prefix, suffix);
      }
    }
    if (!members.empty()) add(prefix + "members", base::join(members, " "));
  }

  void add_element(xml::Element element, const std::string& prefix, const std::string& suffix) {
    if (element.is("nvpair") && element.attribute("name")) {
      const auto reference = element.attribute("id-ref");
      add(cat(prefix, element.attribute_or("name", ""), suffix),
          reference ? cat("id-ref=", *reference) : std::string(element.attribute_or("value", "")));
    } else if (element.is("op")) {
      const std::string name = prefix + operation_name(element);
      add(name, attribute_text(element, {"id", "name", "interval", "role"}));
      add_children(element, name + " ", "");
    } else if (element.is("operations") || !pair_prefix(element).empty()) {
      const std::string values = attribute_text(element, {"id"});
      if (!values.empty()) add(cat(prefix, xml::element_name(element)), values);
      add_children(element, prefix + pair_prefix(element),
                   has_several_sets(element) ? cat(" (in ", element.id(), ")") : "");
    } else {
      const std::string name = cat(prefix, element.name());
      add(name + suffix, attribute_text(element, {element.is("role") ? "" : "id"}));
      add_children(element, element.is("rule") ? prefix : name + " ", suffix);
    }
  }

  std::vector<Setting> settings_;
};

struct ShownSetting {
  std::string key;  ///< unique in its object
  std::string value;
  Setting masked;
};

std::vector<ShownSetting> shown_settings(xml::Element object) {
  if (!object) return {};
  const xml::Document copy = xml::Document::copy_of(object);
  text::mask_xml(copy.root());
  const SettingList plain(object);
  const SettingList masked(copy.root());
  CHECK(plain.settings().size() == masked.settings().size());
  std::map<std::string, int> occurrences;
  std::vector<ShownSetting> shown;
  for (std::size_t i = 0; i < plain.settings().size(); ++i) {
    const Setting& setting = plain.settings()[i];
    shown.push_back(
        {cat(occurrences[setting.name]++, " ", setting.name), setting.value, masked.settings()[i]});
  }
  return shown;
}

/// Either object may be null.
std::vector<SettingChange> compare_settings(xml::Element before, xml::Element after) {
  const std::vector<ShownSetting> old_settings = shown_settings(before);
  const std::vector<ShownSetting> new_settings = shown_settings(after);
  std::unordered_map<std::string, const ShownSetting*> unmatched;
  for (const ShownSetting& setting : old_settings) unmatched.emplace(setting.key, &setting);
  std::vector<SettingChange> changes;
  for (const ShownSetting& setting : new_settings) {
    const auto old = unmatched.extract(setting.key);
    if (old.empty()) {
      changes.push_back({setting.masked.name, std::nullopt, setting.masked.value});
    } else if (old.mapped()->value != setting.value) {
      changes.push_back({setting.masked.name, old.mapped()->masked.value, setting.masked.value});
    }
  }
  for (const ShownSetting& setting : old_settings) {
    if (!unmatched.contains(setting.key)) continue;
    changes.push_back({setting.masked.name, setting.masked.value, std::nullopt});
  }
  return changes;
}

/// The objects of a configuration, in document order.
class Objects {
 public:
  explicit Objects(xml::Element configuration) {
    for (const xml::Element section : configuration.children()) {
      for (const xml::Element object : section.children()) add(object);
    }
  }

  const std::vector<xml::Element>& all() const { return all_; }
  xml::Element counterpart(xml::Element object) const {
    const auto found = by_name_.find(xml::element_name(object));
    return found == by_name_.end() ? xml::Element() : found->second;
  }

 private:
  void add(xml::Element object) {
    all_.push_back(object);
    by_name_.emplace(xml::element_name(object), object);
    for (const xml::Element child : object.children()) {
      if (is_member(child)) add(child);
    }
  }

  std::vector<xml::Element> all_;
  std::unordered_map<std::string, xml::Element> by_name_;
};

ObjectChange object_change(xml::Element before, xml::Element after) {
  using Kind = ObjectChange::Kind;
  const xml::Element object = after ? after : before;
  const xml::Element section = object.parent();
  const bool is_default = section.is("rsc_defaults") || section.is("op_defaults");
  return {.kind = !before ? Kind::kAdded : (after ? Kind::kChanged : Kind::kRemoved),
          .type = std::string(is_default ? section.name() : object.name()),
          .id = std::string(object.attribute_or("uname", object.id())),
          .settings = compare_settings(before, after)};
}

bool has_members(xml::Element object) {
  const auto children = object.children();
  return std::any_of(children.begin(), children.end(), is_member);
}

/// The order of resources and constraints can decide between equal scores.
void compare_order(xml::Element before, xml::Element after, std::vector<ObjectChange>& changes) {
  const xml::Children old_objects(before);
  const xml::Children new_objects(after);
  const std::vector<std::string> old_order = old_objects.keys_shared_with(new_objects);
  const std::vector<std::string> new_order = new_objects.keys_shared_with(old_objects);
  std::vector<std::string> old_ids;
  std::vector<std::string> new_ids;
  for (std::size_t i = 0; i < old_order.size(); ++i) {
    if (old_order[i] == new_order[i]) continue;
    const xml::Element old_object = old_objects.find(old_order[i]);
    const xml::Element new_object = new_objects.find(new_order[i]);
    if (!old_object.is_comment()) old_ids.emplace_back(old_object.id());
    if (!new_object.is_comment()) new_ids.emplace_back(new_object.id());
  }
  if (old_ids == new_ids) return;
  changes.push_back({.type = std::string(after.name()),
                     .id = "",
                     .settings = {{"order", base::join(old_ids, " "), base::join(new_ids, " ")}}});
}

}  // namespace

std::vector<ObjectChange> compare_configurations(xml::Element before, xml::Element after) {
  if (xml::same_content(before, after)) return {};
  const Objects old_objects(before);
  const Objects new_objects(after);
  std::vector<ObjectChange> changes;
  for (const xml::Element object : old_objects.all()) {
    if (!new_objects.counterpart(object)) changes.push_back(object_change(object, {}));
  }
  for (const xml::Element object : new_objects.all()) {
    const xml::Element old = old_objects.counterpart(object);
    if (old && xml::same_content(old, object)) continue;
    ObjectChange change = object_change(old, object);
    if (!old || !change.settings.empty() || !has_members(object)) {
      changes.push_back(std::move(change));
    }
  }
  for (const xml::Element section : after.children()) {
    compare_order(before.first_child(section.name()), section, changes);
  }
  if (changes.empty()) changes.push_back({.type = "configuration", .id = ""});
  return changes;
}

}  // namespace systole::crmd::change
