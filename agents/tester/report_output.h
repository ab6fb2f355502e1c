#pragma once

#include <string>

#include "agents/tester/report.h"

namespace systole::tester {

enum class Detail {
  kProblems,    ///< show the agent's output only for failures and warnings
  kEverything,  ///< show it for every step
};

/// The lines for one check. Text is printed check by check, because an action can take minutes.
std::string check_text(const Check& check, Detail detail);

/// The last line of the text output.
std::string summary_text(const Report& report);

/// The report as a JSON object of format version 1 (doc/agents/testing.md).
std::string report_json(const Report& report);

/// The JSON output of `systole agent rules` and `systole agent new`.
std::string rules_json();
std::string new_agent_json(const std::string& path);

/// The report as JUnit XML, with one test case for each check. A run that was refused or
/// interrupted has an additional test case with an error.
std::string report_junit(const Report& report);

}  // namespace systole::tester
