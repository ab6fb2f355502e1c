#include "crmd/admin/cli/history/report_text.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cli/table.h"
#include "lib/history/event_text.h"
#include "lib/text/time_text.h"

namespace systole::crmd::history_command {
namespace {

using base::cat;
using history::Time;

std::string date_and_clock(Time time) {
  return cat(text::local_date(time), " ", text::local_clock(time));
}

std::string subject_text(const std::string& resource, bool promoted_role) {
  return promoted_role ? cat(resource, " (promoted)") : resource;
}

/// "/cib/configuration/resources/primitive[@id='web']" becomes "resources > primitive web".
std::string place_text(std::string_view path) {
  std::vector<std::string> steps;
  for (const std::string_view step : base::split(path, "/")) {
    if (step == "cib" || step == "configuration") continue;
    const std::vector<std::string_view> parts = base::split(step, "['");
    steps.push_back(parts.size() > 2 ? cat(parts[0], " ", parts[2]) : std::string(step));
  }
  return steps.empty() ? "configuration" : base::join(steps, " > ");
}

/// It is rounded down, so that a resource with an outage never shows 100.
std::string percent_text(const history::Availability& entry) {
  const bool unobserved = entry.observed == history::Milliseconds::zero();
  if (unobserved && entry.unknown > history::Milliseconds::zero()) return "unknown";
  if (entry.unplanned == history::Milliseconds::zero()) return "100 %";
  const auto thousandths = std::min(static_cast<int>(entry.ratio() * 100'000), 99'999);
  return cat(thousandths / 1000, ".", std::to_string(1000 + thousandths % 1000).substr(1), " %");
}

std::vector<cli::Row> availability_table(const std::vector<history::Availability>& entries) {
  const auto length = [](history::Milliseconds time) {
    return time == history::Milliseconds::zero() ? "-" : text::duration_text(time);
  };
  std::vector<cli::Row> rows = {
      {"RESOURCE", "AVAILABLE", "OUTAGES", "DOWNTIME", "LONGEST", "PLANNED", "UNKNOWN"}};
  for (const history::Availability& entry : entries) {
    rows.push_back({cat(subject_text(entry.resource, entry.promoted_role),
                        entry.members.empty() ? "" : " (group)"),
                    percent_text(entry),
                    std::to_string(entry.outages),
                    length(entry.unplanned),
                    length(entry.longest),
                    length(entry.planned),
                    length(entry.unknown),
                    {entry.down ? "not running" : "", cli::Tone::kBad}});
  }
  return rows;
}

std::string availability_text(const history::Report& report, const cli::Terminal& terminal) {
  const Time begin =
      std::max(report.period.begin, report.recorded_since.value_or(report.period.begin));
  std::string out = cat("From ", date_and_clock(std::min(begin, report.period.end)), " to ",
                        date_and_clock(report.period.end), "\n\n");
  out += report.availability.empty()
             ? "The history has no start, stop or failure of a resource.\n"
             : cli::table_text(availability_table(report.availability), terminal);
  history::Milliseconds unrecorded{};
  for (const history::Period& gap : report.gaps) unrecorded += gap.end - gap.begin;
  if (report.gaps.empty()) return out;
  return cat(out, "\nThis history has no record of ", text::duration_text(unrecorded),
             " of this time. Unknown time counts neither as available nor as downtime.\n");
}

}  // namespace

void ReportText::add_line(std::string_view text) {
  out_ += cat(base::printable(text), "\n");
}

void ReportText::add_day(Time time) {
  std::string day = text::local_date(time);
  if (day == day_) return;
  out_ += cat(day_.empty() ? "" : "\n", day, "\n");
  day_ = std::move(day);
}

void ReportText::add_gap(const history::Period& gap, bool lasts) {
  add_day(gap.begin);
  if (lasts) {
    return add_line(cat(text::local_clock(gap.begin),
                        " gap: this history ends here; other nodes may have recorded more"));
  }
  const bool same_day = text::local_date(gap.end) == day_;
  add_line(cat(text::local_clock(gap.begin), " gap: no node was recording until ",
               same_day ? text::local_clock(gap.end) : date_and_clock(gap.end), " (",
               text::duration_text(gap.end - gap.begin), ")"));
}

void ReportText::add_event(const history::Event& event, std::string_view indent, bool with_diff) {
  const auto* change = event.as<history::ConfigurationChange>();
  add_line(cat(indent, text::local_clock_ms(event.time), " ", history::describe(event),
               change != nullptr ? cat(" (version ", change->version, ")") : ""));
  if (const auto* decision = event.as<history::Decision>()) {
    for (const history::DecisionStep& step : decision->steps) {
      add_line(cat(indent, "    ", history::describe(step)));
    }
  }
  if (change == nullptr || !with_diff) return;
  for (const history::DiffHunk& hunk : change->hunks) {
    add_line(cat(indent, "    ", place_text(hunk.path)));
    for (const std::string& line : hunk.lines) add_line(cat(indent, "      ", line));
  }
}

void ReportText::add_incident(const history::Incident& incident) {
  add_line(cat(text::local_clock(incident.time), " ", incident.summary));
  if (!detailed_) return;
  for (const history::Event& event : incident.warnings) {
    add_line(cat("  earlier, at ", date_and_clock(event.time), ": ", history::describe(event)));
  }
  for (const history::Event& event : incident.events) add_event(event, "  ", true);
  for (const history::Outage& outage : incident.outages) {
    add_line(cat("  ", outage.planned ? "planned outage of " : "outage of ",
                 subject_text(outage.resource, outage.promoted_role), " from ",
                 text::local_clock_ms(outage.begin),
                 outage.end ? cat(" for ", text::duration_text(*outage.end - outage.begin)) : ""));
  }
}

std::string ReportText::entries(const history::Report& report) {
  auto gap = report.gaps.begin();
  const auto advance_to = [&](Time time) {
    for (; gap != report.gaps.end() && gap->begin < time; ++gap) {
      add_gap(*gap, gap->begin >= report.recorded_until);
    }
    if (time != history::kLatest) add_day(time);
  };
  for (const history::Incident& incident : report.incidents) {
    advance_to(incident.time);
    add_incident(incident);
  }
  for (const history::Event& event : report.events) {
    advance_to(event.time);
    add_event(event, "", detailed_ || report.view == history::View::kChanges);
  }
  advance_to(history::kLatest);
  return std::exchange(out_, {});
}

std::string ReportText::whole(const history::Report& report, const history::Query& query,
                              const cli::Terminal& terminal) {
  if (report.view == history::View::kAvailability) return availability_text(report, terminal);
  const std::string_view name = history::view_name(report.view);
  std::string out;
  if (report.next) {
    out = cat("There are older ", name, "; use --since or --limit to see them.\n\n");
  } else if (query.since && report.recorded_since > query.since) {
    out = cat("The history begins at ", date_and_clock(*report.recorded_since), ".\n\n");
  }
  out += entries(report);
  if (!report.incidents.empty() || !report.events.empty()) return out;
  return cat(out, "No ", name, report.gaps.empty() ? "" : " were recorded here", " from ",
             date_and_clock(report.period.begin), " to ", date_and_clock(report.period.end), ".\n");
}

}  // namespace systole::crmd::history_command
