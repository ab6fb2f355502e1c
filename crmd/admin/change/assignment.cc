#include "crmd/admin/change/assignment.h"

#include <algorithm>
#include <array>

#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/cib/value_types.h"
#include "lib/model/properties.h"
#include "lib/model/witness.h"
#include "lib/text/masking.h"
#include "lib/text/time_text.h"

namespace systole::crmd::change {
namespace {

constexpr std::array<std::pair<std::string_view, std::string_view>, 5> kMetaChoices = {{
    {"target-role", "Started Stopped Promoted Unpromoted Master Slave"},
    {"failure-policy", "retry pacemaker"},
    {"multiple-active", "block stop_only stop_start stop_unexpected"},
    {"requires", "nothing quorum fencing unfencing"},
    {"on-fail", "ignore block stop demote restart standby fence restart-container"},
}};

base::Error wrong_value(const Assignment& wanted, std::string_view expected) {
  return {base::Errc::kUsage,
          base::cat(wanted.name, " takes ", expected, ", not '",
                    text::mask_value(wanted.name, wanted.value.value_or("")), "'")};
}

base::Result<void> check_choice(const std::vector<std::string>& choices, const Assignment& wanted) {
  const auto is_it = [&](const std::string& choice) {
    return base::equal_ignoring_case(choice, wanted.value.value_or(""));
  };
  if (choices.empty() || std::ranges::any_of(choices, is_it)) return {};
  return wrong_value(wanted, "one of " + base::join(choices, ", "));
}

std::vector<std::string> choices_for(std::string_view set_tag, std::string_view name) {
  std::string_view text;
  const auto* row =
      std::ranges::find_if(kMetaChoices, [&](const auto& each) { return each.first == name; });
  if (set_tag == kMeta && row != kMetaChoices.end()) text = row->second;
  const model::Property* property = model::find_property(name);
  if (set_tag == kProperties && property != nullptr) text = property->choices;
  const std::vector<std::string_view> words = base::split(text, " ");
  return {words.begin(), words.end()};
}

base::Result<std::string> typed_value(cib::ValueType type, const Assignment& wanted) {
  using enum cib::ValueType;
  std::string value = wanted.value.value_or("");
  if (type == kDuration || type == kTimeout || type == kMonitorInterval)
    return duration_value(wanted);
  if ((type == kBoolean || type == kReplicatedBoolean) && !base::parse_bool(value)) {
    return wrong_value(wanted, "true or false");
  }
  const bool is_number = base::parse_integer<std::int64_t>(value).has_value();
  if (type == kScore && !is_number && value != "INFINITY" && value != "-INFINITY") {
    return wrong_value(wanted, "a number or INFINITY");
  }
  if ((type == kInteger || type == kCount || type == kLimit) && !is_number) {
    return wrong_value(wanted, "a number");
  }
  return value;
}

}  // namespace

base::Result<std::string> duration_value(const Assignment& wanted) {
  std::string value = wanted.value.value_or("");
  const auto length = text::parse_strict_duration(value);
  if (!length) return wrong_value(wanted, "a duration such as 90s or 5min");
  // crmsh and pcs accept only a whole number with one unit.
  const std::size_t unit = std::min(value.find_first_not_of("0123456789"), value.size());
  const bool is_simple =
      std::ranges::count(base::split("ms s m min h", " "), value.substr(unit)) > 0;
  return is_simple || unit == value.size() ? value : base::cib_duration(*length);
}

base::Result<void> assign(xml::Element owner, std::string_view set_tag, const Assignment& wanted) {
  if (!wanted.value) {
    remove_value(owner, set_tag, wanted.name);
    return {};
  }
  set_value(owner, set_tag, wanted.name, *wanted.value);
  if (wanted.is_forced) return {};
  if (auto known = check_choice(choices_for(set_tag, wanted.name), wanted); !known) return known;
  const cib::ValueSpec* spec = cib::pair_spec(owner.first_child(set_tag), wanted.name);
  if (spec == nullptr) return {};
  const auto value = typed_value(spec->type, wanted);
  if (!value) return value.error();
  set_value(owner, set_tag, wanted.name, *value);
  return {};
}

base::Result<void> check_against(const ocf::ParameterMetadata& parameter,
                                 const Assignment& wanted) {
  if (wanted.is_forced) return {};
  if (!wanted.value) {
    if (!parameter.required || !parameter.default_value.value_or("").empty()) return {};
    return {base::Errc::kUsage, base::cat("the agent needs the parameter ", wanted.name)};
  }
  const std::string value = wanted.value.value_or("");
  if (parameter.type == "boolean" && !base::parse_bool(value))
    return wrong_value(wanted, "true or false");
  if (parameter.type == "integer" && !base::parse_integer<std::int64_t>(value)) {
    return wrong_value(wanted, "a number");
  }
  return check_choice(parameter.choices, wanted);
}

base::Error unknown_name(std::string_view owner, const Assignment& wanted,
                         const facts::Names& known) {
  const auto intended = facts::intended_name(wanted.name, known);
  return {base::Errc::kUsage,
          base::cat(owner, " has no setting '", wanted.name, "'; ",
                    intended ? base::cat("did you mean ", *intended, "?")
                             : "'systole set' without NAME=VALUE lists the names")};
}

facts::Names property_names() {
  facts::Names names = {"check-ignore"};
  for (const model::Property& property : model::properties()) {
    if (property.has_effect) names.emplace_back(property.name);
  }
  return names;
}

/// A newer spelling that stayed would override the value.
base::Result<void> assign_property(xml::Element configuration, const Assignment& wanted) {
  if (wanted.name == model::kWitnessProperty) {
    return {base::Errc::kUsage,
            base::cat("only 'systole fence add witness' and 'systole fence remove witness' change ",
                      wanted.name)};
  }
  const xml::Element section = configuration.first_child("crm_config");
  const auto is_set = [&](std::string_view name) {
    return value_of(section, kProperties, name).has_value();
  };
  const model::Property* property = model::find_property(wanted.name);
  if (property == nullptr && wanted.name != "check-ignore" && !is_set(wanted.name) &&
      !wanted.is_forced) {
    return unknown_name("the cluster", wanted, property_names());
  }
  std::vector<std::string_view> names;
  if (property != nullptr)
    std::ranges::copy_if(property->spellings(), std::back_inserter(names), is_set);
  if (names.empty()) names.emplace_back(wanted.name);
  for (const std::string_view name : names) {
    const Assignment spelled{std::string(name), wanted.value, wanted.is_forced};
    if (auto done = assign(section, kProperties, spelled); !done) return done;
  }
  return {};
}

}  // namespace systole::crmd::change
