#include "crmd/observer/core/report_filter.h"

#include <algorithm>
#include <utility>

#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

std::string finding_key(const model::ServiceReadiness& service,
                        const model::ReadinessFinding& finding) {
  return base::cat(service.service, " ", finding.rule, " ", finding.subject);
}

}  // namespace

ReportFilter::ReportFilter(const model::ReadinessReport& published) {
  for (const model::ServiceReadiness& service : published.services) {
    for (const model::ReadinessFinding& each : service.findings)
      due_[finding_key(service, each)] = std::nullopt;
  }
}

void ReportFilter::confirm(const model::ReadinessReport& report, std::string_view accepted,
                           Time now) {
  std::map<std::string, std::optional<Time>> before = std::exchange(due_, {});
  bool is_any_due = false;
  for (const model::ServiceReadiness& service : report.services) {
    for (const model::ReadinessFinding& each : service.findings) {
      const std::string key = finding_key(service, each);
      const auto due = due_[key] = before.emplace(key, now + kConfirmationTime).first->second;
      if (due && now >= *due && !model::is_accepted(accepted, each.rule, each.subject))
        is_any_due = true;
    }
  }
  if (!is_any_due) return;
  for (auto& each : due_) each.second.reset();
}

model::ReadinessReport ReportFilter::apply(model::ReadinessReport report, std::string_view accepted,
                                           Time now) {
  const auto is_accepted = [&](const model::ReadinessFinding& each) {
    return model::is_accepted(accepted, each.rule, each.subject);
  };
  std::erase_if(report.of_node, is_accepted);
  confirm(report, accepted, now);
  for (model::ServiceReadiness& service : report.services) {
    for (model::ReadinessFinding& finding : std::exchange(service.findings, {})) {
      const auto contains_it = [&](const model::ReadinessFinding& each) {
        return each.rule == finding.rule && lies_in(finding.subject, each.subject) &&
               each.subject.starts_with('/');
      };
      if (is_accepted(finding) || std::ranges::any_of(service.findings, contains_it)) continue;
      if (due_[finding_key(service, finding)]) {
        service.is_complete = false;
        if (service.gap.empty()) service.gap = "a new difference is being confirmed";
      } else if (service.findings.size() < kMostPublishedFindings) {
        service.findings.push_back(std::move(finding));
      } else {
        ++service.omitted;
      }
    }
  }
  return report;
}

}  // namespace systole::observer
