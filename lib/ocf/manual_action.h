#pragma once

#include <string>
#include <utility>
#include <vector>

#include "lib/base/result.h"
#include "lib/ocf/agent.h"
#include "lib/ocf/secrets.h"
#include "lib/process/command.h"

namespace systole::ocf {

/// An action of an agent that a tool runs itself, without the executor.
struct ManualAction {
  std::string action;
  std::string resource;  ///< empty for a configuration without one
  AgentName agent;
  AgentRoots roots = {};
  /// Instance attributes, and CRM_meta_* of the operation.
  std::vector<std::pair<std::string, std::string>> parameters = {};
};

/// Gives the secret parameters their values from `folder`. An unknown value is an error, except for
/// a stop, which does without that parameter.
base::Result<ManualAction> with_secrets(ManualAction action,
                                        std::string_view folder = kSecretsFolder);

/// Errors: kUnsupported for an agent that is neither an OCF agent nor an init script.
base::Result<process::Command> manual_command(const ManualAction& action);

/// The environment of this process, as agents inherit it.
std::vector<std::string> own_environment();

}  // namespace systole::ocf
