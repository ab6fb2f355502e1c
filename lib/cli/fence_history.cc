#include "lib/cli/fence_history.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "lib/base/strings.h"
#include "lib/cli/local_time.h"

namespace systole::cli {
namespace {

using base::cat;
using client::FenceEvent;

auto date_of(const FenceEvent& event) {
  return std::pair(event.date, event.date_nanoseconds);
}

std::string_view action_text(const FenceEvent& event) {
  if (event.action == "off") return "turning off";
  if (event.action == "on") return "unfencing";
  return event.action;
}

std::string later_success_text(const FenceEvent& failure, std::span<const FenceEvent> history) {
  for (const FenceEvent& other : history) {
    if (outcome_of(other) == FenceOutcome::kSucceeded && other.target == failure.target &&
        other.action == failure.action && date_of(other) > date_of(failure)) {
      return cat(" (a later attempt", other.delegate.empty() ? "" : " from ", other.delegate,
                 " succeeded)");
    }
  }
  return {};
}

}  // namespace

FenceOutcome outcome_of(const FenceEvent& event) {
  constexpr int kDone = 2;
  constexpr int kFailed = 4;
  if (event.state == kDone) return FenceOutcome::kSucceeded;
  // A duplicate waits for what it is a duplicate of.
  return event.state == kFailed ? FenceOutcome::kFailed : FenceOutcome::kPending;
}

void sort_history(std::vector<FenceEvent>& events) {
  const auto rank = [](const FenceEvent& event) {
    return std::tuple(outcome_of(event) == FenceOutcome::kPending, date_of(event));
  };
  std::stable_sort(events.begin(), events.end(),
                   [&](const FenceEvent& a, const FenceEvent& b) { return rank(a) > rank(b); });
}

std::string fence_event_text(const FenceEvent& event, std::span<const FenceEvent> history,
                             FenceWording wording) {
  std::string text = cat(action_text(event), " of ", event.target);
  const std::string asker = cat("client=", event.client, ", origin=", event.origin);
  if (outcome_of(event) == FenceOutcome::kPending) return cat(text, " pending: ", asker);
  const bool failed = outcome_of(event) == FenceOutcome::kFailed;
  const std::string_view outcome = failed ? "failed" : "successful";
  const std::string reason =
      failed && !event.result.reason.empty() ? cat(" (", event.result.reason, ")") : "";
  const std::string time = sortable_time_text(event.date);
  if (wording.named_parts) {
    text += cat(" ", outcome, reason, ": ");
    if (!event.delegate.empty()) text += cat("delegate=", event.delegate, ", ");
    text += cat(asker, ", ", wording.last ? cat("last-", outcome) : "completed", "='", time, "'");
  } else {
    if (!event.delegate.empty()) text += cat(" by ", event.delegate);
    text += cat(" for ", event.client, "@", event.origin, wording.last ? " last " : " ", outcome,
                reason, " at ", time);
  }
  return failed ? text + later_success_text(event, history) : text;
}

Element fence_event_element(const FenceEvent& event) {
  Element element("fence_event", {{"action", event.action},
                                  {"target", event.target},
                                  {"client", event.client},
                                  {"origin", event.origin}});
  switch (outcome_of(event)) {
    case FenceOutcome::kPending:
      // Agents look for the second word.
      element.set("status", "pending").set("extended-status", "pending");
      break;
    case FenceOutcome::kFailed:
      element.set("status", "failed");
      if (!event.result.reason.empty()) element.set("exit-reason", event.result.reason);
      break;
    case FenceOutcome::kSucceeded:
      element.set("status", "success");
      break;
  }
  if (!event.delegate.empty()) element.set("delegate", event.delegate);
  if (outcome_of(event) != FenceOutcome::kPending) {
    element.set("completed", sortable_time_text(event.date));
  }
  return element;
}

}  // namespace systole::cli
