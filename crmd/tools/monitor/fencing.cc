#include <algorithm>
#include <set>
#include <tuple>

#include "crmd/tools/monitor/section_list.h"
#include "lib/base/strings.h"
#include "lib/cli/fence_history.h"

namespace systole::crmd::monitor {
namespace {

using cli::FenceOutcome;
using client::FenceEvent;

std::vector<FenceEvent> sorted_history(const View& view) {
  std::vector<FenceEvent> events = view.fencing;
  cli::sort_history(events);
  return events;
}

std::vector<const FenceEvent*> events_with(FenceOutcome outcome, FenceDetail detail,
                                           const std::vector<FenceEvent>& history) {
  std::vector<const FenceEvent*> chosen;
  std::set<std::tuple<std::string, std::string, std::string, std::string>> seen;
  for (const FenceEvent& event : history) {
    if (cli::outcome_of(event) != outcome) continue;
    const bool repeated =
        !seen.insert({event.action, event.target, event.client, event.delegate}).second;
    if (repeated && outcome != FenceOutcome::kPending && detail != FenceDetail::kFull) continue;
    chosen.push_back(&event);
  }
  return chosen;
}

struct Group {
  Section section;
  FenceOutcome outcome;
  std::string_view heading;
};

constexpr Group kGroups[] = {
    {Section::kFencingFailed, FenceOutcome::kFailed, "Failed Fencing Actions"},
    {Section::kFencingPending, FenceOutcome::kPending, "Pending Fencing Actions"},
    {Section::kFencingSucceeded, FenceOutcome::kSucceeded, "Fencing History"},
};

}  // namespace

void print_fencing(const View& view, Page& page) {
  if (view.fencing_error && view.sections.has_any(Sections::fencing())) {
    page.begin("Fencing History");
    page.output().item(base::cat("Failed to get fencing history: ", view.fencing_error->message));
    page.end();
    return;
  }
  const std::vector<FenceEvent> history = sorted_history(view);
  const bool whole = std::all_of(std::begin(kGroups), std::end(kGroups), [&](const Group& group) {
    return view.sections.has(group.section);
  });
  const cli::FenceWording wording{.named_parts = view.list.detail, .last = !whole};
  for (const Group& group : kGroups) {
    if (!view.sections.has(group.section)) continue;
    const auto events = events_with(group.outcome, view.fence_detail, history);
    if (events.empty()) continue;
    page.begin(group.heading);
    for (const FenceEvent* event : events) {
      page.output().item(cli::fence_event_text(*event, history, wording));
    }
    page.end();
  }
}

void add_fencing_xml(const View& view, cli::Element& root) {
  if (!view.sections.has_any(Sections::fencing())) return;
  cli::Element list("fence_history");
  // A number, as readers of these pages know it.
  if (view.fencing_error) {
    list.set("status", std::to_string(base::exit_code(view.fencing_error->code)));
  }
  for (const FenceEvent& event : sorted_history(view)) {
    for (const Group& group : kGroups) {
      if (group.outcome == cli::outcome_of(event) && view.sections.has(group.section)) {
        list.add(cli::fence_event_element(event));
      }
    }
  }
  if (!list.children().empty() || view.fencing_error) root.add(std::move(list));
}

}  // namespace systole::crmd::monitor
