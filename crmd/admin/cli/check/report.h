#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crmd/admin/cli/check/failover.h"
#include "crmd/admin/cli/check/rules.h"
#include "lib/cli/terminal.h"
#include "policy/view/view.h"

namespace systole::crmd::check_command {

struct Report {
  Findings findings;
  std::optional<Failover> failover;
  std::vector<std::string> not_checked;
  Silences silences{};
  /// The silence after which a node is lost; absent without Corosync's settings or a second node.
  std::optional<Milliseconds> silence_limit{};
  std::vector<std::string> suggestions{};
  std::optional<policy::view::Drill> last_drill{};

  /// Of the findings that are not suppressed.
  int count(Severity severity) const;
};

/// Control characters in names are escaped.
std::string report_text(const Report& report, const cli::Terminal& terminal);

/// As schemas/api/check-1.schema.json describes it.
std::string report_json(const Report& report);

}  // namespace systole::crmd::check_command
