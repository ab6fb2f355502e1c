#include "crmd/observer/jobs/core/agreement.h"

#include "lib/base/strings.h"
#include "lib/model/rows.h"

namespace systole::observer {
namespace {

constexpr std::string_view kMessageHeading = "job-message,1";
/// By then, a node without quorum has stopped the service, unless the service needs no quorum.
constexpr std::chrono::seconds kWaitWithoutQuorum{50};

std::string job_message(std::initializer_list<std::string_view> fields) {
  std::string text(kMessageHeading);
  model::append_row(fields, text);
  return text;
}

}  // namespace

Agreement::Agreement(std::uint32_t own_node, std::string_view stored_ledger) : own_node_(own_node) {
  ledger_.merge(stored_ledger);
}

std::string Agreement::on_view(const std::set<std::uint32_t>& members, bool has_newcomer,
                               const std::set<std::uint32_t>& lost) {
  for (const std::uint32_t node : lost) ledger_.lose_node(node);
  if (has_newcomer || !awaited_) {
    awaited_ = members;
    return job_message({"ledger", ledger_.to_text()});
  }
  std::erase_if(*awaited_, [&](std::uint32_t node) { return !members.contains(node); });
  return "";
}

std::optional<Agreement::Answer> Agreement::on_message(std::uint32_t sender,
                                                       std::string_view message) {
  const std::vector<std::string_view> rows = model::rows_after(kMessageHeading, message);
  if (rows.size() != 1) return {};
  const model::Row row(rows.front());
  const RunKey key{row[1], row[2], row[3]};
  if (row[0] == "ledger") {
    ledger_.merge(row[1]);
    if (awaited_) awaited_->erase(sender);
  } else if (row[0] == "end") {
    ledger_.end(key, row[4]);
  } else if (row[0] == "claim") {
    const bool has_won =
        ledger_.take(key, base::parse_integer<DueTime>(row[4]).value_or(kNoDueTime), sender);
    if (sender == own_node_)
      return Answer{base::parse_integer<std::uint64_t>(row[5]).value_or(0), has_won};
  }
  return {};
}

JobVerdict Agreement::judge(const DueRun& run, ServicePlace place) const {
  using enum ServicePlace;
  if (place == kOwnJob) return JobVerdict::kRun;
  if (run.due == kNoDueTime)
    return place == kHere || place == kHereWithoutQuorum ? JobVerdict::kRun : JobVerdict::kSkip;
  if (place == kStopped || ledger_.is_taken(run.key, run.due)) return JobVerdict::kSkip;
  // A job without a service waits too, because `service add` gates it before its commit.
  const bool serves =
      place == kHere || (place == kHereWithoutQuorum && run.waited >= kWaitWithoutQuorum);
  if (!serves || !awaited_ || !awaited_->empty()) return JobVerdict::kWait;
  // The runs that an outage has held up follow each other, or they would write the same files.
  const bool is_late = run.waited >= std::chrono::seconds(10);
  return is_late && ledger_.is_running_on(run.key, own_node_) ? JobVerdict::kWait
                                                              : JobVerdict::kClaim;
}

std::string Agreement::claim(const DueRun& run, std::uint64_t ticket) {
  return job_message(
      {"claim", run.key.job, run.key.user, run.key.command, base::cat(run.due), base::cat(ticket)});
}

std::string Agreement::report(const RunKey& key, std::string_view failure) {
  return job_message({"end", key.job, key.user, key.command, failure});
}

}  // namespace systole::observer
