#pragma once

#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/core/controller.h"
#include "crmd/shell/history/cause_tracker.h"
#include "lib/history/record.h"

namespace systole::crmd {

/// Makes the records of the history from what one controller does. It adds the causes, the time by
/// this node's clock, and the place in the message stream. It has no clock and does no input or
/// output, so the simulator runs it too.
class EventMaker {
 public:
  /// `controller` outlives this.
  EventMaker(const Controller& controller, NodeNumber self, std::string self_name);

  /// Call it before each step of the controller. No event of the step is later than this time.
  void begin_step(const Now& now);
  /// Call it when the effects of a step have been carried out.
  /// Returns the event of a quorum that has come back without a change of the members.
  std::optional<history::Record> end_step();

  /// For an effect::Record. A decision may give no record, or a notice of its cause as well.
  std::vector<history::Record> make(history::Event event);
  history::Record make(const event::FenceObserved& fencing);
  /// For something that only this node has seen, at `now`. `key` tells it from other such events.
  history::Record make_local(std::string_view key, history::Details details, const Now& now) const;

  void note_patch(const std::string& patchset);
  /// A plan was requested; its duration counts from this step.
  void note_plan_request() { plan_requested_ = now_.steady; }
  /// The steps of the plan that is about to be delivered to the controller.
  void note_steps(std::vector<history::DecisionStep> steps, std::vector<std::string> waiting);

  bool is_dc() const { return controller_.coordinator() == self_; }

 private:
  struct Mark {
    history::EventId id;
    Milliseconds steady{};
  };

  std::vector<history::Record> make_decision(history::Event event);
  bool may_be_older_elsewhere(const history::Event& event) const;
  bool is_first_record(history::EventId id);
  history::Record finish(history::Event event, Milliseconds steady) const;
  std::string node_name(const std::string& id) const;

  const Controller& controller_;
  NodeNumber self_;
  std::string self_name_;
  Now now_;
  CauseTracker causes_;
  std::optional<Mark> previous_;         ///< see history::Event::previous
  std::deque<history::EventId> recent_;  ///< that were `previous_`
  Milliseconds plan_requested_{};
  std::vector<history::DecisionStep> steps_;
  std::vector<std::string> waiting_;
  bool has_stepped_ = false;
  bool began_synchronized_ = false;  ///< this step
  bool had_quorum_ = false;          ///< after the previous step
  bool told_of_lost_quorum_ = false;
  bool told_of_members_ = false;  ///< in this step
};

}  // namespace systole::crmd
