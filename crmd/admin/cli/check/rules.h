#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crmd/admin/cli/check/facts.h"
#include "crmd/health/table.h"

namespace systole::crmd::check_command {

using health::Severity;

struct Finding {
  std::string subject;  ///< the resource, node, constraint or disk; empty for the whole cluster
  std::string problem;
  std::string consequence;
  std::string fix;
  /// Shell commands that carry out the fix. The user has to replace words in capitals.
  std::vector<std::string> commands{};
  // run_rules() fills in the rest.
  std::string_view id{};
  Severity severity = Severity::kWarning;
  bool suppressed = false;
};

using Findings = std::vector<Finding>;

/// The cluster property that suppresses findings; its value is as for parse_suppressions().
inline constexpr std::string_view kIgnoreProperty = model::kAcceptedProperty;

struct Suppression {
  std::string id;
  std::string subject;  ///< empty: all findings of the rule
};

/// Reads `ID` and `ID:SUBJECT`, separated by commas or blanks. kUsage for an unknown id.
base::Result<std::vector<Suppression>> parse_suppressions(std::string_view text);

/// The problems of the status and the findings of the other rows of the table, errors first.
Findings run_rules(const Facts& facts, const std::vector<Suppression>& suppressions);

/// The observers' findings of one rule.
Findings find_observed(const Facts& facts, const health::Row& row);

#define PROBLEM(...)
#define OBSERVED(...)
#define ADVICE(id, severity, traits, function) Findings function(const Facts& facts);
#include "crmd/health/rows.inc"

}  // namespace systole::crmd::check_command
