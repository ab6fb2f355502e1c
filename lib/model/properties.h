#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

/// The table of cluster properties. Daemons, checks and listings take the spellings, type, default
/// and description of a property from here, so that they all read a configuration alike.
namespace systole::model {

enum class PropertyType : std::uint8_t {
  kText,
  kChoice,  ///< one of Property::choices
  kBoolean,
  /// A boolean that replicas read while they apply a message. Blanks around it make it invalid,
  /// because members of older releases read it so.
  kReplicatedBoolean,
  kDuration,
  kWatchdogTimeout,  ///< as base::parse_watchdog_timeout() reads it
  kLimit,            ///< an integer; text after the digits is ignored
  kScore,
  kPercentage,
};

/// The Pacemaker daemons in whose metadata clients look for a property.
enum class ListedBy : std::uint8_t { kController, kScheduler, kControllerAndScheduler, kCib };

struct Property {
  std::string_view name;               ///< the spelling of Pacemaker 2.1, or Systole's own
  std::string_view newer_name{};       ///< the spelling of Pacemaker 3.0.2, if it differs
  std::string_view underscore_name{};  ///< an obsolete spelling that is read but not listed
  PropertyType type = PropertyType::kText;
  std::optional<std::string_view> default_value{};
  std::string_view choices{};  ///< separated by blanks
  /// Completes "The value is invalid and ...". Empty if that follows from the default.
  std::string_view when_invalid{};
  ListedBy listed_by = ListedBy::kScheduler;
  bool advanced = false;   ///< clients hide it from beginners
  bool has_effect = true;  ///< false: it is only accepted, so that existing configurations load
  std::string_view summary{};
  std::string_view detail{};  ///< empty if the summary says it all

  /// All spellings in the order of precedence: newer_name, name, underscore_name.
  std::vector<std::string_view> spellings() const;
  /// Whether the metadata of `daemon` lists it.
  bool is_listed_by(ListedBy daemon) const {
    return listed_by == daemon ||
           (listed_by == ListedBy::kControllerAndScheduler && daemon != ListedBy::kCib);
  }
};

/// All properties, in the order in which they are listed.
std::span<const Property> properties();

/// The property that has this spelling; null if there is none.
const Property* find_property(std::string_view spelling);

/// The same for a spelling in the source code. REQUIRES: the table has it.
const Property& property_named(std::string_view spelling);

/// A property as a configuration sets it.
struct PropertySetting {
  std::string_view spelling;
  std::string_view value;
};

/// Finds the setting that is in force. `lookup` maps one spelling to its optional value. If several
/// spellings are set, the newest wins, even if its value is invalid.
template <typename Lookup>
std::optional<PropertySetting> find_setting(const Property& property, const Lookup& lookup) {
  for (const std::string_view spelling : property.spellings()) {
    if (const auto value = lookup(spelling)) return PropertySetting{spelling, *value};
  }
  return std::nullopt;
}

/// Interpret the text of a property. A missing or invalid value yields the property's default.
/// REQUIRES: the property has that type and a default.
bool boolean_value(const Property& property, std::optional<std::string_view> text);
std::int64_t duration_value_ms(const Property& property, std::optional<std::string_view> text);

}  // namespace systole::model
