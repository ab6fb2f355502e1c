#include "crmd/core/attributes/witness_alerts.h"

#include "lib/base/strings.h"
#include "lib/model/witness.h"
#include "lib/model/witness_expiry.h"

namespace systole::crmd {
namespace {

model::WitnessReport report_to_alert_of(std::string_view text) {
  model::WitnessReport report = model::parse_witness_report(text).value_or(model::WitnessReport());
  // Every set-up and removal passes through this state.
  if (report.trouble == model::witness_trouble::kUnarmed) report = {};
  return report;
}

}  // namespace

std::vector<ConfigurationAlert> witness_alerts(const WitnessReportChange& change) {
  const model::WitnessReport before = report_to_alert_of(change.before);
  const model::WitnessReport after = report_to_alert_of(change.after);
  const model::WitnessReport peer = report_to_alert_of(change.of_peer);
  std::vector<ConfigurationAlert> alerts;
  const auto add = [&](const char* task, std::string_view text) {
    alerts.push_back(
        {change.node, change.node_id, task, base::cat("Node ", change.node, " ", text)});
  };
  if (before.trouble.empty() && !after.trouble.empty() && after.trouble != peer.trouble) {
    add("witness-trouble",
        base::cat("cannot use the witness: ", model::witness_obstacle({.trouble = after.trouble}),
                  "; see systole status"));
  }
  if (!before.trouble.empty() && after.trouble.empty() && before.trouble != peer.trouble) {
    add("witness-trouble-ended",
        after.id.empty() ? "no longer uses that witness" : "can use the witness again");
  }
  if (!before.is_held && after.is_held) {
    add("node-held",
        "has suspended its services, because neither the other node nor the witness confirms that "
        "it may serve; see systole status");
  }
  if (before.is_held && !after.is_held) {
    add("node-held-ended", change.after.empty()
                               ? "no longer reports that it has suspended its services"
                               : "no longer suspends its services");
  }
  return alerts;
}

std::optional<std::string> ExpiryReminder::remind(std::string_view report,
                                                  std::chrono::sys_seconds now) {
  const auto expires = report_to_alert_of(report).expires;
  if (!expires) return std::nullopt;
  const std::chrono::sys_seconds end{std::chrono::seconds(*expires)};
  if (end > now + model::kWitnessExpiryWarning) return std::nullopt;
  if (last_ && std::chrono::abs(now - *last_) < std::chrono::days(1)) return std::nullopt;
  last_ = now;
  const auto days = end > now ? std::chrono::ceil<std::chrono::days>(end - now).count() : 0;
  return base::cat(
      "A certificate for the witness ",
      days == 0 ? "has expired" : base::cat("expires within ", days, days == 1 ? " day" : " days"),
      "; to renew it, run systole fence add witness HOST");
}

}  // namespace systole::crmd
