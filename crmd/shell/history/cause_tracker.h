#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crmd/shell/history/status_notice.h"
#include "lib/history/source.h"

namespace systole::crmd {

/// Links events to their causes, from what one controller has seen. It is pure.
///
/// A plan is made for the whole state, so nothing in it names a cause. The causes of a decision are
/// therefore the events that have happened on the DC since its previous plan.
class CauseTracker {
 public:
  /// Notes an event other than a decision, and sets its cause if it has none and one is known.
  /// `now` is by the monotonic clock.
  void observe(history::Event& event, bool is_dc, history::Milliseconds now);

  /// Notes a change of the CIB, which explains a decision for which no event is known.
  void note_patch(const std::string& patchset, xml::Element cib = {});

  /// Returns the events to record for a decision: none if it does nothing new, and otherwise the
  /// decision with its causes, after a notice of the change that caused it where there is no event.
  /// The failure of a resource in `waiting` remains the cause of the decision that recovers it,
  /// and so does a failure of a node or of quorum.
  /// `planned` is when the plan was requested, by the monotonic clock.
  std::vector<history::Event> decide(history::Event decision,
                                     const std::vector<std::string>& waiting,
                                     history::Milliseconds planned);

 private:
  struct Trigger {
    history::EventId id;
    bool problem = false;
    bool incidental = false;  ///< a join or a new DC, which may merely fall into a recovery
    std::string resource{};   ///< that has failed
    bool continued = false;   ///< it is an earlier decision
  };

  struct PastDecision {
    Trigger trigger;
    /// The steps that it only took over from earlier decisions, by resource and node.
    std::map<std::pair<std::string, std::string>, history::EventId> inherited{};
  };
  /// A step that is not done yet, and the decision that first planned it.
  struct OpenStep {
    history::DecisionStep step;
    history::EventId decision;
  };

  void link(history::Event& event);
  /// A later decision with the same step has a reason of its own.
  void close_steps(const history::Action& action);
  history::EventId origin_of(const history::Action& action, history::EventId decision) const;
  std::vector<Trigger> take_triggers(const std::vector<std::string>& waiting);
  /// Adds the failures that came while the subjects of the steps waited, and keeps the new ones
  /// for the subjects that wait now.
  void carry_failures(const history::Decision& decision, const std::vector<std::string>& waiting,
                      std::vector<Trigger>& triggers);
  /// Adds the causes for which there is no event yet. Returns the notice, if one is among them.
  std::optional<history::Event> explain(const history::Event& decision, bool continues,
                                        std::vector<Trigger>& triggers);
  void forget_finished_steps(const history::Decision& decision,
                             const std::vector<std::string>& waiting);
  void remember(const history::Event& event, const std::vector<Trigger>& triggers);
  /// The decision of the last result. It need not be the latest, since transitions run side by
  /// side.
  Trigger continued_decision() const;

  std::vector<Trigger> triggers_;
  /// For each subject that waits, the failure of a node or of quorum that has happened meanwhile.
  std::map<std::string, history::EventId> carried_;
  /// The most telling change of the status since the last plan.
  std::optional<StatusChange> change_;
  bool result_after_change_ = false;  ///< so an agent may have made that change
  /// The steps of the last decision that was recorded.
  std::optional<std::vector<history::DecisionStep>> previous_;
  /// The time of the last result of an action or a fencing since the last plan.
  std::optional<history::Milliseconds> last_result_;
  history::EventId last_result_cause_;
  std::deque<PastDecision> decisions_;          ///< the latest that were recorded, the newest last
  std::map<std::string, OpenStep> open_steps_;  ///< by subject
  /// For each node in trouble, the decision to fence it, or else its loss.
  std::map<std::string, history::EventId> troubles_;
  std::map<std::string, history::Position> failed_stops_;  ///< the latest of each node
  std::optional<history::Position> last_node_change_;
};

}  // namespace systole::crmd
