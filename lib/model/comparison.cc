#include "lib/model/comparison.h"

#include <cstdlib>
#include <string>

#include "lib/base/strings.h"
#include "lib/model/scalars.h"

namespace systole::model {
namespace {

int sign(std::int64_t a, std::int64_t b) {
  return a < b ? -1 : (a > b ? 1 : 0);
}

int compare_text(Text a, Text b) {
  const std::string left = base::to_lower(a);
  const std::string right = base::to_lower(b);
  return left.compare(right) < 0 ? -1 : (left == right ? 0 : 1);
}

std::optional<double> leading_number(Text text) {
  const std::string copy(text);
  char* end = nullptr;
  const double value = std::strtod(copy.c_str(), &end);
  if (end == copy.c_str()) return std::nullopt;
  return value;
}

enum class ValueType { kText, kInteger, kNumber, kVersion };

std::optional<ValueType> type_of(const AttributeExpression& expression, bool ordering, Text left,
                                 Text right) {
  if (expression.type.empty()) {
    if (!ordering) return ValueType::kText;
    const bool fraction = left.find('.') != Text::npos || right.find('.') != Text::npos;
    return fraction ? ValueType::kNumber : ValueType::kInteger;
  }
  if (base::equal_ignoring_case(expression.type, "string")) return ValueType::kText;
  if (base::equal_ignoring_case(expression.type, "integer")) return ValueType::kInteger;
  if (base::equal_ignoring_case(expression.type, "number")) return ValueType::kNumber;
  if (base::equal_ignoring_case(expression.type, "version")) return ValueType::kVersion;
  return std::nullopt;
}

int compare_as(ValueType type, Text left, Text right) {
  if (type == ValueType::kVersion) return compare_versions(left, right);
  if (type == ValueType::kInteger) {
    const auto a = leading_integer(left);
    const auto b = leading_integer(right);
    if (a && b) return sign(*a, *b);
  }
  if (type == ValueType::kNumber) {
    const auto a = leading_number(left);
    const auto b = leading_number(right);
    if (a && b) return *a < *b ? -1 : (*a > *b ? 1 : 0);
  }
  return compare_text(left, right);
}

bool passes_comparison(const AttributeExpression& expression, Text operation,
                       std::optional<Text> actual, std::optional<Text> wanted) {
  const bool ordering = operation != "eq" && operation != "ne";
  if (ordering && (!actual || !wanted)) return false;
  int order = 0;
  if (actual && wanted) {
    const auto type = type_of(expression, ordering, *actual, *wanted);
    if (!type) return false;
    order = compare_as(*type, *actual, *wanted);
  } else {
    order = sign(actual.has_value(), wanted.has_value());
  }
  if (operation == "eq") return order == 0;
  if (operation == "ne") return order != 0;
  if (operation == "lt") return order < 0;
  if (operation == "lte") return order <= 0;
  if (operation == "gt") return order > 0;
  if (operation == "gte") return order >= 0;
  return false;
}

}  // namespace

bool expression_holds(const AttributeExpression& expression, std::optional<Text> actual,
                      std::optional<Text> wanted) {
  const std::string operation = base::to_lower(expression.operation);
  if (operation == "defined") return !expression.value && actual.has_value();
  if (operation == "not_defined") return !expression.value && !actual.has_value();
  if (!expression.value) return false;
  return passes_comparison(expression, operation, actual, wanted);
}

}  // namespace systole::model
