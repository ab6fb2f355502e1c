#include "fencing/tools/history_output.h"

#include "lib/base/strings.h"
#include "lib/cli/fence_history.h"
#include "lib/cli/local_time.h"

namespace systole::fencing {
namespace {

using base::cat;
using client::FenceEvent;

const FenceEvent* last_success(const std::vector<FenceEvent>& events) {
  for (const FenceEvent& event : events) {
    if (cli::outcome_of(event) == cli::FenceOutcome::kSucceeded) return &event;
  }
  return nullptr;
}

}  // namespace

void print_history(const std::vector<FenceEvent>& events, const StonithRequest& request,
                   cli::Output& output) {
  std::vector<const FenceEvent*> shown;
  const FenceEvent* success = last_success(events);
  const bool all = request.verbose && !request.quiet;
  if (all) {
    for (const FenceEvent& event : events) shown.push_back(&event);
  } else if (success != nullptr && !request.quiet) {
    shown.push_back(success);
  }
  if (success != nullptr && request.quiet) output.line(cat(success->date));
  for (const FenceEvent* event : shown) {
    output.line(cli::fence_event_text(*event, events, {.named_parts = true, .last = !all}));
  }
  output.line(cat(shown.size(), shown.size() == 1 ? " event found" : " events found"));
  cli::Element& list =
      output.root().add("list", {{"name", "fencing history"}, {"count", cat(shown.size())}});
  for (const FenceEvent* event : shown) list.add(cli::fence_event_element(*event));
}

void print_last(const std::vector<FenceEvent>& events, const StonithRequest& request,
                cli::Output& output) {
  const FenceEvent* success = last_success(events);
  if (success == nullptr) {
    output.line(cat("Node ", request.subject, " has never been fenced"));
    return;
  }
  output.line(
      cat("Node ", request.subject, " last fenced at: ", cli::local_time_text(success->date)));
  output.root().add("last-fenced", {{"target", request.subject},
                                    {"when", cli::sortable_time_text(success->date)}});
}

}  // namespace systole::fencing
