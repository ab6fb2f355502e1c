#include "lib/import/report.h"

#include <algorithm>

#include "lib/base/printable.h"
#include "lib/base/strings.h"

namespace systole::importer {

std::string_view to_string(Outcome outcome) {
  if (outcome == Outcome::kConverted) return "converted";
  return outcome == Outcome::kApproximated ? "approximated" : "dropped";
}

std::string report_text(const Report& report) {
  std::string text;
  for (const ReportEntry& entry : report.entries) {
    const std::string line = entry.line == 0 ? "" : base::cat(":", entry.line);
    text += base::printable(base::cat(entry.file, line, ": ", to_string(entry.outcome), ": ",
                                      entry.directive, ": ", entry.reason));
    text += '\n';
  }
  const auto count = [&](Outcome outcome) {
    return std::count_if(report.entries.begin(), report.entries.end(),
                         [&](const ReportEntry& entry) { return entry.outcome == outcome; });
  };
  text += base::cat("\nDirectives: ", count(Outcome::kConverted), " converted, ",
                    count(Outcome::kApproximated), " approximated, ", count(Outcome::kDropped),
                    " dropped\n\nRemaining work:\n");
  int number = 0;
  for (const std::string& step : report.remaining_work) {
    text += base::cat("  ", ++number, ". ", base::printable(step), "\n");
  }
  return text;
}

}  // namespace systole::importer
