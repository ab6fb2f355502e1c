#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "lib/history/source.h"

namespace systole::crmd {

/// Links events to their causes, from what one controller has seen. It is pure.
///
/// A plan is made for the whole state, so nothing in it names a cause. The causes of a decision are
/// therefore the events that have happened on the DC since its previous plan.
class CauseTracker {
 public:
  /// Notes an event other than a decision, and sets its cause if it has none and one is known.
  /// `now` is by this node's clock, which the time of the event need not be.
  void observe(history::Event& event, bool is_dc, history::Time now);

  /// Notes a change of the CIB, which explains a decision for which no event is known.
  void note_patch(const std::string& patchset);

  /// Returns the events to record for a decision: none if it does nothing new, and otherwise the
  /// decision with its causes, after a notice of the change that caused it where there is no event.
  /// The failure of a resource in `waiting` remains the cause of the decision that recovers it.
  std::vector<history::Event> decide(history::Event decision,
                                     const std::vector<std::string>& waiting);

 private:
  struct Trigger {
    history::EventId id;
    bool problem = false;
    bool incidental = false;  ///< a join or a new DC, which may merely fall into a recovery
    std::string resource{};   ///< that has failed
  };

  void link(history::Event& event);
  bool continues_transition(history::Time planned) const;
  /// The decision of the last result. It need not be the latest, since transitions run side by
  /// side.
  Trigger continued_decision() const;

  std::vector<Trigger> triggers_;
  std::string last_patch_;
  bool shutdown_requested_ = false;  ///< by last_patch_, which is then kept until the next plan
  /// The steps of the last decision that was recorded.
  std::optional<std::vector<history::DecisionStep>> previous_;
  std::optional<history::Time> last_result_;  ///< of an action or fencing since the last plan
  history::EventId last_result_cause_;
  std::deque<Trigger> decisions_;  ///< the latest that were recorded, the newest last
  /// For each node in trouble, the decision to fence it, or else its loss.
  std::map<std::string, history::EventId> troubles_;
  std::optional<history::Position> last_node_change_;
};

}  // namespace systole::crmd
