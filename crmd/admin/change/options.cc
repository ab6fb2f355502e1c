#include "crmd/admin/change/options.h"

#include "lib/base/strings.h"

namespace systole::crmd::change {
namespace {

using base::Errc;

constexpr cli::CommandOption kShadow{"shadow", 0, "NAME",
                                     "Take the new configuration from a shadow copy"};
constexpr cli::CommandOption kRevert{
    "revert", 0, "CHANGE", "Undo the change that has this version in\n'systole history changes'"};
constexpr cli::CommandOption kStandby{"standby", 0, "NODE", "Drain a node"};
constexpr cli::CommandOption kMove{"move", 0, "RSC NODE",
                                   "Move a resource to a node, as crm_resource --move does"};
constexpr cli::CommandOption kMerge{
    "merge", 0, "", "Keep the objects that a file in crmsh's syntax\ndoes not mention"};

base::Result<ChangeRequest> read_change(const cli::Call& call) {
  ChangeRequest change{.standby_nodes = call.values(kStandby)};
  std::vector<std::string> files = call.arguments();
  // An option has only one value, so the node of each --move arrives as an argument.
  if (const std::vector<std::string> moved = call.values(kMove); !moved.empty()) {
    if (files.size() != moved.size()) {
      return {Errc::kUsage,
              files.size() < moved.size()
                  ? "--move takes a resource and a node"
                  : "--move takes a resource and a node, and cannot be combined with FILE"};
    }
    for (std::size_t i = 0; i < moved.size(); ++i) change.moves.emplace_back(moved[i], files[i]);
    files.clear();
  }
  for (const std::string& name : call.values(kShadow)) {
    files.push_back(client::shadow_path(name));
  }
  const std::size_t sources = files.size() + call.values(kRevert).size();
  if (sources > 1) return {Errc::kUsage, "give only one of FILE, --shadow and --revert"};
  if (!files.empty()) change.file = files.front();
  change.revert = call.value(kRevert).value_or("");
  if (sources == 1 && change.file.empty() && change.revert.empty()) {
    return {Errc::kUsage, "the name of the file or change is empty"};
  }
  if (sources == 0 && change.standby_nodes.empty() && change.moves.empty()) {
    return {Errc::kUsage, "name a change: FILE, --shadow, --revert, --standby or --move"};
  }
  if (call.has(kMerge)) change.unmentioned = Unmentioned::kKeep;
  if (call.has(kMerge) && change.file.empty()) return {Errc::kUsage, "--merge needs a FILE"};
  return change;
}

}  // namespace

std::vector<cli::CommandOption> with_change_options(std::vector<cli::CommandOption> others) {
  others.insert(others.begin(), {kShadow, kRevert, kStandby, kMove, kMerge});
  return others;
}

base::Result<Invocation> read_invocation(const cli::Call& call) {
  auto change = read_change(call);
  if (!change) return change.error();
  auto source = facts::choose_source(call);
  if (!source) return source.error();
  std::string& file = source->cib.file;
  // Inside the shell of a shadow, CIB_shadow names it, but --shadow means a change of the cluster.
  if (call.has(kShadow) && !source->is_saved && file == change->file) file.clear();
  if (file == "-" && change->file == "-") {
    return {Errc::kUsage, "only one of the CIB and the change can come from standard input"};
  }
  // A plan for a saved state would overlook the restart that a new password causes.
  source->is_saved = false;
  return Invocation{*std::move(change), *std::move(source)};
}

}  // namespace systole::crmd::change
