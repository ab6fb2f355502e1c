#pragma once

#include <span>
#include <string_view>

#include "agents/native/common/call.h"
#include "agents/native/common/outcome.h"
#include "agents/native/common/parameter.h"

namespace systole::native {

/// One row of an agent's table of actions. A name may have several rows, for depths and roles;
/// the first row's function runs.
struct Action {
  std::string_view name;
  Outcome (*run)(const Call& call) = nullptr;
  /// The advice that the metadata gives.
  std::string_view timeout = "20s";
  std::string_view interval = {};
  std::string_view depth = {};
  std::string_view role = {};
};

/// A compiled OCF 1.1 resource agent. The framework adds the actions meta-data and help.
///
///   constexpr std::array kParameters = {
///       Parameter{.name = "port", .type = Type::kInteger, .default_value = "80", .maximum = 65535,
///                 .summary = "TCP port", .description = "The port on which the server listens."}};
///   constexpr std::array kActions = {
///       Action{"start", start}, Action{"stop", stop}, Action{"validate-all", validate},
///       Action{.name = "monitor", .run = monitor, .interval = "10s", .depth = "0"}};
///   int main(int argc, char** argv) {
///     return run_agent({"web", "Runs a web server", "...", kParameters, kActions}, argc, argv);
///   }
struct Agent {
  std::string_view name;
  std::string_view summary;
  std::string_view description;
  std::span<const Parameter> parameters;
  std::span<const Action> actions;
};

/// Runs the function of the call's action, with the rules that all our agents share:
///
/// - monitor, stop, demote and notify run even if Call::check() fails. A stop follows every failed
///   start, and a failed stop gets the node fenced, so these functions must cope with missing
///   values. All other actions fail with kConfigured and do not run.
/// - A monitor may return kConfigured, kArgs or kInstalled only if the resource cannot be running.
///   A probe then reports kNotRunning. A recurring monitor reports kGeneric, because the other
///   codes would ban the resource from this node or from all nodes.
Outcome dispatch(const Agent& agent, const Call& call);

/// The whole main() of an agent. It prints the exit reason and returns the exit code.
/// base::log() writes to standard error, and also to syslog if the cluster has set HA_LOGFACILITY.
int run_agent(const Agent& agent, int argc, const char* const* argv);

}  // namespace systole::native
