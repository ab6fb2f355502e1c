#include "policy/rules/expressions.h"

#include <string>

#include "lib/base/strings.h"
#include "lib/base/written_time.h"
#include "lib/model/comparison.h"

namespace systole::policy {

namespace {

using model::Text;

/// The value to compare with: literal, or a parameter or meta-attribute of the resource.
std::optional<Text> reference_value(const model::AttributeExpression& expression,
                                    const RuleContext& context) {
  if (!expression.value) return std::nullopt;
  const AttributeTable* table = nullptr;
  if (base::equal_ignoring_case(expression.value_source, "param")) table = context.parameters;
  if (base::equal_ignoring_case(expression.value_source, "meta")) table = context.meta;
  if (expression.value_source.empty() ||
      base::equal_ignoring_case(expression.value_source, "literal")) {
    return expression.value;
  }
  return table == nullptr ? std::nullopt : table->find(*expression.value);
}

}  // namespace

bool passes_attribute(const model::AttributeExpression& expression, const RuleContext& context) {
  if (expression.attribute.empty()) return false;
  const std::string name = substitute(expression.attribute, context.submatches);
  const std::optional<Text> actual =
      context.node == nullptr ? std::nullopt : context.node->find(name);
  return model::expression_holds(expression, actual, reference_value(expression, context));
}

bool passes_agent(const model::AgentExpression& expression, const RuleContext& context) {
  if (context.agent == nullptr) return false;
  if (expression.standard && *expression.standard != context.agent->standard) return false;
  if (expression.provider && *expression.provider != context.agent->provider) return false;
  return !expression.type || *expression.type == context.agent->type;
}

bool passes_operation(const model::OperationExpression& expression, const RuleContext& context) {
  if (!context.operation || expression.name != *context.operation) return false;
  if (!expression.interval) return true;
  const auto interval = base::parse_monitor_interval(*expression.interval);
  return interval && interval->count() == context.interval_ms;
}

}  // namespace systole::policy
