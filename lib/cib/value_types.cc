#include "lib/cib/value_types.h"

#include <algorithm>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "lib/base/strings.h"
#include "lib/model/properties.h"

namespace systole::cib {
namespace {

using Type = ValueType;
using Specs = std::span<const ValueSpec>;

constexpr std::string_view kAsTrue = "is read as true";
constexpr std::string_view kAsFalse = "is read as false";
constexpr std::string_view kAsZero = "is read as 0";
constexpr std::string_view kAsOne = "is read as 1";
constexpr std::string_view kAsDefault = "the default is used";
constexpr std::string_view kAsNeverMatching = "the expression never matches";

constexpr ValueSpec kResourceMetaSpecs[] = {
    {"is-managed", Type::kBoolean, kAsFalse, true},
    {"priority", Type::kScore, kAsZero, true},
    {"resource-stickiness", Type::kScore, kAsZero, true},
    {"migration-threshold", Type::kScore, "is read as INFINITY", true},
    {"failure-timeout", Type::kDuration, "failures never expire", true},
    {"fence-answer-time", Type::kDuration, "the default of the agent applies"},
    {"fence-power-off-time", Type::kDuration, "the default of the agent applies"},
    {"fence-sessions", Type::kCount, "the default of the agent applies"},
    {"fence-login-budget", Type::kCount, "the default of the agent applies"},
    {"allow-migrate", Type::kBoolean, kAsFalse},
    {"allow-unhealthy-nodes", Type::kBoolean, kAsFalse},
    {"collocated", Type::kBoolean, kAsTrue},
    {"critical", Type::kBoolean, kAsFalse},
    {"globally-unique", Type::kBoolean, kAsFalse},
    {"interleave", Type::kBoolean, kAsFalse},
    {"maintenance", Type::kBoolean, kAsFalse},
    {"notify", Type::kBoolean, kAsFalse},
    {"ordered", Type::kBoolean, "is read as true for a group and as false for a clone"},
    {"promotable", Type::kBoolean, kAsFalse},
    {"remote-allow-migrate", Type::kBoolean, kAsFalse},
    {"stateless", Type::kBoolean, kAsFalse},
    {"writes-only-to-mirror", Type::kBoolean, kAsFalse},
    {"remote-connect-timeout", Type::kTimeout, "the default of 20s is used"},
    {"clone-max", Type::kCount, kAsZero},
    {"clone-min", Type::kCount, kAsZero},
    {"clone-node-max", Type::kCount, kAsZero},
    {"master-max", Type::kCount, kAsZero},
    {"master-node-max", Type::kCount, kAsZero},
    {"promoted-max", Type::kCount, kAsZero},
    {"promoted-node-max", Type::kCount, kAsZero},
};

/// These are both XML attributes and meta-attributes of an operation.
constexpr ValueSpec kOperationSpecs[] = {
    {"timeout", Type::kTimeout, "the default of 20s is used"},
    {"start-delay", Type::kDuration, kAsZero},
    {"interval-origin", Type::kOrigin, "is ignored"},
    {"enabled", Type::kBoolean, kAsTrue},
};

constexpr ValueSpec kMonitorIntervalSpec = {"interval", Type::kMonitorInterval,
                                            "the monitor does not recur"};
constexpr ValueSpec kOtherIntervalSpec = {"interval", Type::kDuration, kAsZero};

constexpr ValueSpec kAlertSpecs[] = {
    {"timeout", Type::kTimeout, "the default of 30s is used"},
    {"enabled", Type::kBoolean, kAsTrue},
};

constexpr ValueSpec kNodeAttributeSpecs[] = {
    {"standby", Type::kBoolean, kAsFalse},
    {"maintenance", Type::kBoolean, kAsFalse},
    {"resource-discovery-enabled", Type::kBoolean, kAsFalse},
    {"#health*", Type::kScore, kAsZero},
    {"master-*", Type::kScore, kAsZero},
};

constexpr ValueSpec kDeviceSpecs[] = {
    {"pcmk_*_timeout", Type::kTimeout, kAsDefault},  {"pcmk_*_retries", Type::kLimit, kAsDefault},
    {"pcmk_action_limit", Type::kLimit, kAsOne},     {"pcmk_delay_max", Type::kDuration, kAsZero},
    {"pcmk_delay_base", Type::kHostDelays, kAsZero},
};

constexpr ValueSpec kConnectionSpecs[] = {{"reconnect_interval", Type::kDuration, kAsZero}};
constexpr ValueSpec kUtilizationSpec = {"*", Type::kInteger, kAsZero};

/// XML attributes that have the same meaning on every element that has them.
constexpr ValueSpec kCommonAttributeSpecs[] = {
    {"score", Type::kScore, kAsZero},
    {"sequential", Type::kBoolean, kAsFalse},
    {"symmetrical", Type::kBoolean, kAsTrue},
    {"require-all", Type::kBoolean, "is read as true for a set and as false for a constraint"},
    {"influence", Type::kBoolean, kAsDefault},
    {"add-host", Type::kBoolean, kAsTrue},
    {"replicas", Type::kCount, kAsOne},
    {"replicas-per-host", Type::kCount, kAsOne},
    {"promoted-max", Type::kCount, kAsZero},
    {"masters", Type::kCount, kAsZero},
};

constexpr ValueSpec kDateExpressionSpecs[] = {
    {"start", Type::kRuleDate, kAsNeverMatching},
    {"end", Type::kRuleDate, kAsNeverMatching},
};
// The names of all calendar fields are plurals, unlike "id" and "moon".
constexpr ValueSpec kDateSpecSpecs[] = {{"*s", Type::kRange, kAsNeverMatching}};
constexpr ValueSpec kRuleDurationSpecs[] = {{"*s", Type::kInteger, kAsZero}};
constexpr ValueSpec kOperationExpressionSpecs[] = {
    {"interval", Type::kMonitorInterval, kAsNeverMatching}};
constexpr ValueSpec kIntegerOperandSpec = {"value", Type::kInteger, "is compared as text"};
constexpr ValueSpec kDecimalOperandSpec = {"value", Type::kDecimal, "is compared as text"};

const ValueSpec* find_spec(Specs specs, std::string_view name) {
  const auto found = std::find_if(specs.begin(), specs.end(), [name](const ValueSpec& spec) {
    const std::size_t star = spec.name.find('*');
    if (star == std::string_view::npos) return spec.name == name;
    return name.starts_with(spec.name.substr(0, star)) &&
           name.ends_with(spec.name.substr(star + 1));
  });
  return found == specs.end() ? nullptr : &*found;
}

std::optional<Type> value_type_of(model::PropertyType type) {
  switch (type) {
    case model::PropertyType::kBoolean:
      return Type::kBoolean;
    case model::PropertyType::kReplicatedBoolean:
      return Type::kReplicatedBoolean;
    case model::PropertyType::kDuration:
      return Type::kDuration;
    case model::PropertyType::kWatchdogTimeout:
      return Type::kWatchdogTimeout;
    case model::PropertyType::kLimit:
      return Type::kLimit;
    case model::PropertyType::kScore:
      return Type::kScore;
    case model::PropertyType::kText:
    case model::PropertyType::kChoice:
    case model::PropertyType::kPercentage:
      break;
  }
  return std::nullopt;
}

std::string_view fallback_of(const model::Property& property) {
  constexpr std::pair<std::string_view, std::string_view> kByDefault[] = {
      {"true", kAsTrue},
      {"false", kAsFalse},
      {"0", kAsZero},
      {"0s", kAsZero},
      {"60s", "the default of 60s is used"},
      {"-INFINITY", "is read as -INFINITY"},
  };
  if (!property.when_invalid.empty()) return property.when_invalid;
  if (property.type == model::PropertyType::kLimit) return kAsDefault;
  for (const auto& [value, fallback] : kByDefault) {
    if (property.default_value == value) return fallback;
  }
  return kAsDefault;
}

/// One spec for each spelling of each property whose value the cluster interprets.
Specs property_specs() {
  static const std::vector<ValueSpec> kSpecs = [] {
    std::vector<ValueSpec> specs;
    for (const model::Property& property : model::properties()) {
      const std::optional<Type> type = value_type_of(property.type);
      if (!type || !property.has_effect) continue;
      for (const std::string_view spelling : property.spellings()) {
        specs.push_back({spelling, *type, fallback_of(property)});
      }
    }
    return specs;
  }();
  return kSpecs;
}

bool belongs_to_node(xml::Element set) {
  const xml::Element owner = set.parent();
  return owner && (owner.is("node") || owner.is("transient_attributes"));
}

Specs meta_specs(xml::Element owner) {
  if (owner.is("op") || owner.is("op_defaults")) return kOperationSpecs;
  if (owner.is("alert") || owner.is("recipient")) return kAlertSpecs;
  return kResourceMetaSpecs;
}

Specs parameter_specs(xml::Element owner) {
  if (owner.attribute("provider") == "pacemaker" && owner.attribute("type") == "remote") {
    return kConnectionSpecs;
  }
  return kDeviceSpecs;
}

const ValueSpec* operand_spec(xml::Element expression) {
  if (expression.attribute_or("value-source", "literal") != "literal") return nullptr;
  const std::string_view type = expression.attribute_or("type", {});
  if (type == "integer") return &kIntegerOperandSpec;
  return type == "number" ? &kDecimalOperandSpec : nullptr;
}

}  // namespace

const ValueSpec* pair_spec(xml::Element set, std::string_view name) {
  if (set.is("cluster_property_set")) return find_spec(property_specs(), name);
  if (set.is("utilization")) return &kUtilizationSpec;
  const xml::Element owner = set.parent();
  if (!owner) return nullptr;
  if (set.is("meta_attributes")) return find_spec(meta_specs(owner), name);
  return find_spec(belongs_to_node(set) ? Specs(kNodeAttributeSpecs) : parameter_specs(owner),
                   name);
}

const ValueSpec* attribute_spec(xml::Element element, std::string_view name) {
  if (element.is("op")) {
    if (name != "interval") return find_spec(kOperationSpecs, name);
    return is_monitor(element.attribute_or("name", {})) ? &kMonitorIntervalSpec
                                                        : &kOtherIntervalSpec;
  }
  if (element.is("date_expression")) return find_spec(kDateExpressionSpecs, name);
  if (element.is("date_spec")) return find_spec(kDateSpecSpecs, name);
  if (element.is("duration")) return find_spec(kRuleDurationSpecs, name);
  if (element.is("op_expression")) return find_spec(kOperationExpressionSpecs, name);
  if (element.is("expression")) return name == "value" ? operand_spec(element) : nullptr;
  return find_spec(kCommonAttributeSpecs, name);
}

bool holds_parameters(xml::Element set) {
  return set.is("instance_attributes") && !belongs_to_node(set);
}

bool is_monitor(std::string_view name) {
  return name == "monitor" || name == "status";
}

std::string_view usable_value(const ValueSpec* spec, std::string_view value) {
  if (spec == nullptr || spec->type == Type::kReplicatedBoolean) return value;
  value = base::trim(value);
  if (spec->type != Type::kLimit) return value;
  const std::size_t sign = value.starts_with('-') || value.starts_with('+') ? 1 : 0;
  const std::size_t end = std::min(value.find_first_not_of("0123456789", sign), value.size());
  if (end == sign) return value;
  const std::size_t begin = value.starts_with('+') ? 1 : 0;
  return value.substr(begin, end - begin);
}

}  // namespace systole::cib
