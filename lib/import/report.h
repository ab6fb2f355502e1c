#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace systole::importer {

/// What became of a directive, from best to worst.
enum class Outcome { kConverted, kApproximated, kDropped };

std::string_view to_string(Outcome outcome);

struct ReportEntry {
  std::string file{};
  /// 0 for an option on the command line.
  int line = 0;
  /// Only a known keyword, or the address or name in a list. Values and unknown words never appear
  /// in a report, because any of them can be a secret.
  std::string directive{};
  Outcome outcome = Outcome::kConverted;
  std::string reason{};
};

struct Report {
  /// One entry for each directive, by file and line.
  std::vector<ReportEntry> entries{};
  /// The steps that the administrator must take before the new cluster can replace the old one.
  std::vector<std::string> remaining_work{};
};

/// The report for people. Control characters from the sources are escaped.
std::string report_text(const Report& report);

}  // namespace systole::importer
