#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "lib/xml/element.h"

namespace systole::crmd::change {

/// One setting of an object that is added, removed or changed. Secrets are masked, so a changed
/// secret has two equal values.
struct SettingChange {
  std::string name;                   ///< "parameter ip", "meta target-role", "op monitor 10s"
  std::optional<std::string> before;  ///< absent if the setting is added
  std::optional<std::string> after;   ///< absent if the setting is removed

  bool operator==(const SettingChange&) const = default;
};

/// What happens to one resource, constraint, node, property set or other top-level object.
struct ObjectChange {
  enum class Kind : std::uint8_t { kAdded, kRemoved, kChanged };
  Kind kind = Kind::kChanged;
  std::string type;  ///< its XML tag
  std::string id;    ///< the name of a node; empty for a section
  /// Empty for a changed object if only XML ids, empty elements or the order inside it differ.
  std::vector<SettingChange> settings{};
};

/// Compares two `<configuration>` elements for people. Removed objects come first, and the others
/// follow in the order of `after`. The list is empty exactly if the two have the same content.
std::vector<ObjectChange> compare_configurations(xml::Element before, xml::Element after);

}  // namespace systole::crmd::change
