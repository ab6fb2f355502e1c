#include "fencing/witness/core/record_view.h"

#include <algorithm>
#include <utility>

#include "lib/model/witness.h"

namespace systole::witness {
namespace {

constexpr Milliseconds kReadInterval{1000};
constexpr Milliseconds kRetryPause{250};
constexpr Milliseconds kProbeInterval{10000};
constexpr Milliseconds kSilenceLimit{2500};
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
  if (is_current_ && wanted && now >= next_write_) {
    call = {RecordCall::Kind::kWrite, *wanted, revision_};
    next_write_ = now + kRetryPause;
  } else if (now >= next_read_) {
    next_read_ = now + kReadInterval;
  } else if (is_current_ && may_probe && now >= next_probe_) {
    call.kind = RecordCall::Kind::kProbe;
    next_probe_ = now + kProbeInterval;
  } else {
    return std::nullopt;
  }
  pending_ = call.kind;
  called_at_ = now;
  return call;
}

std::optional<Milliseconds> RecordView::finish(Milliseconds now, const RecordResult& result) {
  const std::optional<RecordCall::Kind> kind = std::exchange(pending_, std::nullopt);
  if (std::exchange(ignores_pending_, false) || !kind) return std::nullopt;
  std::string fault = result.trouble;
  if (fault.empty() && result.revision < revision_) fault = model::witness_trouble::kRolledBack;
  is_current_ = fault.empty();
  was_reached_ = is_current_ || result.was_reached;
  if (kind == RecordCall::Kind::kRead) {
    read_trouble_ = fault;
  } else {
    failed_writes_ = is_current_ ? 0 : std::min(failed_writes_ + 1, kFailedWritesLimit);
  }
  if (!is_current_) {
    // The first failure is repeated soon, because the next member of the etcd may work.
    if (!is_silent(now)) next_read_ = called_at_ + kRetryPause;
    next_probe_ = now + kReadInterval;
    return std::nullopt;
  }
  has_answered_ = true;
  answered_at_ = now;
  record_ = result.record;
  revision_ = result.revision;
  return called_at_;
}

bool RecordView::is_silent(Milliseconds now) const {
  return now - answered_at_ > kSilenceLimit;
}

bool RecordView::is_cut_off(Milliseconds now) const {
  // The present call gets its time. If that has passed too, the whole machine has stood still.
  const bool is_trying = was_reached_ && now - called_at_ <= kSilenceLimit;
  return is_silent(now) && !is_trying;
}

std::string RecordView::trouble(Milliseconds now) const {
  if (is_silent(now) || !has_answered_) {
    return read_trouble_.empty() ? std::string(model::witness_trouble::kSilent) : read_trouble_;
  }
  return std::string(failed_writes_ == kFailedWritesLimit ? model::witness_trouble::kReadOnly : "");
}

}  // namespace systole::witness
