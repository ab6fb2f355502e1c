#include <set>
#include <string_view>

#include "lib/cib/value_types.h"
#include "lib/model/properties.h"
#include "lib/model/scalars.h"
#include "policy/verify/checks.h"

namespace systole::policy::verify {
namespace {

bool is_valid(const Subject& subject, const model::Property& property, std::string_view value) {
  using Type = model::PropertyType;
  switch (property.type) {
    case Type::kBoolean:
    case Type::kReplicatedBoolean:
      return base::parse_bool(value).has_value();
    case Type::kDuration:
      check_interval(subject, value);
      return model::read_interval_ms(value).has_value();
    case Type::kLimit:
    case Type::kScore:
      check_score(subject, value);
      return model::leading_integer(value).has_value() ||
             model::read_score(value, subject.status.options.health).has_value();
    case Type::kChoice:
      return is_one_of(base::split(property.choices, " "), value);
    case Type::kText:
    case Type::kWatchdogTimeout:
    case Type::kPercentage:
      break;
  }
  return true;
}

void check_option(const Subject& subject, xml::Element pair) {
  const std::string_view name = pair.attribute_or("name", {});
  const std::string_view value = pair.attribute_or("value", {});
  const model::Property* property = model::find_property(name);
  // As in Pacemaker, only the scheduler's properties can make a configuration invalid.
  if (property == nullptr || !property->is_listed_by(model::ListedBy::kScheduler) ||
      name == property->underscore_name || !pair.attribute("value")) {
    return;
  }
  const cib::ValueSpec* spec = cib::pair_spec(pair.parent(), name);
  const bool as_written = property->type == model::PropertyType::kLimit;
  if (!is_valid(subject, *property, as_written ? value : cib::usable_value(spec, value))) {
    subject.problems.error("Using default value for cluster option '", name, "' because '", value,
                           "' is invalid");
  }
}

/// What was said in other words before, and will not be understood for ever.
void check_outdated(const Subject& subject, xml::Element pair) {
  const std::string_view name = pair.attribute_or("name", {});
  const std::string_view value = pair.attribute_or("value", {});
  if (model::find_property(name) == &model::property_named("stonith-action") &&
      value == "poweroff") {
    subject.problems.warning("Support for ", name,
                             " of 'poweroff' is deprecated and will be removed in a future release "
                             "(use 'off' instead)");
  }
  if (name == "remove-after-stop" && model::is_true(value)) {
    subject.problems.warning(
        "Support for the remove-after-stop cluster property is deprecated and will be removed in a "
        "future release");
  }
  if (name == "no-quorum-policy" && (value == "suicide" || value == "fence") &&
      !subject.status.options.fencing_enabled) {
    subject.problems.error("Resetting no-quorum-policy to 'stop' because fencing is disabled");
  }
}

}  // namespace

void check_options(const Subject& subject) {
  const xml::Element options = subject.configuration.first_child("crm_config");
  if (options) {
    std::set<std::string_view> seen;
    for (const xml::Element set : options.children("cluster_property_set")) {
      for (const xml::Element pair : set.children("nvpair")) {
        // Of several values the first is in force.
        if (!seen.insert(pair.attribute_or("name", {})).second) continue;
        check_option(subject, pair);
        check_outdated(subject, pair);
      }
    }
  }
  const ClusterOptions& in_force = subject.status.options;
  if (!in_force.fencing_enabled || !in_force.startup_fencing) {
    subject.problems.remark(Problem::Severity::kWarning, "Blind faith: not fencing unseen nodes");
  }
  if (!subject.status.quorate && in_force.no_quorum_policy != NoQuorumPolicy::kIgnore) {
    subject.problems.remark(Problem::Severity::kWarning,
                            "Fencing and resource management disabled due to lack of quorum");
  }
}

}  // namespace systole::policy::verify
