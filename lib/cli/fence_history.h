#pragma once

#include <span>
#include <string>
#include <vector>

#include "lib/cli/element.h"
#include "lib/client/fencer_message.h"

/// Fencings as crm_mon and stonith_admin show them, in the words that clients look for.
namespace systole::cli {

enum class FenceOutcome { kPending, kFailed, kSucceeded };

FenceOutcome outcome_of(const client::FenceEvent& event);

/// What is running first, then the newest.
void sort_history(std::vector<client::FenceEvent>& events);

struct FenceWording {
  bool named_parts = false;  ///< "client=..., origin=..." instead of a sentence
  bool last = false;         ///< the event stands for all of its kind
};

/// One line about an event of a sorted `history`. That of a failure says whether the same has
/// succeeded since.
std::string fence_event_text(const client::FenceEvent& event,
                             std::span<const client::FenceEvent> history, FenceWording wording);

Element fence_event_element(const client::FenceEvent& event);

}  // namespace systole::cli
