#include "crmd/admin/change/editing.h"

#include <algorithm>
#include <set>

#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/cib/schemas.h"

namespace systole::crmd::change {
namespace {

using base::cat;
using IdSet = std::set<std::string, std::less<>>;

constexpr base::Milliseconds kUsualInterval = std::chrono::seconds(10);
constexpr base::Milliseconds kDeviceInterval = std::chrono::seconds(60);

std::vector<xml::Element> plain_sets(xml::Element owner, std::string_view set_tag) {
  std::vector<xml::Element> sets;
  for (const xml::Element set : owner.children(set_tag)) {
    if (!set.first_child("rule") && !set.attribute("id-ref")) sets.push_back(set);
  }
  return sets;
}

std::vector<xml::Element> pairs_named(xml::Element owner, std::string_view set_tag,
                                      std::string_view name) {
  std::vector<xml::Element> pairs;
  for (const xml::Element set : plain_sets(owner, set_tag)) {
    for (const xml::Element pair : set.children("nvpair")) {
      if (pair.attribute("name") == name) pairs.push_back(pair);
    }
  }
  return pairs;
}

std::string usual_set_id(xml::Element owner, std::string_view set_tag) {
  if (set_tag == kProperties) return "cib-bootstrap-options";
  if (owner.name().ends_with("_defaults")) return cat(owner.name(), "-options");
  return owner.is("node") ? cat("nodes-", owner.id()) : cat(owner.id(), "-", set_tag);
}

const ocf::ActionMetadata* advised_action(const ocf::Metadata& metadata, std::string_view name) {
  const auto found = std::ranges::find_if(metadata.actions, [&](const ocf::ActionMetadata& each) {
    return each.name == name && each.role != "Promoted" && each.role != "Master";
  });
  return found == metadata.actions.end() ? nullptr : &*found;
}

bool names_any(xml::Element element, const IdSet& ids) {
  if (element.is("resource_ref") || element.is("obj_ref")) return ids.contains(element.id());
  if (element.is("fencing-level")) {
    return std::ranges::any_of(base::split(element.attribute_or("devices", ""), ","),
                               [&](std::string_view device) { return ids.contains(device); });
  }
  return std::ranges::any_of(
      base::split("rsc with-rsc first then reference", " "),
      [&](std::string_view name) { return ids.contains(element.attribute_or(name, "")); });
}

/// Returns whether `element` has to go, because it names one of `ids` or has lost all its members.
bool prune(xml::Element element, const IdSet& ids) {
  if (names_any(element, ids)) return true;
  bool has_lost = false;
  const auto children = element.children();
  for (xml::Element child : std::vector<xml::Element>(children.begin(), children.end())) {
    if (!prune(child, ids)) continue;
    child.remove();
    has_lost = true;
  }
  const bool needs_members = element.is("resource_set") || element.is("tag") ||
                             element.is("fencing-topology") || element.is("tags") ||
                             element.name().starts_with("rsc_");
  return has_lost && needs_members && !element.first_child("resource_set") &&
         (element.is("rsc_location") || !element.first_child());
}

}  // namespace

base::Result<xml::Element> find_resource(xml::Element configuration, std::string_view id) {
  const xml::Element resources = configuration.first_child("resources");
  for (const std::string_view tag : {"primitive", "group", "clone", "master", "bundle"}) {
    const xml::Element found =
        resources && !id.empty() ? xml::find(resources, tag, id) : xml::Element();
    if (found) return found;
  }
  return {base::Errc::kNotFound, cat("the configuration has no resource '", id, "'")};
}

std::vector<xml::Element> elements_in(xml::Element root) {
  std::vector<xml::Element> elements = {root};
  for (const xml::Element child : root.children()) {
    const std::vector<xml::Element> below = elements_in(child);
    elements.insert(elements.end(), below.begin(), below.end());
  }
  return elements;
}

bool has_id(xml::Element inside, std::string_view id) {
  while (inside.parent()) inside = inside.parent();
  return std::ranges::any_of(elements_in(inside),
                             [&](xml::Element element) { return element.id() == id; });
}

xml::Element append_with_id(xml::Element parent, std::string_view tag, const std::string& wanted) {
  std::string id = wanted;
  for (int number = 2; has_id(parent, id); ++number) id = cat(wanted, "-", number);
  xml::Element element = parent.append(tag);
  element.set_attribute("id", id);
  return element;
}

std::optional<std::string_view> value_of(xml::Element owner, std::string_view set_tag,
                                         std::string_view name) {
  const std::vector<xml::Element> pairs = pairs_named(owner, set_tag, name);
  return pairs.empty() ? std::nullopt : pairs.front().attribute("value");
}

void set_value(xml::Element owner, std::string_view set_tag, std::string_view name,
               std::string_view value) {
  std::vector<xml::Element> pairs = pairs_named(owner, set_tag, name);
  if (pairs.empty()) {
    const std::vector<xml::Element> sets = plain_sets(owner, set_tag);
    const std::string usual = usual_set_id(owner, set_tag);
    const auto named = std::ranges::find(sets, usual, &xml::Element::id);
    xml::Element set = named != sets.end() ? *named : xml::Element();
    // Sets with such ids are records or temporary; see lib/model/records.h.
    const bool has_fitting_set = !sets.empty() && !sets.front().id().starts_with("systole-");
    if (!set) set = has_fitting_set ? sets.front() : append_with_id(owner, set_tag, usual);
    pairs.push_back(append_with_id(set, "nvpair", cat(set.id(), "-", name)));
    pairs.back().set_attribute("name", name);
  }
  for (xml::Element pair : pairs) pair.set_attribute("value", value);
}

void remove_value(xml::Element owner, std::string_view set_tag, std::string_view name) {
  for (xml::Element pair : pairs_named(owner, set_tag, name)) {
    xml::Element set = pair.parent();
    pair.remove();
    if (!set.first_child()) set.remove();
  }
}

void set_property(xml::Element configuration, std::string_view name, std::string_view value) {
  constexpr std::string_view kOld = "stonith-";
  const xml::Element section = configuration.first_child("crm_config");
  const std::string renamed =
      name.starts_with(kOld) ? cat("fencing-", name.substr(kOld.size())) : std::string(name);
  const bool has_renamed = value_of(section, kProperties, renamed).has_value();
  if (has_renamed) set_value(section, kProperties, renamed, value);
  if (!has_renamed || value_of(section, kProperties, name)) {
    set_value(section, kProperties, name, value);
  }
}

bool is_disabled(xml::Element owner) {
  return owner &&
         base::equal_ignoring_case(value_of(owner, kMeta, "target-role").value_or(""), "Stopped");
}

void disable_resource(xml::Element resource) {
  // The role of a member takes precedence over that of its group.
  for (const xml::Element member : elements_in(resource)) {
    const bool has_role = member == resource || value_of(member, kMeta, "target-role");
    if (has_role && !is_disabled(member)) set_value(member, kMeta, "target-role", "Stopped");
  }
}

std::string_view promoted_role(xml::Element configuration) {
  const auto schema = cib::schema_index(configuration.parent().attribute_or("validate-with", ""));
  return schema && schema < cib::schema_index("pacemaker-3.7") ? "Master" : "Promoted";
}

ocf::AgentName agent_of(xml::Element primitive) {
  return {std::string(primitive.attribute_or("class", "")),
          std::string(primitive.attribute_or("provider", "")),
          std::string(primitive.attribute_or("type", ""))};
}

xml::Element append_primitive(xml::Element parent, const std::string& id,
                              const ocf::AgentName& agent, const ocf::Metadata& metadata) {
  xml::Element primitive = append_with_id(parent, "primitive", id);
  primitive.set_attribute("class", agent.standard);
  if (!agent.provider.empty()) primitive.set_attribute("provider", agent.provider);
  primitive.set_attribute("type", agent.type);
  const xml::Element operations = primitive.append("operations");
  for (const std::string_view name : {"start", "stop", "monitor"}) {
    const ocf::ActionMetadata* found = advised_action(metadata, name);
    const ocf::ActionMetadata advice = found == nullptr ? ocf::ActionMetadata() : *found;
    if (name != "monitor" && !advice.timeout) continue;
    base::Milliseconds interval{};
    if (name == "monitor") interval = advice.interval.value_or(interval);
    if (name == "monitor" && interval == base::Milliseconds()) {
      interval = agent.standard == "stonith" ? kDeviceInterval : kUsualInterval;
    }
    xml::Element operation = append_with_id(operations, "op", cat(primitive.id(), "-", name));
    operation.set_attribute("name", name);
    operation.set_attribute("interval", base::cib_duration(interval));
    if (advice.timeout) operation.set_attribute("timeout", base::cib_duration(*advice.timeout));
  }
  return primitive;
}

void remove_resource(xml::Element configuration, xml::Element resource) {
  IdSet ids;
  for (const xml::Element element : elements_in(resource)) ids.emplace(element.id());
  ids.erase("");
  resource.remove();
  for (const std::string_view name : {"constraints", "fencing-topology", "tags", "acls"}) {
    xml::Element section = configuration.first_child(name);
    if (section && prune(section, ids)) section.remove();
  }
}

}  // namespace systole::crmd::change
