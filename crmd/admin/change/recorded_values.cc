#include "crmd/admin/change/recorded_values.h"

#include <algorithm>
#include <set>

#include "crmd/admin/change/editing.h"
#include "lib/base/strings.h"
#include "lib/model/records.h"
#include "lib/xml/children.h"

namespace systole::crmd::change {
namespace {

using ValueKeys = std::set<std::string, std::less<>>;

ValueKeys agent_value_keys(xml::Element configuration) {
  ValueKeys keys;
  const xml::Element section = configuration.first_child("crm_config");
  const xml::Element set =
      section ? section.first_child(kProperties, model::kAgentValuesSet) : section;
  if (!set) return keys;
  for (const xml::Element pair : set.children("nvpair")) {
    keys.emplace(pair.attribute_or("value", ""));
  }
  return keys;
}

std::string value_key(std::string_view name, std::string_view node) {
  return base::cat(name, node.empty() ? "" : "@", node);
}

/// Empty unless the element is a cluster property or a node attribute.
std::string value_key(xml::Element pair) {
  if (!pair.is("nvpair")) return "";
  const xml::Element owner = pair.parent().parent();
  const bool of_node = owner.is("node") && pair.parent().is(kInstance);
  if (!of_node && !owner.is("crm_config")) return "";
  return value_key(pair.attribute_or("name", ""), owner.attribute_or("uname", ""));
}

bool is_record(xml::Element element) {
  if (element.is("rsc_location")) return element.id().starts_with(model::kDrbdBanPrefix);
  return element.is(kProperties) &&
         (element.id() == model::kAgentValuesSet || element.id() == model::kDrillSet);
}

/// In document order. None of them is inside another.
void collect_recorded(xml::Element parent, const ValueKeys& keys,
                      std::vector<xml::Element>& found) {
  for (const xml::Element child : parent.children()) {
    if (is_record(child) || keys.contains(value_key(child))) {
      found.push_back(child);
    } else if (!child.is("resources")) {
      collect_recorded(child, keys, found);
    }
  }
}

std::vector<xml::Element> recorded_in(xml::Element configuration, ValueKeys keys) {
  keys.erase("");
  std::vector<xml::Element> found;
  collect_recorded(configuration, keys, found);
  return found;
}

void remove_with_empty_set(xml::Element element) {
  xml::Element parent = element.parent();
  const bool is_pair = element.is("nvpair");
  element.remove();
  if (is_pair && parent.nodes().empty()) parent.remove();
}

/// The element of `wanted` that corresponds to `original`. It is created empty if necessary.
xml::Element counterpart_in(xml::Element wanted, xml::Element original) {
  if (original.is("configuration")) return wanted;
  const xml::Element parent = counterpart_in(wanted, original.parent());
  xml::Element found = original.id().empty() ? parent.first_child(original.name())
                                             : parent.first_child(original.name(), original.id());
  if (found) return found;
  found = xml::insert_at_same_place(parent, original);
  found.remove_children();
  return found;
}

}  // namespace

void keep_recorded_values(xml::Element wanted, xml::Element current, Warnings& warnings) {
  const ValueKeys keys = agent_value_keys(current);
  const std::vector<xml::Element> kept = recorded_in(current, keys);
  for (const xml::Element given : recorded_in(wanted, keys)) {
    const std::string key = value_key(given);
    const auto is_same = [&](xml::Element other) {
      return value_key(other) == key && other.attribute("value") == given.attribute("value");
    };
    if (!key.empty() && std::ranges::none_of(kept, is_same)) {
      warnings.push_back(base::cat("A resource agent maintains ", key,
                                   ", so it stays as it is. To change it, use systole set."));
    }
    remove_with_empty_set(given);
  }
  for (const xml::Element element : kept) {
    // A ban goes with its resource.
    const auto resource = element.attribute("rsc");
    if (resource && !find_resource(wanted, *resource)) continue;
    xml::insert_at_same_place(counterpart_in(wanted, element.parent()), element);
  }
}

void remove_recorded_values(xml::Element configuration) {
  for (const xml::Element element : recorded_in(configuration, agent_value_keys(configuration))) {
    remove_with_empty_set(element);
  }
}

}  // namespace systole::crmd::change
