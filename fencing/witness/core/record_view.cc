#include "fencing/witness/core/record_view.h"

#include <algorithm>
#include <utility>

#include "lib/model/witness.h"

namespace systole::witness {
namespace {

constexpr Milliseconds kRetryPause{250};
constexpr Milliseconds kProbeInterval{10000};
/// The status shows a silent witness, and must not flicker with a short term.
constexpr Milliseconds kShortestSilence{2500};
/// A write whose condition has failed is repeated at once, but not without end.
constexpr int kWritesBetweenReads = 4;
/// One write also fails whenever the network does.
constexpr int kFailedWritesLimit = 2;

}  // namespace

void RecordView::start_over(std::string id, Milliseconds now) {
  const std::optional<RecordCall::Kind> pending = pending_;
  *this = RecordView(std::move(id), now, 0);
  pending_ = pending;
  ignores_pending_ = pending.has_value();
}

std::optional<RecordCall> RecordView::next_call(Milliseconds now,
                                                const std::optional<Record>& wanted,
                                                bool may_probe) {
  if (pending_) return std::nullopt;
  RecordCall call;
  const bool may_write = writes_since_read_ < kWritesBetweenReads;
  if (may_write && revision_to_void_) {
    call = {RecordCall::Kind::kWrite, {.is_void = true}, *std::exchange(revision_to_void_, {})};
    ++writes_since_read_;
  } else if (may_write && is_current_ && wanted) {
    call = {RecordCall::Kind::kWrite, *wanted, revision_};
    ++writes_since_read_;
  } else if (now >= next_read_) {
    next_read_ = now + model::question_interval(term_);
    writes_since_read_ = 0;
  } else if (is_current_ && may_probe && now >= next_probe_) {
    call.kind = RecordCall::Kind::kProbe;
    next_probe_ = now + kProbeInterval;
  } else {
    return std::nullopt;
  }
  // A node that begins to rely on the witness has half of its lease left.
  if (call.kind != RecordCall::Kind::kRead) call.timeout = std::max(call.timeout, term_ / 2);
  pending_ = call.kind;
  called_at_ = now;
  return call;
}

std::string RecordView::fault_in(const RecordResult& result) {
  if (!result.trouble.empty()) return result.trouble;
  // A later write could lift the revision above the one that this node has seen.
  is_rolled_back_ = is_rolled_back_ || result.revision < revision_ || result.record.is_void;
  if (is_rolled_back_) {
    // A node that has not seen the newer record would take this one for valid.
    if (!result.record.is_void) revision_to_void_ = result.revision;
    return std::string(model::witness_trouble::kRolledBack);
  }
  successor_ = result.record.successor;
  return std::string(successor_.empty() ? "" : model::witness_trouble::kMissing);
}

std::optional<RecordView::Answer> RecordView::finish(Milliseconds now, const RecordResult& result) {
  const std::optional<RecordCall::Kind> kind = std::exchange(pending_, std::nullopt);
  if (std::exchange(ignores_pending_, false) || !kind) return std::nullopt;
  const std::string fault = fault_in(result);
  is_current_ = fault.empty();
  was_reached_ = is_current_ || result.was_reached;
  if (kind == RecordCall::Kind::kRead) {
    read_trouble_ = fault;
  } else {
    failed_writes_ = is_current_ ? 0 : std::min(failed_writes_ + 1, kFailedWritesLimit);
  }
  if (!is_current_) {
    // The first failure is repeated soon, because the next member of the etcd may work.
    if (!is_silent(now)) next_read_ = std::min(next_read_, called_at_ + kRetryPause);
    next_probe_ = now + model::question_interval(term_);
    return std::nullopt;
  }
  const bool follows_previous =
      has_answered_ && (result.was_written || result.revision == revision_);
  has_answered_ = true;
  answered_at_ = now;
  record_ = result.record;
  revision_ = result.revision;
  return Answer{called_at_, follows_previous};
}

bool RecordView::is_silent(Milliseconds now) const {
  return now - answered_at_ > std::max(model::question_interval(term_) * 5 / 2, kShortestSilence);
}

bool RecordView::is_cut_off(Milliseconds now) const {
  // A shorter silence of the network does not split the cluster.
  const Milliseconds limit = term_ * 5 / 4;
  // The present call gets its time. If that has passed too, the whole machine has stood still.
  const bool is_trying = was_reached_ && now - called_at_ <= limit;
  return now - answered_at_ > limit && !is_trying;
}

std::string RecordView::trouble(Milliseconds now) const {
  if (is_rolled_back_) return std::string(model::witness_trouble::kRolledBack);
  if (is_silent(now) || !has_answered_) {
    return read_trouble_.empty() ? std::string(model::witness_trouble::kSilent) : read_trouble_;
  }
  return std::string(failed_writes_ == kFailedWritesLimit ? model::witness_trouble::kReadOnly : "");
}

}  // namespace systole::witness
