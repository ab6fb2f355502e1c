#pragma once

#include <optional>
#include <string_view>

#include "lib/model/properties.h"
#include "lib/xml/element.h"

/// Cluster properties under any of their spellings, for readers that have no snapshot. The sets
/// rank as for cluster_property() in attribute_sets.h. All text is the document's.
namespace systole::cib {

/// The setting of `property` that is in force; nothing if no spelling is set. Rules are not judged,
/// so a set that has one counts only if no other set has any spelling.
std::optional<model::PropertySetting> property_setting(xml::Element root,
                                                       const model::Property& property);

/// The value of the property called `name`, or its default, or an empty text.
std::string_view property_text(xml::Element root, std::string_view name);

/// The value of the boolean property called `name`; its default if it is missing or invalid.
bool property_is_true(xml::Element root, std::string_view name);

}  // namespace systole::cib
