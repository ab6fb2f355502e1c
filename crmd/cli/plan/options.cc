#include "crmd/cli/plan/options.h"

#include "lib/base/strings.h"

namespace systole::crmd::plan_command {
namespace {

using base::Errc;

std::vector<std::string> values_of(const cli::CommandLine& line, int id) {
  std::vector<std::string> values;
  for (const cli::GivenOption& option : line.options) {
    if (option.id == id) values.push_back(option.value.value_or(""));
  }
  return values;
}

base::Result<ChangeRequest> read_change(const cli::CommandLine& line) {
  ChangeRequest change{.standby_nodes = values_of(line, kStandby)};
  std::vector<std::string> files = line.arguments;
  // An option has only one value, so the node of each --move arrives as an argument.
  if (const std::vector<std::string> moved = values_of(line, kMove); !moved.empty()) {
    if (files.size() != moved.size()) {
      return {Errc::kUsage,
              files.size() < moved.size()
                  ? "--move takes a resource and a node"
                  : "--move takes a resource and a node, and cannot be combined with FILE"};
    }
    for (std::size_t i = 0; i < moved.size(); ++i) change.moves.emplace_back(moved[i], files[i]);
    files.clear();
  }
  for (const std::string& name : values_of(line, kShadow)) {
    files.push_back(client::shadow_path(name));
  }
  const std::size_t sources = files.size() + values_of(line, kRevert).size();
  if (sources > 1) return {Errc::kUsage, "give only one of FILE, --shadow and --revert"};
  if (!files.empty()) change.file = files.front();
  change.revert = line.value(kRevert).value_or("");
  if (sources == 1 && change.file.empty() && change.revert.empty()) {
    return {Errc::kUsage, "the name of the file or change is empty"};
  }
  if (sources == 0 && change.standby_nodes.empty() && change.moves.empty()) {
    return {Errc::kUsage, "name a change: FILE, --shadow, --revert, --standby or --move"};
  }
  if (line.has(kMerge)) change.unmentioned = Unmentioned::kKeep;
  if (line.has(kMerge) && change.file.empty()) return {Errc::kUsage, "--merge needs a FILE"};
  return change;
}

}  // namespace

const std::array<cli::Option, 5> kChangeOptions = {
    cli::Option{kShadow, "shadow", 0, cli::Argument::kRequired, "NAME",
                "Take the new configuration from a shadow copy"},
    cli::Option{kRevert, "revert", 0, cli::Argument::kRequired, "CHANGE",
                "Undo the change that has this version in\n'systole history changes'"},
    cli::Option{kStandby, "standby", 0, cli::Argument::kRequired, "NODE", "Put a node in standby"},
    cli::Option{kMove, "move", 0, cli::Argument::kRequired, "RSC NODE",
                "Move a resource to a node, as crm_resource --move does"},
    cli::Option{kMerge, "merge", 0, cli::Argument::kNone, "",
                "Keep the objects that a file in crmsh's syntax\ndoes not mention"},
};

base::Result<Invocation> read_invocation(const cli::CommandLine& line, std::string_view program) {
  auto change = read_change(line);
  if (!change) return change.error();
  client::CibSource target = client::cib_source_from_environment(program);
  // Inside the shell of a shadow, CIB_shadow names it, but --shadow means a change of the cluster.
  if (line.has(policy::kInputLive) || (line.has(kShadow) && target.file == change->file)) {
    target.file.clear();
  }
  if (const auto file = line.value(policy::kInputFile)) {
    // An unset shell variable must not turn a dry run on a file into a change of the cluster.
    if (file->empty()) return {Errc::kUsage, "the file name of --xml-file is empty"};
    target.file = *file;
  }
  if (line.has(policy::kInputPipe)) target.file = "-";
  if (target.file == "-" && change->file == "-") {
    return {Errc::kUsage, "only one of the CIB and the change can come from standard input"};
  }
  auto reading = policy::read_options(line);
  if (!reading) return reading.error();
  // A plan for a file would otherwise overlook the restart that a new password causes.
  reading->from_file = false;
  return Invocation{*std::move(change), std::move(target), *reading};
}

}  // namespace systole::crmd::plan_command
