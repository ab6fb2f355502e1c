#include "policy/status/unsure_states.h"

#include <algorithm>
#include <optional>

#include "policy/status/fail_counts.h"
#include "policy/status/history_keys.h"
#include "policy/status/operation_meta.h"
#include "policy/status/queries.h"

namespace systole::policy {
namespace {

using model::HistoryOperation;

bool is_probe(const HistoryOperation& op) {
  return op.operation == "monitor" && op.interval_ms == 0;
}

bool has_exit_code(const HistoryOperation& op) {
  return op.status == op_status::kDone || op.status == op_status::kError;
}

/// The exit code that counts, or rc::kUnknown. A degraded service counts as a sound one.
int code_of(const Status& status, RscId id, const HistoryOperation& op) {
  if (op.status == op_status::kPending) return rc::kUnknown;
  if (finds_it_impossible(op)) return rc::kNotRunning;
  const int code = has_exit_code(op) ? op.rc.value_or(rc::kUnknown) : rc::kUnknown;
  if (code == rc::kOk || code == rc::kDegraded) return rc::kOk;
  if (code == rc::kRunningPromoted || code == rc::kDegradedPromoted) return rc::kRunningPromoted;
  if (code == rc::kNotRunning && is_probe(op)) return code;
  // A demotion inherits on-fail from the monitor, which says nothing about two promoted instances.
  if (op.operation == "demote") return code;
  const bool is_ignored = on_fail_of(status, id, op.operation, op.interval_ms) == OnFail::kIgnore;
  return is_ignored ? expected_rc(op) : code;
}

bool shows_stopped(const HistoryOperation& op, int code) {
  return code == (op.operation == "stop" ? rc::kOk : rc::kNotRunning);
}

/// A stop replaces the entry of the operation before it, but not its fail count. A promoted
/// instance is demoted before its stop, so only a failed demotion or probe can have left it
/// promoted.
std::optional<bool> was_promoted_before_stop(const Status& status, RscId id, NodeId node) {
  if (has_fail_count(status, id, node, "demote")) return true;
  for (const model::Text operation : {"start", "monitor", "promote"}) {
    if (has_fail_count(status, id, node, operation)) return false;
  }
  return std::nullopt;
}

/// Nothing if the operation tells nothing about the role.
std::optional<bool> leaves_promoted(const Status& status, RscId id, NodeId node,
                                    const HistoryOperation& op) {
  const int code = code_of(status, id, op);
  if (shows_stopped(op, code) || op.operation == "start") return false;
  if (op.operation == "promote") return true;
  if (op.operation == "demote") return code != rc::kOk;
  if (op.operation == "stop") return was_promoted_before_stop(status, id, node);
  if (op.operation != "monitor" || op.status == op_status::kPending) return std::nullopt;
  if (code == rc::kOk) return false;
  return is_probe(op) || expected_rc(op) == rc::kRunningPromoted || code == rc::kRunningPromoted ||
         code == rc::kFailedPromoted;
}

}  // namespace

bool finds_it_impossible(const HistoryOperation& op) {
  const bool refuses = op.rc == rc::kNotInstalled || op.rc == rc::kInvalidParameter;
  return is_probe(op) && (op.status == op_status::kNotInstalled || (has_exit_code(op) && refuses));
}

bool may_still_run(const Status& status, RscId id, const HistoryLink& link) {
  bool may_run = false;
  for (const HistoryOperation* op : oldest_first(*link.entry)) {
    if (op->operation == "monitor" && op->status == op_status::kPending) continue;
    may_run = !shows_stopped(*op, code_of(status, id, *op));
  }
  return may_run;
}

bool may_still_be_promoted(const Status& status, RscId id, const HistoryLink& link) {
  // An operation whose result was lost is recorded as "asyncmon". That entry does not say which
  // operation it was, and has no number that would put it in order.
  for (const HistoryOperation& op : link.entry->operations) {
    if (op.operation == "asyncmon" && op.id.ends_with("_last_0")) return true;
  }
  bool promoted = true;
  for (const HistoryOperation* op : oldest_first(*link.entry)) {
    promoted = leaves_promoted(status, id, link.node, *op).value_or(promoted);
  }
  return promoted;
}

bool may_be_promoted_on(const Status& status, RscId id, NodeId node) {
  const Resource& resource = status.resource(id);
  if (!is_active_on(resource, node)) return false;
  return resource.role == Role::kPromoted ||
         std::ranges::any_of(resource.history, [&](const HistoryLink& link) {
           return link.node == node && may_still_be_promoted(status, id, link);
         });
}

bool has_left_without(const Status& status, RscId id, NodeId node) {
  const Node& at = status.node(node);
  return !at.is_remote_kind() && !at.online && !at.unclean && !at.pending && !at.maintenance &&
         status.resource(id).managed;
}

}  // namespace systole::policy
