#include "crmd/tools/crm_resource/crm_resource.h"

#include <array>
#include <cstdint>
#include <optional>

#include "crmd/tools/crm_resource/commands.h"
#include "crmd/tools/crm_resource/options.h"
#include "lib/base/strings.h"

namespace systole::crmd::crm_resource {
namespace {

using cli::CommandLine;
using cli::ExitCode;
using cli::Output;

/// What a command does with --resource.
enum class Subject : std::uint8_t {
  kNone,        ///< nothing, or it selects by the text alone
  kOptional,    ///< it is about this resource, without the option about all
  kResource,    ///< it is about this resource
  kDefinition,  ///< it is about the configuration of this resource
};

struct Command {
  int option;
  ExitCode (*run)(Context&);
  Subject subject = Subject::kNone;
  bool needs_cib = true;
  bool takes_words = false;
};

constexpr std::array kCommands = {
    Command{kList, list},
    Command{kListRaw, list_raw},
    Command{kListOperations, list_operations},
    Command{kListAllOperations, list_operations},
    Command{kListOptions, list_options, Subject::kNone, false},
    Command{kListStandards, list_standards, Subject::kNone, false},
    Command{kListProviders, list_providers, Subject::kNone, false},
    Command{kListAgents, list_agents, Subject::kNone, false},
    Command{kListAlternatives, list_alternatives, Subject::kNone, false},
    Command{kShowMetadata, show_metadata, Subject::kNone, false},
    Command{kQueryXml, query_xml, Subject::kDefinition},
    Command{kQueryXmlRaw, query_xml, Subject::kDefinition},
    Command{kGetParameter, get_parameter, Subject::kDefinition},
    Command{kLocate, locate, Subject::kResource},
    Command{kConstraints, show_constraints, Subject::kResource},
    Command{kStack, show_constraints, Subject::kResource},
    Command{kWhy, explain, Subject::kOptional},
    Command{kCleanup, clean_up, Subject::kOptional},
    Command{kRefresh, refresh, Subject::kOptional},
    Command{kSetParameter, set_parameter, Subject::kDefinition},
    Command{kDeleteParameter, delete_parameter, Subject::kDefinition},
    Command{kMove, move, Subject::kResource},
    Command{kBan, ban, Subject::kResource},
    Command{kClear, clear, Subject::kResource},
    Command{kDelete, delete_resource, Subject::kDefinition},
    Command{kFail, fail_resource, Subject::kResource},
    Command{kRestart, restart, Subject::kResource},
    Command{kWait, wait_until_settled},
    Command{kDigests, show_digests, Subject::kResource, true, true},
    Command{kValidate, validate, Subject::kNone, false},
    Command{kForceStart, force_action, Subject::kResource},
    Command{kForceStop, force_action, Subject::kResource},
    Command{kForcePromote, force_action, Subject::kResource},
    Command{kForceDemote, force_action, Subject::kResource},
    Command{kForceCheck, force_action, Subject::kResource},
};

/// The last command given; --list without one.
int last_command(const CommandLine& line) {
  int command = kList;
  for (const cli::GivenOption& given : line.options) {
    if (given.id <= kLastCommand) command = given.id;
  }
  return command;
}

std::optional<Naming> naming_of(const Command& command) {
  if (command.subject == Subject::kNone) return std::nullopt;
  return command.subject == Subject::kDefinition ? Naming::kConfigured : Naming::kInstances;
}

ExitCode refuse_words(const CommandLine& line, Output& output) {
  std::string text = "non-option ARGV-elements:\n";
  for (std::size_t i = 0; i < line.arguments.size(); ++i) {
    text += base::cat("[", i + 1, " of ", line.arguments.size(), "] ", line.arguments[i], "\n");
  }
  return fail(output, ExitCode::kUsage, text);
}

ExitCode execute(const Command& command, const CommandLine& line, Output& output) {
  Context context(line, output);
  if (!line.arguments.empty() && !command.takes_words) return refuse_words(line, output);
  const bool needs_resource =
      command.subject == Subject::kResource || command.subject == Subject::kDefinition;
  const bool clears_all_expired = command.option == kClear && line.has(kExpired);
  if (needs_resource && !clears_all_expired && !line.has(kResource)) {
    return fail(output, ExitCode::kUsage, "Must supply a resource id with -r");
  }
  if (command.option == kFail && !line.has(kNode)) {
    return fail(output, ExitCode::kUsage, "Must supply a node name with -N");
  }
  if (command.needs_cib) {
    if (const base::Result<void> loaded = context.load(); !loaded) {
      return fail(output, loaded.error());
    }
    if (const base::Result<void> resolved = context.resolve(naming_of(command)); !resolved) {
      return fail(output, resolved.error());
    }
  }
  return command.run(context);
}

}  // namespace

ExitCode run(const CommandLine& line, Output& output) {
  const int wanted = last_command(line);
  for (const Command& command : kCommands) {
    if (command.option == wanted) return execute(command, line, output);
  }
  return fail(output, ExitCode::kUnimplemented, "this command is not implemented");
}

}  // namespace systole::crmd::crm_resource
