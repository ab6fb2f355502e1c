#pragma once

#include <optional>

#include "lib/model/rule.h"

namespace systole::model {

/// Whether an expression holds for a node whose attribute has the value `actual`. `wanted` is what
/// its own value stands for, by its value-source. Text is compared whatever its case; without a
/// type, what asks for an order compares numbers.
bool expression_holds(const AttributeExpression& expression, std::optional<Text> actual,
                      std::optional<Text> wanted);

}  // namespace systole::model
