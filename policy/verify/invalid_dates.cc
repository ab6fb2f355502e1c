#include <algorithm>
#include <string_view>

#include "lib/base/strings.h"
#include "lib/base/written_time.h"
#include "lib/model/scalars.h"
#include "lib/xml/element.h"
#include "policy/verify/problem.h"

namespace systole::policy {
namespace {

/// "9", "9-16", "9-" or "-16".
bool is_calendar_range(std::string_view text) {
  const auto bounds = base::split(text, "- ");
  return !bounds.empty() && std::count(text.begin(), text.end(), '-') <= 1 &&
         std::all_of(bounds.begin(), bounds.end(), [](std::string_view bound) {
           return model::leading_integer(bound).has_value();
         });
}

bool is_readable_date_part(xml::Element element, xml::Attribute attribute) {
  if (element.is("date_expression")) {
    const bool is_date = attribute.name == "start" || attribute.name == "end";
    return !is_date || base::parse_rule_date(base::trim(attribute.value), {}).has_value();
  }
  // The names of all calendar fields are plurals, unlike "id" and "moon".
  if (!attribute.name.ends_with('s')) return true;
  if (element.is("date_spec")) return is_calendar_range(attribute.value);
  return !element.is("duration") || model::leading_integer(attribute.value).has_value();
}

void collect_invalid_dates(xml::Element element, Problems& problems) {
  for (const xml::Attribute attribute : element.attributes()) {
    if (is_readable_date_part(element, attribute)) continue;
    problems.error(element.name(), " '", element.id(), "' has the invalid value '", attribute.value,
                   "' for ", attribute.name);
  }
  for (const xml::Element child : element.children()) collect_invalid_dates(child, problems);
}

}  // namespace

std::vector<Problem> find_invalid_dates(xml::Element cib) {
  Problems problems;
  if (const xml::Element configuration = cib.first_child("configuration")) {
    collect_invalid_dates(configuration, problems);
  }
  return std::move(problems).take();
}

}  // namespace systole::policy
