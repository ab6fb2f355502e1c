#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "crmd/core/wire/message.h"
#include "crmd/core/wire/report.h"
#include "crmd/core/wire/types.h"
#include "lib/model/holds.h"
#include "lib/model/owed_work.h"
#include "lib/xml/document.h"

/// The coordinator keeps the work that a transition owes in the status section, where the next plan
/// and the next coordinator find it (decision 0018).
namespace systole::crmd {

struct TransitionContext;

/// Follows one transition and collects the changes to the recorded entries.
class OwedWorkTracker {
 public:
  /// Entries by id; one without a value is to be erased.
  using Changes = std::map<std::string, std::optional<model::OwedAction>>;

  OwedWorkTracker() = default;
  explicit OwedWorkTracker(model::Obligations obligations);

  void action_starts(std::uint32_t action_id);
  void action_succeeded(std::uint32_t action_id);
  /// Whether the success of this action leaves work for another plan.
  bool requires_another_plan(std::uint32_t action_id) const;
  /// The changes since the last call.
  Changes take_changes();

 private:
  model::Obligations obligations_;
  std::multimap<std::uint32_t, std::size_t> triggers_by_action_;
  std::multimap<std::uint32_t, std::size_t> entries_by_action_;  ///< those that are not done
  std::vector<bool> done_;                                       ///< by entry
  Changes changes_;
};

/// The tracker for a plan that the coordinator has just accepted.
OwedWorkTracker track_owed_work(const TransitionContext& state, model::Obligations obligations,
                                const model::Holds& holds);

/// Multicasts the tracker's changes, if it has any. Messages keep their order, so every member that
/// sees an operation which is sent after this call also has the entries that it causes.
void write_owed_work(const TransitionContext& state, OwedWorkTracker& tracker);

/// Multicasts a change of the status section that interrupts no transition. Elements that have the
/// attribute `__delete__` are removed.
void write_own_status(const TransitionContext& state, const xml::Document& status);

/// Notes the delivery of a CIB change and returns what the change means for the current plan: the
/// coordinator's own records of owed work and waits do not interrupt it.
Cause note_cib_change(const TransitionContext& state, NodeNumber sender,
                      const message::CibChange& change);

}  // namespace systole::crmd
