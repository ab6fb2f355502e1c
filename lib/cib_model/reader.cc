#include "lib/cib_model/reader.h"

#include <memory>

#include "lib/base/strings.h"
#include "lib/base/written_time.h"
#include "lib/cib/value_types.h"
#include "lib/model/scalars.h"

namespace systole::cib_model {

namespace {

/// Values of a set's names appear in the order of the document; the first of a name counts.
void add_first(std::vector<model::NameValue>& values, model::NameValue value) {
  if (model::find_value(values, value.name) == nullptr) values.push_back(value);
}

/// A rule that names two others, which name two others, and so on, is short to write and takes for
/// ever to evaluate.
constexpr std::size_t kHeaviestRule = 100'000;

model::RulePtr invalid_rule() {
  auto rule = std::make_shared<model::Rule>();
  rule->valid = false;
  return rule;
}

/// Hardly any value has blanks, and only for those is it worth looking up the type.
bool has_outer_blanks(std::string_view value) {
  const auto is_blank = [](char c) { return static_cast<unsigned char>(c) <= ' '; };
  return !value.empty() && (is_blank(value.front()) || is_blank(value.back()));
}

std::string_view usable_attribute(xml::Element element, xml::Attribute attribute) {
  if (!has_outer_blanks(attribute.value)) return attribute.value;
  return cib::usable_value(cib::attribute_spec(element, attribute.name), attribute.value);
}

std::string_view usable_pair(xml::Element set, std::string_view name, std::string_view value) {
  // A limit among the cluster properties may also have text after its digits.
  if (!has_outer_blanks(value) && !set.is("cluster_property_set")) return value;
  return cib::holds_parameters(set) ? value : cib::usable_value(cib::pair_spec(set, name), value);
}

std::int64_t interval_ms_of(std::string_view operation, std::string_view text) {
  if (!cib::is_monitor(operation)) return model::read_interval_ms(text).value_or(0);
  return base::parse_monitor_interval(text).value_or(base::Milliseconds::zero()).count();
}

}  // namespace

model::Text Reader::text(xml::Element element, std::string_view attribute) {
  return keep(usable_attribute(element, {attribute, element.attribute_or(attribute, {})}));
}

std::vector<model::NameValue> Reader::attributes(xml::Element element, std::string_view without) {
  std::vector<model::NameValue> out;
  for (const xml::Attribute attribute : element.attributes()) {
    if (attribute.name == without) continue;
    out.push_back({keep(attribute.name), keep(usable_attribute(element, attribute))});
  }
  return out;
}

model::Condition Reader::date_expression(xml::Element element) {
  model::DateExpression out;
  out.operation = text(element, "operation");
  if (const auto start = element.attribute("start")) out.start = keep(*start);
  if (const auto end = element.attribute("end")) out.end = keep(*end);
  if (const xml::Element duration = element.first_child("duration")) {
    out.duration = attributes(duration, "id");
  }
  if (const xml::Element spec = element.first_child("date_spec")) {
    out.spec = attributes(references_.resolve(spec), "id");
  }
  return out;
}

model::RulePtr Reader::rule(xml::Element element) {
  const xml::Element named = references_.resolve(element);
  if (named == element) return rule_itself(element);
  if (!named) return invalid_rule();
  // Until it is read, a named rule counts as invalid: that ends a ring of references.
  const auto [place, is_new] = named_rules_.try_emplace(named.raw(), invalid_rule());
  model::RulePtr& known = place->second;
  if (is_new) known = rule_itself(named);
  return known;
}

model::RulePtr Reader::rule_itself(xml::Element element) {
  auto out = std::make_shared<model::Rule>();
  out->id = text(element, "id");
  const std::string combine = base::to_lower(element.attribute_or("boolean-op", "and"));
  out->any = combine == "or";
  out->valid = combine == "or" || combine == "and";
  out->score = text(element, "score");
  out->score_attribute = text(element, "score-attribute");
  out->role = text(element, "role");
  const auto optional = [&](xml::Element from, std::string_view name) {
    const auto value = from.attribute(name);
    return value ? std::optional<model::Text>(keep(*value)) : std::nullopt;
  };
  for (const xml::Element child : element.children()) {
    if (child.is("rule")) {
      const model::RulePtr nested = rule(child);
      out->weight += nested->weight;
      out->conditions.emplace_back(nested);
    } else if (child.is("expression")) {
      out->conditions.emplace_back(model::AttributeExpression{
          text(child, "attribute"), text(child, "operation"), optional(child, "value"),
          text(child, "value-source"), text(child, "type")});
    } else if (child.is("rsc_expression")) {
      out->conditions.emplace_back(model::AgentExpression{
          optional(child, "class"), optional(child, "provider"), optional(child, "type")});
    } else if (child.is("op_expression")) {
      out->conditions.emplace_back(
          model::OperationExpression{text(child, "name"), optional(child, "interval")});
    } else if (child.is("date_expression")) {
      out->conditions.push_back(date_expression(child));
    }
  }
  out->weight += out->conditions.size();
  if (out->weight > kHeaviestRule) return invalid_rule();
  return out;
}

model::AttributeSet Reader::attribute_set(xml::Element element) {
  model::AttributeSet out;
  const xml::Element place = element;
  element = references_.resolve(element);
  if (!element) return out;
  out.id = text(element, "id");
  out.score =
      model::read_score(base::trim(element.attribute_or("score", "0")), {}).value_or(base::Score());
  for (xml::Element child : element.children()) {
    if (child.is("rule")) {
      out.rule = rule(child);
    } else if (child.is("nvpair")) {
      const auto own_name = child.attribute("name");
      child = references_.resolve(child);
      const auto value = child ? child.attribute("value") : std::nullopt;
      if (!value) continue;
      const std::string_view name = own_name.value_or(child.attribute_or("name", {}));
      add_first(out.values, {keep(name), keep(usable_pair(place, name, *value))});
    }
  }
  return out;
}

model::AttributeSets Reader::attribute_sets(xml::Element parent, std::string_view tag) {
  model::AttributeSets out;
  if (!parent) return out;
  for (const xml::Element child : parent.children(tag)) out.push_back(attribute_set(child));
  return out;
}

model::OperationConfig Reader::operation(xml::Element element) {
  model::OperationConfig out;
  element = references_.resolve(element);
  if (!element) return out;
  out.id = text(element, "id");
  out.name = text(element, "name");
  out.interval_ms = interval_ms_of(out.name, element.attribute_or("interval", "0"));
  out.attributes = attributes(element, "id");
  out.meta = attribute_sets(element, "meta_attributes");
  out.parameters = attribute_sets(element, "instance_attributes");
  return out;
}

}  // namespace systole::cib_model
