#include "crmd/admin/machines/agent_check.h"

#include <unistd.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "crmd/admin/machines/fence_package.h"
#include "crmd/admin/machines/init_script.h"
#include "lib/base/strings.h"
#include "lib/cib/version.h"
#include "lib/model/execution.h"
#include "lib/ocf/answer.h"
#include "lib/ocf/environment.h"
#include "lib/ocf/secrets.h"
#include "lib/ocf/unit_name.h"
#include "lib/process/child.h"
#include "lib/process/find_program.h"
#include "lib/text/masking.h"

namespace systole::crmd::machines {
namespace {

using State = AgentReport::State;

constexpr base::Milliseconds kValidationTimeout = std::chrono::seconds(20);

/// A program elsewhere may be on a file system that only the active node has mounted.
constexpr std::string_view kProgramFolders =
    "/bin/ /sbin/ /lib/ /usr/bin/ /usr/sbin/ /usr/lib/ /usr/libexec/ /usr/local/bin/ "
    "/usr/local/sbin/";

/// The output of a program that succeeds, and otherwise nothing.
std::string output_of(std::vector<std::string> argv) {
  argv.front() = process::find_program(argv.front());
  if (argv.front().empty()) return "";
  const auto done = process::run({.argv = std::move(argv)}, {.timeout = kValidationTimeout});
  return done && done->code == 0 ? std::string(base::trim(done->out.head)) : "";
}

/// Debian keeps the init script of a package that was removed. Such a script succeeds without
/// starting anything.
AgentReport check_init_script(const std::string& path) {
  const std::string owner = output_of({"dpkg-query", "--search", path});
  const std::string package = owner.substr(0, owner.find(": "));
  if (package.empty() || output_of({"dpkg-query", "--show", "--showformat=${db:Status-Status}",
                                    package}) != "config-files") {
    return {.program = path};
  }
  return {State::kMissing, base::cat("the package ", package, " has been removed")};
}

/// The program of a line such as "ExecStart={ path=/usr/sbin/nginx ; argv[]=... }", if the unit
/// needs it and it does not exist. A unit and its program are often in different packages.
std::optional<std::string> missing_program(std::string_view line) {
  constexpr std::string_view kBegin = "ExecStart={ path=";
  if (!line.starts_with(kBegin) || line.find("ignore_errors=yes") != std::string_view::npos) {
    return std::nullopt;
  }
  std::string path(line.substr(kBegin.size(), line.find(" ; ") - kBegin.size()));
  const auto contains = [&](std::string_view folder) { return path.starts_with(folder); };
  const bool is_missing = std::ranges::any_of(base::split(kProgramFolders, " "), contains) &&
                          ::access(path.c_str(), F_OK) != 0;
  return is_missing ? std::optional(std::move(path)) : std::nullopt;
}

/// Without a running systemd, only the files tell.
AgentReport find_unit_file(const std::string& unit) {
  const std::size_t at = unit.find('@');
  const std::string file =
      at == std::string::npos ? unit : unit.substr(0, at + 1) + unit.substr(unit.rfind('.'));
  for (const std::string& folder : ocf::AgentRoots().units) {
    const std::string path = base::cat(folder, "/", file);
    if (::access(path.c_str(), F_OK) == 0) return {.program = path};
  }
  return {State::kMissing, base::cat("the unit ", unit, " is not installed")};
}

AgentReport check_unit(const std::string& unit) {
  const std::string shown =
      output_of({"systemctl", "show", "--property=LoadState,FragmentPath,UnitFileState,ActiveState",
                 "--property=SourcePath,ExecStart,RootDirectory,RootImage,WantedBy", "--", unit});
  if (shown.empty()) return find_unit_file(unit);
  std::map<std::string, std::string> values;
  std::optional<std::string> missing;
  for (const std::string_view line : base::split(shown, "\n")) {
    if (!missing) missing = missing_program(line);
    const std::size_t equals = line.find('=');
    values.emplace(line.substr(0, equals), line.substr(equals + 1));
  }
  const std::string& state = values["LoadState"];
  if (state == "not-found") {
    return {State::kMissing, base::cat("the unit ", unit, " is not installed")};
  }
  if (state != "loaded") return {State::kInvalid, base::cat("the unit ", unit, " is ", state)};
  if (missing && values["RootDirectory"].empty() && values["RootImage"].empty()) {
    return {State::kMissing,
            base::cat("the unit ", unit, " runs ", *missing, ", which is not installed")};
  }
  if (const std::string& source = values["SourcePath"]; source.starts_with("/etc/init.d/")) {
    if (AgentReport script = check_init_script(source); script.state != State::kReady) {
      return script;
    }
  }
  // A link of a generator is "enabled-runtime". UnitSurvey finds out whether that starts the unit.
  return {.program = values["FragmentPath"],
          .is_enabled = is_enabled_unit_or_script(Unit(shown)),
          .is_active = values["ActiveState"] != "inactive" && values["ActiveState"] != "failed"};
}

/// An agent may need longer than this command waits, so only an exit code counts.
AgentReport judge_probe(const process::Outcome& outcome, const std::string& program) {
  using enum model::ExitCode;
  const auto code = static_cast<model::ExitCode>(outcome.code);
  if (outcome.end != process::End::kExited || (code != kGenericError && code != kUnimplemented))
    return {.program = program};
  return {State::kProbeFails,
          base::cat("its monitor returns ", outcome.code, " before the first start"), program};
}

AgentReport validate(const AgentRequest& request, const std::string& program) {
  ocf::EnvironmentRequest environment{request.agent, request.resource};
  for (const auto& [name, value] : request.parameters) {
    const auto real =
        value == ocf::kSecretPlaceholder
            ? ocf::read_secret(std::string(ocf::kSecretsFolder), request.resource, name)
            : value;
    if (!real) return {State::kInvalid, real.error().message, program};
    environment.parameters.emplace_back(name, *real);
  }
  const bool probes = request.parameters.contains(kProbeParameter);
  // At level 10, OCF 1.1 lets an agent also check what it needs on this machine.
  environment.parameters.emplace_back(probes ? "CRM_meta_interval" : "OCF_CHECK_LEVEL",
                                      probes ? "0" : "10");
  environment.parameters.emplace_back("crm_feature_set", cib::kFeatureSet);
  environment.parameters.emplace_back("CRM_meta_timeout", base::cat(kValidationTimeout.count()));
  const auto outcome = process::run(
      {.argv = {program, probes ? "monitor" : "validate-all"},
       .environment = ocf::ocf_environment(
           environment, {"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"})},
      {.timeout = kValidationTimeout});
  if (!outcome) return {State::kInvalid, outcome.error().message, program};
  if (probes) return judge_probe(*outcome, program);
  if (outcome->end != process::End::kExited) {
    return {State::kInvalid, "validate-all did not finish", program};
  }
  const auto code = static_cast<model::ExitCode>(outcome->code);
  if (code == model::ExitCode::kOk || code == model::ExitCode::kUnimplemented) {
    return {.program = program};
  }
  std::string reason = ocf::exit_reason(outcome->err.text());
  if (reason.empty()) {
    const std::string output = ocf::printable_output(outcome->out.text(), outcome->err.text());
    reason = output.substr(output.rfind('\n') + 1);
  }
  if (reason.empty()) reason = base::cat("validate-all returned ", outcome->code);
  return {code == model::ExitCode::kNotInstalled ? State::kIncomplete : State::kInvalid,
          text::mask_text(reason), program};
}

}  // namespace

AgentReport check_agent(const AgentRequest& request) {
  ocf::AgentName agent = request.agent;
  agent.standard = ocf::resolved_standard(agent);
  if (agent.standard == "systemd") return check_unit(ocf::unit_name(agent.type));
  const auto program = ocf::agent_path(agent);
  if (!program) return {State::kInvalid, program.error().message};
  if (::access(program->c_str(), X_OK) != 0) {
    const std::string advice =
        agent.type.starts_with("fence_") ? "; " + fence_package_advice(agent.type) : "";
    return {State::kMissing,
            base::cat("the agent ", ocf::to_string(agent), " is not installed", advice)};
  }
  if (agent.standard == "lsb") return check_init_script(*program);
  return agent.standard == "ocf" ? validate(request, *program) : AgentReport{.program = *program};
}

}  // namespace systole::crmd::machines
