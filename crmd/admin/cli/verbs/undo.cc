#include <algorithm>

#include "crmd/admin/change/application.h"
#include "crmd/admin/services/way_back.h"
#include "lib/base/strings.h"
#include "lib/history/event_text.h"
#include "lib/model/records.h"
#include "lib/text/time_text.h"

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

/// The agent of a guest records its definition whenever the guest has changed or moved.
bool is_record_of_guest(const history::ConfigurationChange& change) {
  const auto names_record = [](std::string_view text) {
    return text.find("systole-guest-secret-") != text.npos ||
           text.find("systole-disks-") != text.npos ||
           text.find(model::kAgentValuesSet) != text.npos;
  };
  return change.client == "crm_attribute" &&
         std::ranges::any_of(change.hunks, [&](const history::DiffHunk& hunk) {
           return names_record(hunk.path) || std::ranges::any_of(hunk.lines, names_record);
         });
}

Result<std::vector<history::Event>> read_changes(const facts::Source& source) {
  const auto opened = source.open_history();
  return opened ? (*opened)->events({.subset = history::Subset::kConfiguration}) : opened.error();
}

/// The version of the last change by a person. Empty if that was an undo.
Result<std::string> last_change(const cli::Call& call, const facts::Source& source) {
  const auto events = read_changes(source);
  if (!events) return events.error();
  for (auto event = events->rbegin(); event != events->rend(); ++event) {
    const auto* change = event->as<history::ConfigurationChange>();
    if (change == nullptr || change->client == "crmd" || change->client == "systole drill" ||
        change->client == model::kPlacementClient || is_record_of_guest(*change))
      continue;
    if (change->client == call.program()) return std::string();
    if (!is_temporary(*change)) return change->version;
    return {Errc::kUnsupported,
            cat("the last change was '", change->client,
                "', which leaves nothing to undo; for an earlier change, give its version from "
                "'systole history changes'")};
  }
  return {Errc::kNotFound, "the history has no change to undo"};
}

/// Says whose change it is, and objects if that command has also changed files on the nodes.
void review_origin(const std::string& version, change::Preview& preview) {
  std::string origin;
  for (const history::Event& event : read_changes(preview.source).value_or({})) {
    const auto* change = event.as<history::ConfigurationChange>();
    if (change == nullptr || !cat(change->version, ".").starts_with(version + ".")) continue;
    origin = cat(", which ", history::author_of(*change), " made with ", change->client, " on ",
                 text::local_date(event.time), " at ", text::local_clock(event.time));
    if (change->client != "systole cluster") continue;
    preview.objections = {
        "that change belongs to a change of corosync.conf or sbd, which would stay; use systole "
        "cluster tune or add instead"};
  }
  preview.warnings.push_back(cat("This takes back the change ", version, origin, "."));
}

Result<int> run_undo(cli::Call& call) {
  auto application = change::Application::open(call);
  if (!application) return application.error();
  const facts::Source& source = application->source();
  if (call.arguments() == std::vector<std::string>{""}) return {Errc::kUsage, "VERSION is empty"};
  if (call.arguments().empty() && !source.is_cluster()) {
    return {Errc::kUsage, "for a file, give the version of the change"};
  }
  const auto version = call.arguments().empty() ? last_change(call, source) : call.arguments()[0];
  if (!version) return version.error();
  auto plan = application->plan({.revert = *version});
  if (!plan) return plan.error();
  if (version->empty()) {
    plan->warnings.emplace_back(
        "The last change was an undo. To go further back, give a version from 'systole history "
        "changes'.");
  } else {
    review_origin(*version, *plan);
  }
  services::object_to_emptied_directories(*plan);
  change::object_to_unordered_stops(*plan, "use systole service remove");
  change::object_to_outages(*plan);
  return application->complete(*std::move(plan));
}

}  // namespace

cli::Command command() {
  return {.name = "undo",
          .summary = "take back a change of the configuration",
          .usage = "[VERSION]",
          .max_arguments = 1,
          .options = change::with_verb_options(),
          .help = kUndoHelp,
          .run = run_undo};
}

}  // namespace systole::crmd::undo_command
