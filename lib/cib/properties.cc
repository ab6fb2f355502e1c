#include "lib/cib/properties.h"

#include <algorithm>
#include <vector>

#include "lib/cib/attribute_sets.h"

namespace systole::cib {

std::optional<model::PropertySetting> property_setting(xml::Element root,
                                                       const model::Property& property) {
  const xml::Element configuration = root.first_child("configuration");
  const xml::Element section =
      configuration ? configuration.first_child("crm_config") : xml::Element();
  if (!section) return std::nullopt;
  std::vector<xml::Element> sets = ranked_sets(configuration, section, "cluster_property_set");
  std::stable_partition(sets.begin(), sets.end(),
                        [](xml::Element set) { return set.id() == "cib-bootstrap-options"; });
  Values values;
  const auto lookup = [&values](std::string_view spelling) {
    const auto found = values.find(spelling);
    return found == values.end() ? std::nullopt : std::optional(found->second);
  };
  const auto collect = [&](bool with_rule) {
    for (const xml::Element set : sets) {
      if (static_cast<bool>(set.first_child("rule")) == with_rule)
        collect_values(configuration, set, values);
    }
  };
  collect(false);
  const auto unconditional = model::find_setting(property, lookup);
  collect(true);
  // A set with a rule can still take a value away with "#default".
  if (unconditional) {
    if (const auto value = lookup(unconditional->spelling))
      return model::PropertySetting{unconditional->spelling, *value};
  }
  return model::find_setting(property, lookup);
}

std::string_view property_text(xml::Element root, std::string_view name) {
  const model::Property& property = model::property_named(name);
  const auto setting = property_setting(root, property);
  return setting ? setting->value : property.default_value.value_or("");
}

bool property_is_true(xml::Element root, std::string_view name) {
  return model::boolean_value(model::property_named(name), property_text(root, name));
}

}  // namespace systole::cib
