#include "crmd/core/wire/operation.h"

#include "crmd/core/wire/transition_key.h"
#include "lib/base/strings.h"
#include "lib/model/execution.h"

namespace systole::crmd {

bool is_recurring(const Operation& operation) {
  return operation.interval > Milliseconds::zero();
}

bool is_probe(const Operation& operation) {
  return operation.task == "monitor" && !is_recurring(operation);
}

bool is_notification(const Operation& operation) {
  return operation.task == "notify";
}

std::string operation_key(std::string_view resource, std::string_view task, Milliseconds interval) {
  return base::cat(resource, "_", task, "_", interval.count());
}

bool is_failure(const OperationResult& result) {
  if (result.status == OpStatus::kCancelled || result.status == OpStatus::kPending) return false;
  if (result.status != OpStatus::kDone) return true;
  const std::optional<TransitionKey> key = parse_transition_key(result.operation.transition_key);
  const int expected = key ? key->target_rc : 0;
  // A probe that finds the resource as it should not be is news and no failure.
  if (is_probe(result.operation)) {
    return result.rc != expected && result.rc != 0 && result.rc != 7 && result.rc != 8;
  }
  return result.rc != expected;
}

bool is_degradation(const OperationResult& result) {
  using model::ExitCode;
  const std::optional<TransitionKey> key = parse_transition_key(result.operation.transition_key);
  const auto expected = static_cast<ExitCode>(key ? key->target_rc : 0);
  const auto code = static_cast<ExitCode>(result.rc);
  return result.status == OpStatus::kDone &&
         ((expected == ExitCode::kOk && code == ExitCode::kDegraded) ||
          (expected == ExitCode::kRunningPromoted && code == ExitCode::kDegradedPromoted));
}

}  // namespace systole::crmd
