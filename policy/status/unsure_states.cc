#include "policy/status/unsure_states.h"

#include <optional>

#include "policy/status/history_keys.h"
#include "policy/status/types.h"

namespace systole::policy {
namespace {

using model::HistoryOperation;

bool returns(const HistoryOperation& op, int code) {
  return op.rc == code && (op.status == op_status::kDone || op.status == op_status::kError);
}

bool is_probe(const HistoryOperation& op) {
  return op.operation == "monitor" && op.interval_ms == 0;
}

bool shows_stopped(const HistoryOperation& op) {
  if (op.operation == "stop") return returns(op, rc::kOk);
  const bool cannot_run = returns(op, rc::kNotInstalled) || returns(op, rc::kInvalidParameter) ||
                          op.status == op_status::kNotInstalled;
  return returns(op, rc::kNotRunning) || (is_probe(op) && cannot_run);
}

/// Nothing if the operation leaves the role as it was.
std::optional<bool> leaves_promoted(const HistoryOperation& op) {
  if (shows_stopped(op) || op.operation == "start") return false;
  if (op.operation == "promote") return true;
  if (op.operation == "demote") return !returns(op, rc::kOk);
  if (op.operation != "monitor" || op.status == op_status::kPending) return std::nullopt;
  if (returns(op, rc::kOk) || returns(op, rc::kDegraded)) return false;
  return is_probe(op) || expected_rc(op) == rc::kRunningPromoted ||
         returns(op, rc::kRunningPromoted) || returns(op, rc::kFailedPromoted) ||
         returns(op, rc::kDegradedPromoted);
}

}  // namespace

bool may_still_run(const model::HistoryResource& record) {
  bool may_run = false;
  for (const HistoryOperation* op : oldest_first(record)) {
    if (op->operation == "monitor" && op->status == op_status::kPending) continue;
    may_run = !shows_stopped(*op);
  }
  return may_run;
}

bool may_still_be_promoted(const model::HistoryResource& record) {
  // Each operation that runs once replaces the entry of the one before it. This one stands for an
  // operation whose result was lost, and has no number that would put it in order.
  for (const HistoryOperation& op : record.operations) {
    if (op.operation == "asyncmon" && op.id.ends_with("_last_0")) return true;
  }
  bool promoted = true;
  for (const HistoryOperation* op : oldest_first(record)) {
    promoted = leaves_promoted(*op).value_or(promoted);
  }
  return promoted;
}

}  // namespace systole::policy
