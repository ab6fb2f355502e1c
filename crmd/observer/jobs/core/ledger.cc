#include "crmd/observer/jobs/core/ledger.h"

#include <algorithm>
#include <utility>

#include "lib/base/strings.h"
#include "lib/model/rows.h"

namespace systole::observer {
namespace {

constexpr std::string_view kLedgerHeading = "job-ledger,1";

/// The oldest entry goes, and not the smallest: a clock may once have been far ahead.
void append_due(RunRecord& record, DueTime due) {
  std::erase(record.taken, due);
  record.taken.push_back(due);
  if (record.taken.size() > Ledger::kMostDueTimes) record.taken.erase(record.taken.begin());
}

}  // namespace

RunRecord& Ledger::record_of(const RunKey& key) {
  if (records_.contains(key)) return records_[key];
  std::vector<std::pair<DueTime, RunKey>> siblings;
  for (auto each = records_.lower_bound({key.job, key.user});
       each != records_.end() && each->first.job == key.job && each->first.user == key.user; ++each)
    siblings.emplace_back(each->second.taken.empty() ? 0 : each->second.taken.back(), each->first);
  if (siblings.size() >= kMostCommandsOfUser) records_.erase(std::ranges::min(siblings).second);
  return records_[key];
}

bool Ledger::take(const RunKey& key, DueTime due, std::uint32_t node) {
  if (is_taken(key, due)) return false;
  RunRecord& record = record_of(key);
  append_due(record, due);
  record.running_on = node;
  ++record.version;
  return true;
}

void Ledger::end(const RunKey& key, std::string failure) {
  RunRecord& record = record_of(key);
  record.running_on = 0;
  record.failure = std::move(failure);
  ++record.version;
}

void Ledger::lose_node(std::uint32_t node) {
  for (const auto& [key, record] : records_) {
    if (record.running_on == node) end(key, "was interrupted by the loss of its node");
  }
}

void Ledger::merge(std::string_view text) {
  for (const std::string_view line : model::rows_after(kLedgerHeading, text)) {
    const model::Row row(line);
    RunRecord other{.version = base::parse_integer<std::uint64_t>(row[3]).value_or(0),
                    .running_on = base::parse_integer<std::uint32_t>(row[5]).value_or(0),
                    .failure = row[6]};
    for (const std::string_view due : base::split(row[4], "+"))
      append_due(other, base::parse_integer<DueTime>(due).value_or(0));
    RunRecord& own = record_of({row[0], row[1], row[2]});
    // After a split, the side that has seen a run succeed knows better than the one that lost it.
    const auto rank = [](const RunRecord& each) {
      return std::tuple(each.version, each.failure.empty(), each.failure, each.running_on);
    };
    if (rank(other) > rank(own)) std::swap(own, other);
    for (const DueTime due : own.taken) append_due(other, due);
    own.taken = std::move(other.taken);
  }
}

bool Ledger::is_taken(const RunKey& key, DueTime due) const {
  const auto found = records_.find(key);
  return found != records_.end() && std::ranges::contains(found->second.taken, due);
}

bool Ledger::is_running_on(const RunKey& key, std::uint32_t node) const {
  const auto found = records_.find(key);
  return found != records_.end() && found->second.running_on == node;
}

std::string Ledger::to_text() const {
  std::string text(kLedgerHeading);
  for (const auto& [key, record] : records_) {
    std::string taken;
    for (const DueTime due : record.taken) taken += base::cat(taken.empty() ? "" : "+", due);
    model::append_row({key.job, key.user, key.command, base::cat(record.version), taken,
                       base::cat(record.running_on), record.failure},
                      text);
  }
  return text;
}

}  // namespace systole::observer
