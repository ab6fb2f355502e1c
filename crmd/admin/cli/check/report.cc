#include "crmd/admin/cli/check/report.h"

#include <algorithm>

#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cli/json.h"
#include "lib/cli/table.h"
#include "lib/history/source.h"
#include "lib/text/time_text.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;
using base::printable;
using cli::Json;
using cli::or_null;

std::string_view severity_name(Severity severity) {
  return severity == Severity::kError ? "error" : "warning";
}

/// What --ignore takes to suppress this one finding.
std::string full_id(const Finding& finding) {
  return cat(finding.id, finding.subject.empty() ? "" : ":", finding.subject);
}

/// Findings with the same risk and the same commands are shown as one.
bool is_shown_with(const Finding& first, const Finding& other) {
  return &first == &other ||
         (!first.commands.empty() && !other.suppressed && first.commands == other.commands &&
          std::tie(first.severity, first.consequence, first.fix) ==
              std::tie(other.severity, other.consequence, other.fix));
}

std::string finding_text(const Finding& first, const Findings& all, const cli::Terminal& terminal) {
  std::vector<std::string> ids;
  std::string problems;
  for (const Finding& each : all) {
    if (!is_shown_with(first, each)) continue;
    if (&each < &first) return {};
    ids.push_back(printable(full_id(each)));
    problems += cat("\n  ", printable(each.problem));
  }
  const auto tone = first.severity == Severity::kError ? cli::Tone::kBad : cli::Tone::kWarning;
  std::string out =
      cat(terminal.paint(tone, severity_name(first.severity)), " ", base::join(ids, ", "), problems,
          "\n  Risk: ", printable(first.consequence), "\n  Fix:  ", printable(first.fix), "\n");
  for (const std::string& command : first.commands) out += cat("    ", printable(command), "\n");
  return out + "\n";
}

std::string time_cell(const std::optional<Milliseconds>& time) {
  if (!time) return "unknown";
  return *time == Milliseconds::zero() ? "0 s" : text::duration_text(*time);
}

std::string failover_text(const Failover& failover, const cli::Terminal& terminal) {
  std::string out = "Expected failover time after a node fails: ";
  const Phase* dominant = failover.dominant();
  out += dominant == nullptr ? "unknown"
                             : cat(failover.complete() ? "" : "more than ",
                                   text::duration_text(failover.expected()));
  std::vector<cli::Row> rows = {{"phase", "expected", "limit", "depends on"}};
  for (const Phase& phase : failover.phases) {
    rows.push_back({phase.name, time_cell(phase.expected), time_cell(phase.limit), phase.setting});
  }
  out += cat("\n", cli::table_text(rows, terminal, {.indent = 2, .least_width = 11}));
  if (dominant != nullptr) {
    out += cat("  The largest ", failover.complete() ? "" : "known ", "part depends on ",
               printable(dominant->setting), ".\n");
  }
  return out + "\n";
}

std::string silence_text(const Silences& silences, Milliseconds limit) {
  const auto& longest = silences.longest;
  return cat("Longest silence survived in the last ", facts::kNearMissAge.count(), " days: ",
             longest ? cat(text::duration_text(longest->miss.silence), " on ",
                           printable(longest->miss.node), ", ", text::local_date(longest->time),
                           " ", text::local_clock(longest->time))
                     : "none recorded",
             "\n  A node is considered lost after ", text::duration_text(limit), ".\n\n");
}

Json silence_json(const Report& report) {
  if (!report.silences.are_recorded || !report.silence_limit) return {};
  const auto& longest = report.silences.longest;
  return {{"limit_ms", report.silence_limit->count()},
          {"longest_ms", longest ? Json(longest->miss.silence.count()) : Json()},
          {"node", longest ? Json(longest->miss.node) : Json()},
          {"time", longest ? Json(text::utc_text(longest->time)) : Json()}};
}

Milliseconds age_of(const policy::view::Drill& drill) {
  return std::max(history::current_time() - drill.time, Milliseconds::zero());
}

Json drill_json(const policy::view::Drill& drill) {
  return {{"time", text::utc_text(drill.time)},
          {"age_ms", age_of(drill).count()},
          {"result", drill.result}};
}

std::string counted(int count, std::string_view noun) {
  return cat(count, " ", noun, count == 1 ? "" : "s");
}

Json finding_json(const Finding& finding) {
  return {{"id", finding.id},
          {"subject", or_null(finding.subject)},
          {"severity", severity_name(finding.severity)},
          {"suppressed", finding.suppressed},
          {"problem", finding.problem},
          {"consequence", finding.consequence},
          {"fix", finding.fix},
          {"commands", finding.commands}};
}

Json phase_json(const Phase& phase) {
  return {{"name", phase.name},
          {"expected_ms", phase.expected ? Json(phase.expected->count()) : Json()},
          {"limit_ms", phase.limit ? Json(phase.limit->count()) : Json()},
          {"setting", phase.setting}};
}

Json failover_json(const Failover& failover) {
  const Phase* dominant = failover.dominant();
  return {{"expected_ms", failover.expected().count()},
          {"complete", failover.complete()},
          {"dominant_phase", or_null(dominant == nullptr ? "" : dominant->name)},
          {"phases", cli::json_array(failover.phases, phase_json)}};
}

}  // namespace

int Report::count(Severity severity) const {
  return static_cast<int>(std::count_if(findings.begin(), findings.end(), [&](const Finding& each) {
    return each.severity == severity && !each.suppressed;
  }));
}

std::string report_text(const Report& report, const cli::Terminal& terminal) {
  std::string out;
  std::vector<std::string> suppressed;
  for (const Finding& finding : report.findings) {
    if (finding.suppressed) suppressed.push_back(printable(full_id(finding)));
    if (!finding.suppressed) out += finding_text(finding, report.findings, terminal);
  }
  if (report.failover) out += failover_text(*report.failover, terminal);
  if (report.silences.are_recorded && report.silence_limit) {
    out += silence_text(report.silences, *report.silence_limit);
  }
  if (const auto& drill = report.last_drill) {
    out += cat("Last drill: ", printable(drill->result), ", ", text::duration_text(age_of(*drill)),
               " ago\n\n");
  } else if (report.silences.are_recorded) {
    out += "Last drill: never; 'systole drill' rehearses a failover\n\n";
  }
  for (const std::string& suggestion : report.suggestions) {
    out += cat("Suggestion: ", printable(suggestion), "\n\n");
  }
  if (!report.not_checked.empty()) {
    out += "Not checked:\n";
    for (const std::string& gap : report.not_checked) out += cat("  ", printable(gap), "\n");
    out += "\n";
  }
  if (!suppressed.empty()) out += cat("Suppressed: ", base::join(suppressed, ", "), "\n");
  return cat(out, counted(report.count(Severity::kError), "error"), ", ",
             counted(report.count(Severity::kWarning), "warning"), "\n");
}

std::string report_json(const Report& report) {
  return cli::json_text(
      {{"version", 1},
       {"errors", report.count(Severity::kError)},
       {"warnings", report.count(Severity::kWarning)},
       {"findings", cli::json_array(report.findings, finding_json)},
       {"failover", report.failover ? failover_json(*report.failover) : Json()},
       {"silence", silence_json(report)},
       {"last_drill", report.last_drill ? drill_json(*report.last_drill) : Json()},
       {"suggestions", report.suggestions},
       {"not_checked", report.not_checked}});
}

}  // namespace systole::crmd::check_command
