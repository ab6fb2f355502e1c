#include "agents/executor/core/activity.h"

namespace systole::executor {

bool implies_activity(const Effect& effect) {
  if (const auto* start = std::get_if<StartAgent>(&effect)) {
    const Operation& operation = start->operation;
    return operation.interval.count() == 0 && operation.action != "monitor" &&
           operation.action != "stop";
  }
  const auto* deliver = std::get_if<Deliver>(&effect);
  if (deliver == nullptr) return false;
  const Operation& operation = deliver->result.operation;
  const model::ExitCode code = deliver->result.result.code;
  return operation.interval.count() == 0 && operation.action == "monitor" &&
         code != model::ExitCode::kNotRunning && code != model::ExitCode::kNotInstalled;
}

}  // namespace systole::executor
