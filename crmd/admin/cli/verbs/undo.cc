#include <algorithm>

#include "crmd/admin/change/editing.h"
#include "crmd/admin/change/revert.h"
#include "crmd/admin/change/subject.h"
#include "crmd/admin/cli/verbs/running.h"
#include "crmd/admin/services/way_back.h"
#include "lib/base/strings.h"
#include "lib/history/event_text.h"
#include "lib/history/resource_edits.h"
#include "lib/model/records.h"
#include "lib/text/time_text.h"
#include "policy/view/build_view.h"

namespace systole::crmd::undo_command {
namespace {

using base::cat;
using base::Errc;
using base::Result;

constexpr std::string_view kUndoHelp =
    "Takes back the last change of the configuration, or the one that has VERSION in 'systole\n"
    "history changes'. Later changes stay. A second undo does not take back the first. After a\n"
    "move, it moves the resource back.\n"
    "\n"
    "The options, the exit status and the JSON are those of 'systole apply'.";

using Events = std::vector<history::Event>;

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

/// The change with `version`, or else the last one by a person. The newest comes first.
Events::const_reverse_iterator find_change(const Events& events, const std::string& version) {
  return std::find_if(events.rbegin(), events.rend(), [&](const history::Event& event) {
    const auto* change = event.as<history::ConfigurationChange>();
    if (change == nullptr) return false;
    if (!version.empty()) return cat(change->version, ".").starts_with(version + ".");
    return change->client != "crmd" && change->client != "systole drill" &&
           change->client != model::kPlacementClient && !is_record_of_guest(*change);
  });
}

/// An undo makes temporary changes only while it moves a resource back.
bool is_of_move(const history::ConfigurationChange& change) {
  return change.client == "systole move" ||
         (change.client == "systole undo" && history::is_temporary(change));
}

/// The arguments of the `systole move` that takes back the move which `event` belongs to. A move
/// begins with the change that adds its constraint.
Result<std::vector<std::string>> find_way_back(const facts::Source& source,
                                               history::Source& records,
                                               Events::const_reverse_iterator event,
                                               const Events& events) {
  for (; event != events.rend(); ++event) {
    const auto* change = event->as<history::ConfigurationChange>();
    if (change == nullptr || !is_of_move(*change)) continue;
    const auto cibs = change::cibs_around(records, *event);
    if (!cibs) return cibs.error();
    const xml::Element before = cibs->first.root();
    for (const xml::Element each : change::elements_in(cibs->second.root())) {
      if (!each.is("rsc_location") || !each.id().starts_with(change::kTemporaryPrefix) ||
          change::has_id(before, each.id()))
        continue;
      const auto snapshot = source.read_snapshot(before, false);
      if (!snapshot) return snapshot.error();
      const policy::view::View view = policy::view::build_view(policy::plan(*snapshot));
      const auto subject = change::find_subject(view, std::string(each.attribute_or("rsc", "")));
      if (!subject) return subject.error();
      const auto nodes = change::nodes_of(view, subject->top, subject->is_promotable);
      if (nodes.size() == 1) return std::vector{subject->top, nodes.front()};
      return {Errc::kNotUnique,
              cat(subject->top, " did not have one node before its move; use systole move")};
    }
  }
  return {Errc::kNotFound, "the history lacks the beginning of that move; use systole move"};
}

Result<int> run_undo(cli::Call& call) {
  auto application = change::Application::open(call);
  if (!application) return application.error();
  const facts::Source& source = application->source();
  if (call.arguments() == std::vector<std::string>{""}) return {Errc::kUsage, "VERSION is empty"};
  if (call.arguments().empty() && !source.is_cluster()) {
    return {Errc::kUsage, "for a file, give the version of the change"};
  }
  std::string version = call.arguments().empty() ? "" : call.arguments()[0];
  const auto records = source.open_history();
  const auto events =
      records ? (*records)->events({.subset = history::Subset::kConfiguration}) : records.error();
  if (!events) return events.error();
  const auto event = find_change(*events, version);
  if (event == events->rend()) {
    if (version.empty()) return {Errc::kNotFound, "the history has no change to undo"};
    // The revert says what is wrong with the version.
    return application->complete(change::ChangeRequest{.revert = version});
  }
  const history::ConfigurationChange& last = *event->as<history::ConfigurationChange>();
  std::string remark =
      cat("This takes back the change ", last.version, ", which ", history::author_of(last),
          " made with ", last.client, " on ", text::local_date(event->time), " at ",
          text::local_clock(event->time), ".");
  const bool is_second_undo = version.empty() && last.client == call.program();
  if (is_of_move(last) && !is_second_undo && source.is_cluster()) {
    const auto way = find_way_back(source, **records, event, *events);
    return way ? verbs::move(*application, *way, remark) : way.error();
  }
  if (last.client == "systole restart" || is_second_undo) {
    version.clear();
    remark = cat(last.client == call.program() ? "The last change was an undo"
                                               : "A restart leaves nothing to undo",
                 ". To go further back, give a version from 'systole history changes'.");
  } else if (version.empty()) {
    version = last.version;
  }
  auto plan = application->plan({.revert = version});
  if (!plan) return plan.error();
  plan->warnings.push_back(remark);
  if (last.client == "systole cluster") {
    plan->objections.emplace_back(
        "that change belongs to a change of corosync.conf or sbd, which would stay; use systole "
        "cluster tune or add instead");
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
