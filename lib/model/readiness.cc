#include "lib/model/readiness.h"

#include <algorithm>

#include "lib/base/printable.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/model/rows.h"

namespace systole::model {
namespace {

constexpr std::string_view kReadinessHeading = "readiness,1";

void append_findings(const ReadinessFindings& findings, std::string& text) {
  for (const ReadinessFinding& each : findings) {
    append_row({"finding", each.rule, each.subject, each.text, each.repair, each.repair_node},
               text);
  }
}

/// Release 0.6 advises to delete a file that only the standby has, although the serving node may
/// have lost it by mistake. Its repair for an entry of /etc/hosts would delete such files too.
void keep_last_copies(ReadinessFindings& findings) {
  constexpr std::string_view kDelete = " --delete";
  bool has_extra_files = false;
  for (ReadinessFinding& each : findings) {
    const std::string start = each.subject + " exists on ";
    if (each.rule != readiness_rule::kFileDiffers || !each.repair.ends_with(kDelete) ||
        !each.text.starts_with(start))
      continue;
    has_extra_files = true;
    each.repair = "systole sync " + base::shell_quote(each.subject);
    each.repair_node =
        each.text.substr(start.size(), each.text.find(',', start.size()) - start.size());
  }
  for (ReadinessFinding& each : findings) {
    if (has_extra_files && each.rule == readiness_rule::kHostDiffers &&
        each.repair.ends_with(kDelete))
      each.repair.resize(each.repair.size() - kDelete.size());
  }
}

}  // namespace

std::string readiness_value(const ReadinessReport& report) {
  if (report.of_node.empty() && report.services.empty()) return "";
  std::string text(kReadinessHeading);
  append_findings(report.of_node, text);
  for (const ServiceReadiness& each : report.services) {
    append_row({"service", each.service, each.source, each.is_complete ? "complete" : "",
                each.omitted > 0 ? base::cat(each.omitted) : "", each.gap},
               text);
    append_findings(each.findings, text);
  }
  return text;
}

ReadinessReport parse_readiness_value(std::string_view value) {
  ReadinessReport report;
  for (const std::string_view text : rows_after(kReadinessHeading, value)) {
    const Row row(text);
    if (row[0] == "service") {
      report.services.push_back({.service = row[1],
                                 .source = row[2],
                                 .is_complete = row[3] == "complete",
                                 .omitted = base::parse_integer<std::size_t>(row[4]).value_or(0),
                                 .gap = base::printable(row[5])});
    } else if (row[0] == "finding") {
      (report.services.empty() ? report.of_node : report.services.back().findings)
          .push_back({row[1], row[2], base::printable(row[3]), base::printable(row[4]), row[5]});
    }
  }
  for (ServiceReadiness& each : report.services) keep_last_copies(each.findings);
  return report;
}

std::string acceptance_of(std::string_view rule, std::string_view subject) {
  return base::cat(rule, ":", encode_field(subject));
}

bool is_accepted(std::string_view accepted, std::string_view rule, std::string_view subject) {
  return std::ranges::any_of(base::split(accepted, ", \t\r\n"), [&](std::string_view entry) {
    if (entry.substr(0, entry.find(':')) != rule) return false;
    if (entry == rule) return true;
    entry.remove_prefix(rule.size() + 1);
    std::string name = decode_field(entry);
    if (name.ends_with('/')) name.pop_back();
    return entry == subject || name == subject ||
           (name.starts_with('/') && subject.starts_with(name + "/"));
  });
}

}  // namespace systole::model
