#include "crmd/cli/check/report.h"

#include <algorithm>

#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/history/json_writer.h"
#include "lib/history/time_text.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;
using base::printable;
using history::JsonWriter;

std::string_view severity_name(Severity severity) {
  return severity == Severity::kError ? "error" : "warning";
}

/// What --ignore takes to suppress this one finding.
std::string full_id(const Finding& finding) {
  return cat(finding.id, finding.subject.empty() ? "" : ":", finding.subject);
}

std::string finding_text(const Finding& finding) {
  std::string out = cat(severity_name(finding.severity), " ", printable(full_id(finding)), "\n  ",
                        printable(finding.problem), "\n  Risk: ", printable(finding.consequence),
                        "\n  Fix:  ", printable(finding.fix), "\n");
  for (const std::string& command : finding.commands) out += cat("    ", printable(command), "\n");
  return out + "\n";
}

std::string column(std::string_view text, std::size_t width) {
  return cat(text, std::string(width - std::min(width - 1, text.size()), ' '));
}

std::string time_cell(const std::optional<Milliseconds>& time) {
  if (!time) return column("unknown", 13);
  return column(*time == Milliseconds::zero() ? "0 s" : history::duration_text(*time), 13);
}

std::string failover_text(const Failover& failover) {
  std::string out = "Expected failover time after a node fails: ";
  const Phase* dominant = failover.dominant();
  out += dominant == nullptr ? "unknown"
                             : cat(failover.complete() ? "" : "more than ",
                                   history::duration_text(failover.expected()));
  out +=
      cat("\n  ", column("phase", 13), column("expected", 13), column("limit", 13), "depends on\n");
  for (const Phase& phase : failover.phases) {
    out += cat("  ", column(phase.name, 13), time_cell(phase.expected), time_cell(phase.limit),
               printable(phase.setting), "\n");
  }
  if (dominant != nullptr) {
    out += cat("  The largest ", failover.complete() ? "" : "known ", "part depends on ",
               printable(dominant->setting), ".\n");
  }
  return out + "\n";
}

std::string counted(int count, std::string_view noun) {
  return cat(count, " ", noun, count == 1 ? "" : "s");
}

void write_text(JsonWriter& json, const std::string& text) {
  json.text(text);
}

void write_finding(JsonWriter& json, const Finding& finding) {
  json.begin_object();
  json.key("id").text(finding.id);
  json.key("subject").text_or_null(finding.subject);
  json.key("severity").text(severity_name(finding.severity));
  json.key("suppressed").boolean(finding.suppressed);
  json.key("problem").text(finding.problem);
  json.key("consequence").text(finding.consequence);
  json.key("fix").text(finding.fix);
  json.key("commands").list(finding.commands, write_text);
  json.end_object();
}

void write_phase(JsonWriter& json, const Phase& phase) {
  const auto time = [&json](std::string_view key, const std::optional<Milliseconds>& value) {
    json.key(key);
    value ? json.integer(value->count()) : json.null();
  };
  json.begin_object();
  json.key("name").text(phase.name);
  time("expected_ms", phase.expected);
  time("limit_ms", phase.limit);
  json.key("setting").text(phase.setting);
  json.end_object();
}

void write_failover(JsonWriter& json, const Failover& failover) {
  const Phase* dominant = failover.dominant();
  json.begin_object();
  json.key("expected_ms").integer(failover.expected().count());
  json.key("complete").boolean(failover.complete());
  json.key("dominant_phase").text_or_null(dominant == nullptr ? "" : dominant->name);
  json.key("phases").list(failover.phases, write_phase);
  json.end_object();
}

}  // namespace

int Report::count(Severity severity) const {
  return static_cast<int>(std::count_if(findings.begin(), findings.end(), [&](const Finding& each) {
    return each.severity == severity && !each.suppressed;
  }));
}

std::string report_text(const Report& report) {
  std::string out;
  std::vector<std::string> suppressed;
  for (const Finding& finding : report.findings) {
    if (finding.suppressed) suppressed.push_back(printable(full_id(finding)));
    if (!finding.suppressed) out += finding_text(finding);
  }
  if (report.failover) out += failover_text(*report.failover);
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
  JsonWriter json(history::JsonLayout::kIndented);
  json.begin_object();
  json.key("version").integer(1);
  json.key("errors").integer(report.count(Severity::kError));
  json.key("warnings").integer(report.count(Severity::kWarning));
  json.key("findings").list(report.findings, write_finding);
  json.key("failover");
  report.failover ? write_failover(json, *report.failover) : json.null();
  json.key("not_checked").list(report.not_checked, write_text);
  json.end_object();
  return std::move(json).finish();
}

}  // namespace systole::crmd::check_command
