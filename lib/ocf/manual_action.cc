#include "lib/ocf/manual_action.h"

#include <unistd.h>

#include "lib/base/strings.h"
#include "lib/ocf/answer.h"
#include "lib/ocf/environment.h"

namespace systole::ocf {

base::Result<ManualAction> with_secrets(ManualAction action, std::string_view folder) {
  for (auto& [name, value] : std::exchange(action.parameters, {})) {
    if (value != kSecretPlaceholder) {
      action.parameters.emplace_back(name, std::move(value));
      continue;
    }
    base::Result<std::string> secret = read_secret(std::string(folder), action.resource, name);
    if (secret) {
      action.parameters.emplace_back(name, *std::move(secret));
    } else if (action.action != "stop") {
      return secret.error();
    }
  }
  return action;
}

base::Result<process::Command> manual_command(const ManualAction& action) {
  AgentName agent = action.agent;
  agent.standard = resolved_standard(agent, action.roots);
  if (agent.standard != "ocf" && agent.standard != "lsb") {
    return {base::Errc::kUnsupported,
            base::cat("Manual execution of the ", agent.standard, " standard is unsupported")};
  }
  base::Result<std::string> path = agent_path(agent, action.roots);
  if (!path) return path.error();
  if (agent.standard == "lsb") {
    return process::Command{.argv = {*std::move(path), std::string(lsb_action(action.action))},
                            .environment = plain_environment(own_environment())};
  }
  const EnvironmentRequest request{.agent = action.agent,
                                   .resource = action.resource.empty() ? "test" : action.resource,
                                   .parameters = action.parameters};
  return process::Command{.argv = {*std::move(path), action.action},
                          .environment = ocf_environment(request, own_environment())};
}

std::vector<std::string> own_environment() {
  std::vector<std::string> variables;
  for (char** variable = environ; *variable != nullptr; ++variable)
    variables.emplace_back(*variable);
  return variables;
}

}  // namespace systole::ocf
