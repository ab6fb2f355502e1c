#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "crmd/core/replication/silence.h"
#include "crmd/core/wire/step.h"
#include "lib/model/graph.h"

namespace systole::crmd {

/// The member that carries an action out: for a remote node the one that holds its connection.
model::Text executing_node(const model::GraphAction& action);

/// A graph being carried out: which of its actions may start now. Knows nodes by name only, and no
/// time.
class Transition {
 public:
  Transition(model::TransitionGraph graph, std::uint32_t number);

  std::uint32_t number() const { return number_; }
  const model::TransitionGraph& graph() const { return graph_; }

  /// The next action in graph order whose inputs are all confirmed and that was not taken yet;
  /// null when there is none now. Operations of resources are passed over where their executing
  /// node has no room, at a cost that grows with the nodes and not with the operations that wait.
  const model::GraphAction* take_ready(const std::function<bool(model::Text node)>& has_room);
  /// Puts back what was taken last and could not be started yet.
  void put_back(std::uint32_t action_id);

  /// What was taken is not going to be done, nor what waits for it.
  void leave_out(std::uint32_t action_id);

  /// From now on only what has to be done once it was begun: telling copies of a resource of what
  /// has been done to others of them, and the points in the order that lead there.
  void wind_down();
  /// The same, but what is ready already and waits only for room may still start.
  void wind_down_after_ready() { winding_down_ = true; }
  bool winds_down() const { return winding_down_; }
  /// Stops waiting for the fencings that it asked for. They go on, and a later plan takes them
  /// over.
  void leave_fencings_out();
  /// The action is left to a later plan. To be called before any action is taken, and for
  /// everything that waits for the action as well.
  void hold(std::uint32_t action_id);
  /// The same, but what waits for the action may start. To be called after the calls of hold().
  void skip(std::uint32_t action_id);

  /// The action succeeded. Unknown ids and repetitions are ignored.
  void confirm(std::uint32_t action_id);

  /// Taken, and neither confirmed nor put back.
  bool waits_for(std::uint32_t action_id) const;
  /// Whether operations of resources on this node are still to be done.
  bool has_operations_left(std::string_view node) const;
  /// Whether this node is still to be fenced.
  bool has_fencing_left(std::string_view node) const;
  /// The actions that it waits for.
  std::vector<const model::GraphAction*> outstanding() const;
  /// Those, and all that it will start if everything succeeds.
  std::vector<const model::GraphAction*> remaining() const;
  struct Queued {
    const model::GraphAction* action = nullptr;
    /// An outstanding or ready action that it waits for; itself if it is one.
    const model::GraphAction* head = nullptr;
  };
  /// The same as remaining(). Each action comes after its head.
  std::vector<Queued> queue() const;

  bool has_ready() const { return !ready_.empty(); }
  /// Nothing is outstanding and nothing can start any more.
  bool finished() const { return outstanding_.empty() && ready_.empty(); }
  /// Actions that were never started; not empty after the end only for graphs with loops.
  std::size_t unstarted() const { return unstarted_; }

 private:
  enum class State : std::uint8_t { kWaiting, kReady, kTaken, kConfirmed, kLeftOut, kHeld };
  struct Step {
    State state = State::kWaiting;
    std::size_t inputs_left = 0;
    std::vector<std::size_t> dependents;
  };

  model::Text queue_of(std::size_t place) const;
  void make_ready(std::size_t place);
  bool is_duty(std::size_t place) const;
  bool may_start(std::size_t place) const { return !winding_down_ || is_duty(place); }

  model::TransitionGraph graph_;
  std::uint32_t number_;
  bool winding_down_ = false;
  std::vector<Step> steps_;                     ///< as graph_.synapses
  std::map<std::uint32_t, std::size_t> by_id_;  ///< action id to place
  /// Places, by the node whose executor they need (no name: none). No set is empty.
  std::map<model::Text, std::set<std::size_t>> ready_;
  std::set<std::size_t> outstanding_;  ///< places
  std::size_t unstarted_ = 0;
};

}  // namespace systole::crmd
