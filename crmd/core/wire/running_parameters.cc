#include "crmd/core/wire/running_parameters.h"

#include <algorithm>
#include <iterator>

#include "lib/model/execution.h"

namespace systole::crmd {
namespace {

bool is_of_resource(const std::pair<std::string, std::string>& parameter) {
  return !parameter.first.starts_with("CRM_meta_") && parameter.first != "OCF_CHECK_LEVEL";
}

void remember_parameters(RunningParameters& running, const Operation& operation) {
  auto& parameters = running[operation.resource];
  parameters.clear();
  std::copy_if(operation.parameters.begin(), operation.parameters.end(),
               std::back_inserter(parameters), is_of_resource);
}

}  // namespace

void note_order(RunningParameters& running, const Operation& order) {
  if (order.task == "start" || order.task == "migrate_from") remember_parameters(running, order);
}

void note_result(RunningParameters& running, const Operation& order,
                 const OperationResult& result) {
  if (result.status != OpStatus::kDone) return;
  using model::ExitCode;
  const auto code = static_cast<ExitCode>(result.rc);
  const bool probe = is_probe(order);
  const bool reload = order.task == "reload" || order.task == "reload-agent";
  if ((probe && code == ExitCode::kNotRunning) || (order.task == "stop" && code == ExitCode::kOk)) {
    running.erase(order.resource);
  } else if (probe || (reload && code == ExitCode::kOk)) {
    remember_parameters(running, order);
  }
}

void stop_as_it_runs(const RunningParameters& running, Operation& stop) {
  const auto known = running.find(stop.resource);
  if (known == running.end()) return;
  std::erase_if(stop.parameters, is_of_resource);
  stop.parameters.insert(stop.parameters.end(), known->second.begin(), known->second.end());
  std::sort(stop.parameters.begin(), stop.parameters.end());
}

}  // namespace systole::crmd
