#include <algorithm>

#include "crmd/cli/apply/application.h"
#include "lib/base/strings.h"

namespace systole::crmd::undo_command {
namespace {

using base::cat;
using base::Errc;
using base::Result;

constexpr std::string_view kUndoHelp =
    "Takes back the last change of the configuration, or the one that has VERSION in 'systole\n"
    "history changes'. Later changes stay. A second undo does not take back the first.\n"
    "\n"
    "The options, the exit status and the JSON are those of 'systole apply'.";

bool is_temporary(const history::ConfigurationChange& change) {
  return change.client == "systole move" || change.client == "systole restart";
}

/// The version of the last change by a person. Empty if that was an undo.
Result<std::string> last_change(const cli::Call& call, const facts::Source& source) {
  const auto opened = source.open_history();
  const auto events =
      opened ? (*opened)->events({.subset = history::Subset::kConfiguration}) : opened.error();
  if (!events) return events.error();
  for (auto event = events->rbegin(); event != events->rend(); ++event) {
    const auto* change = event->as<history::ConfigurationChange>();
    if (change == nullptr || change->client == "crmd") continue;
    if (change->client == call.program()) return std::string();
    if (!is_temporary(*change)) return change->version;
    return {Errc::kUnsupported,
            cat("the last change was '", change->client,
                "', which leaves nothing to undo; for an earlier change, give its version from "
                "'systole history changes'")};
  }
  return {Errc::kNotFound, "the history has no change to undo"};
}

/// Whether the change was a step of a command that also changes files on the nodes.
bool belongs_to_nodes(const facts::Source& source, const std::string& version) {
  const auto opened = source.open_history();
  const auto events =
      opened ? (*opened)->events({.subset = history::Subset::kConfiguration}) : opened.error();
  return events && std::ranges::any_of(*events, [&](const history::Event& event) {
           const auto* change = event.as<history::ConfigurationChange>();
           return change != nullptr && change->client == "systole cluster" &&
                  (change->version == version || change->version.starts_with(version + "."));
         });
}

Result<int> run_undo(cli::Call& call) {
  auto application = apply_command::Application::open(call);
  if (!application) return application.error();
  const facts::Source& source = application->source();
  if (call.arguments() == std::vector<std::string>{""}) return {Errc::kUsage, "VERSION is empty"};
  if (call.arguments().empty() && !source.is_cluster()) {
    return {Errc::kUsage, "for a file, give the version of the change"};
  }
  const auto version = call.arguments().empty() ? last_change(call, source) : call.arguments()[0];
  if (!version) return version.error();
  const auto review = [&](plan_command::Preview& preview, apply_command::Review& found) {
    preview.warnings.push_back(
        version->empty() ? "The last change was an undo. To go further back, give a version from "
                           "'systole history changes'."
                         : cat("This takes back the change ", *version, "."));
    if (!version->empty() && belongs_to_nodes(source, *version)) {
      found.objections.emplace_back(
          "that change belongs to a change of corosync.conf or sbd, which would stay; use systole "
          "cluster tune or add instead");
    }
    apply_command::object_to_unordered_stops(preview, "use systole service remove", found);
    return apply_command::object_to_outages(preview, source, found);
  };
  return application->complete({.request = {.revert = *version}, .review = review});
}

}  // namespace

cli::Command command() {
  return {.name = "undo",
          .summary = "take back a change of the configuration",
          .usage = "[VERSION]",
          .max_arguments = 1,
          .options = apply_command::with_verb_options(),
          .help = kUndoHelp,
          .run = run_undo};
}

}  // namespace systole::crmd::undo_command
