#include "fencing/shell/node_rule.h"

#include "lib/model/comparison.h"

namespace systole::fencing {
namespace {

using xml::Element;

std::optional<bool> expression_holds(Element element, const cib::Values& attributes,
                                     const MayHave& may_have) {
  const model::AttributeExpression expression{
      .attribute = element.attribute_or("attribute", ""),
      .operation = element.attribute_or("operation", ""),
      .value = element.attribute("value"),
      .value_source = element.attribute_or("value-source", "literal"),
      .type = element.attribute_or("type", "")};
  if (expression.value_source != "literal") return std::nullopt;
  const auto found = attributes.find(expression.attribute);
  const auto actual = found == attributes.end() ? std::nullopt : std::optional(found->second);
  if (!actual && may_have && may_have(expression.attribute)) return std::nullopt;
  return model::expression_holds(expression, actual, expression.value);
}

}  // namespace

std::optional<bool> rule_holds(Element rule, const cib::Values& attributes,
                               const MayHave& may_have) {
  if (rule.attribute("id-ref")) return std::nullopt;
  const bool any = rule.attribute_or("boolean-op", "and") == "or";
  bool unknown = false;
  for (const Element child : rule.children()) {
    std::optional<bool> holds;
    if (child.is("expression")) holds = expression_holds(child, attributes, may_have);
    if (child.is("rule")) holds = rule_holds(child, attributes, may_have);
    if (holds == any) return any;
    unknown = unknown || !holds;
  }
  if (unknown) return std::nullopt;
  return !any;
}

}  // namespace systole::fencing
