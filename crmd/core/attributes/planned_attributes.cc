#include "crmd/core/attributes/planned_attributes.h"

#include <algorithm>
#include <array>

#include "lib/base/strings.h"
#include "lib/model/announced_problems.h"
#include "lib/model/readiness.h"
#include "lib/model/spared_nodes.h"

namespace systole::crmd {
namespace {

// The attributes that policy/ reads by name. A new one must be added here.
constexpr std::array<std::string_view, 5> kPlannedPrefixes = {"#", "fail-count", "last-failure",
                                                              "master-", model::kSparedStopPrefix};
constexpr std::array<std::string_view, 7> kPlannedNames = {
    "maintenance", "resource-discovery-enabled", "shutdown", "site-name", "standby",
    "terminate",   model::kKeptServicesAttribute};

bool names_attribute(xml::Element element, std::string_view name) {
  for (const xml::Attribute each : element.attributes()) {
    // These are `attribute`, `score-attribute` and `node-attribute`. A '%' takes text from a
    // pattern.
    if (!each.name.ends_with("attribute")) continue;
    if (base::equal_ignoring_case(each.value, name) ||
        each.value.find('%') != std::string_view::npos)
      return true;
  }
  for (const xml::Element child : element.children()) {
    if (names_attribute(child, name)) return true;
  }
  return false;
}

}  // namespace

bool plans_may_read(xml::Element cib, std::string_view name) {
  const auto begins = [&](std::string_view prefix) { return name.starts_with(prefix); };
  const bool only_reports =
      name == model::kReadinessAttribute || name == model::kAnnouncedAttribute;
  if ((!only_reports && std::ranges::any_of(kPlannedPrefixes, begins)) ||
      std::ranges::count(kPlannedNames, name) > 0)
    return true;
  const xml::Element configuration = cib.first_child("configuration");
  return configuration && names_attribute(configuration, name);
}

}  // namespace systole::crmd
