#pragma once

#include <string>
#include <string_view>

#include "lib/cli/terminal.h"
#include "lib/history/query.h"

namespace systole::crmd::history_command {

/// Reports as text for a terminal, in local time. Control characters in them are escaped.
class ReportText {
 public:
  /// `detailed`: each incident is followed by its events and outages.
  explicit ReportText(bool detailed) : detailed_(detailed) {}

  /// The entries and gaps in the order of time, under a heading for each day. A later call repeats
  /// the heading only for another day.
  std::string entries(const history::Report& report);

  /// The same, with notes on what is not shown; or the table of availability.
  std::string whole(const history::Report& report, const history::Query& query,
                    const cli::Terminal& terminal);

 private:
  void add_line(std::string_view text);
  void add_day(history::Time time);
  /// `lasts`: nothing was recorded or copied after it.
  void add_gap(const history::Period& gap, bool lasts);
  void add_event(const history::Event& event, std::string_view indent, bool with_diff);
  void add_incident(const history::Incident& incident);

  bool detailed_;
  std::string day_;  ///< of the last heading
  std::string out_;
};

}  // namespace systole::crmd::history_command
